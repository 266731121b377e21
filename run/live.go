package run

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/live"
	"schism/checker/nodes"
)

// judgeLive checks the history during the run, until ctx ends.
func (r *run) judgeLive(ctx context.Context, stop func()) {
	count := make(map[string]int)
	found := func(a checker.Anomaly) { // never called concurrently
		count[a.Name]++
		if line := announcement(a, count[a.Name]); line != "" {
			r.log.Event("✗ %s", line)
		}
		if r.o.StopOnAnomaly && !slices.Contains(r.o.Hunt.Known, a.Name) && ctx.Err() == nil {
			r.journal.halt("because of --stop-on-anomaly")
			stop()
		} else if a.Name == r.o.StopAt && ctx.Err() == nil {
			r.journal.halt("because it has found " + a.Name)
			stop()
		}
	}
	checks := append(r.s.LiveChecks(), judge.Answers{})
	if !slices.Contains(r.s.Expect.Allow, checker.CrashedNode) {
		checks = append(checks, nodes.Exits{Allowed: r.s.Expect.Exits})
	}
	watcher := live.New(checks, found)
	if r.o.Hunt.Sparing {
		watcher.Spare()
	}
	if err := watcher.Follow(ctx, r.dir.History()); err != nil {
		r.log.Event("live checks have stopped, the final check decides: %v", err)
	}
}

// announcement returns the line for the nth anomaly of its name during the run. Only the first few
// get one, because a broken store may break its promise on every key. The report lists all of them.
func announcement(a checker.Anomaly, n int) string {
	const inFull = 3
	switch {
	case n <= inFull:
		return a.Message
	case n == inFull+1:
		return fmt.Sprintf("%s on key %s too; see the report for other keys", a.Name, a.Key)
	}
	return ""
}
