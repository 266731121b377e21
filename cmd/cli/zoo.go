package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/configs"
	"schism/configs/strictyaml"
	"schism/run/suite"
	"schism/scenario"
	"schism/targetnode"
)

// mixedScenario runs for every defect.
const mixedScenario = "configs/zoo/mixed.yaml"

func zooCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "zoo",
		Short: "List known defects of the bundled store, and test whether schism finds them",
		Long: `The bundled Raft store has known defects that can be switched on one at a time. They
test schism itself: it must find a defect that is on, and nothing when all are off.`,
		Args: cobra.NoArgs, // so that a typo in "run" does not exit with 0
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(zooListCommand(), zooRunCommand())
	return cmd
}

func zooListCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the defects, with their origin, their effect and the scenario that shows them",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			_, err := fmt.Fprint(cmd.OutOrStdout(), zooListed(targetnode.KnownDefects()))
			return err
		},
	}
}

func zooListed(all []targetnode.Defect) string {
	var entries []string
	for _, d := range all {
		entries = append(entries, described(d.Name, [][2]string{
			{"defect", d.About}, {"origin", d.Origin}, {"seen", d.Seen}, {"shown by", d.Shown},
		}))
	}
	return strings.Join(entries, "\n")
}

// described returns a name, and below it what there is to say about it: pairs of a word and a text.
func described(name string, about [][2]string) string {
	text := name + "\n"
	for _, line := range about {
		text += wrap(line[1], fmt.Sprintf("  %-9s ", line[0]))
	}
	return text
}

type zooFlags struct {
	runFlags
	plan suite.ZooPlan
}

func zooRunCommand() *cobra.Command {
	var f zooFlags
	cmd := &cobra.Command{
		Use:   "run [DEFECT...]",
		Short: "Run scenarios for each defect, and print whether it was found",
		Long: `Test whether schism finds the given defects, or all of them. For each defect it runs:
  - the defect's own scenario, until it finds the defect
  - the same scenario with the defect off, the control, which must find nothing
  - one mixed scenario, the same for all defects: kills, pauses and partitions, also
    nested, without tuning or failpoints. It stops at the first certain anomaly. Without
    a defect it must find nothing.

A control that tested nothing is repeated once, alone, at the end.

Some defects show only in the simulator of the Raft core. schism searches for them
there, one schedule after the other, and runs the mixed scenario. A few defects show
in neither; unit tests cover them.

The exit status is 3 if a run has no verdict, else 1 if a defect is not found by its own
scenario or a control is not valid, else 0. The mixed scenario need not find anything.`,
		Example: "  schism zoo run commit-old-term no-dedup --runtime process --mixed 10",
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return defectNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: f.run,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.options.Runtime, "runtime", "",
		"where the nodes run: auto, docker or process (default: from the scenario)")
	flags.StringVar(&f.options.Store, "store", "store", "the directory for all runs; each run gets a subdirectory")
	flags.IntVar(&f.plan.Tries, "tries", 3, "maximum number of runs of a defect's own scenario")
	flags.IntVar(&f.plan.Mixed, "mixed", 1, "how many times to run the mixed scenario for each defect")
	flags.IntVar(&f.plan.Jobs, "jobs", suite.Jobs(), "how many scenarios run at the same time; one per CPU unless set")
	completeWith(cmd, "runtime", runtimeChoices)
	return cmd
}

func defectNames() []string {
	var names []string
	for _, d := range targetnode.KnownDefects() {
		names = append(names, d.Name)
	}
	return names
}

func (f *zooFlags) run(cmd *cobra.Command, names []string) error {
	if f.plan.Tries < 1 || f.plan.Mixed < 0 || f.plan.Jobs < 1 {
		return fmt.Errorf("--tries and --jobs must be 1 or more, --mixed 0 or more")
	}
	cases, err := zooCases(names)
	if err != nil {
		return err
	}
	rows := suite.RunZoo(cmd.Context(), cases, f.options, f.plan, func(r *suite.ZooRow) {
		fmt.Fprintln(cmd.ErrOrStderr(), strings.Join(zooCells(r), "  "))
	})
	fmt.Fprintf(cmd.OutOrStdout(), "\n%s", zooTable(rows))
	return exitWith(zooStatus(rows))
}

