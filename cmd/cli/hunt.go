package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/docker/go-units"
	"github.com/spf13/cobra"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/run"
	"schism/run/hunt"
)

type huntFlags struct {
	state   hunt.State
	options hunt.Options
	store   string
	resume  string
	maxDisk string
	recipes string
}

func huntCommand() *cobra.Command {
	var f huntFlags
	cmd := &cobra.Command{
		Use:   "hunt SCENARIO",
		Short: "Search for faults that break a system, and print the smallest scenario",
		Long: `Search for the faults that break a system. The scenario names the system and its client.
A hunt runs it repeatedly with different random faults, many of them nested, and different
settings. It keeps everything that the scenario sets, except for faults and expectations.
To try several values for a setting of the system, list them under vary. Recipes write the
faults: "schism list recipes" shows them, and --recipes adds your own.

If a run finds an anomaly, the hunt reproduces it and shrinks the failing scenario. The
result is a small scenario for "schism run", and a control: the same without the cause.
Meanwhile, it spends at least half of its time on the search for other causes.`,
		Example: `  schism hunt db.yaml --for 30m
  schism hunt db.yaml --recipes my-recipes --only my-cut,late-heir
  schism hunt --resume store/hunt-db/2026-01-31T10-15-00`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE:              func(cmd *cobra.Command, args []string) error { return f.run(cmd, args) },
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.state.For, "for", 30*time.Minute, "how long to search; with --resume, how much longer")
	flags.StringVar(&f.state.Runtime, "runtime", "",
		"where the nodes run: auto, docker, process or kubernetes (default: from the scenario)")
	flags.StringVar(&f.state.Context, "context", "",
		"the kubectl context of the Kubernetes cluster (default: from the scenario)")
	flags.StringVar(&f.store, "store", "store", "the directory for hunts; each one gets a subdirectory")
	flags.Uint64Var(&f.state.Seed, "seed", 0, "random seed for all runs (default: random)")
	flags.StringArrayVar(&f.state.Set, "set", nil,
		"override a value in the scenario: --set workload.name=append; can be repeated")
	flags.StringVar(&f.state.Variant, "variant", "", "the variant of the scenario, if it has variants")
	flags.StringSliceVar(&f.state.Without, "without", nil, "faults and recipes to exclude: power-loss,long-outage")
	flags.StringSliceVar(&f.state.Only, "only", nil, "use only these recipes: comeback,torn-writes")
	flags.StringVar(&f.recipes, "recipes", "", recipesUse)
	flags.StringSliceVar(&f.state.With, "with", nil, "faults to add, which few systems promise to survive: corrupt")
	flags.StringSliceVar(&f.state.Ignore, "ignore", nil, "anomalies that you know, and that are no findings: stale-read")
	flags.IntVar(&f.options.Jobs, "jobs", 0,
		"how many scenarios run at the same time (default: 1 to 12 per CPU with child processes, else 1 per CPU)")
	flags.BoolVar(&f.options.StopOnAnomaly, "stop-on-anomaly", false,
		"stop at the first anomaly; a later --resume shrinks its scenario")
	flags.StringVar(&f.maxDisk, "max-disk", "2GB", "maximum size of the hunt's directory")
	flags.StringVar(&f.resume, "resume", "", "continue the interrupted hunt in this directory")
	completeWith(cmd, "runtime", runtimeChoices)
	return cmd
}

func (f *huntFlags) run(cmd *cobra.Command, args []string) error {
	var err error
	if f.options.MaxDisk, err = units.FromHumanSize(f.maxDisk); err != nil {
		return fmt.Errorf("--max-disk %s: write a size such as 2GB", f.maxDisk)
	}
	if f.options.Jobs < 1 && cmd.Flags().Changed("jobs") || f.state.For <= 0 {
		return errors.New("--jobs must be 1 or more, and --for longer than 0")
	}
	state, err := f.begin(cmd, args)
	if err != nil {
		return err
	}
	s, err := state.Scenario()
	if err != nil {
		return err
	}
	f.options.Run.Runtime, f.options.Run.Context = state.Runtime, state.Context
	runtime, err := run.RuntimeFor(cmd.Context(), s, f.options.Run)
	if err != nil {
		return err
	}
	state.Runtime = runtime.Name()
	f.options.UseIdle = f.options.Jobs == 0 && state.Runtime == "process"
	f.options.Jobs = cmp.Or(f.options.Jobs, hunt.Jobs(runtime))
	f.options.Run.Runtime = state.Runtime
	fmt.Fprintf(cmd.ErrOrStderr(), "The hunt takes %v, with %s at a time on the runtime %s. It keeps at most %s in %s\n",
		(state.For - state.Spent).Round(time.Second), checker.ShowCount(f.options.Jobs, "run"), runtime.Name(), f.maxDisk,
		f.options.Dir)
	line := newStatusLine(cmd.ErrOrStderr())
	f.options.Say = func(format string, args ...any) { line.print(fmt.Sprintf(format, args...)) }
	f.options.Show = func(s hunt.State) {
		line.show(fmt.Sprintf("%v left  %s  %s", max(0, s.For-s.Spent).Round(time.Second), s.Counts(),
			checker.ShowCount(len(s.Findings), "finding")))
	}
	err = hunt.Run(cmd.Context(), state, runtime, f.options)
	line.close()
	if err != nil && state.Runs == 0 { // there is no page
		_ = os.Remove(f.options.Dir) // only if it is empty
		return err
	}
	fmt.Fprint(cmd.OutOrStdout(), huntSummary(state, f.options.Dir))
	if doubt := state.Doubt(); doubt != "" && err == nil {
		fmt.Fprintln(cmd.ErrOrStderr(), history.Plain(doubt))
	}
	switch {
	case err != nil:
		return err
	case cmd.Context().Err() != nil:
		return fmt.Errorf("interrupted; `schism hunt --resume %s` goes on", f.options.Dir)
	case len(state.Findings) > 0:
		return exitWith(checker.ExitNotAsExpected)
	case state.TestedLittle():
		return exitWith(checker.ExitUndecided)
	}
	return nil
}

