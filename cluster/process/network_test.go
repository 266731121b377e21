package process

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/internal/tcprelay"
)

// quiet is how long a test watches for something that must not happen.
const quiet = 100 * time.Millisecond

var (
	ab   = cluster.Link{From: "a", To: "b"}
	ba   = cluster.Link{From: "b", To: "a"}
	port = []cluster.Port{{Name: "peer", Peer: true}}
)

func TestDial_GivenUpDuringCut(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	for range 3 {
		a := p.dial()
		p.write(a, "old")
		a.Close()
	}
	clustertest.Eventually(t, "the proxy has seen that all gave up", 5*time.Second, func() (bool, string) {
		stacks := goroutines()
		return strings.Count(stacks, "(*gate).pass(") == 3, stacks
	})
	p.cut()
	p.write(p.dial(), "new")
	p.wantRead(p.accept(), "new")
	if n := p.count.Load(); n != 1 {
		t.Errorf("%d connections reached b, want the new one only", n)
	}
}

func TestDial_AcrossHeal(t *testing.T) {
	p := newPair(t)
	p.cut(ab, ba)
	a := p.dial()
	request := strings.Repeat("request ", bufferSize/4) // more than the proxy's buffer
	go func() { _, _ = io.WriteString(a, request) }()
	p.wantQuiet(a)
	if n := p.count.Load(); n != 0 {
		t.Fatalf("%d connections reached b over a cut link", n)
	}
	p.cut()
	b := p.accept()
	p.wantRead(b, request)
	p.write(b, "answer")
	p.wantRead(a, "answer")
}

// A client that closes only its own half and waits must not learn anything either.
func TestDial_HalfClosedDuringCut(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	a := p.dial()
	if err := a.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	p.wantQuiet(a)
	p.cut()
	p.wantEnd(a, io.EOF)
}

func TestProxy_HalfClose(t *testing.T) {
	p := newPair(t)
	a := p.dial()
	p.write(a, "all of it")
	if err := a.CloseWrite(); err != nil {
		t.Fatal(err)
	}
	b := p.accept()
	p.wantRead(b, "all of it")
	p.wantEnd(b, io.EOF)
	p.write(b, "answer")
	b.Close()
	p.wantRead(a, "answer")
	p.wantEnd(a, io.EOF)
}

// If only the direction of the answers is cut, requests still arrive, also over new connections.
func TestCut_OneWay(t *testing.T) {
	p := newPair(t)
	p.cut(ba)
	a := p.dial()
	p.write(a, "request")
	b := p.accept()
	p.wantRead(b, "request")
	p.write(b, "answer")
	b.Close()
	p.wantQuiet(a)
	p.cut()
	p.wantRead(a, "answer")
	p.wantEnd(a, io.EOF)
}

func TestCut_HoldsReset(t *testing.T) {
	p := newPair(t)
	a := p.dial()
	p.write(a, "hello")
	b := p.accept()
	p.wantRead(b, "hello")
	p.cut(ba)
	tcprelay.Reset(b)
	p.wantQuiet(a)
	p.cut()
	p.wantEnd(a, nil)
}

func TestCut_HoldsRefusal(t *testing.T) {
	p := newPair(t)
	p.b.Close()
	conn, err := net.Dial("tcp", p.address(ab, "peer"))
	if err == nil {
		p.wantEnd(conn.(*net.TCPConn), nil)
	} else if !strings.Contains(err.Error(), "reset") {
		t.Errorf("dial of a node that is down: %v, want a reset", err)
	}
	p.cut(ba)
	a := p.dial()
	p.wantQuiet(a)
	p.cut()
	p.wantEnd(a, nil)
}

