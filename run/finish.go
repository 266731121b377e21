package run

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/liveness"
	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/run/internal/final"
	"schism/run/internal/health"
	"schism/scenario"
	"schism/workload"
)

// finish undoes the remaining faults and makes the last reads. If asked ends, so do the waits and
// the reads. An error comes from writing the history.
func (r *run) finish(asked context.Context, process history.Process) error {
	if r.o.Finishing != nil {
		defer r.o.Finishing()()
	}
	if r.o.Hunt.Hurry > 0 && r.endsInLongOutage(asked) {
		r.journal.halt("because it has found " + checker.Unavailable)
	}
	asked, leave := context.WithCancel(asked)
	defer leave()
	reading, stop := r.impatient(asked)
	defer stop()
	ctx, cancel := r.patience(reading)
	defer cancel()
	defer context.AfterFunc(ctx, func() { r.log.Printf("interrupted; next: check") })()
	restorer{r.base, r.journal, r.wallClocks()}.restore(ctx, r.watch.Present())
	if r.supervises() {
		defer r.superviseToEnd(asked)()
	}
	if r.o.Hunt.Hurry > 0 {
		go r.leaveAfterExit(asked, leave)
	}
	process, err := r.settleMembers(ctx, process)
	if err != nil {
		return err
	}
	last := final.Reader{
		System: r.s.Cluster.Options, Observer: r.watch, Health: r.health, Log: r.log,
		Recorder: masked{r.journal.recorder.Load()},
		Report:   r.journal.incident, QuorumLost: r.quorumLost, Recover: r.bounds.recover, Limit: r.bounds.final,
		Kind: r.kind(), Generator: r.clients.generator, Keys: r.clients.tally.used(), Reused: r.o.Round > 0,
		Dial: r.clients.dialDirectly, Timeout: r.s.Workload.Timeout, ValueSize: r.clients.size, Lists: r.lists(),
		Eventual: slices.Contains(r.s.Checks, judge.Eventual), Complete: r.complete(ctx), Lag: r.o.Hunt.Lag,
		Clients: max(r.s.Workload.Clients, r.o.Hunt.Clients) / len(r.s.Nodes()),
	}
	if err = last.Read(ctx, process); err == nil {
		last.ReadLists(ctx)
		err = r.awaitRecovery(asked, &last)
	}
	if ctx.Err() != nil {
		err = errors.Join(err, r.journal.recordInterrupt("during the last reads"))
	}
	return err
}

// leaveAfterExit ends the last waits of a hunt's run soon if a node has exited and stays down. The
// system may need that node, and a run with such an exit cannot prove that it is stuck.
func (r *run) leaveAfterExit(ctx context.Context, leave func()) {
	wait.Once(ctx, func() bool { return r.health.Gone(ctx) != nil }, func() {
		if wait.For(ctx, 2*r.o.Hunt.Hurry) {
			leave()
		}
	})
}

// awaitRecovery waits until the system serves again, or the wait could add little.
func (r *run) awaitRecovery(asked context.Context, last *final.Reader) error {
	if (r.o.Hunt.Hurry > 0 || r.o.StopAt != "") && r.journal.halted.Load() {
		return nil // the wait would be too short for a proof
	}
	ctx, stop := r.impatient(asked)
	var judging sync.WaitGroup
	defer judging.Wait()
	defer stop()
	judging.Go(func() { r.judgeLastReads(ctx, stop) })
	return r.health.AwaitRecovery(ctx, r.end(ctx, last))
}

// endsInLongOutage reports whether a run with large values is already unavailable, and its outage
// goes on. Even a short proof that the system never comes back would take minutes more.
func (r *run) endsInLongOutage(ctx context.Context) bool {
	if r.clients.size == 0 {
		return false
	}
	was, still := r.unavailable(ctx)
	return was && still
}

// unavailable reports whether the history has an outage of many failovers that the scenario
// forbids, and whether the system is still in an outage.
func (r *run) unavailable(ctx context.Context) (was, still bool) {
	all := r.s.LivenessLimits()
	outage := liveness.Checker{Limits: liveness.Limits{Outage: all.Outage, Stall: all.Stall}} // the others may be short
	if !slices.Contains(r.s.Checks, outage.Name()) || slices.Contains(r.s.Expect.Allow, checker.Unavailable) {
		return false, false
	}
	h, err := loadHistory(r.dir)
	if err != nil { // judgeRun reports it
		return false, false
	}
	return slices.ContainsFunc(checker.Guarded(ctx, outage, h).Anomalies,
		func(a checker.Anomaly) bool { return a.Name == checker.Unavailable }), liveness.OutageSoFar(h) > 0
}

