package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/cmd/internal/recording"
	"schism/cmd/internal/recording/guest"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
	"schism/run"
	"schism/scenario"
)

type recordFlags struct {
	options                      recording.Options
	set                          []string
	variant, anomaly, store, out string
	seed                         uint64
	runs, jobs                   int
}

func recordCommand() *cobra.Command {
	var f recordFlags
	cmd := &cobra.Command{
		Use:   "record SCENARIO|DIR",
		Short: "Record a failing run, so that it can be replayed exactly",
		Long: `Run a scenario in an emulated machine, again and again, until it shows its anomaly. That
run is kept as an ordinary run directory, with a recording for "schism replay". DIR is
the directory of a run, or the folder of a finding of a hunt.

--anomaly names the anomaly to record. The default is the first anomaly of DIR, or all
anomalies that the scenario expects. If it expects none, any anomaly counts.

The nodes run as child processes inside the machine, which gets their programs with their
libraries and interpreters, and the files that commands and scripts name. It has no
network and sees no other file. A run costs several times the processor time of child
processes, so find and shrink a failure first. To provoke races, three runs in four
make processes wait now and then, and make fsync take time.

Recording needs QEMU and a Linux kernel: "schism doctor" prints how to get them.

Exit status: 0 if a run is recorded, 2 if no run showed the anomaly, 3 after an error.`,
		Example: `  schism record stale-read-local
  schism record store/hunt-db/latest/lost-write-1 --runs 200
  schism record db.yaml --with /usr/share/db --anomaly stale-read`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: scenarioFiles,
		RunE:              func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.anomaly, "anomaly", "", "the anomaly that the run must show")
	flags.IntVar(&f.runs, "runs", 100, "how many runs to try at most")
	flags.IntVar(&f.jobs, "jobs", min(runtime.GOMAXPROCS(0), 8), "how many runs at the same time")
	flags.StringArrayVar(&f.options.With, "with", nil,
		"add a file, a folder or a program to the machine; can be repeated")
	flags.StringVar(&f.options.Image, "image", "",
		"add the files of a container image; they replace those of this machine")
	flags.StringVar(&f.variant, "variant", "", "the variant to run, if the scenario has variants")
	flags.StringArrayVar(&f.set, "set", nil,
		"override a value in the scenario: --set workload.rate=50/s; can be repeated")
	flags.Uint64Var(&f.seed, "seed", 0, "random seed for operations and faults (default: from the scenario, else random)")
	flags.StringVar(&f.store, "store", "store", "the directory for all runs; each run gets a subdirectory")
	flags.StringVar(&f.out, "out", "", "directory for the recorded run, new or empty")
	return cmd
}

func (f *recordFlags) run(cmd *cobra.Command, path string) error {
	if f.runs < 1 || f.runs > 1e6 || f.jobs < 1 {
		return errors.New("--runs must be from 1 to 1000000, and --jobs 1 or more")
	}
	s, wanted, err := f.load(path)
	if err == nil && f.out != "" {
		_, err = history.MakeRunDir(f.out)
		defer os.Remove(f.out) // only if it is empty
	}
	if err == nil {
		f.options.Binary, err = os.Executable()
	}
	if err != nil {
		return err
	}
	if len(wanted) < 2 {
		f.options.StopAt = cmp.Or(strings.Join(wanted, ""), guest.AnyAnomaly)
	}
	recorder, err := recording.NewRecorder(cmd.Context(), s, f.options)
	if err != nil {
		return err
	}
	defer recorder.Close()
	what := cmp.Or(checker.ShowList(wanted), "an anomaly")
	takes := &takeLines{status: newStatusLine(cmd.ErrOrStderr()), last: make(map[int]string)}
	takes.status.print(fmt.Sprintf("recording %s until a run shows %s: %s at most, %d at a time", s.Name, what,
		checker.ShowCount(f.runs, "run"), min(f.jobs, f.runs)))
	search := recording.Search{Seeds: s.Seeds(f.seed, f.runs), Jobs: f.jobs, Wanted: wanted, Console: takes.console,
		Ended: takes.ended}
	found, series, err := search.Run(cmd.Context(), recorder, s)
	takes.status.close()
	switch {
	case errors.Is(err, recording.ErrInside):
		dir, keeping := f.keep(found, s.Name)
		return errors.Join(fmt.Errorf("%w\n  its logs are in %s; if it lacks a file, add the file or its folder with "+
			"--with, or add --image", err, dir), keeping)
	case err != nil && series.Runs() > 0:
		return fmt.Errorf("%w; no run has shown %s so far: %v", err, what, series)
	case err != nil:
		return err
	case found == nil:
		fmt.Fprintf(cmd.OutOrStdout(), "\nTried %s, and none showed %s: %v. Nothing is recorded.\n",
			checker.ShowCount(series.Runs(), "run"), what, series)
		return exitWith(checker.ExitUndecided)
	}
	dir, err := f.keep(found, s.Name)
	if err != nil {
		return err
	}
	if names := found.Variables(); len(names) > 0 {
		fmt.Fprint(cmd.ErrOrStderr(), wrap("the recording holds the values of "+checker.ShowList(names), "! "))
	}
	return printText(cmd, found.Result, summary(found.Result, dir))
}

