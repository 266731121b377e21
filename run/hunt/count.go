package hunt

import (
	"context"

	"schism/run/hunt/internal/shrink"
)

// count measures the smallest scenario. The runs that made it the smallest one may have been lucky,
// so they count only if every run finds the anomaly. If they were only lucky, the finding returns
// to its first scenario. If the anomaly has become rare, the scenario gets more rounds, and is
// counted again.
func (e *examiner) count(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	runs := lastCheck
	if f.slow() {
		runs = stuckCheck
	}
	always := func(t tally) bool { return t.found == t.runs && f.Failed == f.Of && f.Of < runs && !f.slow() }
	e.ends.apart = "count"
	t, err := e.repeat(ctx, f, now.Scenario, "how often its smallest scenario fails", func(t tally) int {
		switch {
		case always(t):
			return runs - f.Of - t.runs
		case t.found == 0 && t.runs >= runs: // it is rare, but it has come back before
			return 3*runs - t.runs
		}
		return runs - t.runs
	})
	if err != nil {
		return err
	}
	if t.found == 0 && !f.Unshrunk {
		e.o.Say("%s has shrunk too far: none of %d runs finds it; it gets its first scenario back", f.Name, t.runs)
		f.Unshrunk = true
		e.startOver(f)
		return nil
	}
	if always(t) {
		t = t.after(f)
	}
	if err := e.adopt(f, now, t); err != nil {
		return err
	}
	e.o.Say("%s: %d of %d runs of %s find it", f.Name, f.Failed, f.Of, e.file(f))
	f.Stage = controlling
	if 2*t.found > t.runs || f.slow() { // its second count would take minutes
		return nil
	}
	for c := range now.InRounds(t.shortest) {
		longer, t, err := e.sample(ctx, f, c, mostly)
		if err != nil || t.found < confirm {
			return err
		}
		done, err := e.improve(ctx, f, longer, t)
		if done {
			e.o.Say("%s comes back more often with %s", f.Name, c.What)
			f.Stage = counting
		}
		return err
	}
	return nil
}
