package browse

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/history"
)

const (
	good = `{"verdict":"valid","as_expected":true,"stats":{"seconds":8}}`
	bad  = `{"verdict":"invalid","why":["expected valid"],"anomalies":[{"name":"stale-read"}]}`
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t testing.TB, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
}

func newStore(t testing.TB, files map[string]string) (*Store, string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "store")
	write(t, dir, files)
	s, err := Open(dir)
	must(t, err)
	t.Cleanup(func() { s.Close() })
	return s, dir
}

// hold locks a log as a run does, and returns the end of the run.
func hold(t *testing.T, log string) (end func() error) {
	t.Helper()
	f, err := os.Open(log)
	must(t, err)
	t.Cleanup(func() { f.Close() })
	must(t, syscall.Flock(int(f.Fd()), syscall.LOCK_EX))
	return f.Close
}

func listed(s *Store) (lines []string) {
	for _, r := range s.Index().Rows {
		line := strings.Join(strings.Fields(r.Kind+" "+r.Page+" "+r.About), " ")
		switch {
		case r.Now != "":
			line += " runs: " + r.Now
		case r.Broken:
			line += " broken: " + r.Err.Error()
		case r.Err != nil:
			line += " ended: " + r.Err.Error()
		default:
			line += fmt.Sprint(" ", r.Result.Verdict)
		}
		lines = append(lines, line)
	}
	return lines
}

