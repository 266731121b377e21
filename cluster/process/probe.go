package process

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// probeHeader is the size of the number at the beginning of each probe.
const probeHeader = 8

// prober measures links without the nodes. schism itself dials the proxy of a link. The proxy
// recognizes such a connection, and relays it through the same gates, but to a listener of schism
// instead of the node. So a link can be measured even if its node is down, and schism sees directly
// whether the message arrived.
type prober struct {
	listener *net.TCPListener
	serving  sync.WaitGroup

	mu       sync.Mutex
	settled  sync.Cond // signals that dialling became 0
	dialling int
	known    map[string]bool // connections that no proxy has claimed yet

	next    atomic.Uint64 // number of the last message
	awaited sync.Map      // by message: a chan struct{} that is closed when it arrives
	loads   sync.Map      // by message: the *tally of the load that it begins
}

func newProber() (*prober, error) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	p := &prober{listener: l, known: map[string]bool{}}
	p.settled.L = &p.mu
	p.serving.Go(p.receive)
	return p, nil
}

func (p *prober) address() string { return p.listener.Addr().String() }

func (p *prober) close() error {
	err := p.listener.Close()
	p.serving.Wait()
	return err
}

// receive accepts the messages of all probes.
func (p *prober) receive() {
	var conns sync.WaitGroup
	defer conns.Wait()
	for {
		conn, err := p.listener.AcceptTCP()
		if err != nil {
			return
		}
		conns.Go(func() {
			defer conn.Close()
			var b [probeHeader]byte
			if _, err := io.ReadFull(conn, b[:]); err != nil {
				return
			}
			message := binary.BigEndian.Uint64(b[:])
			if arrived, ok := p.awaited.LoadAndDelete(message); ok {
				close(arrived.(chan struct{}))
			}
			if found, ok := p.loads.Load(message); ok {
				t := found.(*tally)
				defer context.AfterFunc(t.life, func() { conn.Close() })()
				_, _ = io.Copy(t, conn) // until the sender closes it
			}
		})
	}
}

// send sends one message to a proxy, and reports whether it arrived within wait.
func (p *prober) send(ctx context.Context, address string, wait time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	conn, err := p.dial(ctx, address)
	if err != nil {
		return false
	}
	defer conn.Close()
	message, arrived := p.next.Add(1), make(chan struct{})
	p.awaited.Store(message, arrived)
	defer p.awaited.Delete(message)
	if _, err := conn.Write(binary.BigEndian.AppendUint64(nil, message)); err != nil {
		return false
	}
	select {
	case <-arrived:
		return true
	case <-ctx.Done():
		return false
	}
}

// dial connects to a proxy, and remembers the connection so that the proxy can claim it.
func (p *prober) dial(ctx context.Context, address string) (net.Conn, error) {
	p.mu.Lock()
	p.dialling++
	p.mu.Unlock()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.known[conn.LocalAddr().String()+" "+conn.RemoteAddr().String()] = true
	}
	p.dialling--
	if p.dialling == 0 {
		p.settled.Broadcast()
	}
	return conn, err
}

// claim reports to a proxy whether a connection that it accepted belongs to a probe. This works
// only once for each connection. A proxy may accept a connection before dial has returned, so an
// unknown connection has to wait while any probe is dialling.
func (p *prober) claim(accepted *net.TCPConn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	id := accepted.RemoteAddr().String() + " " + accepted.LocalAddr().String()
	for !p.known[id] && p.dialling > 0 {
		p.settled.Wait()
	}
	known := p.known[id]
	delete(p.known, id)
	return known
}
