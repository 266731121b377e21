package inline

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"schism/internal/lazy"
	"schism/internal/shortcut"
)

// httpRequest does not use http.Transport, which repeats a request if a connection breaks that it
// has used before.
type httpRequest struct {
	method, path, body string
	header             http.Header
}

var (
	methodAndPath = lazy.Regexp(`^(?:([A-Za-z]+) +)?(/.*)$`)
	statusNumber  = lazy.Regexp(`^[1-5](\d\d|xx)$`)
)

func httpStatus(word string) func(*answer) bool {
	if !statusNumber().MatchString(word) {
		return nil
	}
	return func(a *answer) bool { return strings.HasPrefix(a.status, strings.TrimSuffix(word, "xx")) }
}

func compileHTTP(c *compiler, r *Request) form {
	m := methodAndPath().FindStringSubmatch(strings.TrimSpace(r.HTTP))
	if m == nil {
		c.errorf(&r.HTTP, `write "GET /path"; schism adds the address of the node`, "%q is not a method and a path", r.HTTP)
		return nil
	}
	method := cmp.Or(strings.ToUpper(m[1]), http.MethodGet)
	if m[1] == "" && r.Body != "" {
		method = http.MethodPost
	}
	path := c.text(&r.HTTP, m[2], inURL)
	headers, contentType := c.headers(r)
	var body *text
	if r.Body != "" {
		place, contentType := placeOfBody(r.Body, contentType)
		body, headers["Content-Type"] = c.text(&r.Body, r.Body, place), c.text(&r.Body, contentType, inHeader)
	}
	return func(d *data) (_ message, err error) {
		q := httpRequest{method: method, header: http.Header{"User-Agent": {"schism"}}}
		if q.path, err = path.render(d); err == nil {
			err = headers.render(d, q.header)
		}
		if err == nil && body != nil {
			q.body, err = body.render(d)
		}
		q.path = cmp.Or(d.redirected, q.path)
		return q, err
	}
}

func (q httpRequest) String() string {
	return oneLine(strings.TrimSpace(q.method + " " + q.path + " " + q.body))
}

func (q httpRequest) exchange(ctx context.Context, c connection) (*answer, error) {
	s := c.(*stream)
	url := "http://" + s.address + strings.ReplaceAll(q.path, " ", "%20")
	req, err := http.NewRequest(q.method, url, strings.NewReader(q.body))
	if err != nil {
		return nil, unsent{err}
	}
	req.Header, req.Host = q.header, cmp.Or(q.header.Get("Host"), s.address)
	var request bytes.Buffer
	if err := req.Write(&request); err != nil {
		return nil, unsent{err}
	}
	return s.roundTrip(ctx, request.Bytes(), func() (*answer, error) { return readHTTP(ctx, s, req) })
}

func readHTTP(ctx context.Context, s *stream, req *http.Request) (*answer, error) {
	resp, err := http.ReadResponse(s.in, req)
	if err != nil {
		return nil, err
	}
	if resp.StatusCode/100 == 1 { // the real answer follows
		return readHTTP(ctx, s, req)
	}
	body, err := io.ReadAll(resp.Body) // at its end it needs no Close, which could block before
	if err != nil {
		return nil, err
	}
	unframed := resp.ContentLength < 0 && resp.TransferEncoding == nil // it ends with the connection
	if resp.Close || unframed {
		s.close() // a server with one thread may wait for that
	}
	if unframed && len(body) > 0 && !showsEnd(body) {
		if err := checkAlive(ctx, s.address); err != nil {
			return nil, err
		}
	}
	a := newAnswer(body)
	a.status, a.failed, a.header = strconv.Itoa(resp.StatusCode), resp.StatusCode/100 != 2, resp.Header
	a.doubtful = unframed && len(body) == 0
	if slices.Contains([]int{301, 302, 307, 308}, resp.StatusCode) { // 303 says that the request was executed
		a.redirect = resp.Header.Get("Location")
	}
	return a, nil
}

// showsEnd reports whether a body is a whole object or list of JSON. Half of a number is JSON too,
// and after the end of a line, more lines of JSON may have followed.
func showsEnd(body []byte) bool {
	last := body[len(body)-1]
	return (last == '}' || last == ']') && json.Valid(body)
}

var errCut = errors.New("the answer may be cut: it has no Content-Length, and the node was gone after it")

// checkAlive returns an error unless the node still serves connections. Then its end has not cut
// the answer before. To connect proves too little: a relay accepts connections for a dead node, and
// so does the kernel while a process exits. But both reset them, whereas a server closes one on
// which no request comes.
func checkAlive(ctx context.Context, address string) error {
	conn, err := shortcut.Dial(ctx, "tcp", address)
	if err == nil {
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(past) })()
		err = conn.(*net.TCPConn).CloseWrite()
	}
	if err == nil {
		_, err = conn.Read(make([]byte, 1)) // some servers complain first
	}
	switch {
	case err == nil || err == io.EOF:
		return nil
	case ctx.Err() != nil:
		return err
	}
	return errCut
}