// impatient returns a context that ends after Options.GiveUp, if that is set. It ends sooner in a
// run that has the anomaly for which it was made, or that can prove nothing.
func (r *run) impatient(ctx context.Context) (context.Context, context.CancelFunc) {
	mix := r.s.Workload.Mix
	hopeless := !r.health.EverWritten() && mix != scenario.Mix{Read: mix.Read}
	if hurry := r.o.Hunt.Hurry; hurry > 0 && (hopeless || r.journal.halted.Load()) {
		return context.WithTimeout(ctx, hurry)
	}
	if r.o.GiveUp == 0 {
		return context.WithCancel(ctx)
	}
	if r.o.StopAt != "" && r.journal.halted.Load() {
		return context.WithTimeout(ctx, min(r.o.GiveUp, 3*time.Second+2*r.bounds.startup))
	}
	if r.o.Hunt.Guess || r.o.StopAt != "" && r.journal.env.Load().Stalled() {
		return context.WithTimeout(ctx, max(r.o.GiveUp-r.health.Overdue(), min(r.o.GiveUp, 3*time.Second)))
	}
	return context.WithTimeout(ctx, r.o.GiveUp)
}

// unusedRound names keys that no run on the same cluster has.
const unusedRound = 1000

// end configures the wait for the system to serve again after the last fault.
func (r *run) end(ctx context.Context, last *final.Reader) health.End {
	unused := r.s.Workload.Options()
	unused.Round, unused.WriteOnce = unusedRound+r.o.Round, 0
	// The wait takes minutes, and would add little to a run that has its anomaly.
	expect := r.s.Expect
	wanted := !r.journal.halted.Load() && !slices.Contains(expect.Allow, checker.NoRecovery)
	others := len(expect.Anomalies) > 0 && !slices.Contains(expect.Anomalies, checker.NoRecovery)
	return health.End{
		Reads: last.Reads, ReadRest: last.ReadRest,
		Always: wanted && r.demandsRecovery(), IfUnknown: wanted && !others,
		HadOutage: sync.OnceValue(func() bool {
			was, _ := r.unavailable(ctx)
			return was && !others
		}),
		Pausing: r.pausing, Supervised: r.supervises,
		Failover: cmp.Or(r.s.Timeouts.Failover, 2*r.s.ElectionTimeout()),
		Kind:     r.kind(), Generator: r.clients.generator, Keys: r.clients.tally.used(), Unused: r.kind().New(unused),
		Dial: r.clients.dialDirectly, Timeout: r.s.Workload.Timeout, ValueSize: r.clients.size,
		Recorder: masked{r.journal.recorder.Load()}, Report: r.journal.incident,
		Restarted: r.journal.env.Load().Restarted, LastWords: r.lastWords,
		Paused: func(nodes []string) { r.journal.paused.Store(&nodes) },
	}
}

// pausing is for health.End. A pause may cause an election, which some scenarios limit.
func (r *run) pausing() (done func()) {
	switch {
	case r.s.Limits.LeaderChanges != nil || r.s.Limits.TermGrowth != nil:
		return nil
	case r.o.Hunt.Pausing != nil:
		return r.o.Hunt.Pausing()
	}
	return func() {}
}

// lastWords returns the line at the end of a node's log that best explains a failure, or "".
func (r *run) lastWords(node string) string {
	const end = 4096 // bytes
	log, err := os.Open(r.journal.logFile(node))
	if err != nil {
		return ""
	}
	defer log.Close()
	size := cluster.LogSize(log)
	return cluster.LastWords(log, max(0, size-end), size)
}

// afterInterrupt is how long a run that was interrupted before its end still waits for the nodes,
// and reads them.
const afterInterrupt = 10 * time.Second

// patience returns the context for the waits at the end of a run, which an interrupt ends.
func (r *run) patience(ctx context.Context) (context.Context, context.CancelFunc) {
	whole := context.WithoutCancel(ctx)
	// The messages of a broker count as lost if they have not come by the end. A log needs a last
	// read for that proof, which an interrupt prevents.
	_, late := r.clients.generator.(workload.Deliverer)
	if _, log := r.clients.generator.(workload.Consumer); late && !log {
		return context.WithCancel(whole)
	}
	if ctx.Err() != nil {
		return context.WithTimeout(whole, afterInterrupt)
	}
	return context.WithCancel(ctx)
}
