package process

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"schism/internal/tcprelay"
	"schism/internal/wait"
)

const (
	// bufferSize is how much data a relay holds for one direction of one connection. More data waits
	// in the kernel's buffers. When these are full, the sender blocks.
	bufferSize = 32 << 10
	// maxConns limits the connections of one proxy. Clients above the limit wait silently in the
	// listener's queue. Otherwise, a client that reconnects every 100 ms would use up all file
	// descriptors during a long cut. minConns is the minimum for a link: one connection, and the next
	// one before the end of the first has been relayed.
	maxConns, minConns = 128, 2
)

// past is a deadline that makes a blocked read or write return at once.
var past = time.Unix(1, 0)

// proxy is the address at which one node reaches one port of another node.
type proxy struct {
	listener *net.TCPListener
	target   string // the real port
	forth    *gate  // from the node that dials to the other one
	back     *gate
	probes   *prober
	usage    usage           // by nodes
	life     context.Context // ends with the network
	slots    chan struct{}
}

// connsPerProxy divides the files that this process may open among the proxies. Each proxy needs
// one for its listener, and two for each connection. An eighth is left for everything else.
// Runtime.OpenFiles returns the limit that a cluster needs.
func connsPerProxy(proxies int, files uint64) int {
	files = min(files, 1<<30) // the system may have no limit
	free := int(files-files/8) - proxies
	return min(max(free/max(1, 2*proxies), minConns), maxConns)
}

// serve accepts connections until the listener is closed, and returns when all of them have ended.
func (p *proxy) serve() {
	var relays sync.WaitGroup
	defer relays.Wait()
	for {
		select {
		case p.slots <- struct{}{}:
		case <-p.life.Done():
			return
		}
		conn, err := p.listener.AcceptTCP()
		if err != nil {
			<-p.slots
			if !wait.For(p.life, 10*time.Millisecond) { // out of file descriptors: others will be closed soon
				return
			}
			continue
		}
		relays.Go(func() {
			defer func() { <-p.slots }()
			p.relay(conn)
		})
	}
}

// relay serves one connection, from accept to close.
func (p *proxy) relay(near *net.TCPConn) {
	defer near.Close()
	defer context.AfterFunc(p.life, func() { near.Close() })()
	target, probe := p.target, p.probes.claim(near)
	usage := &p.usage
	if probe {
		target, usage = p.probes.address(), nil
	}
	buf := make([]byte, bufferSize)
	usage.begin()
	far, held := p.connect(near, target, probe, buf)
	usage.end()
	if far == nil {
		return
	}
	defer far.Close()
	defer context.AfterFunc(p.life, func() { far.Close() })()
	forth := newPipe(near, far, p.forth, p.back, p.life.Done())
	if probe {
		forth.clean = probeHeader
	}
	back := newPipe(far, near, p.back, p.forth, p.life.Done())
	forth.usage, back.usage = usage, usage
	forth.twin, back.twin = back, forth
	var both sync.WaitGroup
	both.Go(func() { forth.run(buf, held) })
	if !probe { // a probe needs no answer, and must not wait until the way back is healed
		both.Go(func() { back.run(make([]byte, bufferSize), 0) })
	}
	both.Wait()
}

// connect dials the target as soon as the link is open. It returns the connection, and how many
// bytes the client has sent in the meantime; nil if there is nothing to relay.
func (p *proxy) connect(near *net.TCPConn, target string, probe bool, buf []byte) (far *net.TCPConn, held int) {
	for {
		var gone bool
		held, gone = p.hold(near, buf, held)
		if gone {
			// An attempt that was given up while the link was cut never reached the target. But the client
			// may have closed only its own half. Our close would tell it something, so it must wait for the
			// heal. This is not necessary for our own probes.
			if !probe {
				p.forth.pass(p.life.Done(), instant(), func() {})
			}
			return nil, 0
		}
		if p.life.Err() != nil {
			return nil, 0 // behind a cut nothing else ends this loop once the buffer is full
		}
		far, again, err := p.dial(target)
		switch {
		case again:
			continue
		case err != nil:
			// Nothing listens there. The refusal is a message from the other node, so it passes the gate
			// back.
			p.back.pass(p.life.Done(), instant(), func() { tcprelay.Reset(near) })
			return nil, 0
		}
		return far, held
	}
}

// dial returns again = true if the link was cut before the target was reached.
func (p *proxy) dial(target string) (far *net.TCPConn, again bool, err error) {
	ctx, cancel := context.WithCancel(p.life)
	defer cancel()
	dialling := &crossing{interrupt: cancel}
	if !p.forth.enter(dialling) {
		return nil, true, nil
	}
	defer p.forth.leave(dialling)
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", target)
	if err != nil {
		return nil, ctx.Err() != nil && p.life.Err() == nil, err
	}
	return conn.(*net.TCPConn), false, nil
}

// hold reads from the client while the link is cut, in order to notice if it gives up. It returns
// how many bytes buf holds then, and whether the client is gone.
func (p *proxy) hold(near *net.TCPConn, buf []byte, held int) (n int, gone bool) {
	opening := p.forth.opening()
	if wait.Over(opening) {
		return held, false
	}
	interrupt := make(chan struct{})
	interrupted := make(chan struct{})
	go func() {
		defer close(interrupted)
		select {
		case <-opening:
			_ = near.SetReadDeadline(past) // fails only if the connection is closed, and then the read returns too
		case <-interrupt:
		}
	}()
	n, gone = fill(near, buf, held)
	if n == len(buf) && !gone {
		select {
		case <-opening:
		case <-p.life.Done():
		}
	}
	close(interrupt)
	<-interrupted
	_ = near.SetReadDeadline(time.Time{})
	return n, gone
}

// fill reads into buf[n:] until it is full, the deadline passes, or the sender is gone.
func fill(conn *net.TCPConn, buf []byte, n int) (filled int, gone bool) {
	for n < len(buf) {
		m, err := conn.Read(buf[n:])
		n += m
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return n, false
		}
		if err != nil {
			return n, true
		}
	}
	return n, false
}
