package inline

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"schism/clients/internal/idle"
	"schism/internal/shortcut"
)

// connection sends requests to one address, each exactly once. It does not use http.Transport,
// which repeats a request if a connection breaks that it has used before.
type connection struct {
	address string
	conn    net.Conn // nil: the next request connects
	limit   io.LimitedReader
	in      *bufio.Reader
}

// mostBytes limits an answer.
const mostBytes = 64 << 20

// exchange sends a request and reads its answer. sent is false if no byte can have left. After an
// error the connection is closed, so that a late answer is not taken for that to the next request.
func (c *connection) exchange(ctx context.Context, m message) (a *answer, sent bool, err error) {
	request, err := m.encode(c.address)
	if err == nil {
		err = c.open(ctx)
	}
	if err != nil {
		return nil, false, err
	}
	conn, keep := c.conn, true
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) }) // it fails only if closed
	c.limit.N = mostBytes
	if _, err = conn.Write(request); err == nil && m.method == "" {
		a, err = c.readLines(m.more)
	} else if err == nil {
		a, keep, err = c.readHTTP(ctx, m.method)
	}
	if c.limit.N == 0 {
		err = fmt.Errorf("the answer has more than %d MiB", mostBytes>>20)
	}
	if !stop() || err != nil || !keep {
		c.close()
	}
	return a, true, err
}

func (c *connection) open(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if c.conn != nil && idle.Quiet(c.conn, c.in) {
		return nil
	}
	c.close()
	conn, err := shortcut.Dial(ctx, "tcp", c.address)
	if err != nil {
		return err
	}
	c.conn, c.limit.R = conn, conn
	c.in = bufio.NewReader(&c.limit)
	return nil
}

func (c *connection) readLines(more conditions) (*answer, error) {
	var text []byte
	for {
		line, err := c.in.ReadBytes('\n')
		if text = append(text, line...); err != nil && len(text) > 0 {
			return nil, fmt.Errorf("the answer has no end: %s", oneLine(string(text)))
		} else if err != nil {
			return nil, err
		}
		if more == nil || !more.match(newAnswer(line)) {
			return newAnswer(text), nil
		}
	}
}

// readHTTP also returns whether the connection can take another request.
func (c *connection) readHTTP(ctx context.Context, method string) (a *answer, keep bool, err error) {
	resp, err := http.ReadResponse(c.in, &http.Request{Method: method})
	if err != nil {
		return nil, false, err
	}
	if resp.StatusCode/100 == 1 { // the real answer follows
		return c.readHTTP(ctx, method)
	}
	body, err := io.ReadAll(resp.Body) // at its end it needs no Close, which could block before
	if err != nil {
		return nil, false, err
	}
	unframed := resp.ContentLength < 0 && resp.TransferEncoding == nil // it ends with the connection
	if unframed && len(body) > 0 && !showsEnd(body) {
		c.close() // a server with one thread may wait for that
		if err := c.checkAlive(ctx); err != nil {
			return nil, false, err
		}
	}
	a = newAnswer(body)
	a.status, a.header = resp.StatusCode, resp.Header
	a.doubtful = unframed && len(body) == 0
	return a, !resp.Close, nil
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
func (c *connection) checkAlive(ctx context.Context) error {
	conn, err := shortcut.Dial(ctx, "tcp", c.address)
	if err == nil {
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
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

func (c *connection) close() {
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}
