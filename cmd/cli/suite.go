package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/cmd/internal/browse"
	"schism/history"
	"schism/run"
	"schism/run/suite"
)

// suiteFlags are the flags of the commands that run many scenarios.
type suiteFlags struct {
	runFlags
	ci      ciFlags
	jobs    int
	explain bool // print the whole result of each scenario that runs once
}

// add adds the flags. Unless --jobs is set, this number of scenarios run at the same time.
func (f *suiteFlags) add(cmd *cobra.Command, jobs int) {
	f.runFlags.add(cmd)
	cmd.Flags().IntVar(&f.jobs, "jobs", jobs, "how many scenarios run at the same time")
	f.ci.add(cmd)
}

func suiteCommand() *cobra.Command {
	var f suiteFlags
	cmd := &cobra.Command{
		Use:   "suite DIR|SCENARIO...",
		Short: "Run many scenarios and print one table of results",
		Long: `Run many scenarios, and print one table of results. Given a folder, it runs all
*.yaml files in it and its subfolders. If a scenario has variants, each of them runs.
Several scenarios run at the same time, in the order of their paths. Scenarios with
alone: true run last, one by one.

On a busy machine a run may test nothing. A run that is unexpectedly vacuous or
unknown is repeated once, alone, after all others. The second result counts, and the
table shows which runs were repeated. A run that found an anomaly is never repeated.

The suite gets a page with its results, and index.html in the store directory lists the
whole store. --junit writes the results for CI servers, and --summary appends them to a
file as a Markdown table. On GitHub, each run that is not as expected also gets an
annotation. If any scenario has an error, nothing runs. The exit status is 3 if any run
has no verdict, else 1 if any run is not as expected, else 2 if any run is undecided,
else 0.`,
		Example: "  schism suite configs/raft --runtime process --jobs 2 --junit results.xml",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			var entries []*suite.Entry
			err := promptly(cmd.Context(), func() (err error) {
				entries, err = loadSuite(args, f.set...)
				return err
			})
			if err != nil {
				return err
			}
			return f.suite(cmd, entries, strings.Join(args, " "))
		},
	}
	f.add(cmd, suite.Jobs())
	return cmd
}

// suite runs the scenarios, prints the table, and returns the exit status as an error.
func (f *suiteFlags) suite(cmd *cobra.Command, entries []*suite.Entry, title string) error {
	if f.jobs < 1 {
		return fmt.Errorf("--jobs %d: must be 1 or more", f.jobs)
	}
	repeat, err := f.repeat()
	if err != nil {
		return err
	}
	entries = suite.Repeated(entries, f.options.Seed, repeat.Times)
	n, width, done := 0, 0, func() {}
	for _, r := range entries {
		width = max(width, len(r.Scenario.Name))
	}
	begin := func(r *suite.Entry, o *run.Options) {
		n++
		switch {
		case r.First != nil:
			fmt.Fprintf(cmd.ErrOrStderr(), "%-*s  runs again, alone\n", width, r.Scenario.Name)
			o.Progress, done = watch(cmd, "again")
		case f.jobs == 1:
			o.Progress, done = watch(cmd, fmt.Sprintf("%d of %d", n, len(entries)))
		}
	}
	end := func(r *suite.Entry) {
		done()
		fmt.Fprintf(cmd.ErrOrStderr(), "%-*s  %s\n%s", width, r.Scenario.Name, oneLine(r.Outcome, r.Err, r.Took),
			whyNot(r.Outcome))
		if r.Outcome != nil {
			if f.explain && repeat.Times == 1 {
				_ = printText(cmd, r.Outcome.Result, summary(r.Outcome.Result, r.Outcome.Dir)+"\n")
			}
			warnUnwritten(cmd, r.Outcome.Unwritten)
		}
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "%s, %d at a time, will take at least %v\n",
		checker.ShowCount(len(entries), "run"), f.jobs, suite.Length(entries, f.jobs).Round(time.Second))
	if err := f.ci.check(); err != nil {
		return err
	}
	began := time.Now()
	series := suite.Run(cmd.Context(), entries, f.options, f.jobs, begin, end)
	printSuite(cmd.OutOrStdout(), entries)
	if repeat.Times > 1 {
		printCounts(cmd.OutOrStdout(), entries, repeat.Times)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "\n%s in %v; longest: %s\n", checker.ShowCount(series.Runs(), "run"),
		time.Since(began).Round(time.Second), suite.Longest(entries))
	junit := func(w io.Writer) error { return suite.WriteJUnit(w, entries, began) }
	warnUnwritten(cmd, errors.Join(f.writePages(cmd, entries, title, began),
		f.ci.write(junit, suite.Markdown(entries, title))))
	if os.Getenv("GITHUB_ACTIONS") == "true" {
		fmt.Fprint(cmd.OutOrStdout(), suite.Annotations(entries, os.Getenv("GITHUB_WORKSPACE")))
	}
	if left := len(entries) - series.Runs(); left > 0 {
		return fmt.Errorf("interrupted: %d of %d runs were not started", left, len(entries))
	}
	return exitWith(series.ExitStatus())
}

