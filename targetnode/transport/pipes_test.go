package transport

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"testing/synctest"
)

// inVirtualTime runs a test on a network in memory, so its times are exact on any machine.
func inVirtualTime(t *testing.T, test func(t *testing.T, network *pipes)) {
	synctest.Test(t, func(t *testing.T) { test(t, &pipes{listeners: map[string]*pipeListener{}}) })
}

// pipes is a network whose connections are net.Pipes.
type pipes struct {
	mu        sync.Mutex
	listeners map[string]*pipeListener
}

func (p *pipes) listen() *pipeListener {
	p.mu.Lock()
	defer p.mu.Unlock()
	l := &pipeListener{
		network: p, addr: &net.UnixAddr{Net: "pipe", Name: fmt.Sprint("pipe", len(p.listeners))},
		backlog: make(chan net.Conn, 128), closed: make(chan struct{}),
	}
	l.close = sync.OnceFunc(func() { close(l.closed) })
	p.listeners[l.addr.String()] = l
	return l
}

// dial succeeds before the listener accepts, as with TCP.
func (p *pipes) dial(ctx context.Context, _, addr string) (net.Conn, error) {
	p.mu.Lock()
	l := p.listeners[addr]
	p.mu.Unlock()
	near, far := net.Pipe()
	select {
	case l.backlog <- far:
		return near, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

type pipeListener struct {
	network *pipes
	addr    net.Addr
	backlog chan net.Conn
	closed  chan struct{}
	close   func()
}

func (l *pipeListener) Addr() net.Addr { return l.addr }
func (l *pipeListener) Close() error   { l.close(); return nil }

func (l *pipeListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.backlog:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}