func TestIndex(t *testing.T) {
	s, dir := newStore(t, map[string]string{
		"a/20260101T000001.000Z/result.json":             bad,
		"a/20260101T000001.000Z/report.html":             "",
		"a/20260101T000002.000Z/result.json":             good,
		"a/20260101T000002.000Z/report.html":             "",
		"a/20260101T000003.000Z/result.json":             good[:20],
		"a/20260101T000004.000Z/result.json":             "{}",
		"a/20260101T000005.000Z/schism.log":              "starting\nno such image\n",
		"b/20260101T000006.000Z/schism.log":              "starting\n3.0 s  ok 100/s\n",
		"hunt-a/20260101T000007.000Z/hunt.json":          `{"verdicts":{"invalid":1},"findings":[{"anomalies":["lost-write"]}]}`,
		"hunt-a/20260101T000007.000Z/index.html":         "",
		"hunt-a/20260101T000007.000Z/runs/1/result.json": bad,
		"hunt-b/20260101T000008.000Z/hunt.json":          "{}",
		"hunt-b/20260101T000008.000Z/runs/2/schism.log":  "kill n1\n",
		"_suites/20260101T000000.000Z/suite.json":        `{"title":"all","runs":2,"as_expected":2}`,
		"notes/todo.txt":                                 "",
	})
	must(t, os.Symlink("20260101T000002.000Z", filepath.Join(dir, "a/latest")))
	end := hold(t, filepath.Join(dir, "b/20260101T000006.000Z/schism.log"))
	hold(t, filepath.Join(dir, "hunt-b/20260101T000008.000Z/runs/2/schism.log"))
	want := []string{
		"hunt hunt-b/20260101T000008.000Z/ 0 findings runs: run 2: kill n1",
		"b/20260101T000006.000Z/schism.log runs: 3.0 s  ok 100/s",
		"hunt hunt-a/20260101T000007.000Z/index.html 1 finding; runs: 1 invalid invalid",
		"a/20260101T000001.000Z/report.html invalid",
		"a/20260101T000005.000Z/schism.log ended: the last line of its log: no such image",
		"a/20260101T000004.000Z/ broken: result.json has no verdict",
		"a/20260101T000003.000Z/ broken: result.json: unexpected end of JSON input",
		"a/20260101T000002.000Z/report.html valid",
		"suite _suites/20260101T000000.000Z/ 2 of 2 as expected valid",
	}
	if got := listed(s); !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	// A run dies, another one is judged again, and a third one is deleted.
	must(t, end())
	write(t, dir, map[string]string{"a/20260101T000002.000Z/result.json": bad})
	must(t, os.RemoveAll(filepath.Join(dir, "a/20260101T000001.000Z")))
	want = slices.Concat(want[:1], want[2:3], []string{"a/20260101T000002.000Z/report.html invalid",
		"b/20260101T000006.000Z/schism.log ended: the last line of its log: 3.0 s  ok 100/s"}, want[4:7], want[8:])
	if got := listed(s); !slices.Equal(got, want) {
		t.Fatalf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestIndex_ReleasedDirectories(t *testing.T) {
	s, err := Open("../../cli/testdata/released")
	must(t, err)
	defer s.Close()
	kinds := make(map[string]bool)
	for _, r := range s.Index().Rows {
		if kinds[r.Kind] = true; r.Broken {
			t.Errorf("%s: %v", r.Page, r.Err)
		}
	}
	if !kinds[""] || !kinds["hunt"] {
		t.Errorf("no run or no hunt is listed: %v", kinds)
	}
}

func get(s *Server, method, url string, header ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, url, nil), httptest.NewRecorder()
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	s.ServeHTTP(w, r)
	return w
}

func TestServer(t *testing.T) {
	store, dir := newStore(t, map[string]string{
		"a #1/result.json": bad, "a #1/report.html": "the report", "a #1/nodes/page.html": "<script>",
		"../outside/result.json": good, "../outside/secret": "the secret",
	})
	must(t, os.Symlink("../outside", filepath.Join(dir, "link")))
	must(t, os.Mkdir(filepath.Join(dir, "pipe"), 0o755))
	must(t, syscall.Mkfifo(filepath.Join(dir, "pipe/result.json"), 0o644))
	s := &Server{Store: store}
	const home = "http://127.0.0.1:7878"
	for _, c := range []struct {
		method, url, origin string
		status              int
		has                 string // in the body or the content type
	}{
		{"GET", home + "/", "", 200, `href="a%20%231/report.html"`},
		{"GET", home + "/index.html", home, 200, "0 of 2 runs as expected"},
		{"GET", "http://localhost:9/", "", 200, "result.json is not a regular file"},
		{"GET", home + "/a%20%231/report.html", "", 200, "text/html"},
		{"GET", home + "/a%20%231/nodes/page.html", "", 200, "text/plain"},
		{"GET", home + "/a%20%231/nodes/", "", 200, "page.html"},
		{"GET", home + "/link/secret", "", 404, ""},
		{"GET", home + "/../outside/secret", "", 404, ""},
		{"GET", home + "/%2e%2e/outside/secret", "", 404, ""},
		{"GET", home + "/pipe/result.json", "", 404, ""},
		{"GET", "http://site.example:7878/", "", 403, ""},
		{"GET", "http://localhost.site.example/", "", 403, ""},
		{"GET", home + "/", "http://site.example", 403, ""},
		{"GET", home + "/", "http://127.0.0.1:9", 403, ""},
		{"GET", home + "/", "null", 403, ""},
		{"DELETE", home + "/a%20%231/report.html", "", 405, ""},
	} {
		w := get(s, c.method, c.url, "Origin", c.origin)
		got := w.Header().Get("Content-Type") + w.Body.String()
		if w.Code != c.status || !strings.Contains(got, c.has) || strings.Contains(got, "the secret") {
			t.Errorf("%+v: status %d, %.200q", c, w.Code, got)
		}
	}

	tag := get(s, "GET", home+"/").Header().Get("ETag")
	if w := get(s, "GET", home+"/", "If-None-Match", tag); w.Code != http.StatusNotModified {
		t.Errorf("nothing has changed, and the status is %d", w.Code)
	}
	write(t, dir, map[string]string{"b/result.json": good})
	if w := get(s, "GET", home+"/", "If-None-Match", tag); !strings.Contains(w.Body.String(), "1 of 3 runs") {
		t.Errorf("a new run is missing: status %d", w.Code)
	}
}

// BenchmarkList lists 5,000 runs: for the first time, after a change, and beside `ls` as a peer.
func BenchmarkList(b *testing.B) {
	results, _ := filepath.Glob("../../cli/testdata/released/*/runs/*/result.json")
	files := make(map[string]string)
	for n := range 5000 {
		text, err := os.ReadFile(results[n%len(results)])
		must(b, err)
		run := fmt.Sprintf("scenario-%d/%s/", n%50, time.Unix(int64(n), 0).UTC().Format(history.RunDirTime))
		files[run+resultFile], files[run+reportFile] = string(text), ""
	}
	store, dir := newStore(b, files)
	for name, forget := range map[string]bool{"first": true, "again": false} {
		b.Run(name, func(b *testing.B) {
			store.Index()
			for b.Loop() {
				if forget {
					store.known = nil
				}
				_, _, err := (&Server{Store: store}).List()
				must(b, err)
			}
		})
	}
	b.Run("ls", func(b *testing.B) {
		for b.Loop() {
			must(b, exec.Command("ls", "-lR", dir).Run())
		}
	})
}