// If the receiver does not read, the relay's write blocks. A cut must interrupt the write without
// losing data.
func TestCut_BlockedWrite(t *testing.T) {
	p := newPair(t)
	a := p.dial()
	sent := bytes.Repeat([]byte("0123456789abcdef"), 2<<20) // 32 MB: more than the sockets can buffer
	go func() {
		_, _ = a.Write(sent)
		_ = a.CloseWrite()
	}()
	b := p.accept()
	for range 3 {
		time.Sleep(20 * time.Millisecond) // time to block; the test must pass even if it has not blocked yet
		began := time.Now()
		p.cut(ab)
		if took := time.Since(began); took > 10*time.Second {
			t.Fatalf("the cut took %v", took)
		}
		p.cut()
	}
	_ = b.SetReadDeadline(time.Now().Add(20 * time.Second))
	got, err := io.ReadAll(b)
	if err != nil || !bytes.Equal(got, sent) {
		t.Fatalf("%d of %d bytes arrived, equal: %t, %v", len(got), len(sent), bytes.Equal(got, sent), err)
	}
}

// Attempts beyond the proxy's limit wait silently, and after the heal the link works normally. Some
// attempts were given up without the proxy noticing. They still reach b, which closes them, like a
// server whose client is gone.
func TestCut_ManyDials(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	taken := p.proxies[endpoint{ab, "peer"}].slots
	for range cap(taken) + 50 {
		a := p.dial()
		p.write(a, "old")
		a.Close()
	}
	clustertest.Eventually(t, "a full proxy", 5*time.Second, func() (bool, string) {
		return len(taken) == cap(taken), fmt.Sprintf("%d connections of %d", len(taken), cap(taken))
	})
	p.cut()
	p.write(p.dial(), "new")
	clustertest.Eventually(t, "the new request at b", 5*time.Second, func() (bool, string) {
		b := p.accept()
		defer b.Close()
		_ = b.SetReadDeadline(time.Now().Add(5 * time.Second))
		text, err := io.ReadAll(io.LimitReader(b, 3))
		return string(text) == "new", string(text) + errText(err)
	})
}

// A relay ends when its connection ends, whichever side closes it and whether the link is cut or
// not. Otherwise this process would run out of open files.
func TestProxy_FreesSlots(t *testing.T) {
	for name, end := range map[string]func(p *pair, a, b *net.TCPConn){
		"the dialler closes":           func(_ *pair, a, _ *net.TCPConn) { a.Close() },
		"the dialler resets":           func(_ *pair, a, _ *net.TCPConn) { tcprelay.Reset(a) },
		"the dialled closes":           func(_ *pair, _, b *net.TCPConn) { b.Close() },
		"the dialled resets":           func(_ *pair, _, b *net.TCPConn) { tcprelay.Reset(b) },
		"the dialler closes, cut":      func(p *pair, a, _ *net.TCPConn) { p.cut(ab); a.Close(); p.cut() },
		"the dialled closes, cut":      func(p *pair, _, b *net.TCPConn) { p.cut(ba); b.Close(); p.cut() },
		"both close, cut both ways":    func(p *pair, a, b *net.TCPConn) { p.cut(ab, ba); a.Close(); b.Close(); p.cut() },
		"the dialler closes, cut back": func(p *pair, a, _ *net.TCPConn) { p.cut(ba); a.Close(); p.cut() },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			a := p.dial()
			p.write(a, "hello")
			b := p.accept()
			p.wantRead(b, "hello")
			end(p, a, b)
			// Real nodes also close a connection when the other end has closed it.
			for _, conn := range []*net.TCPConn{a, b} {
				_, _ = io.Copy(io.Discard, conn)
				conn.Close()
			}
			clustertest.Eventually(t, "the relay ends", 5*time.Second, func() (bool, string) {
				return len(p.proxies[endpoint{ab, "peer"}].slots) == 1, goroutines() // one is for the next connection
			})
		})
	}
}

