package hunt

import (
	"cmp"
	"context"
	"errors"
	"time"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// examiner improves the findings of a hunt, step by step, while the search goes on. It saves the
// state after each step, so a resumed hunt loses little. Each step has its own copy of the
// examiner. The package comment lists the steps.
//
// The search changes findings too. So a step holds the lock of the hunt, except while it waits for
// its runs, or does slow work on data of its own.
type examiner struct {
	findings
	host
	jobs  *jobs
	ends  shortcuts // of the repetitions that go on
	since time.Time // the finding has been charged for the time before
}

// host is what an examiner needs of its hunt.
type host interface {
	locked(do func())
	unlocked(do func())
	update(change func())
	playAgain(ctx context.Context, s *scenario.Scenario, dir string, ends shortcuts) (*checker.Result, error)
	addRun(dir string, r *checker.Result) error
	catchUp(ctx context.Context) error
}

// examineAll examines findings until none is left or ctx ends. A later start of the hunt goes on
// with the smallest scenario so far.
//
// A step needs only a few runs at a time, and the next step needs their result. So if there are
// many jobs, as on a slow system, several findings take their steps side by side.
func (e *examiner) examineAll(ctx context.Context) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	over, steps := make(chan error), 0
	for {
		if f := e.admit(ctx); f != nil {
			steps++
			go func(own examiner) { over <- own.step(ctx, f) }(*e)
			continue
		}
		if steps == 0 {
			break
		}
		select {
		case failure := <-over:
			if steps--; failure != nil {
				err = cmp.Or(err, failure)
				stop()
			}
		case <-time.After(time.Second): // the search may have found something
		}
	}
	e.locked(func() {
		for _, f := range e.state.Findings {
			e.dropRuns(f)
		}
	})
	e.remove(e.path(trials))
	return err
}

// admit returns the finding whose step begins now, or nil.
func (e *examiner) admit(ctx context.Context) (f *Finding) {
	most := e.jobs.steps()
	e.locked(func() {
		if !ended(ctx) && e.state.underway() < most && e.state.next() != nil {
			e.reassign()
			if f = e.state.next(); f != nil {
				f.doing = "its next step"
			}
		}
	})
	return f
}

// step examines a finding that admit has returned, and then frees it.
func (e *examiner) step(ctx context.Context, f *Finding) (err error) {
	e.update(func() {
		if err = e.examine(ctx, f); err == nil {
			e.dropRuns(f)
		} else if errors.Is(err, errLater) {
			err = nil
		}
		f.doing = ""
		e.reassign()
	})
	return err
}

// examine takes a finding through its next step.
func (e *examiner) examine(ctx context.Context, f *Finding) error {
	now, err := e.read(f)
	switch doubt := e.state.nextDoubt(f); {
	case doubt > 0:
		return e.testFurther(ctx, f, doubt)
	case f.Examined: // its doubtful run has gone to another finding
		return nil
	case err != nil: // its run still proves it
		e.o.Say("! %s cannot be examined: %v", f.Name, err)
		f.Examined = true
		return nil
	case f.Known != "":
		return e.testOthers(ctx, f)
	case f.Share == 0:
		return e.comeBack(ctx, f, now)
	case f.awaitsControl():
		return e.control(ctx, f, now)
	case f.Ready && !f.Split:
		return e.split(ctx, f, f.Needs)
	case f.Stage < counting:
		return e.shrinkOnce(ctx, f, now)
	case f.Stage == counting:
		return e.count(ctx, f, now)
	}
	return e.control(ctx, f, now)
}

// startOver gives a finding its first scenario back. What its runs have shown may have been luck.
func (e *examiner) startOver(f *Finding) {
	f.Failed, f.Of, f.Control = 0, 0, ""
	e.remove(e.controlFile(f))
	e.writeFirst(f)
	e.dropRuns(f)
	f.tallies = nil
}

// adopt makes a scenario that of a finding, with the count and the report of its own runs.
func (e *examiner) adopt(f *Finding, s *shrink.Candidate, t tally) (err error) {
	next := *f
	next.Failed, next.Of = t.failedBefore+t.found, t.before+t.runs
	if t.unproved {
		next.Failed, next.Of = 0, 0
	}
	proved := exists(t.dir)
	if proved {
		next.describe(f.Anomalies[0], message(t.last, f.Anomalies[0]), causes.LastWords(t.last))
		err = move(t.dir, e.path(f.Name))
	}
	if err := cmp.Or(err, e.write(&next, s)); err != nil {
		return err
	}
	f.Failed, f.Of, f.Message, f.LastWords, f.Took = next.Failed, next.Of, next.Message, next.LastWords, t.longest
	f.Recipe, f.Has, f.Calm = next.Recipe, next.Has, t.calm
	f.Shows = union(f.Anomalies[:1:1], t.usual()) // what is gone may have had anomalies of its own
	for _, name := range t.shows {
		if f.Stage == counting {
			f.add(name, elsewhere(message(t.latest[name], name)), causes.LastWords(t.latest[name]))
		}
	}
	if proved {
		f.quote(t.last)
		f.Early = t.early
	}
	return nil
}