func (f *recordFlags) keep(t *recording.Take, name string) (history.RunDir, error) {
	dir, err := newRunDir(f.out, f.store, name)
	if err != nil {
		return dir, err
	}
	return dir, t.Keep(dir)
}

// load returns the scenario, and the anomalies that a run must show.
func (f *recordFlags) load(path string) (s *scenario.Scenario, wanted []string, err error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		if _, err := os.Stat(filepath.Join(path, "hunt.json")); err == nil {
			return nil, nil, fmt.Errorf("%s is a hunt: name the folder of one of its findings", path)
		}
		result, err := run.LoadResult(history.RunDir(path))
		if err != nil {
			return nil, nil, err
		}
		if path = history.RunDir(path).Scenario(); len(result.Anomalies) > 0 {
			wanted = []string{result.Anomalies[0].Name}
		}
	}
	if s, err = loadScenario(path, f.variant, f.set...); err != nil {
		return nil, nil, err
	}
	switch {
	case f.anomaly != "" && !slices.Contains(checker.AnomalyNames(), f.anomaly):
		return nil, nil, fmt.Errorf("--anomaly: there is no anomaly %s; %s `schism list anomalies` shows them all",
			f.anomaly, strictyaml.DidYouMean(f.anomaly, checker.AnomalyNames()))
	case f.anomaly != "":
		wanted = []string{f.anomaly}
	case wanted == nil:
		wanted = s.Expect.Anomalies
	}
	return s, wanted, nil
}

// newRunDir creates out, or else a directory for a scenario in the store.
func newRunDir(out, store, name string) (history.RunDir, error) {
	if out != "" {
		return history.MakeRunDir(out)
	}
	return history.NewRunDir(store, name, time.Now())
}

// takeLines shows how far each recorded run is, and prints a line at its end.
type takeLines struct {
	status *statusLine
	mu     sync.Mutex
	last   map[int]string // by run
}

type lineWriter func(line string)

func (w lineWriter) Write(line []byte) (int, error) {
	w(strings.TrimSpace(string(line)))
	return len(line), nil
}

var runTime = lazy.Regexp(`^\d+\.\d s`)

func (t *takeLines) console(n int) io.Writer {
	t.set(n, "starts")
	return lineWriter(func(line string) {
		if at := runTime().FindString(line); at != "" {
			t.set(n, "is at "+at)
		}
	})
}

func (t *takeLines) ended(n int, take *recording.Take, err error) {
	t.set(n, "")
	if err != nil {
		t.status.print(fmt.Sprintf("run %d has no verdict: %v", n, err))
		return
	}
	r, detail := take.Result, strings.Join(take.Result.Found(), ", ")
	if r.Verdict != checker.Valid && detail == "" {
		detail = strings.Join(r.Why, "; ")
	}
	t.status.print(strings.TrimSuffix(fmt.Sprintf("run %d is %v: %s", n, r.Verdict, detail), ": "))
}

func (t *takeLines) set(n int, state string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last[n] = state; state == "" {
		delete(t.last, n)
	}
	var parts []string
	for _, n := range slices.Sorted(maps.Keys(t.last)) {
		parts = append(parts, fmt.Sprintf("run %d %s", n, t.last[n]))
	}
	if parts != nil && (t.status.screen != nil || time.Since(t.status.began) > time.Minute) {
		t.status.show(strings.Join(parts, ", "))
	}
}
