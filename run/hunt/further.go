package hunt

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// A finding gets each run that has its anomaly and its faults. But a run with further faults may
// have a cause that needs those too: a cut may show a stale read, and after a disk error also a
// skipped entry. So the hunt repeats such a run without the further faults. If it then fails no
// more, but mostly fails with them, it becomes a finding of its own.

// further returns the faults of a run that its finding does not need, unless the finding has
// explained runs with all of them. Errors and resends name their cause, whatever the faults are.
func (f *Finding) further(seen *sighting) []string {
	needs := causes.OfFaults(f.Needs)
	if len(needs) == 0 || f.Known != "" || f.stuck() || seen == nil || seen.Fixed || !causes.Subset(needs, seen.Has) {
		return nil
	}
	anomaly := f.Anomalies[0]
	if !slices.Contains(seen.Anomalies, anomaly) || slices.Contains(seen.Resends, anomaly) ||
		anomaly == checker.CrashedNode && causes.NameAnError(f.LastWords) {
		return nil
	}
	if others := f.others(seen); !causes.Subset(others, f.Tested) {
		return others
	}
	return nil
}

// doubtful returns the runs of a finding that have further faults.
func (s *State) doubtful(f *Finding) []int {
	return slices.DeleteFunc(slices.Clone(f.Runs), func(n int) bool { return f.further(s.Seen[n]) == nil })
}

// nextDoubt returns the shortest of those runs that is worth a test, or 0. If a few have not come
// back at all, the others will hardly do so.
func (s *State) nextDoubt(f *Finding) (best int) {
	const mostInVain = 3
	inVain := 0
	for _, n := range s.doubtful(f) {
		if seen := s.Seen[n]; seen.Undecided {
			inVain++
		} else if f.repeatable(seen) && (best == 0 || seen.Took < s.Seen[best].Took) {
			best = n
		}
	}
	if !f.Ready || inVain >= mostInVain {
		return 0
	}
	return best
}

// testFurther tests whether a run of a finding needs its further faults.
func (e *examiner) testFurther(ctx context.Context, f *Finding, n int) (err error) {
	others := f.others(e.state.Seen[n])
	whole, _ := e.scenarioOf(n, f.Anomalies[0]) // nil if its directory is gone
	var without, with tally
	if what := fmt.Sprintf("whether its faults explain run %d", n); whole != nil {
		for c := range whole.Without(others) {
			_, without, err = e.sample(ctx, f, shrink.Change{Scenario: c.Scenario, What: what}, once)
			if err == nil && without.found == 0 {
				_, with, err = e.sample(ctx, f, shrink.Change{Scenario: whole.Scenario, What: what}, mostly)
			}
		}
	}
	if err != nil {
		return err
	}
	switch {
	case without.found > 0:
		f.Tested = union(f.Tested, others)
	case with.found >= confirm:
		e.separate(f, n, with.share())
	default:
		e.state.Seen[n].Undecided = true
	}
	return nil
}

// separate makes a run of a finding the start of a new one, which comes back in this share of runs.
func (fs findings) separate(f *Finding, n int, share float64) {
	if !fs.state.fresh(n) { // another finding has taken it meanwhile
		return
	}
	own := fs.open(f.Anomalies[0], n)
	own.Share, f.Runs = share, slices.DeleteFunc(f.Runs, func(run int) bool { return run == n })
	fs.o.Say("run %d needs more faults than %s, so it becomes %s", n, f.Name, own.Name)
}

// showDoubtful names the runs that a finding is not known to explain. It is empty if it has none.
func (s *State) showDoubtful(f *Finding) string {
	runs, faults := s.doubtful(f), []string(nil)
	for _, n := range runs {
		faults = union(faults, f.others(s.Seen[n]))
	}
	faults = slices.DeleteFunc(faults, func(fault string) bool { return slices.Contains(f.Tested, fault) })
	if len(runs) == 0 {
		return ""
	}
	return fmt.Sprintf(" It may not explain %s, which also had %s.", showRuns(runs), checker.ShowList(faults))
}
