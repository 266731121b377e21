package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/run"
	"schism/run/suite"
	"schism/scenario"
)

// series runs a scenario repeatedly, and prints a line for each run.
func (f *runFlags) series(cmd *cobra.Command, s *scenario.Scenario, repeat suite.Repeat) error {
	out := cmd.OutOrStdout()
	done, reached := func() {}, false
	begin := func(n int, o *run.Options) {
		o.Progress, done = watch(cmd, fmt.Sprintf("%d of %d", n, repeat.Times))
	}
	end := func(n int, o *run.Outcome, err error, took time.Duration) {
		done()
		fmt.Fprintf(out, "%*d  %s\n%s", len(fmt.Sprint(repeat.Times)), n, oneLine(o, err, took), whyNot(o))
		reached = err == nil && repeat.Until != nil && o.Result.Verdict == *repeat.Until
		if reached {
			_ = printText(cmd, o.Result, summary(o.Result, o.Dir))
		}
		if o != nil {
			warnUnwritten(cmd, o.Unwritten)
		}
	}
	series := suite.RunSeries(cmd.Context(), s, f.options, repeat, begin, end)
	fmt.Fprintf(out, "\n%s\n%s", series, confidence(series))
	if left := repeat.Times - series.Runs(); left > 0 && !reached {
		return fmt.Errorf("interrupted: %d of %d runs were not started", left, repeat.Times)
	}
	return exitWith(series.ExitStatus())
}

// oneLine returns the result of a run, such as "invalid  as expected      8.3 s  stale-read
// store/x/20261124T…".
func oneLine(o *run.Outcome, err error, took time.Duration) string {
	if err != nil {
		return fmt.Sprintf("no verdict  %v", err)
	}
	return fmt.Sprintf("%-7s  %-15s  %5.1f s  %s", o.Result.Verdict, expectation(o.Result), took.Seconds(),
		strings.Join(nonEmpty(o.Result.Choice.String(), strings.Join(kinds(o.Result.Anomalies), ", "),
			filepath.Clean(string(o.Dir))), "  "))
}

// whyNot lists the reasons why a run is not as expected, as lines below its own. Users should not
// have to open the run directory for them, because it may be gone by then.
func whyNot(o *run.Outcome) string {
	if o == nil || o.Result.AsExpected {
		return ""
	}
	var b strings.Builder
	for _, why := range o.Result.Why {
		b.WriteString(wrap(why, "      - "))
	}
	return b.String()
}

func expectation(r *checker.Result) string {
	if r.AsExpected {
		return "as expected"
	}
	return "not as expected"
}

func nonEmpty(words ...string) []string {
	return slices.DeleteFunc(words, func(w string) bool { return w == "" })
}
