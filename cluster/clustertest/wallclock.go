package clustertest

import (
	"fmt"
	"testing"
	"time"

	"schism/cluster"
)

// wrongClock changes the wall clock of a node that has a child. It restarts and pauses the node
// meanwhile.
func wrongClock(t *testing.T, b *bench) {
	b.needs(t, "wall-clock")
	ctx := t.Context()
	b.n2.Spawn(t)
	expect := func(want time.Duration, processes int) {
		t.Helper()
		Eventually(t, fmt.Sprintf("%d clocks are off by %v", processes, want), patience, func() (bool, string) {
			seen, err := b.ReadWallClock(ctx, "n2")
			own := b.n2.Clock(t)
			right := err == nil && len(seen) == processes && near(own, want)
			for _, r := range seen {
				right = right && near(r.Shown.Sub(r.Right), want)
			}
			return right, fmt.Sprintf("the node says %v; read %v, %v", own, seen, err)
		})
		if own := b.n1.Clock(t); !near(own, 0) {
			t.Errorf("the clock of another node is off by %v", own)
		}
	}
	set := func(s cluster.ClockShift) {
		t.Helper()
		must(t, b.SetWallClock(ctx, "n2", s))
	}
	expect(0, 2)
	set(cluster.ClockShift{Offset: -time.Hour})
	expect(-time.Hour, 2)
	b.kill(t, b.n2)
	if seen, err := b.ReadWallClock(ctx, "n2"); err != nil || len(seen) > 0 {
		t.Errorf("a dead node has the clocks %v, %v", seen, err)
	}
	b.restart(t, b.n2)
	expect(-time.Hour, 1)
	must(t, b.PauseNode(ctx, "n2"))
	set(cluster.ClockShift{Offset: time.Hour})
	if state, err := b.State(ctx, "n2"); err != nil || state != cluster.Paused {
		t.Errorf("the paused node is %s, %v", state, err)
	}
	must(t, b.ResumeNode(ctx, "n2"))
	expect(time.Hour, 1)
	set(cluster.ClockShift{})
	expect(0, 1)
}

// near allows for the time that an answer takes.
func near(offset, want time.Duration) bool { return (offset - want).Abs() < prompt }
