package hunt

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// examiner improves the findings of a hunt, one step at a time, while the search goes on. It saves
// the state after each step, so a resumed hunt loses at most one.
//
//  1. It looks for a scenario that shows the anomaly often. An anomaly that does not come back is
//     still a finding, because its run proves it.
//  2. It removes faults and features. After each change the anomaly must come back about as often
//     as before. If the result then fails only seldom, it came so far by luck, and step 1 begins
//     once more. Afterwards the hunt knows what the finding needs.
//  3. It reduces the settings in the same way.
//  4. It counts how often the result fails. If it never does, the first scenario returns.
//  5. It looks for a control.
type examiner struct {
	findings
	host
	jobs  *jobs
	ends  shortcuts // of the repetitions that go on
	doing string    // for the user; the lock of the hunt guards it
}

// host is what an examiner needs of its hunt.
type host interface {
	locked(do func())
	update(change func())
	playAgain(ctx context.Context, s *scenario.Scenario, dir string) (*checker.Result, error)
	catchUp(ctx context.Context) error
}

// turn is how long the hunt examines one finding while others wait.
const turn = 5 * time.Minute

// next returns the finding that the hunt can finish soonest, or nil if all are examined. One that
// has had a whole turn waits for the others.
func (s *State) next() *Finding {
	open := slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool { return f.Examined })
	if len(open) == 0 {
		return nil
	}
	return slices.MinFunc(open, func(a, b *Finding) int {
		return cmp.Or(cmp.Compare(a.Spent/turn, b.Spent/turn), cmp.Compare(s.left(a), s.left(b)))
	})
}

// left estimates how long repetitions take until a finding is finished as a cause of its own.
func (s *State) left(f *Finding) time.Duration {
	scenarios := []int{shrinkingFaults: 12, shrinkingSettings: 9, counting: 4, controlling: 2}[f.Stage]
	// What few runs have shown often needs all attempts to come back.
	share := cmp.Or(f.Share, min(1, float64(len(f.Runs))/4))
	if f.Stage == counting && f.stuck() {
		return stuckCheck * turn
	}
	return s.took(f) * time.Duration(scenarios*tries(share)*s.causes().Odds(slices.Index(s.Findings, f)))
}

// examineAll examines findings, a step at a time, until none is left or ctx ends. A later start of
// the hunt goes on with the smallest scenario so far.
func (e *examiner) examineAll(ctx context.Context) error {
	defer e.locked(func() { e.doing = "" })
	for {
		var f *Finding
		e.update(func() {
			e.reassign()
			f = e.state.next()
		})
		if f == nil || ended(ctx) {
			return nil
		}
		began := time.Now()
		err := e.examine(ctx, f)
		e.locked(func() { f.Spent += time.Since(began) })
		if errors.Is(err, errOver) {
			err = nil
		}
		if err := errors.Join(err, os.RemoveAll(e.path(trials))); err != nil {
			return err
		}
	}
}

// examine takes a finding through its next step.
func (e *examiner) examine(ctx context.Context, f *Finding) error {
	now, err := e.read(f)
	switch {
	case err != nil: // its run still proves it
		e.o.Say("! %s cannot be examined: %v", f.Name, err)
		e.update(func() { f.Examined = true })
		return nil
	case f.Share == 0:
		return e.comeBack(ctx, f, now)
	case f.Stage < counting:
		return e.shrinkOnce(ctx, f, now)
	case f.Stage == counting:
		return e.count(ctx, f, now)
	}
	return e.control(ctx, f, now)
}

// adopt makes a scenario that of a finding, with the count and the report of its own runs.
func (e *examiner) adopt(f *Finding, s *shrink.Candidate, t tally, also func()) (err error) {
	e.update(func() {
		next := *f
		next.Failed, next.Of = t.found, t.runs
		if t.unproved {
			next.Failed, next.Of = 0, 0
		}
		if t.last != nil {
			next.describe(f.Anomalies[0], message(t.last, f.Anomalies[0]), causes.LastWords(t.last))
			err = move(e.foundDir(), e.path(f.Name))
		}
		err = cmp.Or(err, e.write(&next, s))
		if err != nil {
			return
		}
		f.Failed, f.Of, f.Message, f.LastWords, f.Took = next.Failed, next.Of, next.Message, next.LastWords, t.longest
		f.Recipe, f.Has = next.Recipe, next.Has
		f.Shows = union(f.Anomalies[:1:1], t.usual()) // what is gone may have had anomalies of its own
		for _, name := range t.shows {
			if f.Stage == counting {
				f.add(name, message(t.latest[name], name), causes.LastWords(t.latest[name]))
			}
		}
		also()
	})
	return err
}
