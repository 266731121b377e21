package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/logtime"
	"schism/internal/pending"
	"schism/nemesis"
	"schism/run/internal/health"
	"schism/run/internal/hooks"
	"schism/run/internal/machine"
	"schism/run/internal/observer"
	"schism/scenario"
	"schism/systems"
)

// Run runs a scenario. It starts the cluster, runs clients and faults, heals the cluster, reads
// every node, and judges the files on disk, as Check does. If ctx ends, the clients stop at
// once, and the remaining steps follow as usual. An error means that schism itself failed and that
// there is no verdict.
func Run(ctx context.Context, s *scenario.Scenario, o Options) (*Outcome, error) {
	r := newRun(s.Resolve(o.Runtime, o.Seed), o)
	err := r.open(ctx)
	if r.log != nil {
		defer r.log.Close()
	}
	if err != nil {
		return nil, err
	}
	if there, away := r.runtime.(cluster.Remote); away {
		return r.runAway(ctx, there)
	}
	defer r.maskLogs()
	ctx, stop := r.logWaits(ctx)
	defer stop()
	if v, ok := o.Progress.(Viewer); ok {
		defer r.view.show(v)()
	}
	if err := r.journal.recordEarlyCrash(r.record(ctx)); err != nil {
		r.log.Quiet("%s: %v", runFailed, err) // the caller says so, too
		return nil, fmt.Errorf("%w\n  the log and the history so far are in %s", err, r.dir)
	}
	r.view.setPhase(Checking)
	judged, err := judgeRun(checker.WithEarly(context.WithoutCancel(ctx), r.sayEarly), r.dir)
	if err == nil && len(judged.result.Anomalies) > 0 && r.cluster != nil {
		r.keepData(ctx)
	}
	if err != nil || !o.Keep { // after an error, the caller would not learn about the cluster
		r.remove(ctx)
	}
	if err != nil {
		return nil, err
	}
	outcome := &Outcome{Dir: r.dir, Result: judged.result, Kept: r.kept()}
	if !o.Hunt.Unreported {
		outcome.Unwritten = judged.write(ctx)
	}
	return outcome, nil
}

// runFailed precedes the error that ended a run, in its log and its history.
const runFailed = "the run failed"

func (r *run) sayEarly(message string) {
	r.log.Printf("invalid: %s. schism looks for the proof", message)
}

// run is the state of one run.
type run struct {
	*base
	journal *journal
	clients *clientPool
	view    viewState
	runtime cluster.Runtime

	// start sets these.
	id     string    // names the cluster
	began  time.Time // when the cluster was started
	watch  *observer.Observer
	health *health.Monitor

	// use is called in place of the clients and faults: see TryOut.
	use func([]cluster.Node) error
}

func newRun(s *scenario.Scenario, o Options) *run {
	b := &base{s: s, o: o, bounds: usualBounds(), roster: nemesis.NewRoster(s.Nodes(), s.Layout())}
	j := &journal{base: b}
	return &run{base: b, journal: j, clients: &clientPool{base: b, journal: j}}
}

// open chooses the runtime and makes the run's directory.
func (r *run) open(ctx context.Context) (err error) {
	if r.o.Binary == "" {
		if r.o.Binary, err = ownBinary(); err != nil {
			return err
		}
	}
	var why string
	if r.runtime = r.o.Remote; r.o.Remote == nil {
		choosing, stop := showWaits(ctx, r.s.Name, "the runtime to answer", r.o.Progress)
		r.runtime, why, err = chooseRuntime(choosing, r.s.Cluster.Runtime, r.o.Binary)
		stop()
		if err != nil {
			return err
		}
	}
	r.runtime = r.s.Fit(r.runtime)
	if err := enoughFiles(r.runtime, len(r.s.Nodes()), r.s.Connections()); err != nil {
		return err
	}
	r.s.Cluster.Runtime = r.runtime.Name() // a repeat runs where this one did
	if r.o.Out != "" {
		r.dir, err = history.MakeRunDir(r.o.Out)
	} else {
		r.dir, err = history.NewRunDir(cmp.Or(r.o.Store, "store"), r.s.Name, time.Now())
	}
	if err != nil {
		return err
	}
	if _, away := r.runtime.(cluster.Remote); away {
		return nil // the run there writes the rest
	}
	if r.log, err = openLog(r.dir.Log(), r.o.Progress); err != nil {
		return err
	}
	r.view.start(r.s.Name, r.s.Workload.Duration)
	r.log.Printf("schism  %s, %s, %v, seed %d", r.s.Name, r.s.Workload.Name, r.s.Workload.Duration, r.s.Seed)
	if len(r.s.Choice) > 0 {
		r.log.Printf("choice  %v", r.s.Choice)
	}
	r.log.Printf("runtime %s (%s)", r.runtime.Name(), why)
	text, err := r.s.Encode()
	if err != nil {
		return err
	}
	return os.WriteFile(r.dir.Scenario(), text, 0o644)
}

