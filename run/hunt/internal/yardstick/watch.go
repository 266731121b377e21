package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"schism/history"
)

// hunt hunts for bugs that share a hunt.
func (y *yardstick) hunt(ctx context.Context, bugs []*bug) (*result, error) {
	args := slices.Insert(y.scenario(ctx, bugs[0]), 1, "--for", y.limit.String(), "--seed", fmt.Sprint(y.seed))
	args = slices.Insert(args, 0, "hunt")
	hunting, interrupt := context.WithCancel(ctx)
	defer interrupt()
	cmd, dir, err := y.start(hunting, bugs[0].system, args...)
	if err != nil {
		return nil, err
	}
	fmt.Fprintln(os.Stderr, "hunting for", bugs, "in", dir)
	began, w, own := time.Now(), newWatcher(dir, bugs), ownTime{cmd.Process.Pid: 0}
	ended, tick := make(chan error, 1), time.Tick(time.Second)
	go func() { ended <- cmd.Wait() }()
	for over := false; !over; {
		select {
		case <-tick:
			own.sample("/proc", fmt.Sprintf("/proc/%d/exe", cmd.Process.Pid))
		case <-ended: // the exit status says nothing that hunt.json does not say
			over = true
		}
		if hunting.Err() == nil {
			w.Seconds = min(time.Since(began), y.limit).Seconds()
		}
		if err = w.look(over); w.foundAll() && !y.full {
			interrupt()
		}
	}
	if ctx.Err() != nil || err != nil {
		return nil, fmt.Errorf("the hunt for %v did not come to its end: see %s/schism.txt", bugs, dir)
	}
	w.OwnCPU, w.AllCPU = own.seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	return &w.result, nil
}

// scenario returns the plain scenario of a bug and its settings, as far as schism knows them.
func (y *yardstick) scenario(ctx context.Context, b *bug) []string {
	args := []string{b.Plain}
	for _, value := range b.Set {
		args = append(args, "--set", value)
	}
	for _, value := range b.system.Newer {
		plan := exec.CommandContext(ctx, y.schism, slices.Concat([]string{"plan"}, args, []string{"--set", value})...)
		if plan.Dir = y.folder(b.system); plan.Run() == nil {
			args = append(args, "--set", value)
		} else {
			fmt.Fprintln(os.Stderr, "this schism hunts without", value)
		}
	}
	return args
}

// state is the part of hunt.json that the yardstick needs. 9345368a has no recipes.
type state struct {
	Verdicts map[string]int
	Recipes  map[string]account
	Findings []struct {
		Name, Recipe string
		Anomalies    []string
		Runs         []int
	}
}

// watcher reads the directory of a hunt while that goes on, because a hunt deletes old runs.
type watcher struct {
	result
	bugs    []*bug
	counted map[string]bool              // the runs whose faults are counted
	shows   map[string]map[*bug][]string // by run and the time of its result: what shownBy said
}

func newWatcher(dir string, bugs []*bug) *watcher {
	w := &watcher{result{Dir: dir, Bugs: map[string]*outcome{}}, bugs, map[string]bool{}, map[string]map[*bug][]string{}}
	for _, b := range bugs {
		w.Bugs[b.String()] = new(outcome)
	}
	return w
}

// look reads what is new. Once the hunt is over, it also counts the runs that have no result.
func (w *watcher) look(over bool) error {
	dirs, _ := filepath.Glob(filepath.Join(w.Dir, "hunt-*", "2*"))
	if len(dirs) == 0 {
		return os.ErrNotExist
	}
	runs, _ := filepath.Glob(filepath.Join(dirs[0], "runs", "*"))
	for _, run := range runs {
		if w.counted[run] {
			continue
		}
		if shows := w.read(run); shows != nil || over {
			w.counted[run] = true
			w.Faults += len(proofs(faultEvents(run), true))
			for b := range shows {
				if o := w.Bugs[b.String()]; o.Seen == 0 {
					o.Seen = w.Seconds
				}
			}
		}
	}
	var s state
	if err := readJSON(filepath.Join(dirs[0], "hunt.json"), &s); err != nil {
		return err
	}
	w.Verdicts, w.Recipes = s.Verdicts, s.Recipes
	w.credit(s, dirs[0])
	return nil
}

// credit looks for the bugs among the findings. Only two runs of a finding count, because its user
// reads no others: the one that gave it its scenario, and that of its smallest scenario.
func (w *watcher) credit(s state, dir string) {
	for _, b := range w.bugs {
		o := w.Bugs[b.String()]
		o.Dropped = o.Found > 0
		for _, f := range s.Findings {
			first, smallest := filepath.Join(dir, "runs", strconv.Itoa(f.Runs[0])), filepath.Join(dir, f.Name)
			its := func(anomaly string) bool { return slices.Contains(f.Anomalies, anomaly) }
			if !slices.ContainsFunc(slices.Concat(w.read(first)[b], w.read(smallest)[b]), its) {
				continue
			}
			if o.Dropped = false; o.Found == 0 {
				o.Found, o.Finding, o.Recipe = w.Seconds, f.Name, f.Recipe
			}
		}
	}
}

// read returns the anomalies by which a run shows each bug, or nil if the run has no result.
func (w *watcher) read(run string) map[*bug][]string {
	info, err := os.Stat(history.RunDir(run).Result())
	if err != nil {
		return nil
	}
	key := run + info.ModTime().String()
	if w.shows[key] == nil {
		w.shows[key] = make(map[*bug][]string)
		for _, b := range w.bugs {
			if names := b.shownBy(run); len(names) > 0 {
				w.shows[key][b] = names
			}
		}
	}
	return w.shows[key]
}

func (w *watcher) foundAll() bool {
	return !slices.ContainsFunc(w.bugs, func(b *bug) bool { return w.Bugs[b.String()].Found == 0 })
}