var leadingComment = lazy.Regexp(`^(#.*\n)*`)

// huntSummary returns what a hunt has found, with the best scenario and all that have a control.
func huntSummary(s *hunt.State, dir string) string {
	const longestShown = 50 // lines of a scenario; more would push the other findings off the screen
	var b strings.Builder
	for i, f := range s.Ranked() {
		fmt.Fprintf(&b, "\n%s\n", f.Name)
		status := s.Status(f)
		if f.Recipe != "" {
			status += " It comes from the recipe " + f.Recipe + "."
		}
		for _, text := range append(f.Messages(), status) {
			b.WriteString(wrap(history.Plain(text), "  "))
		}
		folder, file := filepath.Join(dir, f.Name), filepath.Join(dir, f.Name+".yaml")
		if _, err := os.Stat(folder); err == nil {
			fmt.Fprintf(&b, "  schism pack %s\n", checker.ShowPath(folder))
		}
		if text, err := os.ReadFile(file); err == nil {
			fmt.Fprintf(&b, "  schism run %s\n", checker.ShowPath(file))
			steps := leadingComment().ReplaceAllString(string(text), "") // it repeats the lines above
			if (i == 0 || f.Control != "") && strings.Count(steps, "\n") <= longestShown {
				b.WriteString("\n" + indent(steps))
			}
		}
	}
	if advice := s.Advice(); advice != "" {
		b.WriteString("\n" + wrap(advice, ""))
	}
	found := checker.ShowCount(len(s.Findings), "finding")
	if len(s.Undecided) > 0 {
		found = checker.ShowCount(len(s.Undecided), "undecided run") + " and " + found
	}
	fmt.Fprintf(&b, "\n%s in %v: %s\npage     %s\n", found, s.Spent.Round(time.Second),
		cmp.Or(s.Counts(), "no run is over"), filepath.Join(dir, "index.html"))
	open := slices.ContainsFunc(s.Findings, func(f *hunt.Finding) bool { return !f.Examined })
	if open || len(s.Findings)+s.Verdicts[checker.Valid.String()] == 0 {
		fmt.Fprintf(&b, "go on    schism hunt --resume %s --for 30m\n", checker.ShowPath(dir))
	}
	return b.String()
}

const recipesUse = "a folder with your own recipes, one in each YAML file"

// ownRecipes reads the value of --recipes. It returns no files if that is empty.
func ownRecipes(folder string) (map[string]string, error) {
	if folder == "" {
		return nil, nil
	}
	files, err := hunt.ReadRecipes(folder)
	if err != nil {
		return nil, fmt.Errorf("--recipes: %w", err)
	}
	return files, nil
}

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ") + "\n"
}

// begin returns the state of a new hunt, or of the one to resume.
func (f *huntFlags) begin(cmd *cobra.Command, args []string) (*hunt.State, error) {
	if (f.resume == "") == (len(args) == 0) {
		return nil, errors.New("name either a scenario or, with --resume, the directory of a hunt")
	}
	if f.resume != "" {
		for _, name := range []string{"runtime", "context", "store", "seed", "set", "variant", "with", "without", "only",
			"recipes"} {
			if cmd.Flags().Changed(name) {
				return nil, fmt.Errorf("a hunt goes on as it began, so --resume cannot change --%s: "+
					"leave that out, or start a new hunt", name)
			}
		}
		f.options.Dir = f.resume
		state, err := hunt.LoadState(f.resume)
		if err != nil {
			return nil, err
		}
		state.Ignore = slices.Compact(slices.Sorted(slices.Values(append(state.Ignore, f.state.Ignore...))))
		if cmd.Flags().Changed("for") {
			state.For = state.Spent + f.state.For
		}
		if state.Spent >= state.For {
			return nil, fmt.Errorf("the time of the hunt in %s is up; give it more with --for 30m", f.resume)
		}
		return state, nil
	}
	file, text, err := scenarioText(args[0])
	if err != nil {
		return nil, err
	}
	if f.state.File, err = filepath.Abs(file); err != nil {
		return nil, err
	}
	if f.state.RecipeFiles, err = ownRecipes(f.recipes); err != nil {
		return nil, err
	}
	f.state.Text = string(text)
	f.state.Seed = cmp.Or(f.state.Seed, uint64(rand.Uint32()))
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	dir, err := history.NewRunDir(f.store, "hunt-"+name, time.Now())
	f.options.Dir = string(dir)
	return &f.state, err
}
