package hunt

import (
	"context"
	"slices"
	"time"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// Shrinking keeps the faults that show an anomaly most often. If a run had two causes, it drops the
// rarer one: a power loss that always loses writes hides a partition that sometimes does. So a
// repetition that shows the anomaly with other faults becomes a run of the search. It makes a
// finding of its own if it lacks what the first one needs.

// split runs a run of a finding again without the faults that the finding needs.
func (e *examiner) split(ctx context.Context, f *Finding, needs []string) error {
	if err := e.runWithout(ctx, f, e.mixedRun(f, needs), needs); err != nil {
		return err
	}
	f.Split = true
	return nil
}

// once asks for a few runs, until one of them finds the anomaly.
func once(t tally) int { return t.missing(1, confirm) }

// runWithout runs a scenario, which may be nil, without some faults. It keeps a run that still
// shows the anomaly.
func (e *examiner) runWithout(ctx context.Context, f *Finding, whole *shrink.Candidate, needs []string) error {
	if whole == nil {
		return nil
	}
	for c := range whole.Without(needs) {
		c.What = "whether its other faults show it too"
		_, t, err := e.sample(ctx, f, c, once)
		if err == nil {
			err = e.keep(t)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// testOthers is all the examination that a known finding gets. It splits each run that has other
// faults for the first time, so that a known cause hides no new one.
func (e *examiner) testOthers(ctx context.Context, f *Finding) error {
	var whole *shrink.Candidate
	var others []string
	for _, n := range f.Runs {
		if others = f.untested(e.state.Seen[n]); others != nil {
			whole, _ = e.scenarioOf(n, f.Anomalies[0]) // nil if its directory is gone
			break
		}
	}
	if err := e.runWithout(ctx, f, whole, f.Needs); err != nil {
		return err
	}
	f.Tested, f.Examined = union(f.Tested, others), others == nil
	return nil
}

// untested returns the faults of a run that a known finding does not need, if one of them is new.
func (f *Finding) untested(seen *sighting) []string {
	if f.Known == "" || seen == nil || f.slow() || !slices.Contains(seen.Anomalies, f.Anomalies[0]) {
		return nil
	}
	if others := f.others(seen); !causes.Subset(others, f.Tested) {
		return others
	}
	return nil
}

// others returns the faults that a run has had before the anomaly, and its finding does not need.
func (f *Finding) others(seen *sighting) []string {
	return besides(causes.Strongest(seen.until(f.Anomalies[0])), f.Needs)
}

// besides returns the traits that have none of the effects that a finding needs.
func besides(traits, needs []string) []string {
	return slices.DeleteFunc(slices.Clone(traits), func(trait string) bool {
		return causes.Overlap(causes.Effects(trait), needs)
	})
}

// mixedRun returns the scenario of one of its runs whose other faults no finding explains, or nil.
func (fs findings) mixedRun(f *Finding, needs []string) *shrink.Candidate {
	anomaly := f.Anomalies[0]
	for _, n := range f.Runs {
		seen := fs.state.Seen[n]
		if !f.repeatable(seen) {
			continue
		}
		rest := besides(seen.until(anomaly), needs)
		known := fs.state.cause(anomaly, &sighting{Has: rest, LastWords: seen.LastWords})
		if len(causes.OfFaults(rest)) > 0 && (known == nil || known == f && f.Stage == shrinkingFaults) {
			if s, err := fs.scenarioOf(n, anomaly); err == nil { // else its directory is gone
				return s
			}
		}
	}
	return nil
}

// repeatable reports whether a run has the anomaly of a finding, and is short enough to repeat.
func (f *Finding) repeatable(seen *sighting) bool {
	const longest = 2 * time.Minute // the search meets a second cause sooner than such runs
	return seen != nil && slices.Contains(seen.Anomalies, f.Anomalies[0]) && seen.Took <= longest && !f.slow()
}

// keepIfOther keeps a repetition of a rejected change, if it has shown the anomaly without one of
// the kinds of faults that the finding has.
func (e *examiner) keepIfOther(f *Finding, c shrink.Change, t tally) error {
	if causes.Subset(causes.Strongest(f.Has), causes.Effects(faults(c.Scenario)...)) {
		return nil
	}
	return e.keep(t)
}

func (e *examiner) keep(t tally) (err error) {
	if exists(t.dir) {
		e.unlocked(func() { err = e.addRun(t.dir, t.last) })
	}
	return err
}

// surprises reports whether a repetition has an anomaly that is unlike those of all findings, or a
// loss that none explains with these faults. Up to half of all runs are repetitions, and they
// strike where the system is weak.
func (e *examiner) surprises(f *Finding, r *checker.Result) bool {
	if r == nil {
		return false
	}
	seen := &sighting{Anomalies: e.state.news(r), Has: f.Has}
	return slices.ContainsFunc(seen.Anomalies, func(anomaly string) bool {
		return e.state.causes().Unlike(anomaly, causes.LastWords(r)) ||
			anomaly == checker.LostWrite && e.state.cause(anomaly, seen) == nil
	})
}
