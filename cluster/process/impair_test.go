package process

import (
	"io"
	"strings"
	"testing"
	"time"

	"schism/cluster"
)

// load is 40 kB in a fifth of a second, four times what a link with 50 kB/s carries.
var load = cluster.Load{Messages: 40, Size: 1000, Over: 200 * time.Millisecond, Wait: 300 * time.Millisecond}

func TestThrottle_Rate(t *testing.T) {
	p := newPair(t)
	carries := func(what string, link cluster.Link, wait time.Duration, want func(n int) bool) {
		t.Helper()
		load := load
		load.Wait = wait
		arrived, err := p.transfer(t.Context(), []cluster.Link{link}, load)
		if err != nil {
			t.Fatal(err)
		}
		if a := arrived[link]; a.Messages > 0 && a.Messages+a.Late != load.Messages {
			t.Errorf("%s: %+v, as if %v had lost messages", what, a, link)
		}
		if !want(arrived[link].Messages) {
			t.Errorf("%s: %d of %d messages arrived over %v", what, arrived[link], load.Messages, link)
		}
	}
	// A busy machine takes its time to deliver all messages; a throttled link never may in load.Wait.
	const patience = 30 * time.Second
	all := func(n int) bool { return n == load.Messages }
	carries("before", ab, patience, all)
	if err := p.impair(map[cluster.Link]cluster.Impairment{ab: {Rate: 50_000}}); err != nil {
		t.Fatal(err)
	}
	carries("throttled", ab, load.Wait, func(n int) bool { return n <= 18 }) // 15 in 0.3 s, and a first burst
	carries("throttled the other way", ba, patience, all)
	carries("throttled, with patience", ab, patience, all)
	if err := p.setCuts([]cluster.Link{ab}); err != nil {
		t.Fatal(err)
	}
	carries("cut too", ab, load.Wait, func(n int) bool { return n == 0 })
	if err := p.setCuts(nil); err != nil {
		t.Fatal(err)
	}
	if err := p.impair(nil); err != nil {
		t.Fatal(err)
	}
	carries("healed", ab, patience, all)
}

// Data that waits at a throttle is not lost, stays in order, and continues at once when the link is
// healed.
func TestThrottle_KeepsStream(t *testing.T) {
	p := newPair(t)
	if err := p.impair(map[cluster.Link]cluster.Impairment{ab: {Rate: 1000}}); err != nil {
		t.Fatal(err)
	}
	a, b := p.dial(), p.accept()
	sent := strings.Repeat("0123456789", 5000)
	go func() {
		_, _ = io.WriteString(a, sent)
		a.Close()
	}()
	began := time.Now()
	time.AfterFunc(quiet, func() { _ = p.impair(nil) })
	got, err := io.ReadAll(b)
	if err != nil || string(got) != sent {
		t.Errorf("%d of %d bytes came, or others: %v", len(got), len(sent), err)
	}
	if took := time.Since(began); took < quiet || took > 5*time.Second {
		t.Errorf("50 kB at 1 kB/s, healed after %v, took %v", quiet, took)
	}
}

func TestThrottle_NetworkCloses(t *testing.T) {
	p := newPair(t)
	if err := p.impair(map[cluster.Link]cluster.Impairment{ab: {Rate: 1}}); err != nil {
		t.Fatal(err)
	}
	a, b := p.dial(), p.accept()
	if _, err := io.WriteString(a, "some bytes"); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	if err := p.close(); err != nil {
		t.Error(err)
	}
	if took := time.Since(began); took > 10*time.Second {
		t.Errorf("closing took %v", took)
	}
	b.Close()
}

func TestStream_LosesNothing(t *testing.T) {
	if err := (Runtime{}).Lacks("loss"); err == nil || !strings.Contains(err.Error(), "use the docker runtime") {
		t.Errorf("got %v", err)
	}
	if err := (Runtime{}).Lacks("rate-limit"); err != nil {
		t.Error(err)
	}
	p := newPair(t)
	if err := p.impair(map[cluster.Link]cluster.Impairment{{From: "a", To: "x"}: {Rate: 1}}); err == nil ||
		!strings.Contains(err.Error(), "a→x: no such link") {
		t.Errorf("got %v", err)
	}
}

// A connection that is held by a cut, and whose buffer is full, must not prevent the network from
// closing.
func TestStream_FullBufferBehindCut(t *testing.T) {
	p := newPair(t)
	p.cut(ab)
	if got, err := p.transfer(t.Context(), []cluster.Link{ab}, cluster.Load{Messages: 100, Size: 1000,
		Wait: quiet}); err != nil || got[ab].Messages != 0 {
		t.Fatalf("over a cut link came %v, %v", got, err)
	}
	closed := make(chan error, 1)
	go func() { closed <- p.close() }()
	select {
	case err := <-closed:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(5 * time.Second):
		t.Fatal("the network has not closed within 5 s")
	}
}
