// Package transport carries the messages of the Raft core between the nodes. Every node dials every
// other node over TCP and sends its messages on that connection.
//
// Raft tolerates lost messages. So the transport drops a message instead of waiting, and an
// unreachable node never delays the others.
package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"sync"
	"time"

	"schism/targetnode/raft"
)

// Node identifies a node and contains its address.
type Node struct {
	ID   raft.NodeID
	Name string
	Addr string // host:port, as seen from this node; for this node itself, as seen from the others
}

// Config configures a Transport.
type Config struct {
	Cluster string // name of the cluster, the same on all its nodes and on no others
	Self    Node   // without an address, nodes that do not know this one cannot answer it
	Peers   []Node // initial peers, see SetPeers
	// Addresses replace those of peers, by their names.
	Addresses map[string]string
	// ElectionTimeout is the basis of all time limits here. After a cut, a peer must hear from this
	// node before it campaigns. So a dead connection must not wait for TCP's own back-off.
	ElectionTimeout time.Duration
	// Deliver receives each message from a peer. Each connection calls it from its own goroutine.
	// While it blocks, nothing more is read from that peer.
	Deliver func(raft.Message)
	// Leaves, if set, is called for each message before it is sent. It may remove entries from the end
	// of the message, and returns whether to send the message at all. An unsent message is lost. While
	// Leaves blocks, the peer receives nothing.
	Leaves func(*raft.Message) bool
	// Forwarded receives the bodies that a peer sent with Forward, in the same way. If it is nil, they
	// are discarded.
	Forwarded func(from raft.NodeID, body []byte)
	Log       *slog.Logger
}

// Transport sends messages to peers and receives messages from them while Run is running.
type Transport struct {
	cfg   Config
	links links
}

// New creates a transport. Send works at once, but messages only leave while Run is running.
func New(cfg Config) *Transport {
	// After a cut, the pause between two attempts must stay short. TCP's own back-off would last
	// longer than the cut. TCP_NODELAY is Go's default, so a vote does not wait for an
	// acknowledgement.
	dialler := net.Dialer{Timeout: dialLimit(cfg.ElectionTimeout)}
	return newTransport(cfg, dialler.DialContext)
}

func newTransport(cfg Config, dial dialFunc) *Transport {
	t := &Transport{cfg: cfg, links: newLinks(cfg, dial)}
	t.SetPeers(cfg.Self, cfg.Peers, nil)
	return t
}

// Send queues messages for their receivers and returns at once. If a receiver's queue is full, its
// oldest messages are lost. Send is safe for concurrent use.
func (t *Transport) Send(messages []raft.Message) {
	for i := range messages {
		if p := t.links.to(messages[i].To); p != nil {
			p.queue.push(messages[i])
		}
	}
}

// Run dials the peers and accepts their connections on ln, until ctx ends or ln fails. It closes
// ln. When it returns, all its goroutines have ended.
func (t *Transport) Run(ctx context.Context, ln net.Listener) error {
	ctx, cancel := context.WithCancel(ctx)
	defer context.AfterFunc(ctx, func() { ln.Close() })()

	var running sync.WaitGroup
	t.links.start(ctx)
	defer func() {
		cancel()
		t.links.stop()
		running.Wait()
	}()
	for {
		conn, err := ln.Accept()
		switch {
		case ctx.Err() != nil:
			if conn != nil {
				conn.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return fmt.Errorf("accept peers' connections on %s: %w", ln.Addr(), err)
		case err != nil: // the listener still works: the connection was gone, or too many files are open
			t.cfg.Log.Warn("accept a peer's connection", "error", err)
			sleep(ctx, t.cfg.ElectionTimeout)
		default:
			running.Go(func() { t.receive(ctx, conn) })
		}
	}
}

// receive serves one connection that a peer dialled.
func (t *Transport) receive(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	in := bufio.NewReaderSize(conn, 64<<10)
	from, err := t.greet(conn, in)
	if err != nil {
		if ctx.Err() == nil && !errors.Is(err, io.EOF) { // a health check only connects
			t.cfg.Log.Warn("refused a connection on the peer port", "remote", conn.RemoteAddr(), "error", err)
		}
		return
	}
	err = t.readMessages(conn, in, from.ID)
	if ctx.Err() == nil {
		t.cfg.Log.Debug("a peer's connection ended", "peer", from.Name, "error", err)
	}
}

// greet reads the hello. It answers if the peer belongs to this cluster and expects this node.
func (t *Transport) greet(conn net.Conn, in *bufio.Reader) (from Node, err error) {
	kind, body, err := readFrame(in, maxHello)
	if err != nil {
		return Node{}, fmt.Errorf("no hello: %w", err)
	}
	if kind != frameHello {
		return Node{}, fmt.Errorf("frame kind %d instead of the hello", kind)
	}
	h, err := decodeHello(body)
	if err != nil {
		return Node{}, err
	}
	if h.cluster != t.cfg.Cluster {
		return Node{}, fmt.Errorf("%s belongs to the cluster %s, this node to %s: were they started with the same --peers?",
			h.from.Name, h.cluster, t.cfg.Cluster)
	}
	if h.to != t.cfg.Self.Name {
		return Node{}, fmt.Errorf("%s expects %s, but this node is %s: it has a wrong address", h.from.Name, h.to,
			t.cfg.Self.Name)
	}
	if err := t.links.admit(h.from); err != nil {
		return Node{}, err
	}
	_, err = conn.Write(appendFrame(nil, frameWelcome))
	return h.from, err
}

// readMessages delivers messages until the connection fails, and returns the reason. An idle peer
// sends nothing. So only the peer's kernel shows that it is gone: it closes the connection or does
// not answer keep-alives.
//
// A new connection from a peer does not end an older one. After a cut, hellos that were held back
// arrive in any order. The hello of a dead connection could otherwise end the working one.
func (t *Transport) readMessages(conn net.Conn, in *bufio.Reader, from raft.NodeID) error {
	pong := appendFrame(nil, framePong)
	for {
		kind, body, err := readFrame(in, maxFrame)
		if err != nil {
			return err
		}
		if t.links.isGone(from) {
			return errRemoved
		}
		switch kind {
		case framePing:
			if _, err := conn.Write(pong); err != nil {
				return err
			}
		case frameMessage:
			m, err := decodeMessage(body)
			if err != nil {
				return fmt.Errorf("a message that cannot be read: %w", err)
			}
			if m.From != from || m.To != t.cfg.Self.ID {
				return fmt.Errorf("a message from node %d to node %d came over the link from %d to %d", m.From, m.To, from,
					t.cfg.Self.ID)
			}
			t.cfg.Deliver(m)
		case frameForward:
			if t.cfg.Forwarded != nil {
				t.cfg.Forwarded(from, body)
			}
		default:
			return fmt.Errorf("unexpected frame kind %d", kind)
		}
	}
}
