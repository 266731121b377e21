package nemesis

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/internal/wait"
)

// slowAsker needs time to connect.
type slowAsker struct {
	fakeAsker
	connects time.Duration
	unused   int
}

func (s *slowAsker) Connect(ctx context.Context, _ string) (Asker, func()) {
	wait.For(ctx, s.connects)
	return &s.fakeAsker, func() { s.unused++ }
}

func (s *slowAsker) Ask(q Question, again func(Reply) bool) error {
	time.Sleep(s.connects)
	return s.fakeAsker.Ask(q, again)
}

// The start of a client program would make a short fault much longer than planned.
func TestAsk_ConnectsBeforeShortWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, s := newWorld(), &slowAsker{fakeAsker: fakeAsker{began: time.Now()}, connects: time.Second}
		const steps = "{wait: 600ms}, {ask: {f: read, key: x, at: n1}}"
		rec := playIn(t.Context(), t, &Env{Cluster: w, Health: w, Asker: s}, fixedLeader("n2"),
			"nemesis: [{at: 1s, partition: leader, at-once: true, meanwhile: ["+steps+", "+steps+"]}]")
		struck, heard := rec.at[0].Sub(s.began), strings.Join(s.heard, "; ")
		if struck != 2*time.Second || heard != "2.6s 0 read x at n1; 4.2s 1 read x at n1" {
			t.Errorf("the fault struck at %v, and the asks were %q", struck, heard)
		}
	})
}

func TestAsk_ConnectsBeforeTheFault(t *testing.T) {
	const ask = "{ask: {f: read, key: x, at: nodes of a, expect: ok}}"
	for name, c := range map[string]struct {
		steps                  string
		connects, struck, sent time.Duration // in seconds
		unused                 int
	}{
		"at once":      {ask, 2, 3, 3, 0},
		"after a wait": {"{wait: 1s}, " + ask, 2, 1, 4, 0},
		"too slow":     {ask, 7, 6, 13, 1},
		"never sent":   {strings.Replace(ask, "ok", "fail", 1) + ", " + ask, 2, 5, 5, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, s := newWorld(), &slowAsker{fakeAsker: fakeAsker{began: time.Now()}, connects: c.connects * time.Second}
			rec := playIn(t.Context(), t, &Env{Cluster: w, Health: w, Asker: s}, fixedLeader("n2"),
				"nemesis: [{at: 1s, partition: leader, name: a, at-once: true, meanwhile: ["+c.steps+"]}]")
			struck, heard := rec.at[0].Sub(s.began), strings.Join(s.heard, "; ")
			if struck != c.struck*time.Second || heard != (c.sent*time.Second).String()+" 0 read x at n2" ||
				s.unused != c.unused {
				t.Errorf("%s: the fault struck at %v, the asks were %q, and %d hung up", name, struck, heard, s.unused)
			}
		})
	}
}
