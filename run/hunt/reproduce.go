package hunt

import (
	"context"
	"slices"

	"schism/run/hunt/internal/shrink"
)

// Shrinking needs a scenario that fails in most runs. If it fails in one of ten, each step takes a
// dozen runs and still depends on luck, and a control takes thirty.

// comeBack looks for a scenario in which the anomaly of a finding comes back often. It tries the
// last episode, whose runs are short, and the whole scenario. It also tries both in several rounds:
// a race needs many attempts, and a round costs less than a new cluster. Rounds of the last episode
// come before the whole scenario if that episode has shown the anomaly, or if they are shorter. The
// runs of a slow finding mostly wait after their faults, so their length does not count.
func (e *examiner) comeBack(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	whole := shrink.Change{Scenario: now.Scenario, What: "whether it comes back"}
	candidates := append(slices.Collect(now.OnlySuspect()), whole)
	var best *shrink.Candidate
	var most tally
	for i := 0; i < len(candidates); i++ {
		e.ends.calm = e.state.patienceOfWaits(f)
		s, t, err := e.sample(ctx, f, candidates[i], func(t tally) int {
			if e.outdone(f) {
				return 0
			}
			return mostly(t)
		})
		if err != nil {
			return err
		} else if t.found >= confirm {
			return e.cameBack(f, s, t)
		} else if e.outdone(f) { // the finding starts again from that run
			return nil
		} else if t.found >= most.found { // a later one has more chances
			best, most = s, t
		}
		for rounds := range s.InRounds(t.shortest) {
			if t.found > 0 || !f.slow() && rounds.Scenario.Shortest() < now.Scenario.Shortest() {
				candidates = slices.Insert(candidates, i+1, rounds)
			} else {
				candidates = append(candidates, rounds)
			}
		}
	}
	if most.found < confirm-1 && e.tryAnother(f) {
		return nil
	}
	untried := slices.ContainsFunc(f.Runs[1:], e.state.fresh)
	if most.found == 0 && untried { // another run of the finding has better chances
		return e.cameBack(f, best, most)
	}
	e.ends.calm = e.state.patienceOfWaits(f)
	s, t, err := e.sample(ctx, f, shrink.Change{Scenario: best.Scenario, What: "how rare it is"}, func(t tally) int {
		if t.found >= confirm {
			return 0
		}
		return min(confirm, lastCheck-t.runs) // most will miss, so several run side by side
	})
	if err != nil {
		return err
	}
	return e.cameBack(f, s, t)
}

// tryAnother lets a finding start from another one of its runs, and reports whether it did. Their
// schedules and settings differ, so one of them may fail far more often. If a few of them do not,
// the anomaly is rare in all.
func (e *examiner) tryAnother(f *Finding) (done bool) {
	const mostStarts = 4
	n, ok := e.untried(f)
	if done = ok && len(slices.DeleteFunc(slices.Clone(f.Runs), e.state.fresh)) < mostStarts; done {
		e.o.Say("%s is rare with the scenario of run %d; the hunt tries that of run %d", f.Name, f.Runs[0], n)
		e.startFrom(f, n)
	}
	return done
}

// fresh reports whether no finding has started from a run.
func (s *State) fresh(n int) bool { return s.Seen[n] == nil || !s.Seen[n].Fixed }

// outdone reports whether the search has now shown a finding in a simpler and much shorter run.
func (e *examiner) outdone(f *Finding) bool {
	first, best := f.Runs[0], e.simplest(f)
	return best != first && 2*e.state.Seen[best].Took < e.state.Seen[first].Took
}

// mostly asks for runs until it is clear whether most of them find the anomaly.
func mostly(t tally) int { return t.missing(confirm, confirm+1) }

func (e *examiner) cameBack(f *Finding, s *shrink.Candidate, t tally) error {
	if t.found == 0 {
		e.o.Say("%s does not come back: %d more runs of its scenario did not find it", f.Name, t.runs)
	} else {
		e.o.Say("%s comes back in %d of %d runs; now it shrinks", f.Name, t.found, t.runs)
	}
	if err := e.adopt(f, s, t); err != nil {
		return err
	}
	f.Share, f.Examined = t.share(), t.found == 0
	return nil
}
