package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"time"

	"schism/targetnode/raft"
)

// Time limits, in relation to the election timeout et.
func dialLimit(et time.Duration) time.Duration    { return et / 2 } // until a connection is accepted
func pingInterval(et time.Duration) time.Duration { return et / 2 } // while messages are sent
func silenceLimit(et time.Duration) time.Duration { return 2 * et } // minimum for an answer, see adaptiveTimeout

// retryPause is the pause between two attempts to connect. It grows with the cluster. If half of 50
// nodes are down, each of the others dials 25 nodes.
func retryPause(et time.Duration, nodes int) time.Duration {
	return et / 10 * time.Duration(max(1, nodes/5))
}

// peer is the link to one other node. It dials the node again whenever the connection has ended.
type peer struct {
	node   Node
	hello  func(to string) hello
	dial   dialFunc
	end    context.CancelFunc // ends run; nil: run is not running
	et     time.Duration
	pause  time.Duration
	log    *slog.Logger
	queue  queue
	leaves func(*raft.Message) bool

	timeout  adaptiveTimeout
	forwards forwards
}

type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

func newPeer(node Node, h func(to string) hello, dial dialFunc, cfg Config) *peer {
	return &peer{
		node: node, hello: h, dial: dial,
		et: cfg.ElectionTimeout, pause: retryPause(cfg.ElectionTimeout, len(cfg.Peers)),
		log: cfg.Log.With("peer", node.Name), queue: newQueue(), leaves: cfg.Leaves,
		timeout: newAdaptiveTimeout(silenceLimit(cfg.ElectionTimeout)), forwards: newForwards(),
	}
}

// run keeps a connection to the peer until ctx ends.
func (p *peer) run(ctx context.Context) {
	logged := false // this problem was logged; there are several attempts per second
	for ctx.Err() == nil {
		conn, err := p.dial(ctx, "tcp", p.node.Addr)
		if err == nil {
			err = p.converse(ctx, conn, &logged)
		}
		if !logged && ctx.Err() == nil {
			p.log.Warn("no connection to peer", "addr", p.node.Addr, "error", err)
			logged = true
		}
		sleep(ctx, p.pause)
	}
}

// converse uses a connection until it ends. Before the welcome arrives, it sends only the hello. A
// proxy or a stopped process also accepts connections, and would swallow the queued messages.
func (p *peer) converse(ctx context.Context, conn net.Conn, logged *bool) error {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	in := bufio.NewReader(conn)
	conn.SetDeadline(p.timeout.deadline())
	err := p.greet(conn, in)
	if err == nil {
		conn.SetDeadline(time.Time{})
		p.log.Info("connected to peer", "addr", p.node.Addr)
		*logged = false
		err = p.use(conn, in)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		p.timeout.noteSilence()
	}
	return err
}

func (p *peer) greet(conn net.Conn, in *bufio.Reader) error {
	if _, err := conn.Write(p.hello(p.node.Name).append(nil)); err != nil {
		return err
	}
	kind, _, err := readFrame(in, 0)
	if err != nil {
		return fmt.Errorf("no welcome from %s (its log says why if it refused): %w", p.node.Name, err)
	}
	if kind != frameWelcome {
		return fmt.Errorf("frame kind %d instead of the welcome", kind)
	}
	return nil
}

// use sends queued messages and pings until the connection ends.
func (p *peer) use(conn net.Conn, in *bufio.Reader) error {
	p.queue.open()
	defer p.queue.shut()
	p.forwards.setUp(true)
	defer p.forwards.setUp(false)

	var silent error
	dead := make(chan struct{})
	pinged := make(chan time.Time, 1) // send time of the ping that has no pong yet
	go func() {
		defer close(dead)
		silent = p.awaitPongs(conn, in, pinged)
		conn.Close()
	}()
	err := p.write(conn, dead, pinged)
	conn.Close()
	<-dead
	if err != nil && !errors.Is(err, net.ErrClosed) {
		return err
	}
	return silent
}

// awaitPongs returns when the connection fails or a pong is late.
func (p *peer) awaitPongs(conn net.Conn, in *bufio.Reader, pinged <-chan time.Time) error {
	for {
		kind, _, err := readFrame(in, 0)
		if err != nil {
			return err
		}
		if kind != framePong {
			return fmt.Errorf("frame kind %d instead of a pong", kind)
		}
		conn.SetReadDeadline(time.Time{})
		select {
		case at := <-pinged:
			p.timeout.noteAnswer(time.Since(at))
		default:
			return errors.New("a pong without a ping")
		}
	}
}

// maxWrite is the size at which the buffer is written.
const maxWrite = 1 << 20

// write sends messages until dead is closed, and then returns nil. A ping follows the messages, to
// find out whether they arrive. An idle connection has nothing to lose, so it gets no pings. There
// are many such connections, one for each pair of nodes.
func (p *peer) write(conn net.Conn, dead <-chan struct{}, pinged chan<- time.Time) error {
	ticks := time.NewTicker(pingInterval(p.et))
	defer ticks.Stop()
	out := frameWriter{conn: conn, leaves: p.leaves, timeout: p.timeout}
	var taken []raft.Message
	unproved := false // messages were sent after the last ping
	for {
		if err := out.flush(); err != nil {
			return err
		}
		var ping <-chan time.Time
		if unproved {
			ping = ticks.C
		}
		select {
		case <-dead:
			return nil
		case <-ping:
			if len(pinged) == 0 {
				pinged <- time.Now()
				conn.SetReadDeadline(p.timeout.deadline())
				out.buf = appendFrame(out.buf, framePing)
				unproved = false
			}
		case <-p.queue.ready:
			unproved = true
			taken = p.queue.take(taken)
			if err := out.add(taken); err != nil {
				return err
			}
		case <-p.forwards.ready:
			unproved = true
			if err := out.addForwards(p.forwards.take()); err != nil {
				return err
			}
		}
	}
}

// frameWriter collects many small frames and writes them together.
type frameWriter struct {
	conn    net.Conn
	leaves  func(*raft.Message) bool
	timeout adaptiveTimeout // with a receiver that does not read
	buf     []byte
}

func (g *frameWriter) add(messages []raft.Message) error {
	for i := range messages {
		if g.leaves != nil && !g.leaves(&messages[i]) {
			continue
		}
		g.buf = appendMessageFrame(g.buf, &messages[i])
		if len(g.buf) >= maxWrite {
			if err := g.flush(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (g *frameWriter) flush() error {
	if len(g.buf) == 0 {
		return nil
	}
	g.conn.SetWriteDeadline(g.timeout.deadline())
	_, err := g.conn.Write(g.buf)
	g.buf = g.buf[:0]
	return err
}
