package clustertest

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"schism/cluster"
)

// load is 120 kB over each link, which is six times what a link with 20 kB/s carries in a second.
var load = cluster.Load{Messages: 120, Size: 1000, Over: 400 * time.Millisecond, Wait: 600 * time.Millisecond}

var (
	n1n2 = cluster.Link{From: "n1", To: "n2"}
	n2n1 = cluster.Link{From: "n2", To: "n1"}
	n3n2 = cluster.Link{From: "n3", To: "n2"}
)

// rateLimit checks that one direction of one link carries less, also beside a cut and after a
// restart.
func rateLimit(t *testing.T, b *bench) {
	b.needs(t, "rate-limit")
	b.wantTransferred(t, "before", map[cluster.Link][2]int{n1n2: {120, 120}, n2n1: {120, 120}})
	b.impair(t, map[cluster.Link]cluster.Impairment{n1n2: {Rate: 20_000}})
	// 12 kB within the wait, and a burst of two seconds' worth.
	limited := [2]int{1, 80}
	b.wantTransferred(t, "limited", map[cluster.Link][2]int{n1n2: limited, n2n1: {120, 120}})
	b.cut(t, []cluster.Link{n3n2})
	b.kill(t, b.n2)
	b.restart(t, b.n2)
	b.wantTransferred(t, "beside a cut, after a restart", map[cluster.Link][2]int{n1n2: limited, n3n2: {0, 0}})
	b.impair(t, nil)
	b.wantTransferred(t, "healed, but the cut", map[cluster.Link][2]int{n1n2: {120, 120}, n3n2: {0, 0}})
}

// harmed returns a test of a fault after which a part of the messages in one direction arrives
// unchanged, and all in the others.
func harmed(fault string, how cluster.Impairment) func(*testing.T, *bench) {
	return func(t *testing.T, b *bench) {
		b.needs(t, fault)
		b.impair(t, map[cluster.Link]cluster.Impairment{n1n2: how})
		// With a share of 0.3, the mean is 84 of 120, and the standard deviation 5.
		b.wantTransferred(t, fault, map[cluster.Link][2]int{n1n2: {54, 114}, n2n1: {120, 120}})
		b.impair(t, nil)
		b.wantTransferred(t, "healed", map[cluster.Link][2]int{n1n2: {120, 120}})
	}
}

// delay checks that messages in one direction take longer, and that what is held does not arrive
// over a link that was cut in the meantime.
func delay(t *testing.T, b *bench) {
	b.needs(t, "delay")
	const by, jitter = 300 * time.Millisecond, 100 * time.Millisecond
	b.wantDelay(t, "before", n1n2, 0, by-jitter)
	b.impair(t, map[cluster.Link]cluster.Impairment{n1n2: {Delay: by, Jitter: jitter}})
	b.wantDelay(t, "delayed", n1n2, by-jitter, prompt)
	b.wantDelay(t, "the way back", n2n1, 0, by-jitter)
	b.cut(t, []cluster.Link{n1n2})
	b.wantTransferred(t, "delayed and cut", map[cluster.Link][2]int{n1n2: {0, 0}, n2n1: {120, 120}})
	b.cut(t, nil)
	b.impair(t, nil)
	b.wantDelay(t, "healed", n1n2, 0, by-jitter)
}

// lateData checks that a new connection passes the data of old ones, which then arrives if the
// receiver is still there, even though its sender has closed the connection.
func lateData(t *testing.T, b *bench) {
	wantHeld := b.holdCounts(t)
	const lines = 3
	for _, id := range []string{"old", "closed", "third"} {
		b.n1.Open(t, "n2", id)
	}
	b.impair(t, map[cluster.Link]cluster.Impairment{n1n2: {Hold: 2}})
	b.n1.Push(t, "old", lines)
	b.n1.Push(t, "closed", lines)
	wantHeld(cluster.Held{Connections: 2})
	b.n1.awaitSent(t, "old", lines)
	b.n1.Hang(t, "old")
	b.n2.Hang(t, "closed")
	b.n1.Open(t, "n2", "new")
	for _, id := range []string{"new", "third"} {
		b.n1.Push(t, id, lines)
		b.n2.awaitReceived(t, id, lines, resume)
	}
	if s := b.n2.Stream(t, "old"); s.Received > 0 || s.Ended != "" {
		t.Errorf("the old connection was not held back: %+v", s)
	}
	b.impair(t, nil)
	Eventually(t, "the old data arrives", resume, func() (bool, string) {
		s := b.n2.Stream(t, "old")
		return s.Received == lines, fmt.Sprintf("%+v", s)
	})
	wantHeld(cluster.Held{Connections: 2, Overtaken: 2, Delivered: 1, Closed: 1})
}

