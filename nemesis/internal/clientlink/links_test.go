package clientlink

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
	"schism/history"
)

// start returns links, a node, and the address at which clients reach it.
func start(t *testing.T) (l *Links, node net.Listener, address string) {
	t.Helper()
	l = New(func(i cluster.Incident) { t.Error(i) })
	t.Cleanup(l.Close)
	node = listen(t, "127.0.0.1:0")
	return l, node, l.Address("n1", node.Addr().String())
}

func listen(t *testing.T, address string) net.Listener {
	t.Helper()
	node, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	return node
}

// connect returns both ends of a new connection.
func connect(t *testing.T, address string, node net.Listener) (client, server net.Conn) {
	t.Helper()
	client, err := net.Dial("tcp", address)
	if err == nil {
		server, err = node.Accept()
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close(); server.Close() })
	return client, server
}

func write(t *testing.T, to net.Conn, text string) {
	t.Helper()
	if _, err := io.WriteString(to, text); err != nil {
		t.Fatal(err)
	}
}

// read returns what arrives within a time.
func read(from net.Conn, within time.Duration) string {
	_ = from.SetReadDeadline(time.Now().Add(within))
	data := make([]byte, 100)
	n, _ := from.Read(data)
	return string(data[:n])
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("waited in vain until " + what)
		}
	}
}

func counts(h *Hold) Counts {
	f, _ := h.Counts()
	return f
}

func TestHold_LateRequest(t *testing.T) {
	l, node, address := start(t)
	client, server := connect(t, address, node)
	first, second := l.Hold([]cluster.Link{requests("n1")}, 0, 0), l.Hold([]cluster.Link{requests("n1")}, 0, 0)
	write(t, client, "request")
	write(t, server, "news")
	if got := read(client, time.Minute); got != "news" {
		t.Fatalf("the other direction brings %q", got)
	}
	await(t, "the request is held", func() bool { return counts(first).Held == 1 })
	client.Close()
	first.Release()
	write(t, server, "for a client that is gone")
	if got := read(server, 50*time.Millisecond); got != "" {
		t.Fatalf("%q passed the second cut", got)
	}
	second.Release()
	if got := read(server, time.Minute); got != "request" {
		t.Errorf("after the cut the node reads %q", got)
	}
	await(t, "the request is counted", func() bool { return counts(second).Passed == 1 })
}

func TestHold_Delay(t *testing.T) {
	l, node, address := start(t)
	client, server := connect(t, address, node)
	l.Hold([]cluster.Link{answers("n1")}, 60*time.Millisecond, 10*time.Millisecond)
	began := time.Now()
	write(t, server, "answer")
	if got := read(client, time.Minute); got != "answer" || time.Since(began) < 50*time.Millisecond {
		t.Errorf("%q arrived after %v", got, time.Since(began))
	}
}

// Clients must see that they cannot connect, because only then does an operation certainly fail.
func TestAddress_NodeDown(t *testing.T) {
	_, node, address := start(t)
	client, _ := connect(t, address, node) // keeps other programs from the node's port
	defer client.Close()
	dial := func() error {
		conn, err := net.Dial("tcp", address)
		if err == nil {
			conn.Close()
		}
		return err
	}
	node.Close()
	await(t, "the proxy refuses", func() bool { return errors.Is(dial(), syscall.ECONNREFUSED) })
	listen(t, node.Addr().String())
	await(t, "the proxy accepts again", func() bool { return dial() == nil })
}

func TestNote_Around(t *testing.T) {
	l := New(nil)
	defer l.Close()
	call := func(p history.Process) { l.Note(history.Event{Process: p, Kind: history.Invoke}) }
	done := func(p history.Process, node string, k history.Kind) {
		l.Note(history.Event{Process: p, Kind: k, Node: node, F: history.Write})
	}
	call(0)
	cut := l.Hold([]cluster.Link{requests("n1")}, 0, 0)
	slow := l.Hold([]cluster.Link{answers("n2")}, time.Hour, 0)
	since := time.Now()
	await(t, "the clock moves", func() bool { return time.Now().After(since) })
	for p := range history.Process(4) {
		call(p + 1)
	}
	done(0, "n1", history.OK) // sent before the cut
	done(1, "n1", history.Info)
	done(2, "n3", history.OK)
	if n := counts(cut).Around + counts(slow).Around; n != 0 {
		t.Errorf("%d operations seem to go around the proxies", n)
	}
	done(3, "n1", history.OK)
	done(4, "n2", history.OK)
	if counts(cut).Around != 1 || counts(slow).Around != 1 {
		t.Errorf("%+v and %+v, want one operation around each", counts(cut), counts(slow))
	}
}
