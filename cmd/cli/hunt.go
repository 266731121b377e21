package cli

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/docker/go-units"
	"github.com/spf13/cobra"

	"schism/checker"
	"schism/cmd/internal/pack"
	"schism/docker"
	"schism/run"
	"schism/run/hunt"
	"schism/scenario"
)

type huntFlags struct {
	huntResults
	state             hunt.State
	options           hunt.Options
	store             string
	resume            string
	maxDisk           string
	recipes           string
	out, shard, known string
	workers           int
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
Meanwhile, the hunt keeps searching for other causes.`,
		Example: `  schism hunt db.yaml --for 30m
  schism hunt db.yaml --recipes my-recipes --only my-cut,late-heir
  schism hunt db.yaml --shard 3/20 --known known --memory memory.json --out shards/3
  schism hunt db.yaml --workers 20 --context staging
  schism hunt --resume store/hunt-db/latest`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE:              func(cmd *cobra.Command, args []string) error { return f.run(cmd, args) },
	}
	flags := cmd.Flags()
	flags.DurationVar(&f.state.For, "for", 30*time.Minute,
		"how long to search, or with --resume how much longer; a stuck system can add four minutes")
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
	flags.StringSliceVar(&f.state.Ignore, "ignore", nil, "anomalies that the hunt does not report, such as stale-read")
	flags.IntVar(&f.options.Jobs, "jobs", 0,
		"how many scenarios run at the same time (default: 1 per CPU, and more while this machine has room)")
	flags.BoolVar(&f.options.StopOnAnomaly, "stop-on-anomaly", false,
		"stop at the first anomaly; a later --resume shrinks its scenario")
	flags.StringVar(&f.maxDisk, "max-disk", "2GB", "maximum size of the hunt's directory")
	flags.StringVar(&f.resume, "resume", "", "continue the interrupted hunt in this directory")
	flags.StringVar(&f.out, "out", "", huntOutUse)
	flags.StringVar(&f.shard, "shard", "", "do one part of the search, such as 3/20; \"schism merge\" joins the parts")
	flags.IntVar(&f.workers, "workers", 0, "hunt in this number of pods of the Kubernetes cluster that --context names")
	flags.StringVar(&f.known, "known", "", "a folder of known findings, which run first and do not count as new")
	f.add(cmd)
	for _, name := range []string{"shard", "runtime", "resume"} {
		cmd.MarkFlagsMutuallyExclusive("workers", name)
	}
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
	const mostWorkers = 200
	if cmd.Flags().Changed("workers") && (f.workers < 1 || f.workers > mostWorkers) {
		return fmt.Errorf("--workers must be between 1 and %d", mostWorkers)
	}
	if err := f.check(); err != nil {
		return err
	}
	state, err := f.begin(cmd, args)
	if err != nil {
		return err
	}
	s, err := state.Scenario()
	if err != nil {
		return err
	}
	if f.workers > 0 {
		return f.onWorkers(cmd, state, s)
	}
	f.options.Run.Runtime, f.options.Run.Context = state.Runtime, state.Context
	runtime, err := run.RuntimeFor(cmd.Context(), s, f.options.Run)
	if err != nil {
		return err
	}
	state.Runtime = runtime.Name()
	engine, isDocker := runtime.(*docker.Runtime)
	f.options.UseIdle = f.options.Jobs == 0 && (state.Runtime == "process" || isDocker && engine.Local(cmd.Context()))
	f.options.Jobs = cmp.Or(f.options.Jobs, hunt.Jobs(runtime))
	f.options.Run.Runtime = state.Runtime
	fmt.Fprintf(cmd.ErrOrStderr(), "The hunt takes %v, with %s at a time on the runtime %s. It keeps at most %s in %s\n",
		(state.For - state.Spent).Round(time.Second), checker.ShowCount(f.options.Jobs, "run"), runtime.Name(), f.maxDisk,
		f.options.Dir)
	line := newStatusLine(cmd.ErrOrStderr())
	f.options.Say = func(format string, args ...any) { line.print(fmt.Sprintf(format, args...)) }
	f.options.Show = func(s hunt.State) {
		line.show(fmt.Sprintf("%v left  %s  %s", max(0, s.For-s.Spent).Round(time.Second), s.Counts(),
			checker.ShowCount(len(s.Ranked()), "finding")))
	}
	err = hunt.Run(cmd.Context(), state, runtime, f.options)
	line.close()
	if err != nil && state.Runs == 0 { // there is no page
		state = nil
	}
	return f.conclude(cmd, state, f.options.Dir, err)
}

// onWorkers runs the hunt in a cluster of Kubernetes.
func (f *huntFlags) onWorkers(cmd *cobra.Command, state *hunt.State, s *scenario.Scenario) error {
	files, err := pack.Files(s, state.File)
	var merged *hunt.State
	if err == nil {
		w := hunt.Workers{Count: f.workers, Files: files, Progress: cmd.ErrOrStderr(),
			Args: []string{"--max-disk", f.maxDisk}}
		for _, name := range []string{"jobs", "stop-on-anomaly"} {
			if flag := cmd.Flags().Lookup(name); flag.Changed {
				w.Args = append(w.Args, "--"+name+"="+flag.Value.String())
			}
		}
		merged, err = w.Run(cmd.Context(), *state, f.options.Dir)
	}
	return f.conclude(cmd, merged, f.options.Dir, err)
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

// begin returns the state of a new hunt, or of the one to resume.
func (f *huntFlags) begin(cmd *cobra.Command, args []string) (*hunt.State, error) {
	if (f.resume == "") == (len(args) == 0) {
		return nil, errors.New("name either a scenario or, with --resume, the directory of a hunt")
	}
	if f.resume != "" {
		for _, name := range []string{"runtime", "context", "store", "seed", "set", "variant", "with", "without", "only",
			"recipes", "out", "shard", "known"} {
			if cmd.Flags().Changed(name) {
				return nil, fmt.Errorf("a hunt keeps its settings, so --resume cannot change --%s: "+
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
	if cmd.Flags().Changed("shard") {
		if f.state.Shard, err = hunt.ParseShard(f.shard); err != nil {
			return nil, fmt.Errorf("--shard: %w", err)
		}
	}
	if f.known != "" {
		if err := f.state.ReadKnown(f.known); err != nil {
			return nil, fmt.Errorf("--known: %w", err)
		}
	}
	if f.memory != "" {
		if err := f.state.Remember(f.memory); err != nil {
			fmt.Fprintf(cmd.ErrOrStderr(), "! the hunt begins from nothing: %v\n", err)
		}
	}
	f.options.Dir, err = huntDir(f.out, f.store, strings.TrimSuffix(filepath.Base(file), filepath.Ext(file)))
	return &f.state, err
}
