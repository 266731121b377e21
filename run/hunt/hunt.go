// Package hunt searches for the schedule that breaks a system, and makes it small. It draws one
// scenario after the other from a seed, runs them, and shrinks those that find an anomaly.
package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/run"
	"schism/scenario"
)

// Options say where a hunt runs, and what it may use.
type Options struct {
	Dir     string // of the hunt
	Run     run.Options
	Jobs    int   // runs at the same time
	MaxDisk int64 // bytes
	// UseIdle lets more scenarios run than Jobs allows, while processors of this machine are idle.
	UseIdle bool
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
	room  func() float64 // the idle share of the machine
	began time.Time
	spent time.Duration // before this start

	jobs     *jobs
	examiner examiner
	ahead    atomic.Int64  // how much longer the hunt has searched than examined, as a time.Duration
	lots     atomic.Uint64 // see nextLot
	playing  sync.Map      // when each run that goes on began, by its directory

	mu       sync.Mutex // guards the rest
	state    *State
	running  map[int]bool       // by the number of the run
	stopped  []int              // the next run of each group that has given its job away
	drawings map[string]drawing // by the name and the place of the finding
	noted    []string           // the kinds of notes that it has repeated
	failures int                // runs of the search in a row without a verdict
}

// player runs a scenario once, in a directory that it creates. on is nil if the run repeats a
// finding. It then has a cluster for itself.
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
	h := &hunt{space: s, o: o, room: room()}
	h.play = h.playWhole
	return h.run(ctx, state)
}

// playWhole is the player of real runs. Repetitions run as `schism run` would run their file.
func (h *hunt) playWhole(ctx context.Context, s *scenario.Scenario, dir string, on *reuse) (*checker.Result, error) {
	o := h.o.Run
	o.Out, o.MaxData = dir, max(1, h.o.MaxDisk/dataShare)
	job := repeating
	if h.o.UseIdle {
		o.Finishing = func() func() { return h.jobs.rest(job) }
	}
	if on != nil {
		job = searching
		o.Start, o.Stop, o.Round = on.start, on.giveBack, on.runs
		o.Started = func(took time.Duration) time.Duration { return h.started(took, o.Round == 0) }
		h.locked(func() { o.StopOnAnomaly = !h.state.looksPast(s) })
	} else {
		o.StopAt, o.GiveUp = h.examiner.ends.anomaly, h.examiner.ends.giveUp
	}
	outcome, err := run.Run(ctx, s, o)
	if err != nil {
		return nil, err
	}
	return outcome.Result, nil
}

// started notes how long a cluster needed to become ready, and returns how long a new one needs.
func (h *hunt) started(took time.Duration, isNew bool) time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()
	if isNew {
		h.state.Learned.Startup = took
	}
	return h.state.Learned.Startup
}

func (h *hunt) run(ctx context.Context, state *State) error {
	if err := h.load(ctx, state); err != nil {
		return err
	}
	ctx, stop := context.WithTimeout(ctx, state.For-state.Spent)
	defer stop()
	defer h.update(func() {})
	h.sayFixed()
	workers, ctx := errgroup.WithContext(ctx)
	workers.Go(func() error {
		h.sayProgress(ctx)
		return nil
	})
	if h.o.UseIdle {
		workers.Go(func() error {
			h.jobs.fill(ctx, h.o.Jobs, h.room)
			return nil
		})
	}
	h.dispatch(ctx, workers)
	stop()
	return workers.Wait()
}

