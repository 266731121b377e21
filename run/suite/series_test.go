package suite

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/run"
)

func TestSeries(t *testing.T) {
	valid := &run.Outcome{Result: &checker.Result{Verdict: checker.Valid, AsExpected: true}}
	found := &run.Outcome{Result: &checker.Result{Verdict: checker.Invalid, AsExpected: true}}
	broken := &run.Outcome{Result: &checker.Result{Verdict: checker.Invalid}}
	vacuous := &run.Outcome{Result: &checker.Result{Verdict: checker.Vacuous}}
	var failed *run.Outcome
	for _, c := range []struct {
		runs []*run.Outcome
		want string
		exit int
	}{
		{nil, "no run", checker.ExitAsExpected},
		{[]*run.Outcome{valid, valid}, "2 of 2 valid", checker.ExitAsExpected},
		{[]*run.Outcome{valid, found, valid}, "1 of 3 invalid, 2 valid", checker.ExitAsExpected},
		{[]*run.Outcome{valid, vacuous}, "1 of 2 vacuous, 1 valid", checker.ExitUndecided},
		{[]*run.Outcome{vacuous, broken, valid}, "1 of 3 invalid, 1 vacuous, 1 valid", checker.ExitNotAsExpected},
		{[]*run.Outcome{broken, failed, vacuous}, "1 of 3 invalid, 1 vacuous, 1 without a verdict", checker.ExitHarness},
	} {
		var s Series
		for _, o := range c.runs {
			var err error
			if o == nil {
				err = errors.New("no cluster")
			}
			s.Add(o, err)
		}
		if got := s.String(); got != c.want || s.ExitStatus() != c.exit || s.Runs() != len(c.runs) {
			t.Errorf("%q, exit status %d of %d runs, want %q, %d of %d", got, s.ExitStatus(), s.Runs(), c.want, c.exit,
				len(c.runs))
		}
	}
}

// Each run of a series has its own directory. The series ends with the verdict that Until names. A
// run without a verdict does not end it.
func TestRunSeries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o := quick(t), options(t)
		o.Out = t.TempDir()
		if err := os.MkdirAll(filepath.Join(o.Out, "1", "occupied"), 0o755); err != nil {
			t.Fatal(err)
		}
		until := checker.Valid
		var verdicts []string
		series := RunSeries(t.Context(), s, o, Repeat{Times: 5, Until: &until}, func(int, *run.Options) {},
			func(n int, run *run.Outcome, err error, took time.Duration) {
				if err != nil {
					verdicts = append(verdicts, "none")
					return
				}
				verdicts = append(verdicts, run.Result.Verdict.String())
				if want := filepath.Join(o.Out, "2"); n != 2 || string(run.Dir) != want ||
					took.Truncate(time.Second) != time.Second {
					t.Errorf("run %d in %s after %v, want %s", n, run.Dir, took, want)
				}
			})
		if !slices.Equal(verdicts, []string{"none", "valid"}) || series.String() != "1 of 2 valid, 1 without a verdict" {
			t.Errorf("%v: %s", verdicts, series)
		}
	})
}
