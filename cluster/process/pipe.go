package process

import (
	"errors"
	"net"
	"os"
	"sync/atomic"
	"time"

	"schism/internal/tcprelay"
)

// pipe relays one direction of a connection. Data that was read before a cut is written after the
// heal, in order. As with TCP's own retransmission, a stream that continues never loses anything.
type pipe struct {
	src, dst *net.TCPConn
	gate     *gate // for messages from src to dst
	back     *gate // for messages from dst to src, for example that dst is gone
	done     <-chan struct{}
	writing  *crossing
	line     *line  // nil: the link has had no delay so far
	usage    *usage // nil: it carries a probe
	clean    int    // the noise of the link leaves so many bytes at the beginning

	born  time.Time
	twin  *pipe       // the other direction
	late  atomic.Bool // a hold keeps its data
	ended atomic.Bool // src has closed the connection
}

func newPipe(src, dst *net.TCPConn, gate, back *gate, done <-chan struct{}) *pipe {
	return &pipe{src: src, dst: dst, gate: gate, back: back, done: done, born: time.Now(),
		writing: &crossing{interrupt: func() { _ = dst.SetWriteDeadline(past) }}}
}

// run relays until one end is gone. buf already holds n bytes from src.
func (p *pipe) run(buf []byte, n int) {
	defer func() {
		if p.line != nil {
			p.line.end()
		}
	}()
	send := func(b []byte) bool {
		if p.usage != nil {
			p.gate.sent.Add(uint64(len(b)))
		}
		clean := min(p.clean, len(b))
		p.clean -= clean
		p.gate.noise.spoil(b[clean:])
		if h := p.gate.hold.Load(); h != nil && p.usage != nil && len(b) > 0 && h.keeps(p) {
			return p.passLate(h, b)
		}
		return p.pass(b, p.deliver)
	}
	if !send(buf[:n]) {
		return
	}
	if end := tcprelay.Copy(p.dst, p.src, buf, send); end != nil {
		p.ended.Store(true)
		p.pass(nil, p.end(end))
	}
}

// deliver writes b. If the receiver is gone, it resets the sender.
func (p *pipe) deliver(b []byte) bool {
	p.usage.begin()
	defer p.usage.end()
	if p.write(b) == nil {
		return true
	}
	if !p.twin.late.Load() { // else the reset would overtake that data; the relay closes src after it
		p.back.pass(p.done, instant(), func() { tcprelay.Reset(p.src) })
	}
	return false
}

// end returns a delivery that ends the connection.
func (p *pipe) end(do func()) func([]byte) bool {
	return func([]byte) bool {
		p.usage.begin()
		defer p.usage.end()
		p.gate.pass(p.done, instant(), do)
		return false
	}
}

// write sends b through the gate, in several parts if cuts interrupt it.
func (p *pipe) write(b []byte) error {
	for len(b) > 0 {
		some := p.gate.throttle.take(p.done, len(b))
		var n int
		var err error
		if some == 0 || !p.gate.pass(p.done, p.writing, func() { n, err = p.dst.Write(b[:some]) }) {
			return net.ErrClosed
		}
		b = b[n:]
		if errors.Is(err, os.ErrDeadlineExceeded) {
			// Only interrupt sets this deadline, and only while we are inside the gate. So it is safe to
			// clear it here.
			err = p.dst.SetWriteDeadline(time.Time{})
		}
		if err != nil {
			return err
		}
	}
	return nil
}
