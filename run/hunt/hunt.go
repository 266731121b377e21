package hunt

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/checker"
	"schism/cluster"
	"schism/docker"
	"schism/run"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/hooks"
	"schism/scenario"
)

// Options say where a hunt runs, and what it may use.
type Options struct {
	Dir     string // of the hunt
	Run     run.Options
	Jobs    int   // runs at the same time
	MaxDisk int64 // bytes
	// UseIdle lets the number of runs follow the idle time of this machine. It begins at Jobs.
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
	*draw.Space
	o     Options
	play  player
	room  func() float64 // the idle share of the machine; nil: it is unknown
	began time.Time
	spent time.Duration // before this start

	interrupted  func() bool // reports whether the caller has ended the hunt
	saysOvertime sync.Once
	saysStarts   sync.Once
	saysLeftOut  sync.Once
	saysStrays   sync.Once

	jobs       *jobs
	examiner   examiner
	ahead      atomic.Int64 // how much longer the hunt has searched than examined, as a time.Duration
	skipped    atomic.Int64 // runs in a row to which no recipe applied
	spinning   atomic.Int64 // the run whose stuck nodes may keep the processors busy; 0: none
	formed     sync.Map     // the shapes of the clusters that have become ready
	answered   sync.Map     // the same, each with a workload whose requests it has answered rightly
	starts     sync.Map     // see playUntilStarted
	leftOut    leftOut
	firstStart firstStart
	hasPlayed  atomic.Bool // the faults of a run of the search are over
	playing    sync.Map    // when each run that goes on began, by its directory

	choosing sync.Mutex // the recipes take their turns one run at a time; it is taken before mu

	mu       sync.Mutex     // guards the rest
	openings map[string]int // how many runs of each opening go on
	measured chan struct{}  // closes when the next of them is over
	state    *State
	running  map[int]string     // the recipes of the runs of the groups that go on; empty until one is drawn
	stopped  []int              // the next run of each group that has given its job away
	drawings map[string]drawing // by the name and the place of the finding
	noted    []string           // the kinds of notes and errors that it has said
	reopened map[string]int     // how often a crash has come before each part of an opening
	failures int                // runs of the search in a row without a verdict
	pauses   pauseTests
}

// player runs a scenario once, in a directory that it creates.
type player func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error)

// setup says how a run differs from one of `schism run`.
type setup struct {
	*reuse              // the cluster that runs of the search share; nil: the run repeats a finding
	ends   shortcuts    // of a repetition
	waits  atomic.Int32 // above 0 while the run only waits for its system
	since  atomic.Int64 // when the last such wait began, in Unix nanoseconds

	lastStart bool // the run gets no other cluster
}

// Run searches until the time of the state is up or ctx ends. The state then has what it found.
func Run(ctx context.Context, state *State, on cluster.Runtime, o Options) error {
	// The heap of a hunt is small, and its runs make much garbage. The collector counts this
	// memory, which nothing touches, and so runs far less often.
	defer runtime.KeepAlive(make([]byte, 32<<20))
	if engine, ok := on.(*docker.Runtime); ok && o.Run.Start == nil {
		defer poolHolders(ctx, engine, &o)()
	}
	began := time.Now()
	s, err := draw.Survey(state.base(on, o.Flat))
	if err == nil && state.Runs == 0 {
		if state.Learned.Client = tryClient(ctx, s, o); state.Learned.Client != nil {
			s, err = draw.Survey(state.base(on, o.Flat))
		}
	}
	if err != nil {
		return err
	}
	state.Name, state.Binaries = s.Name, digests(s)
	if plain, err := s.Parse(); err == nil { // Survey has read it
		state.Recordable = plain.NeedsContainers() == nil
	}
	state.Spent += time.Since(began)
	h := &hunt{Space: s, o: o, room: room()}
	h.play = h.playWhole
	return h.run(ctx, state)
}

func (s *State) base(on cluster.Runtime, flat bool) draw.Base {
	return draw.Base{
		Path: s.File, Text: []byte(s.Text), Variant: s.Variant, Set: slices.Concat(s.Set, s.Learned.Client), Runtime: on,
		Without: s.Without, With: s.With, Only: s.Only, Recipes: s.RecipeFiles, Flat: flat, Shard: draw.Shard(s.Shard),
	}
}