// writePages writes the page of the suite, and the list of the whole store.
func (f *suiteFlags) writePages(cmd *cobra.Command, entries []*suite.Entry, title string, began time.Time) error {
	dir, err := history.NewRunDir(f.options.Store, "_suites", began) // no scenario can have this name
	if err != nil {
		return fmt.Errorf("write the index page: %w", err)
	}
	series := suite.Count(entries)
	about := browse.Suite{Title: title, Runs: len(entries), ExitStatus: series.ExitStatus(),
		AsExpected: series.Runs() - series.Failed - series.Unexpected - series.Undecided,
		Seconds:    time.Since(began).Seconds()}
	page, err := suite.Index(entries, title, string(dir), began)
	if err == nil {
		err = about.Write(string(dir), page)
	}
	index := ""
	if err == nil {
		index, err = browse.WriteIndex(f.options.Store)
	}
	if err != nil {
		return fmt.Errorf("write the index page: %w", err)
	}
	fmt.Fprintf(cmd.OutOrStdout(), "suite    %s\nindex    %s\n", filepath.Join(string(dir), "index.html"), index)
	return nil
}

// printSuite prints the table of results.
func printSuite(out io.Writer, entries []*suite.Entry) {
	rows := [][]string{{"", "scenario", "verdict", "as expected", "time", "anomalies", ""}}
	for _, r := range entries {
		rows = append(rows, suiteRow(r))
	}
	fmt.Fprintf(out, "\n%s", table(rows))
}

// printCounts prints how often each scenario had which verdict, if each ran this number of times.
func printCounts(out io.Writer, entries []*suite.Entry, times int) {
	var rows [][]string
	for runs := range slices.Chunk(entries, times) {
		rows = append(rows, []string{runs[0].Scenario.Name, suite.Count(runs).String()})
	}
	fmt.Fprintf(out, "\n%s", table(rows))
}

func suiteRow(r *suite.Entry) []string {
	name := r.Scenario.Name
	switch {
	case r.Err != nil:
		first, _, _ := strings.Cut(r.Err.Error(), "\n")
		// the whole error was printed before
		return []string{"!", name, "none", "no", seconds(r.Took), "",
			strings.Join(append(r.Notes(), cut(first, columns)), "  ")}
	case r.Outcome == nil:
		return []string{" ", name, "not run", "", "", "", ""}
	}
	mark, expected := "✓", "yes"
	if !r.Outcome.Result.AsExpected {
		mark, expected = "✕", "no"
	}
	return []string{mark, name, r.Verdict(), expected, seconds(r.Took),
		strings.Join(kinds(r.Outcome.Result.Anomalies), ", "), strings.Join(r.Notes(), "  ")}
}