// dispatch gives each free job to the search, and starts the examiner, until the hunt is over.
func (h *hunt) dispatch(ctx context.Context, workers *errgroup.Group) {
	var examining atomic.Bool
	waits := func() (yes bool) {
		h.locked(func() { yes = !examining.Load() && h.state.next() != nil })
		return yes
	}
	examine := func(on bool) {
		examining.Store(on)
		h.jobs.change(func() { h.jobs.examining = on })
	}
	for !ended(ctx) {
		changed := h.jobs.next()
		switch found := waits(); {
		case found && h.o.StopOnAnomaly:
			return
		case found:
			examine(true)
			workers.Go(func() error {
				err := h.examiner.examineAll(ctx)
				examine(err != nil) // the hunt ends with that error
				return err
			})
		case h.jobs.take(searching):
			workers.Go(func() error {
				err := h.runGroup(ctx, func() bool { return waits() || h.jobs.crowded() })
				if err == nil {
					h.jobs.giveBack(searching)
				}
				return err
			})
		default:
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

// catchUp lets a single job search until that has had more time than the repetitions.
func (h *hunt) catchUp(ctx context.Context) (err error) {
	done := func() bool { return h.ahead.Load() >= 0 }
	for h.o.Jobs == 1 && !done() && !ended(ctx) && err == nil {
		err = h.runGroup(ctx, done)
	}
	return err
}

// runGroup runs the scenarios of one group, until its job is wanted elsewhere. They use one cluster
// in turn, as long as no fault can have left something behind in it.
func (h *hunt) runGroup(ctx context.Context, wanted func() bool) (err error) {
	first := h.begin()
	on := &reuse{dir: h.path(fmt.Sprintf("%s%d", clusters, first)), instead: h.o.Run.Start}
	end := func() {
		if err := on.end(context.WithoutCancel(ctx)); err != nil {
			h.o.Say("! a cluster could not be removed: %v; `schism clean` tries again", err)
		}
	}
	n := first
	defer func() {
		end()
		err = errors.Join(err, h.over(first, n))
	}()
	for ; n <= lastOfGroup(first) && !ended(ctx) && (n == first || !wanted()); n++ {
		s, err := h.choose(n)
		if err != nil {
			return err
		} else if s == nil {
			continue
		}
		if s.Nemesis.OnDisk() || remakes(s) { // the old cluster lacks their disks, spares or images
			end()
		}
		r, err := h.search(ctx, n, s, on)
		if err != nil {
			return err
		}
		// After any other verdict, a fault may have stayed behind.
		if r == nil || r.Verdict != checker.Valid && r.Verdict != checker.Vacuous || lingers(s) {
			end()
		}
	}
	return nil
}

func lastOfGroup(n int) int { return (n + groupSize - 1) / groupSize * groupSize }

// clusters begins the names of the folders of clusters that several runs use.
const clusters = "cluster-"

// search plays a run of the search and records it. The result is nil if there is no verdict. If
// that happens again and again, it is an error.
func (h *hunt) search(ctx context.Context, n int, s *scenario.Scenario, on *reuse) (*checker.Result, error) {
	const mostFailures = 5
	earlier, began := on.runs, time.Now()
	r, err := h.once(ctx, s, h.runDir(n), on)
	h.ahead.Add(int64(time.Since(began)))
	if ended(ctx) && !troubled(r) {
		h.update(func() { h.state.Cut = n })
		return nil, nil
	}
	if errors.Is(err, cluster.ErrNoVolume) && len(h.kinds) > 0 {
		if !h.diskless.Swap(true) {
			h.o.Say("the hunt goes on without faults of disks, because a node has no volume in the compose file")
		}
		return nil, os.RemoveAll(h.runDir(n))
	}
	failures := 0
	h.locked(func() {
		h.state.noteWaste(n, s, r, err)
		if err != nil {
			failures = h.failures + 1
		} else {
			h.learn(s, r)
			h.state.Learned.Moments.learn(history.RunDir(h.runDir(n)))
			if timesFailovers(s) {
				h.o.Say("run %d: %s", n, h.state.Learned.Leader.learn(history.RunDir(h.runDir(n))))
			}
		}
		h.failures = failures
	})
	if failures >= mostFailures {
		return nil, fmt.Errorf("%d runs in a row had no verdict; the last one: %w", mostFailures, err)
	} else if err != nil {
		h.o.Say("! run %d has no verdict: %v", n, err)
	}
	h.judged(n, earlier, r)
	return r, nil
}

// playAgain plays a scenario for the examiner.
func (h *hunt) playAgain(ctx context.Context, s *scenario.Scenario, dir string) (*checker.Result, error) {
	began := time.Now()
	r, err := h.once(ctx, s, dir, nil)
	h.ahead.Add(-int64(time.Since(began)))
	return r, err
}

// once plays a scenario.
func (h *hunt) once(ctx context.Context, s *scenario.Scenario, dir string, on *reuse) (*checker.Result, error) {
	h.playing.Store(dir, time.Now())
	defer h.playing.Delete(dir)
	return h.play(ctx, s, dir, on)
}

// ended reports whether the hunt is over. A connection notices the deadline before ctx has ended.
func ended(ctx context.Context) bool {
	end, limited := ctx.Deadline()
	return ctx.Err() != nil || limited && !time.Now().Before(end)
}

// troubled reports whether a run has seen something that an interrupt does not explain.
func troubled(r *checker.Result) bool {
	return r != nil && (r.Verdict == checker.Invalid || len(r.Incidents) > 0)
}

// begin returns the number of the next run: of a group that had to stop, or else of a new one. The
// runs of a group differ in kind, so none of them may be left out.
func (h *hunt) begin() (first int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.stopped) > 0 {
		first, h.stopped = h.stopped[0], h.stopped[1:]
	} else {
		first = h.state.Runs + 1
		h.state.Runs = lastOfGroup(first)
	}
	for n := first; n <= lastOfGroup(first); n++ {
		h.running[n] = true
	}
	return first
}

// over stops a group before its next run. Until then all its runs keep their directories: a later
// one may need them to explain its finding.
func (h *hunt) over(first, next int) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for n := first; n <= lastOfGroup(first); n++ {
		delete(h.running, n)
	}
	if next <= lastOfGroup(first) {
		h.stopped = append(h.stopped, next)
	}
	return h.tidy()
}

func (h *hunt) findings() findings      { return findings{h.space, h.state, &h.o} }
func (h *hunt) path(name string) string { return h.findings().path(name) }
func (h *hunt) runDir(n int) string     { return h.findings().runDir(n) }

func (h *hunt) locked(do func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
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
