package hunt

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"schism/checker"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/run"
)

// load begins a hunt, or goes on with one. That may have been killed at any instant, so the runs in
// its directory count, whether its state knows them or not.
func (h *hunt) load(ctx context.Context, state *State) error {
	for _, name := range state.Ignore {
		if known := checker.AnomalyNames(); !slices.Contains(known, name) {
			return fmt.Errorf("--ignore %s: there is no such anomaly: %s", name, strictyaml.DidYouMean(name, known))
		}
	}
	h.state, h.began, h.spent, h.running = state, time.Now(), state.Spent, make(map[int]string)
	h.jobs = newJobs(h.o.Jobs)
	h.jobs.spare = 2 * h.o.Jobs
	h.examiner = examiner{findings: h.findings(), host: h, jobs: h.jobs}
	state.Format, state.Gaps = format, nil // it now does what missing shards have left
	h.recall()
	if state.Verdicts == nil {
		state.Verdicts = make(map[string]int)
	}
	if err := h.clear(); err != nil {
		return err
	}
	runs, err := h.kept()
	if err != nil {
		return err
	}
	for _, f := range state.Findings {
		h.findings().upgrade(f)
	}
	for _, n := range runs {
		state.Runs = max(state.Runs, lastOfGroup(n))
		h.recover(ctx, n)
	}
	for _, f := range state.Findings {
		if !exists(h.findings().file(f)) {
			f.Examined = f.Examined && f.Of > 0 // a full disk may have prevented that
			h.findings().writeFirst(f)
		} else if !exists(h.path(f.Name)) {
			h.findings().copyFirst(f)
		}
	}
	h.update(func() {})
	return nil
}

// clear makes the directory of the hunt, and removes what only its last start needed.
func (h *hunt) clear() error {
	if err := os.MkdirAll(h.path("runs"), 0o755); err != nil {
		return err
	}
	entries, err := os.ReadDir(h.o.Dir)
	for _, e := range entries {
		if ofCluster, _ := filepath.Match(clusters+"*", e.Name()); err == nil && (ofCluster || e.Name() == trials) {
			err = os.RemoveAll(h.path(e.Name()))
		}
	}
	return err
}

// recover records a run that has found something, if the state lacks it. If the run has no result
// yet, its history is checked as far as it goes.
func (h *hunt) recover(ctx context.Context, n int) {
	if h.state.Seen[n] != nil || slices.Contains(h.state.Undecided, n) {
		return
	}
	dir := history.RunDir(h.runDir(n))
	r, err := run.LoadResult(dir)
	if err != nil {
		r, _ = run.Check(ctx, dir) // nil if its clients had not begun
	}
	if !troubled(r) || r.Verdict == checker.Invalid && len(h.state.news(r)) == 0 {
		return
	}
	upgradeResult(r)
	i := slices.IndexFunc(h.state.Findings, func(f *Finding) bool { return slices.Contains(f.Runs, n) })
	if i < 0 {
		h.judged(n, 0, r)
		return
	}
	seen := h.sight(n, 0, r) // an earlier version has recorded the run, but not what it saw
	seen.Fixed = h.state.Findings[i].Runs[0] == n
	h.state.saw(n, seen)
}
