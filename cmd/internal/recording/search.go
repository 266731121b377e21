package recording

import (
	"context"
	"io"
	"slices"
	"sync"

	"schism/checker"
	"schism/run/suite"
	"schism/scenario"
)

// Search records runs of a scenario until one shows the wanted anomalies.
type Search struct {
	Seeds  []uint64 // one for each run at most, as Scenario.Seeds returns them
	Jobs   int      // runs at the same time
	Wanted []string // all must show; none: any anomaly
	// Console returns the writer for what the nth run prints. Ended reports its end.
	Console func(n int) io.Writer
	Ended   func(n int, t *Take, err error)
}

func (s Search) shows(r *checker.Result) bool {
	lacks := func(name string) bool { return !slices.Contains(r.Found(), name) }
	return r.Verdict == checker.Invalid && !slices.ContainsFunc(s.Wanted, lacks)
}

// Run returns the first run that shows the anomalies, or nil, and counts all runs that have ended.
// If the first one has no verdict, Run returns it as Record does: the others would fail too.
func (s Search) Run(
	ctx context.Context, r *Recorder, of *scenario.Scenario,
) (found *Take, _ *suite.Series, err error) {
	searching, stop := context.WithCancel(ctx)
	defer stop()
	var (
		mu     sync.Mutex
		series suite.Series
		jobs   sync.WaitGroup
	)
	end := func(n int, t *Take, failure error) {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case searching.Err() != nil:
			return
		case failure != nil && series.Runs() == 0:
			found, err = t, failure
			stop()
			return
		case failure != nil:
			series.Add(nil, failure)
		case s.shows(t.Result):
			series.Add(t.Outcome, nil)
			found = t
			stop()
		default:
			series.Add(t.Outcome, nil)
			defer t.Discard()
		}
		s.Ended(n, t, failure)
	}
	free := make(chan struct{}, s.Jobs)
	for i, seed := range s.Seeds {
		if free <- struct{}{}; searching.Err() != nil {
			break
		}
		jobs.Go(func() {
			jitter := i%4 != 0 // most races need it, but a schedule with tight times may not bear it
			t, failure := r.Record(searching, of, seed, jitter, s.Console(i+1))
			end(i+1, t, failure)
			<-free
		})
	}
	jobs.Wait()
	if found == nil && err == nil {
		err = ctx.Err()
	}
	return found, &series, err
}