// The proxies of a large cluster must leave some open files for everything else, even if all of
// them are full.
func TestProxy_OpenFiles(t *testing.T) {
	for _, c := range []struct {
		nodes int
		files uint64
		want  int // number of connections
	}{
		{5, 20_000, maxConns},
		{50, 20_000, 3},
		{50, 1 << 40, maxConns},
		{50, 15_000, minConns},
		{5, 256, 5},
		{1, 256, maxConns},
	} {
		proxies := c.nodes * (c.nodes - 1)
		got := connsPerProxy(proxies, c.files)
		if got != c.want {
			t.Errorf("%d nodes, %d files: %d connections a proxy, want %d", c.nodes, c.files, got, c.want)
		}
		if need := (Runtime{}).OpenFiles(c.nodes); uint64(need) > c.files {
			t.Errorf("%d nodes need %d files, which %d should cover", c.nodes, need, c.files)
		}
		if used := proxies * (1 + 2*got); uint64(used) > c.files {
			t.Errorf("%d nodes may use %d of %d files", c.nodes, used, c.files)
		}
	}
}

func goroutines() string {
	stacks := make([]byte, 1<<20)
	return string(stacks[:runtime.Stack(stacks, true)])
}

func errText(err error) string {
	if err == nil {
		return ""
	}
	return " " + err.Error()
}

func TestProbe_NotSeenByNodes(t *testing.T) {
	p := newPair(t)
	p.cut(ba)
	p.wantProbes(map[cluster.Link]bool{ab: true, ba: false})
	p.cut()
	// The proxies must not confuse normal traffic with probes that are being dialled at the same time.
	for range 20 {
		go func() { _, _ = p.probe(t.Context(), []cluster.Link{ab, ba}, 5*time.Second) }()
		a := p.dial()
		p.write(a, "traffic")
		p.wantRead(p.accept(), "traffic")
		a.Close()
	}
	if n := p.count.Load(); n != 20 {
		t.Errorf("b accepted %d connections, want 20", n)
	}
}

func TestProbe_HalfCutLink(t *testing.T) {
	p := newPair(t)
	p.cut(ba)
	before := runtime.NumGoroutine()
	for range 20 {
		if got, err := p.probe(t.Context(), []cluster.Link{ab}, 5*time.Second); err != nil || !got[ab] {
			t.Fatalf("probe: %v, %v", got, err)
		}
	}
	clustertest.Eventually(t, "every probe's relay ends", 5*time.Second, func() (bool, string) {
		return runtime.NumGoroutine() <= before, goroutines()
	})
}

func TestCut_UnknownLink(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	if err := p.setCuts([]cluster.Link{ba, {From: "a", To: "a"}}); err == nil {
		t.Error("a link from a to itself was cut")
	}
	p.wantProbes(map[cluster.Link]bool{ab: false, ba: true})
}

func TestNetwork_Close(t *testing.T) {
	before := runtime.NumGoroutine()
	p := newPair(t)
	p.write(p.dial(), "standing")
	b := p.accept()
	p.cut(ab, ba)
	p.write(b, "held")
	p.write(p.dial(), "waiting")
	for range 2 {
		if err := p.close(); err != nil {
			t.Fatal(err)
		}
	}
	p.b.Close()
	clustertest.Eventually(t, "no goroutine is left", 5*time.Second, func() (bool, string) {
		return runtime.NumGoroutine() <= before, goroutines()
	})
	if _, err := net.DialTimeout("tcp", p.address(ab, "peer"), time.Second); err == nil {
		t.Error("a proxy accepts after close")
	}
}

func TestNetwork_Addresses(t *testing.T) {
	p := newPair(t)
	all := []string{p.address(ab, "peer"), p.address(ba, "peer"), p.b.Addr().String()}
	slices.Sort(all)
	if len(slices.Compact(all)) != 3 {
		t.Errorf("two links share an address: %v", all)
	}
}

// A proxy may see an open link, and the cut may come before the proxy dials. The cut must stop this
// dial.
func TestDial_Gated(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	proxy := p.proxies[endpoint{ab, "peer"}]
	if far, again, err := proxy.dial(proxy.target); far != nil || !again || err != nil {
		t.Errorf("dial over a cut link: %v, again %t, %v; want no connection, and another try", far, again, err)
	}
	if n := p.count.Load(); n != 0 {
		t.Errorf("%d connections reached b over a cut link", n)
	}
}
