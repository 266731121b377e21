package hunt

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/scenario"
)

func TestNext(t *testing.T) {
	begun := func(stage int, took time.Duration, share float64, spent time.Duration) *Finding {
		return &Finding{Runs: []int{1}, Stage: stage, Took: took * time.Second, Share: share, Spent: spent}
	}
	quick, slow := &Finding{Runs: []int{1}}, &Finding{Runs: []int{2}}
	for name, c := range map[string]struct{ first, second *Finding }{
		"a short run":              {quick, slow},
		"one that is nearly done":  {begun(counting, 10, 1, time.Minute), begun(shrinkingFaults, 5, 1, 0)},
		"not a slow one for long":  {quick, begun(shrinkingSettings, 30, 1, time.Minute)},
		"one that comes back":      {begun(counting, 5, 1, 0), begun(counting, 4, 0.3, 0)},
		"quick runs":               {begun(counting, 5, 0.5, 0), begun(counting, 20, 1, 0)},
		"another one after a turn": {slow, begun(counting, 1, 1, turn)},
		"one that is open":         {slow, &Finding{Examined: true}},
	} {
		s := &State{Findings: []*Finding{c.second, c.first},
			Seen: map[int]*sighting{1: {Took: time.Second}, 2: {Took: time.Minute}}}
		if s.next() != c.first {
			t.Errorf("the hunt does not take %s", name)
		}
	}
}

// What a known cause may explain waits, unless it is much quicker to examine.
func TestNext_NewCauses(t *testing.T) {
	open := func(anomaly string, run int) *Finding {
		return &Finding{Name: anomaly, Anomalies: []string{anomaly}, Runs: []int{run}}
	}
	known := &Finding{Stage: controlling, Examined: true, Needs: []string{"kill"}, Shows: []string{"stale-read"}}
	s := &State{
		Findings: []*Finding{known, open("G-single", 1), open("lost-write", 2), open("dirty-read", 3),
			open("resurrected", 4)},
		Seen: map[int]*sighting{
			1: {Took: time.Second}, 2: {Took: time.Second, Has: known.Needs}, 3: {Took: 2 * time.Second},
			4: {Took: time.Second / 10},
		},
	}
	for _, want := range []string{"resurrected", "dirty-read", "lost-write", "G-single"} {
		f := s.next()
		f.Examined = true
		if f.Name != want {
			t.Errorf("the hunt takes %s, want %s", f.Name, want)
		}
	}
}

// A smaller scenario that hangs is rejected soon, and does not end the hunt.
func TestAttempt_Hangs(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 1)}
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, cluster *reuse) (*checker.Result, error) {
			if len(s.Nemesis) == 0 {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return lasting(5*time.Second, buggy(on("lost-write", "kill")))(ctx, s, dir, cluster)
		}
		until(t, h, &State{For: 10 * time.Minute, Seed: 1}, func(s State) bool {
			return len(s.Findings) > 0 && s.Findings[0].Stage > shrinkingFaults
		})
	})
}
