// Package hunt searches for the schedule that breaks a system, and makes it small. It draws one
// scenario after the other from a seed, runs them, and shrinks those that find an anomaly.
package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/checker"
	"schism/cluster"
	"schism/nemesis"
	"schism/run"
	"schism/scenario"
)

// Options say where a hunt runs, and what it may use.
type Options struct {
	Dir     string // of the hunt
	Run     run.Options
	Jobs    int   // runs at the same time
	MaxDisk int64 // bytes
	// StopOnAnomaly ends the hunt at the first anomaly, before it examines that.
	StopOnAnomaly bool
	// Flat leaves out faults inside others, to measure what they are worth.
	Flat bool
	// Say prints a line for the user.
	Say func(format string, args ...any)
	// Show is called when something has changed. It may be nil.
	Show func(State)
}

// Jobs returns how many runs at a time a machine carries. Child processes mostly wait, and a run
// takes a third of a processor. With more, clients become too slow to see what lasts only a moment.
func Jobs(on cluster.Runtime) int {
	if on.Name() == "process" {
		return 2 * runtime.NumCPU()
	}
	return runtime.NumCPU()
}

// hunt is a hunt that goes on.
type hunt struct {
	*space
	o     Options
	play  player
	began time.Time
	spent time.Duration // before this start

	mu       sync.Mutex // guards the rest
	state    *State
	running  map[int]bool // by the number of the run
	failures int          // runs in a row without a verdict
}

// player runs a scenario once, up to its first certain anomaly, in a directory that it creates, and
// on a cluster that it has for itself if on is nil.
type player func(ctx context.Context, s *scenario.Scenario, dir string, on *reuse) (*checker.Result, error)

// Run searches until the time of the state is up or ctx ends. The state then has what it found.
func Run(ctx context.Context, state *State, on cluster.Runtime, o Options) error {
	s, err := survey(Base{
		Path: state.File, Text: []byte(state.Text), Variant: state.Variant, Set: state.Set, Runtime: on,
		Without: state.Without, With: state.With, Flat: o.Flat,
	})
	if err != nil {
		return err
	}
	play := func(ctx context.Context, s *scenario.Scenario, dir string, on *reuse) (*checker.Result, error) {
		o := o.Run
		o.Out, o.StopOnAnomaly = dir, true
		if on != nil {
			o.Start, o.Stop, o.Round = on.start, on.giveBack, on.runs
		}
		outcome, err := run.Run(ctx, s, o)
		if err != nil {
			return nil, err
		}
		return outcome.Result, nil
	}
	return (&hunt{space: s, o: o, play: play}).run(ctx, state)
}

func (h *hunt) run(ctx context.Context, state *State) error {
	if err := os.MkdirAll(h.path("runs"), 0o755); err != nil {
		return err
	}
	h.state, h.began, h.spent, h.running = state, time.Now(), state.Spent, make(map[int]bool)
	if state.Format = format; state.Verdicts == nil {
		state.Verdicts = make(map[string]int)
	}
	ctx, stop := context.WithTimeout(ctx, state.For-state.Spent)
	defer stop()
	for ctx.Err() == nil {
		if err := h.search(ctx); err != nil {
			return err
		}
		if h.o.StopOnAnomaly && len(state.Findings) > 0 {
			break
		}
		for f := h.next(); f != nil && ctx.Err() == nil; f = h.next() {
			if err := h.examine(ctx, f); err != nil {
				return err
			}
		}
	}
	h.update(func() {})
	return nil
}

// search draws and runs scenarios, several at a time, until a run finds an anomaly or ctx ends.
func (h *hunt) search(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	workers, ctx := errgroup.WithContext(ctx)
	for range h.o.Jobs {
		workers.Go(func() error {
			for ctx.Err() == nil && h.next() == nil {
				if err := h.runGroup(ctx); err != nil {
					return err
				}
			}
			stop() // the finding is worth more than the other runs
			return nil
		})
	}
	return workers.Wait()
}

// runGroup runs the scenarios of one group, until one of them finds something. They use one cluster
// in turn, as long as no fault can have left something behind in it.
func (h *hunt) runGroup(ctx context.Context) (err error) {
	first := h.begin()
	on := &reuse{dir: h.path(fmt.Sprintf("cluster-%d", first)), instead: h.o.Run.Start}
	end := func() {
		if err := on.end(context.WithoutCancel(ctx)); err != nil {
			h.o.Say("! a cluster could not be removed: %v; `schism clean` tries again", err)
		}
	}
	defer func() {
		end()
		err = errors.Join(err, h.over(first))
	}()
	for n := first; n < first+groupSize && ctx.Err() == nil && h.next() == nil; n++ {
		s, err := h.draw(h.state.Seed, n)
		if err != nil {
			return err
		}
		if s.Nemesis.OnDisk() { // the disks of the old cluster cannot fail
			end()
		}
		earlier := on.runs
		result, err := h.once(ctx, s, h.runDir(n), on)
		if err != nil {
			return err
		}
		if ctx.Err() != nil && !troubled(result) || result == nil && s.Nemesis.OnDisk() && h.diskless.Load() {
			return os.RemoveAll(h.runDir(n)) // the end of the hunt has cut it short, or it cannot run at all
		}
		h.judged(n, earlier, result)
		// After any other verdict, a fault may have stayed behind.
		if result == nil || result.Verdict != checker.Valid && result.Verdict != checker.Vacuous {
			break
		}
		if lingers(s) {
			end()
		}
	}
	return nil
}

