package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/docker/go-units"
	"github.com/spf13/cobra"

	"schism/checker"
	"schism/internal/pending"
	"schism/kubernetes"
	"schism/run"
	"schism/run/suite"
	"schism/scenario"
)

// runFlags are the flags of the commands that run scenarios.
type runFlags struct {
	options run.Options
	set     []string
	variant string
	times   int
	until   string
}

func (f *runFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.options.Runtime, "runtime", "",
		"where the nodes run: auto, docker, process or kubernetes (default: from the scenario)")
	flags.StringVar(&f.options.Context, "context", "",
		"the kubectl context of the Kubernetes cluster (default: from the scenario)")
	flags.StringVar(&f.options.Store, "store", "store", "the directory for all runs; each run gets a subdirectory")
	flags.Uint64Var(&f.options.Seed, "seed", 0,
		"random seed for operations and faults (default: from the scenario, else random)")
	flags.StringArrayVar(&f.set, "set", nil,
		"override a value in the scenario: --set workload.rate=500/s; can be repeated")
	flags.IntVar(&f.times, "repeat", 1, "how many times to run each scenario")
	flags.Var(&maxData{"500MB", &f.options.MaxData}, "max-data",
		"how much of the nodes' data a run keeps after an anomaly; 0: none")
	completeWith(cmd, "runtime", runtimeChoices)
}

// maxData is the flag --max-data.
type maxData struct {
	text  string
	bytes *int64
}

func (m *maxData) String() string { return m.text }
func (m *maxData) Type() string   { return "size" }

func (m *maxData) Set(text string) error {
	size, err := units.FromHumanSize(text)
	if err != nil {
		return errors.New("write a size such as 2GB")
	}
	m.text, *m.bytes = text, cmp.Or(size, -1)
	return nil
}

func runCommand() *cobra.Command {
	var f runFlags
	cmd := &cobra.Command{
		Use:   "run SCENARIO",
		Short: "Run a scenario and check the result",
		Long: `Run a scenario: a file, or the name of a bundled scenario, as "schism list scenarios"
shows them. A run starts the cluster and the clients, injects the faults, checks the
history and writes a report. Progress goes to standard error: a live view on a
terminal, otherwise one line per second. The verdict goes to standard output.

Each run gets a directory, store/<scenario>/<start time>/ unless --out names another
one. It has the resolved scenario.yaml, history.jsonl, result.json, report.html,
schism.log and the logs of the nodes. After an anomaly, it also has the nodes' data.

The history is also checked during the run. An anomaly is shown as soon as it is
certain. --stop-on-anomaly then stops the clients and the faults; the run still ends
with the final reads and the full check. Faults that were not due yet do not make such
a run vacuous.

If nodes exit unexpectedly and no majority can come back, the run ends early. The
result names the cause first.

--repeat runs the scenario several times, each run in its own directory. If settings
vary, the runs go through their combinations. The last line counts the verdicts: "7 of
50 invalid, 43 valid". --until stops the series after the first run with the given
verdict. The exit status of a series is 3 if any run has no verdict, else 1 if any run
is not as expected, else 2 if any run is undecided, else 0.

--keep leaves the cluster running after the run, without faults and without clients,
and prints how to reach each node. With the process runtime the nodes are child
processes, so the command then waits until you interrupt it.

Interrupt a run once (Ctrl-C) and it ends early but cleanly: it heals the faults,
does the final reads within 10 s, checks the history and writes the report. If it is
already waiting for nodes to recover, it skips the final reads. Interrupt it again and
it stops at once; "schism clean" then removes what is left behind. A second interrupt
within one second of the first does not count, because timeout(1) sends two.`,
		Example: `  schism run stale-read-local
  schism run db.yaml --runtime docker
  schism run lost-write --repeat 50 --until valid
  schism run lost-write --set workload.rate=500/s --keep`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE:              func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.variant, "variant", "", "the variant to run, if the scenario has variants")
	flags.StringVar(&f.options.Out, "out", "",
		"directory for this run, new or empty; with --repeat, the parent of the run directories")
	flags.StringVar(&f.until, "until", "",
		"with --repeat, stop after the first run with this verdict: valid, invalid, unknown or vacuous")
	flags.BoolVar(&f.options.StopOnAnomaly, "stop-on-anomaly", false,
		"stop clients and faults at the first certain anomaly, then finish the run")
	flags.BoolVar(&f.options.Yes, "yes", false,
		"allow faults and writes on existing pods; \"schism plan\" shows what happens to them")
	flags.BoolVar(&f.options.Keep, "keep", false, "leave the cluster running after the run")
	completeWith(cmd, "until", verdictChoices)
	return cmd
}

func (f *runFlags) run(cmd *cobra.Command, path string) error {
	repeat, err := f.repeat()
	if err != nil {
		return err
	}
	pending.Next(cmd.Context(), "the scenario to load")
	var s *scenario.Scenario
	err = promptly(cmd.Context(), func() (err error) {
		s, err = loadScenario(path, f.variant, f.set...)
		return err
	})
	if err != nil {
		return err
	}
	pending.Next(cmd.Context(), "the run to end")
	if cmd.Flags().Changed("repeat") {
		return f.series(cmd, s, repeat)
	}
	return f.once(cmd, s)
}

// repeat checks --repeat, --until and --keep, which depend on each other.
func (f *runFlags) repeat() (suite.Repeat, error) {
	r := suite.Repeat{Times: f.times}
	switch {
	case f.times < 1:
		return r, fmt.Errorf("--repeat %d: must be 1 or more", f.times)
	case f.times > 1 && f.options.Keep:
		return r, errors.New("--keep and --repeat exclude each other: only the cluster of a single run can be kept")
	case f.until == "":
		return r, nil
	case f.times == 1:
		return r, errors.New("--until needs --repeat, the maximum number of runs")
	}
	r.Until = new(checker.Verdict)
	if err := r.Until.UnmarshalText([]byte(f.until)); err != nil {
		return r, fmt.Errorf("--until: %w", err)
	}
	return r, nil
}

func (f *runFlags) once(cmd *cobra.Command, s *scenario.Scenario) error {
	progress, done := watch(cmd, "")
	f.options.Progress = progress
	outcome, err := run.Run(cmd.Context(), s, f.options)
	done()
	if err != nil {
		return err
	}
	return conclude(cmd, outcome)
}

// conclude prints the verdict, and returns the exit status.
func conclude(cmd *cobra.Command, outcome *run.Outcome) error {
	if err := printText(cmd, outcome.Result, summary(outcome.Result, outcome.Dir)); err != nil {
		return err
	}
	warnUnwritten(cmd, outcome.Unwritten)
	if outcome.Kept != nil {
		if err := keep(cmd, outcome.Kept); err != nil {
			return err
		}
	}
	return status(outcome.Result)
}

// watch returns the writer for the progress of a run: a live display if standard error is a
// terminal, else plain lines. Call done before you write anything else to the terminal. A title
// means that the run is one of many. Then only the live display shows progress, and the caller
// prints a line at the end of each run.
func watch(cmd *cobra.Command, title string) (progress io.Writer, done func()) {
	w := cmd.ErrOrStderr()
	if kubernetes.Inside() {
		return run.Relay(w), func() {}
	}
	if s := newScreen(w); s != nil {
		s.title, s.quiet = title, title != ""
		return s, s.Close
	}
	if title != "" {
		w = io.Discard
	}
	return w, func() {}
}
