package run

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/live"
	"schism/checker/nodes"
	"schism/history"
	"schism/internal/wait"
)

// judgeLive checks the history during the run, until ctx ends.
func (r *run) judgeLive(ctx context.Context, stop func()) {
	count := make(map[string]int)
	watcher := live.New(r.liveChecks(), func(a checker.Anomaly) { // never called concurrently
		count[a.Name]++
		if line := announcement(a, count[a.Name]); line != "" {
			r.log.Event("✗ %s", line)
		}
		if why := r.stopsAt(a); why != "" && ctx.Err() == nil {
			r.journal.halt(why)
			stop()
		} else if count[a.Name] == 1 && ctx.Err() == nil {
			_ = r.journal.note(history.Noticed, a.Name) // the clients report a history that cannot be written
		}
	})
	if r.o.Hunt.Sparing {
		watcher.Spare()
	}
	if err := watcher.Follow(ctx, r.dir.History()); err != nil {
		r.log.Event("live checks have stopped, the final check decides: %v", err)
	}
}

// longWait is how long a run that ends at an anomaly waits for its system before it checks the last
// reads. Most waits are over by then, and the final check does the same work.
const longWait = 10 * time.Second

// judgeLastReads calls stop if the wait for the system is long, and the last reads have an anomaly
// that ends the run. A lost write often shows only in them, and the wait may take minutes.
func (r *run) judgeLastReads(ctx context.Context, stop func()) {
	if !r.o.StopOnAnomaly && r.o.StopAt == "" || !wait.For(ctx, max(longWait, r.o.Hunt.Hurry)) {
		return
	}
	h, err := loadHistory(r.dir)
	if err != nil { // judgeRun reports it
		return
	}
	for _, check := range r.liveChecks() {
		for _, a := range checker.Guarded(ctx, check, h).Anomalies {
			if r.stopsAt(a) != "" && ctx.Err() == nil {
				r.log.Event("the run waits no longer for the system, because it has found %s", a.Name)
				stop()
				return
			}
		}
	}
}

func (r *run) liveChecks() []checker.Checker {
	checks := append(r.s.LiveChecks(), judge.Answers{})
	if !slices.Contains(r.s.Expect.Allow, checker.CrashedNode) {
		checks = append(checks, nodes.Exits{Allowed: r.s.Expect.Exits})
	}
	return checks
}

// stopsAt returns why the run ends at an anomaly, or "" if it goes on.
func (r *run) stopsAt(a checker.Anomaly) (why string) {
	switch {
	case r.o.StopOnAnomaly && !slices.Contains(r.o.Hunt.Known, a.Name):
		return "because of --stop-on-anomaly"
	case a.Name == r.o.StopAt:
		return "because it has found " + a.Name
	}
	return ""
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