// record starts the cluster, runs the scenario and writes the history. It removes the cluster only
// after an error.
func (r *run) record(ctx context.Context) (err error) {
	r.clients.session, err = clients.Start(r.s.Client.Options, clients.Run{
		Dir: r.dir.Clients(), Report: r.clients.clientIncident, Consumers: r.kind().Drains,
		Proven: r.o.Hunt.Answered,
	})
	if err != nil {
		return err
	}
	defer func() {
		pending.Next(ctx, "the clients to close")
		r.clients.session.Close()
	}()
	if r.s.StrikesClients() {
		r.clients.links = nemesis.NewClientLinks(r.clients.clientIncident)
		defer r.clients.links.Close()
	}
	if err := r.start(ctx); err != nil {
		return err
	}
	defer func() {
		r.clients.leave(ctx)
		if err != nil {
			r.remove(ctx)
			r.cluster = nil
		}
	}()
	endStamps := logtime.Stamp(string(r.dir), r.s.Nodes())
	defer func() {
		if err := endStamps(); err != nil {
			r.log.Printf("! the report will lack logs: %v", err)
		}
	}()
	watching, stop := context.WithCancel(context.WithoutCancel(ctx))
	watched := make(chan error, 1)
	go func() { watched <- r.watch.Watch(watching) }()
	ctx = clock.With(ctx, &r.watch.Clock)
	defer func() {
		pending.Next(ctx, fmt.Sprintf("the disk of %s to take the whole history", r.dir))
		stop()
		err = errors.Join(err, <-watched)
		if rec := r.journal.recorder.Load(); rec != nil {
			if err != nil {
				r.journal.recordFailure(err)
			}
			err = errors.Join(err, rec.Close())
		}
	}()
	if err := r.ready(ctx); err != nil {
		return err
	}
	if err := r.checkLists(ctx); err != nil {
		return err
	}
	if r.use != nil {
		pending.Next(ctx, "the answers of the client")
		return r.use(r.clients.writers())
	}
	if err := r.connect(ctx); err != nil {
		return err
	}
	if err := r.beginHistory(ctx); err != nil {
		return err
	}
	ctx, interrupt := context.WithCancel(ctx)
	var guard sync.WaitGroup
	defer guard.Wait()
	defer interrupt()
	if r.o.Hunt.Sparing {
		guard.Go(func() { r.guardMemory(ctx, interrupt) })
	}
	process, err := r.runWorkload(ctx)
	if err != nil {
		return err
	}
	if r.o.Hunt.Played != nil {
		r.journal.recorder.Load().Flush()
		r.o.Hunt.Played()
	}
	r.view.setPhase(Reading)
	return r.finish(ctx, process)
}

func (r *run) start(ctx context.Context) error {
	dir, err := filepath.Abs(string(r.dir))
	if err != nil {
		return err
	}
	r.began, r.journal.killsBefore = time.Now(), machine.MemoryKills()
	r.id = cluster.NewID(r.began)
	if err := r.s.LackingOn(r.runtime); err != nil {
		return fmt.Errorf("the %s runtime lacks faults of the scenario: %w", r.runtime.Name(), err)
	}
	program, layout := r.s.Program(r.o.Binary), r.s.Layout()
	// A system that starts slowly also needs its time to recover.
	r.bounds.ready = max(r.bounds.ready, program.Ready.Within, 3*r.o.Hunt.Startup)
	r.bounds.recover = max(r.bounds.recover, program.Ready.Within, r.s.Timeouts.Slowest)
	r.bounds.final = max(r.bounds.final, r.s.Timeouts.Slowest) // a dead node may hold a lock for so long
	size, _ := r.s.Workload.Size()
	if size > 0 {
		r.bounds.recover = max(r.bounds.recover, observer.BulkyStuckFor+usualBounds().recover)
	}
	spec := cluster.Spec{
		Run: r.id, Nodes: r.s.Nodes(), Services: layout.Services, Dir: dir, Keep: r.o.Keep,
		Program: program, FaultyDisks: r.s.Nemesis.OnDisk(), DataAt: layout.Holding(r.s.Nodes()),
		Spares: layout.Spares, Upgrades: r.s.Upgrades(r.o.Binary),
		Report:   r.journal.incident,
		Log:      r.log.Printf,
		Prepared: func() { r.began = time.Now() },
	}
	if r.o.Start != nil {
		r.cluster, err = r.o.Start(ctx, r.runtime, spec)
	} else {
		r.cluster, err = r.runtime.Start(ctx, spec)
	}
	if err != nil {
		r.cluster = nil
		return fmt.Errorf("%w: %w", hooks.ErrStart, err)
	}
	if logs, ok := r.cluster.(cluster.Logs); ok {
		r.journal.logs.Store(&logs)
	}
	if r.o.Round > 0 { // the first run has set the cluster up, and a second time may fail
		program.Ready.Setup = nil
	}
	system, _ := r.s.Cluster.Options.(systems.Leader)
	r.watch = observer.New(observer.Config{
		System: system, Program: program, Cluster: r.cluster, Nodes: r.s.Nodes(), Layout: layout,
		Stall: r.s.LivenessLimits().Stall, Absent: r.journal.absent, Hang: r.journal.hang, Log: r.log, Bulky: size > 0,
		Members: r.roster.Members, Sparing: r.o.Hunt.Sparing,
	})
	r.health = r.newMonitor()
	r.view.setLeaders(r.watch.Leaders)
	return nil
}