// zooCases returns the cases for the named defects, or for all. The first case is the control of
// the mixed scenario. Defects of the region lease need a mixed scenario with a region leader, which
// has its own control.
func zooCases(names []string) ([]suite.ZooCase, error) {
	mixed, err := bundled(mixedScenario)
	if err != nil {
		return nil, err
	}
	region, err := bundled(mixedScenario, "name=mixed-region", "cluster.options.region-lease=1s")
	if err != nil {
		return nil, err
	}
	cases, controls := []suite.ZooCase{{Mixed: mixed}}, []*scenario.Scenario{mixed}
	for _, d := range targetnode.KnownDefects() {
		if len(names) > 0 && !slices.Contains(names, d.Name) {
			continue
		}
		c := suite.ZooCase{Defect: d.Name, Mixed: mixed}
		if d.NeedsRegion() {
			c.Mixed = region
		}
		if !slices.Contains(controls, c.Mixed) {
			cases, controls = append(cases, suite.ZooCase{Mixed: c.Mixed}), append(controls, c.Mixed)
		}
		if strings.HasSuffix(d.Shown, ".yaml") {
			c.Own, c.Missing = bundled(d.Shown)
			c.Control, _ = bundled(strings.TrimSuffix(d.Shown, ".yaml") + "-off.yaml") // few have one
		}
		if d.Shown == "simulator" {
			c.Simulate = func() (suite.Simulated, error) { return simulated(d.Name) }
		}
		cases = append(cases, c)
	}
	for _, name := range names {
		if !slices.Contains(defectNames(), name) {
			return nil, fmt.Errorf("unknown defect %q: %s; `schism zoo list` shows all defects", name,
				strictyaml.DidYouMean(name, defectNames()))
		}
	}
	return cases, nil
}

// maxSchedules limits the search of the simulator. Even its rarest defect shows within some
// thousands of schedules.
const maxSchedules = 40_000

func simulated(defect string) (suite.Simulated, error) {
	s, err := targetnode.Simulate(defect, maxSchedules)
	return suite.Simulated{Found: s.Found, Runs: int(s.Schedule), What: s.Invariant, Clean: s.Clean}, err
}

// bundled loads a scenario that is embedded in the binary.
func bundled(path string, set ...string) (*scenario.Scenario, error) {
	text, err := configs.Read(path)
	if err != nil {
		return nil, err
	}
	return scenario.Parse(path, text, set...)
}

// zooTable returns the results, and below them a line for each control that was repeated.
func zooTable(rows []*suite.ZooRow) string {
	cells := [][]string{{"", "defect", "found", "after", "runs", "anomalies", "control", "mixed", "", "by"}}
	repeats := ""
	for _, r := range rows {
		cells = append(cells, zooCells(r))
		for _, e := range append([]*suite.Entry{r.Control}, r.Mixed...) {
			if e != nil && e.First != nil {
				repeats += e.Name() + "  " + strings.Join(e.Notes(), "  ") + "\n"
			}
		}
	}
	return table(cells) + repeats
}

// zooCells returns the cells of a row: mark, defect, whether its own scenario found it, after how
// long, in how many runs, what it found, the control, in how many mixed runs something was found,
// what they found, and the scenario.
func zooCells(r *suite.ZooRow) []string {
	name, by := r.Case.Defect, "the mixed scenario only"
	if name == "" {
		name, by = "(none)", "the control of "+r.Case.Mixed.Name
	}
	if r.Err != nil {
		return []string{"!", name, "no verdict", "", "", "", "", "", "", cut(r.Err.Error(), columns)}
	}
	n, seen := r.MixedFound()
	mixed := fmt.Sprintf("%d of %d", n, len(r.Mixed))
	mark := map[bool]string{true: "✓", false: "✕"}[zooGood(r)]
	found, after, runs, control := "", "", "", ""
	switch {
	case r.Case.Missing != nil:
		by = r.Case.Missing.Error()
	case r.Simulated != nil:
		by = "the simulator"
		control = map[bool]string{true: "valid", false: "invalid"}[r.Simulated.Clean]
	case r.Case.Own != nil:
		by = r.Case.Own.Name
		control = r.Control.Verdict()
		if r.Control.First != nil {
			control += ", repeated"
		}
	}
	if r.Runs > 0 {
		found, runs = "no", fmt.Sprint(r.Runs)
	}
	if r.Found {
		found, after = "yes", seconds(r.After)
	}
	return []string{mark, name, found, after, runs, strings.Join(r.Anomalies, ", "), control, mixed,
		strings.Join(seen, ", "), by}
}

// zooGood reports whether the defect was found, and nothing was found without it.
func zooGood(r *suite.ZooRow) bool {
	if r.Case.Defect == "" {
		return !slices.ContainsFunc(r.Mixed, func(m *suite.Entry) bool { return m.Outcome.Result.Verdict != checker.Valid })
	}
	nothingToFind := r.Case.Own == nil && r.Case.Simulate == nil && r.Case.Missing == nil
	return nothingToFind || r.Found && r.ControlHolds()
}

func zooStatus(rows []*suite.ZooRow) int {
	status := checker.ExitAsExpected
	for _, r := range rows {
		switch {
		case r.Err != nil:
			return checker.ExitHarness
		case !zooGood(r):
			status = checker.ExitNotAsExpected
		}
	}
	return status
}