// playWhole is the player of real runs. Repetitions run as `schism run` would run their file.
func (h *hunt) playWhole(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
	o := h.o.Run
	o.Out, o.MaxData = dir, max(1, h.o.MaxDisk/dataShare)
	o.Hunt.Sparing = true
	o.Hunt.Strays = func(warning string) { h.saysStrays.Do(func() { h.o.Say("! %s", warning) }) }
	h.locked(func() {
		l := &h.state.Learned
		o.Hunt.Startup, o.Hunt.Clients = l.Startup, l.Clients>>l.Ease
	})
	shape := shapeOf(s)
	o.Hunt.Formed = func() bool {
		_, formed := h.formed.Load(shape)
		return formed
	}
	requests := fmt.Sprint(shape, s.Workload.Name, operations(s))
	_, o.Hunt.Answered = h.answered.Load(requests)
	job := repeating
	o.Finishing = func() func() {
		rested, goesOn := h.jobs.rest(job), func() {}
		if job == searching {
			goesOn = h.countStall(s)
		}
		on.since.Store(time.Now().UnixNano())
		on.waits.Add(1)
		return func() {
			on.waits.Add(-1)
			rested()
			goesOn()
		}
	}
	ready := h.jobs.prepare()
	defer ready()
	o.Started = func(took time.Duration) time.Duration {
		h.formed.Store(shape, true)
		h.answered.Store(requests, true)
		if ready(); on.reuse == nil {
			return took
		}
		return h.started(took, o.Round == 0)
	}
	if on.reuse != nil {
		job = searching
		o.Hunt.Recovered = func(took time.Duration) { h.locked(func() { h.state.Learned.Pace.learnRecovery(took) }) }
		o.Hunt.Played = on.played
		o.Start, o.Stop, o.Round = on.start, on.giveBack, on.runs
		if o.Round == 0 { // otherwise the faults of an earlier run may be the cause
			o.Hunt.Joined = func(all bool) bool { return h.leftOut.admits(on, shape, all) }
		}
		h.locked(func() {
			o.StopOnAnomaly = draw.LastRecipe(s.Nemesis) != draw.Failovers
			o.Hunt.Known, o.Hunt.Hurry = h.state.looksPast(s), h.state.Learned.usualRecovery(s)
		})
	} else {
		o.StopAt, o.GiveUp, o.Hunt.Guess = on.ends.anomaly, on.ends.giveUp, on.ends.guess
		o.Hunt.Lag = on.ends.lag
	}
	if on.ends.live || on.reuse != nil {
		o.Hunt.Pausing = func() func() { return h.pausing(s, on.reuse) }
	}
	outcome, err := run.Run(ctx, s, o)
	if errors.Is(err, hooks.ErrStart) && o.Round > 0 && on.paused == o.Round { // the nodes have died of that
		h.pausedInVain()
	}
	if err != nil {
		return nil, err
	}
	return outcome.Result, nil
}

// started notes how long a cluster needed until it served, and returns how long a new one needs.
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
	caller := ctx
	h.interrupted = func() bool { return caller.Err() != nil }
	ctx, stop := context.WithTimeout(ctx, state.For-state.Spent)
	defer stop()
	defer h.update(h.sayUnused)
	h.sayFixed()
	if err := h.runKnown(ctx); err != nil {
		return err
	}
	workers, ctx := errgroup.WithContext(ctx)
	workers.Go(func() error {
		h.sayProgress(ctx)
		return nil
	})
	if h.room != nil {
		least, most := h.jobRange()
		alone := least < most && state.Runs == 0
		if alone {
			h.jobs.change(func() { h.jobs.size = 1 })
		}
		workers.Go(func() error {
			if alone {
				h.measureAlone(ctx, least)
			}
			h.jobs.fill(ctx, least, most, h.room, h.overloaded)
			return nil
		})
	}
	if h.dispatch(ctx, workers); !ended(ctx) { // else overtime must see the deadline
		stop()
	}
	return workers.Wait()
}

// jobRange returns how few and how many jobs the hunt may have.
func (h *hunt) jobRange() (least, most int) {
	const networks = 8 // Docker has addresses for about 30, and runs that rest need theirs too
	switch jobs := h.o.Jobs; {
	case !h.o.UseIdle:
		return jobs, jobs
	case h.Runtime.Name() == "process":
		return max(1, jobs/2), 6 * jobs
	default:
		return jobs, max(jobs, networks)
	}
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
		case !examining.Load() && h.firstStart.hopeless():
			h.o.Say("a node has crashed at the start of each run, so the hunt ends early; " +
				"if the finding is no bug, correct the command of the nodes")
			return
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

// once plays a scenario.
func (h *hunt) once(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
	h.playing.Store(dir, time.Now())
	defer h.playing.Delete(dir)
	return h.playUntilStarted(ctx, s, dir, on)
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

func (h *hunt) findings() findings      { return findings{h.Space, h.state, &h.o} }
func (h *hunt) path(name string) string { return h.findings().path(name) }
func (h *hunt) runDir(n int) string     { return h.findings().runDir(n) }

func (h *hunt) locked(do func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do()
}

// unlocked gives the lock away for a while.
func (h *hunt) unlocked(do func()) {
	h.mu.Unlock()
	defer h.mu.Lock()
	do()
}

// update changes the state, saves it and shows it.
func (h *hunt) update(change func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	change()
	h.state.countFindings()
	h.state.Spent = h.spent + time.Since(h.began)
	if err := errors.Join(h.state.save(h.o.Dir), h.writePage()); err != nil {
		h.o.Say("! %v", err)
	}
	if h.o.Show != nil {
		h.o.Show(*h.state)
	}
}