func (r *run) remove(ctx context.Context) {
	if r.cluster == nil {
		return
	}
	pending.Next(ctx, "the cluster to be removed")
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.bounds.remove)
	defer cancel()
	stop := r.cluster.Close
	if r.o.Stop != nil {
		stop = r.o.Stop
	}
	if err := stop(ctx); err != nil {
		r.log.Printf("the cluster could not be removed: %v; `schism clean` tries again", err)
	}
}

// beginHistory creates the history and starts the clock of the run at zero: the cluster is ready,
// and the clients start next.
func (r *run) beginHistory(ctx context.Context) error {
	rec, err := r.journal.createHistory(r.tested(ctx))
	if err != nil {
		return err
	}
	r.clients.tally = newTally(rec, &r.health.Service)
	r.clients.runner.Recorder = clientRecorder{r.clients}
	r.log.clock(rec.Now)
	r.view.startClock(rec.Now)
	r.watch.RecordTo(func(e history.Event) error { _, err := rec.Record(e); return err })
	return nil
}

// runWorkload runs clients and faults side by side until the time is up, and then undoes every
// fault. It returns a process number that is still free.
func (r *run) runWorkload(ctx context.Context) (p history.Process, err error) {
	rec, env := r.journal.recorder.Load(), r.faultEnv()
	stopListening := r.openControl(ctx, env)
	defer func() { err = errors.Join(err, stopListening()) }()
	faults := &nemesis.Nemesis{
		Schedule: r.s.Nemesis, Seed: r.s.Seed, Length: r.s.Workload.Duration,
		Leaders: r.watch, Recorder: viewRecorder{rec, &r.view, r.watch, r.health}, Announce: r.log.Event, Env: env,
	}
	if r.s.Cluster.GuessLeader {
		faults.Leaders = nemesis.GuessLeaders(env, r.health.Fastest)
		if r.watch.System != nil {
			faults.Leaders = nemesis.AskOrGuess(r.watch, r.watch.Timeout(), env, r.health.Fastest)
		}
	}
	if err := r.clients.canAsk(); err != nil {
		return 0, err
	}
	if env.Asker, err = r.clients.newAsker(ctx); err != nil {
		return 0, err
	}
	pending.Next(ctx, fmt.Sprintf("the clients and faults, %v at most", r.s.Workload.Duration))
	defer r.takeCensus(faults)()
	running, stop := clock.WithTimeout(ctx, r.s.Workload.Duration)
	defer stop()
	struck := make(chan error, 1)
	go func() {
		err := faults.Run(running)
		r.clients.kept.close()
		if r.s.Cluster.GuessLeader {
			r.health.GuessLeader(running, faults.Leaders)
		}
		if r.s.Workload.Stop == scenario.StopAfterFaults {
			stop()
		}
		struck <- err
	}()
	var watchers sync.WaitGroup
	watchers.Go(func() { r.log.Tick(running, r.line) })
	watchers.Go(func() { r.restWhileWaiting(running) })
	watchers.Go(func() { r.judgeLive(running, stop) })
	watchers.Go(func() { r.guardNodes(running, faults, stop) })
	lagging := make(chan error, 1)
	go func() { lagging <- r.watch.WatchLags(running) }()
	defer context.AfterFunc(ctx,
		func() { r.log.Printf("interrupted; next: heal, final reads, check; interrupt again to stop at once") })()
	err = r.clients.runner.Run(clock.With(running, &r.watch.Pace))
	interrupted := ctx.Err() != nil && errors.Is(context.Cause(running), context.Canceled)
	stop() // if the clients failed, the faults end too
	pending.Next(ctx, "the faults to end")
	watchers.Wait()
	err = errors.Join(err, <-struck, <-lagging)
	if n := faults.Late(); n > 0 && !r.journal.halted.Load() {
		r.log.Event("▌ %d faults of the schedule did not strike, because the run ended first", n)
	}
	if late, open := r.clients.runner.Lateness(); open {
		r.log.Event("open loop: %v", late)
	}
	if interrupted {
		err = errors.Join(err, r.journal.recordInterrupt(r.journal.elapsed()))
	}
	return r.clients.runner.NextProcess(), err
}

// line returns the progress line of one second.
func (r *run) line() string {
	r.view.setRates(r.clients.tally.second(), r.clients.tally.reasons())
	return r.view.now().line()
}
