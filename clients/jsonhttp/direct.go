package jsonhttp

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"

	"schism/clients/internal/idle"
	"schism/internal/shortcut"
)

// NewPlainClient is NewClient for short exchanges without TLS. It writes and reads in the goroutine
// of its caller. http.Transport has two more for each connection, and waking them costs more than
// the request itself.
func NewPlainClient() *http.Client {
	c := NewClient()
	c.Transport = &direct{kept: make(map[string]*connection)}
	return c
}

// direct is a transport that keeps one connection to each address, and never repeats a request.
type direct struct {
	mu   sync.Mutex
	kept map[string]*connection
}

type connection struct {
	net.Conn
	in  *bufio.Reader
	out *bufio.Writer
}

// RoundTrip implements http.RoundTripper.
func (d *direct) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, address := req.Context(), req.URL.Host
	c, err := d.connect(ctx, address)
	if err != nil {
		if req.Body != nil {
			req.Body.Close()
		}
		return nil, err
	}
	if trace := httptrace.ContextClientTrace(ctx); trace != nil && trace.GotConn != nil {
		trace.GotConn(httptrace.GotConnInfo{Conn: c.Conn})
	}
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Unix(1, 0)) }) // it fails only if closed
	unsent := req.Write(c.out)
	if unsent == nil {
		unsent = c.out.Flush()
	}
	resp, err := http.ReadResponse(c.in, req) // a server may refuse a request before its end
	if err != nil {
		stop()
		c.Close()
		return nil, err
	}
	resp.Body = &body{Reader: resp.Body, end: func(whole bool) {
		if stop() && whole && unsent == nil && !resp.Close && resp.StatusCode >= http.StatusOK {
			d.keep(address, c)
		} else {
			c.Close() // the rest must not be taken for the next answer
		}
	}}
	return resp, nil
}

func (d *direct) connect(ctx context.Context, address string) (*connection, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	d.mu.Lock()
	c := d.kept[address]
	delete(d.kept, address)
	d.mu.Unlock()
	if c != nil {
		if idle.Quiet(c.Conn, c.in) {
			return c, nil
		}
		c.Close()
	}
	conn, err := shortcut.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &connection{conn, bufio.NewReader(conn), bufio.NewWriter(conn)}, nil
}

func (d *direct) keep(address string, c *connection) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if other := d.kept[address]; other != nil {
		other.Close()
	}
	d.kept[address] = c
}

// CloseIdleConnections serves the method of http.Client with this name.
func (d *direct) CloseIdleConnections() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.kept {
		c.Close()
	}
	clear(d.kept)
}

// body calls end when it is closed, with whether it was read to its end.
type body struct {
	io.Reader
	whole bool
	end   func(whole bool)
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.Reader.Read(p)
	b.whole = errors.Is(err, io.EOF)
	return n, err
}

func (b *body) Close() error {
	if b.end != nil {
		b.end(b.whole)
		b.end = nil
	}
	return nil
}
