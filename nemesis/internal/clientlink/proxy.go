package clientlink

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"schism/cluster"
	"schism/internal/tcprelay"
)

const (
	downPoll = 10 * time.Millisecond // between two attempts to reach a node that is down
	dialTime = 5 * time.Second
	// A connection holds so many messages of this size in each direction. Then its sender waits.
	mostMessages = 64
	messageSize  = 32 << 10
)

// proxyFailed is the incident of a broken proxy, whose clients are cut off without a fault.
const proxyFailed cluster.IncidentKind = "client-proxy"

// Address returns the address at which clients reach a port of a node. target is its real one.
func (l *Links) Address(node, target string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if address, ok := l.proxies[target]; ok {
		return address
	}
	p := &proxy{Links: l, node: node, target: target}
	listener, err := p.listen("127.0.0.1:0")
	if err == nil {
		err = p.reserve(listener)
	}
	if err != nil {
		p.fail(err)
		return target
	}
	l.proxies[target] = listener.Addr().String()
	go p.run(listener)
	return l.proxies[target]
}

// proxy stands before one port of a node.
type proxy struct {
	*Links
	node, target string
}

func (p *proxy) fail(err error) {
	if p.life.Err() == nil {
		p.report(cluster.Incident{Node: p.node, Kind: proxyFailed, What: "has no proxy for its clients: " + err.Error()})
	}
}

func (p *proxy) listen(address string) (net.Listener, error) {
	listener, err := net.Listen("tcp", address)
	if err == nil {
		context.AfterFunc(p.life, func() { listener.Close() })
	}
	return listener, err
}

// reserve keeps a connection to the port open. So the system does not give the port to another
// program while the proxy does not listen.
func (p *proxy) reserve(listener net.Listener) error {
	near, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		return err
	}
	context.AfterFunc(p.life, func() { near.Close() })
	far, err := listener.Accept()
	if err == nil {
		context.AfterFunc(p.life, func() { far.Close() })
	}
	return err
}

// run accepts connections while the node does. Otherwise each operation at a node that is down
// would have an unknown outcome, and not be a definite failure.
func (p *proxy) run(listener net.Listener) {
	for {
		var down atomic.Bool
		client, err := listener.Accept()
		for ; err == nil; client, err = listener.Accept() {
			go func(client net.Conn, listener net.Listener) {
				if !p.serve(client) {
					down.Store(true)
					listener.Close()
					tcprelay.Reset(client)
				}
				client.Close()
			}(client, listener)
		}
		if down.Load() && p.awaitNode() {
			listener, err = p.listen(listener.Addr().String())
		}
		if err != nil {
			p.fail(err)
			return
		}
	}
}

func (p *proxy) dial() (net.Conn, error) {
	return (&net.Dialer{Timeout: dialTime}).DialContext(p.life, "tcp", p.target)
}

// awaitNode waits until the node accepts a connection. It returns false if the links were closed.
func (p *proxy) awaitNode() bool {
	for ; p.life.Err() == nil; time.Sleep(downPoll) {
		if node, err := p.dial(); err == nil {
			node.Close()
			return true
		}
	}
	return false
}

// serve connects a client with the node until both have hung up. It returns false if the node
// accepts no connection.
func (p *proxy) serve(client net.Conn) (accepted bool) {
	node, err := p.dial()
	if err != nil {
		return false
	}
	defer node.Close()
	defer context.AfterFunc(p.life, func() { client.Close(); node.Close() })()
	var both sync.WaitGroup
	both.Go(func() { p.carry(requests(p.node), client, node) })
	both.Go(func() { p.carry(answers(p.node), node, client) })
	both.Wait()
	return true
}

// carry passes on one direction of a connection, and then its end. Unlike tcprelay.Copy, it reads
// on while messages are held, and it passes on a reset only if the node has sent nothing before.
func (p *proxy) carry(link cluster.Link, from, to net.Conn) {
	var hungUp, refused atomic.Bool // refused: the node has reset the connection before its first byte
	messages := make(chan message, mostMessages)
	go func() {
		defer close(messages)
		for buffer, first := make([]byte, messageSize), true; !hungUp.Load(); first = false {
			n, err := from.Read(buffer) // each error is the end, and comes without data
			refused.Store(first && link.From == p.node && errors.Is(err, syscall.ECONNRESET))
			hungUp.Store(n == 0)
			messages <- p.send(link, slices.Clone(buffer[:n]))
		}
	}()
	for m := range messages {
		p.await(link, m)
		_, err := to.Write(m.data)
		p.passed(m, err == nil && link.To == p.node && hungUp.Load())
		if err != nil { // the receiver is gone, but what it has sent may still be on its way
			_ = from.(*net.TCPConn).CloseRead() // it fails only if the sender is gone too
		}
	}
	if refused.Load() {
		tcprelay.Reset(to)
	}
	_ = to.(*net.TCPConn).CloseWrite() // it fails only if the receiver is gone
}