// resetConnections checks that an old connection loses its data and breaks at both ends, while a
// silent one and a new one go on.
func resetConnections(t *testing.T, b *bench) {
	wantHeld := b.holdCounts(t)
	wantBroken := func(n *Node) {
		t.Helper()
		Eventually(t, n.Name+" loses the connection", resume, func() (bool, string) {
			s := n.Stream(t, "old")
			return s.Ended != "" && s.Received == 1, fmt.Sprintf("%+v", s)
		})
	}
	for _, id := range []string{"old", "silent"} {
		b.n1.Open(t, "n2", id)
		b.n1.Push(t, id, 1)
		b.n2.awaitReceived(t, id, 1, resume)
		b.n2.Push(t, id, 1) // with the acknowledgement, so that n1 sends nothing again
		b.n1.awaitReceived(t, id, 1, resume)
	}
	b.impair(t, map[cluster.Link]cluster.Impairment{n1n2: {Hold: 9, Reset: true}})
	b.n1.Push(t, "old", 1)
	wantBroken(b.n2)
	wantHeld(cluster.Held{Connections: 1, Closed: 1})
	b.n1.Open(t, "n2", "new")
	b.n1.Push(t, "new", 1)
	b.n2.awaitReceived(t, "new", 1, resume)
	b.impair(t, nil)
	wantBroken(b.n1)
	b.n1.Push(t, "silent", 1)
	b.n2.awaitReceived(t, "silent", 2, resume)
}

// holdCounts returns a function that waits for the counts of the link from n1 to n2.
func (b *bench) holdCounts(t *testing.T) func(cluster.Held) {
	counter, ok := b.Cluster.(cluster.HoldCounter)
	if !ok {
		t.Skip("the runtime cannot hold data back")
	}
	return func(want cluster.Held) {
		t.Helper()
		Eventually(t, fmt.Sprintf("the counts are %+v", want), patience, func() (bool, string) {
			held, err := counter.CountHeld(t.Context())
			return held[n1n2] == want, fmt.Sprintf("%+v %v", held, err)
		})
	}
}

// wantDelay fails unless all messages arrive, and the fastest of them takes between least and most.
func (b *bench) wantDelay(t *testing.T, when string, link cluster.Link, least, most time.Duration) {
	t.Helper()
	slow := cluster.Load{Messages: 20, Size: 200, Over: 200 * time.Millisecond, Wait: prompt}
	Eventually(t, when, patience, func() (bool, string) {
		arrived, err := b.SendLoad(t.Context(), []cluster.Link{link}, slow)
		must(t, err)
		a := arrived[link]
		return a.Messages == slow.Messages && a.Fastest >= least && a.Fastest <= most,
			fmt.Sprintf("%d of %d messages arrived over %v, after %v to %v", a.Messages, slow.Messages, link, a.Fastest,
				a.Slowest)
	})
}

func (b *bench) impair(t *testing.T, links map[cluster.Link]cluster.Impairment) {
	t.Helper()
	must(t, b.Impair(t.Context(), links))
}

// wantTransferred fails unless the number of messages that arrive over each link is between two
// bounds. A busy machine can make messages late, so it tries again after too few, but never after
// too many.
func (b *bench) wantTransferred(t *testing.T, when string, want map[cluster.Link][2]int) {
	t.Helper()
	links := slices.Collect(maps.Keys(want))
	Eventually(t, when, resume, func() (enough bool, state string) {
		arrived, err := b.SendLoad(t.Context(), links, load)
		must(t, err)
		for l, bounds := range want {
			got := arrived[l].Messages
			count := fmt.Sprintf("%d of %d messages arrived over %v, want %d to %d",
				got, load.Messages, l, bounds[0], bounds[1])
			if got > bounds[1] {
				t.Fatalf("%s: %s", when, count)
			}
			if got < bounds[0] {
				state = count
			}
		}
		return state == "", state
	})
}