// troubled reports whether a run has seen something that an interrupt does not explain.
func troubled(r *checker.Result) bool {
	return r != nil && (r.Verdict == checker.Invalid || len(r.Incidents) > 0)
}

// begin returns the number of the first run of the next group.
func (h *hunt) begin() (first int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	first = h.state.Runs + 1
	h.state.Runs += groupSize
	for n := first; n <= h.state.Runs; n++ {
		h.running[n] = true
	}
	return first
}

// over ends a group. Until then all its runs keep their directories: a later one may need them to
// explain its finding.
func (h *hunt) over(first int) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for n := range groupSize {
		delete(h.running, first+n)
	}
	return h.tidy()
}

func (h *hunt) runDir(n int) string { return filepath.Join(h.o.Dir, "runs", strconv.Itoa(n)) }

// once runs a scenario. It returns nil if there is no verdict, and an error if that is so again and
// again.
func (h *hunt) once(ctx context.Context, s *scenario.Scenario, dir string, on *reuse) (*checker.Result, error) {
	const most = 5
	result, err := h.play(ctx, s, dir, on)
	h.mu.Lock()
	defer h.mu.Unlock()
	switch {
	case err == nil:
		h.failures = 0
		return result, nil
	case ctx.Err() != nil:
		return nil, nil
	case errors.Is(err, cluster.ErrNoVolume) && on != nil && len(h.kinds) > 0:
		if !h.diskless.Swap(true) {
			h.o.Say("the hunt goes on without faults of disks, because a node has no volume in the compose file")
		}
		return nil, nil
	}
	if h.failures++; h.failures == most {
		return nil, fmt.Errorf("%d runs in a row had no verdict; the last one: %w", most, err)
	}
	h.o.Say("! a run has no verdict: %v", err)
	return nil, nil
}

// judged records the result of a run of the search, and how many runs had used its cluster before.
func (h *hunt) judged(n, earlier int, r *checker.Result) {
	h.update(func() {
		if r == nil {
			h.state.Verdicts["without a verdict"]++
			h.state.Undecided = append(h.state.Undecided, n)
			return
		}
		h.state.Verdicts[r.Verdict.String()]++
		for _, w := range r.Worth {
			if _, proof, found := strings.Cut(w.Seen, nemesis.Bypassed+": "); found && h.state.Bypassed == "" {
				proof, _, _ = strings.Cut(proof, ". ")
				h.state.Bypassed = fmt.Sprintf("run %d: %s", n, proof)
				h.o.Say("! %s", h.state.Doubt())
			}
		}
		if r.Verdict == checker.Unknown {
			h.state.Undecided = append(h.state.Undecided, n)
			h.o.Say("run %d is undecided: %s", n, message(r))
		}
		if r.Verdict != checker.Invalid {
			return
		}
		f := &Finding{Anomalies: names(r), Message: message(r), Runs: []int{n},
			After: h.spent + time.Since(h.began)}
		for before := n - earlier; before < n; before++ {
			f.Earlier = append(f.Earlier, before)
		}
		f.Name = h.freeName(f.Anomalies[0])
		sameName := func(other *Finding) bool { return other.Anomalies[0] == f.Anomalies[0] }
		if !slices.ContainsFunc(h.state.Findings, sameName) {
			h.o.Say("run %d: %s", n, f.Message)
		}
		h.state.Findings = append(h.state.Findings, f)
	})
}

// freeName returns a name for a finding: that of its anomaly, with a number.
func (h *hunt) freeName(anomaly string) string {
	for i := 1; ; i++ {
		name := fmt.Sprintf("%s-%d", anomaly, i)
		if !slices.ContainsFunc(h.state.Findings, func(f *Finding) bool { return f.Name == name }) {
			return name
		}
	}
}

// update changes the state, saves it and shows it.
func (h *hunt) update(change func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change()
	h.state.Spent = h.spent + time.Since(h.began)
	if err := errors.Join(h.state.save(h.o.Dir), h.writePage()); err != nil {
		h.o.Say("! %v", err)
	}
	if h.o.Show != nil {
		h.o.Show(*h.state)
	}
}

// names returns the names of the anomalies, each once, the worst first. A check may also fail
// without one.
func names(r *checker.Result) []string {
	var names []string
	for _, a := range r.Anomalies {
		if !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
	}
	for _, c := range r.Checks {
		if len(r.Anomalies) == 0 && c.Verdict == checker.Invalid {
			names = append(names, c.Name)
		}
	}
	return names
}

// message describes the worst anomaly.
func message(r *checker.Result) string {
	if len(r.Anomalies) > 0 {
		return r.Anomalies[0].Message
	}
	return strings.Join(r.Why, "; ")
}
