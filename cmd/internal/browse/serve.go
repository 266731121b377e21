package browse

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"path"
	"reflect"
	"slices"
	"sync"
	"time"

	"schism/checker/report"
)

// filePolicy lets a page in the store use its own style and script, and load nothing.
const filePolicy = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:; " +
	"form-action 'none'; frame-ancestors 'none'"

// Server serves a store.
type Server struct {
	Store *Store

	mu    sync.Mutex
	index report.Index // that page shows
	page  []byte
	tag   string
}

// ServeHTTP serves the list at the top, and the files of the store below it.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cross-Origin-Resource-Policy", "same-origin")
	h.Set("Cache-Control", "no-cache")
	switch {
	case !local(r):
		http.Error(w, "schism serves only its own pages, at localhost or 127.0.0.1", http.StatusForbidden)
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "schism serve changes nothing", http.StatusMethodNotAllowed)
	case r.URL.Path == "/" || r.URL.Path == "/"+pageFile:
		page, tag, err := s.List()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		h.Set("Content-Security-Policy", "frame-ancestors 'none'") // the page has its own policy too
		h.Set("ETag", tag)
		http.ServeContent(w, r, pageFile, time.Time{}, bytes.NewReader(page))
	default:
		h.Set("Content-Security-Policy", filePolicy)
		if h.Set("Content-Type", "text/plain; charset=utf-8"); isPage(r.URL.Path) {
			h.Set("Content-Type", "text/html; charset=utf-8")
		}
		http.FileServerFS(files{s.Store}).ServeHTTP(w, r)
	}
}

// local reports whether a request is meant for this machine, and does not come from another site.
// A name of another site can resolve to loopback, so the address alone proves nothing. The port may
// differ, because ssh forwards ports.
func local(r *http.Request) bool {
	host, origin := (&url.URL{Host: r.Host}).Hostname(), r.Header.Get("Origin")
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, host) &&
		(origin == "" || origin == "http://"+r.Host)
}

// isPage reports whether schism has written a file as HTML. All others are text: nodes write some.
func isPage(name string) bool {
	_, file := path.Split(name)
	return slices.Contains([]string{"", pageFile, reportFile, "proof.html"}, file)
}

// List returns the page with the list, and a tag that changes when the page does.
func (s *Server) List() (page []byte, tag string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	index := s.Store.Index()
	if index.Live = true; !slices.EqualFunc(index.Rows, s.index.Rows, same) || s.page == nil {
		var b bytes.Buffer
		if err := report.WriteIndex(&b, index); err != nil {
			return nil, "", err
		}
		s.index, s.page, s.tag = index, b.Bytes(), fmt.Sprintf(`"%x"`, time.Now().UnixNano())
	}
	return s.page, s.tag, nil
}

func same(a, b report.IndexRow) bool { return a == b || reflect.DeepEqual(a, b) }

// files are the regular files and the folders of a store.
type files struct{ *Store }

func (f files) Open(name string) (fs.File, error) {
	file, _, err := open(f.root, name)
	if err != nil {
		return nil, fs.ErrNotExist
	}
	return file, nil
}
