package hunt

import (
	"context"
	"os"
	"slices"
	"sync"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/wait"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// On a system that often gets stuck, half of all clusters would only wait for the proof of what the
// hunt already knows. So a run of the search ends early if a finding would explain it anyway.

// stuckAgain counts such runs among the verdicts.
const stuckAgain = "stuck as in a finding"

// playUnlessStuckAgain plays the nth run. again is the finding for which it has ended the run
// early, or nil.
func (h *hunt) playUnlessStuckAgain(ctx context.Context, n int, one draw.Run, cluster *reuse) (
	r *checker.Result, again *Finding, err error,
) {
	search, unwatch := context.WithCancel(ctx)
	run, end := context.WithCancel(context.WithoutCancel(ctx))
	on := &setup{reuse: cluster}
	var watchers sync.WaitGroup
	watchers.Go(func() {
		again = h.awaitStuckAgain(search, n, one, on)
		h.overtime(search, run, n, one.Scenario, on)
		end()
	})
	watchers.Go(func() {
		if h.awaitSpinning(run, n, on) {
			end()
		}
	})
	r, err = h.once(run, one.Scenario, h.runDir(n), on)
	unwatch()
	end()
	watchers.Wait()
	other := func(a checker.Anomaly) bool { return a.Name != checker.Unavailable }
	if r != nil && slices.ContainsFunc(r.Anomalies, other) {
		again = nil
	}
	return r, again, err
}

// countStuckAgain records a run that has ended early for a finding, and removes its directory.
func (h *hunt) countStuckAgain(n int, s *scenario.Scenario, f *Finding) error {
	h.update(func() {
		h.state.Learned.Moments.learn(s, history.RunDir(h.runDir(n)))
		h.state.Learned.Stuck.add(s.Choice, true)
		h.state.Verdicts[stuckAgain]++
		f.Again++
	})
	return os.RemoveAll(h.runDir(n))
}

// awaitStuckAgain returns a finding if the nth run has waited for its system for the usual time of
// a recovery, and the logs show the errors of that finding. It returns nil when ctx ends.
func (h *hunt) awaitStuckAgain(ctx context.Context, n int, one draw.Run, on *setup) *Finding {
	const poll = 5 * time.Second
	var calm time.Time         // when the last fault ended
	var sizes map[string]int64 // of the logs, some time after that
	last := time.Duration(-1)  // the same as calm, in the history
	tail := history.Tail{Path: history.RunDir(h.runDir(n)).History()}
	for wait.For(ctx, poll) {
		var usual time.Duration
		h.locked(func() { usual = h.state.Learned.usualRecovery(one.Scenario) })
		if !h.knowsStuck() || on.waits.Load() == 0 {
			continue
		}
		past, err := tail.Load()
		if err != nil || slices.ContainsFunc(past.Struck(), stillActive) {
			continue
		}
		if end := past.LastFault(); end != last {
			last, calm, sizes = end, time.Now().Add(end-past.End), nil
		}
		if waited := time.Since(calm); sizes == nil || waited < usual/2 {
			sizes = logSizes(on.dir)
		} else if waited >= usual {
			if f := h.findingWith(repeatedErrors(on.dir, past, sizes), lastErrors(on.dir), n, waited >= 2*usual); f != nil {
				return f
			}
		}
	}
	return nil
}

// findingWith returns the finding that would explain a stuck system in the nth run, or nil. The
// nodes must still repeat one of its errors, or have logged all that it has had only once. If it
// has none, the run must have waited long, and may have no error that the finding's run lacks.
func (h *hunt) findingWith(repeats, logged []string, n int, long bool) *Finding {
	firsts, runs := make(map[*Finding]sighting), make(map[*Finding]int)
	h.locked(func() {
		for _, f := range h.state.Findings {
			if first := h.state.Seen[f.Runs[0]]; f.stuck() && first != nil {
				firsts[f], runs[f] = *first, f.Runs[0]
			}
		}
	})
	seen := &sighting{Anomalies: []string{checker.NoRecovery}}
	var alike []*Finding
	for f, first := range firsts {
		if causes.Overlap(first.Repeats, repeats) || first.Once && causes.Subset(first.Repeats, logged) ||
			long && len(first.Repeats)+len(repeats) == 0 && causes.Subset(logged, lastErrors(h.runDir(runs[f]))) {
			alike, seen.Repeats = append(alike, f), union(seen.Repeats, first.Repeats)
		}
	}
	if alike == nil { // reading the traits is slow
		return nil
	}
	h.findings().addTraits(seen, n, new(checker.Result))
	h.mu.Lock()
	defer h.mu.Unlock()
	if f := h.state.cause(checker.NoRecovery, seen); slices.Contains(alike, f) {
		return f
	}
	return nil
}
