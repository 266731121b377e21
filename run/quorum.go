package run

import (
	"context"
	"slices"
	"sync"

	"schism/clock"
	"schism/cluster"
	"schism/internal/wait"
	"schism/nemesis"
)

// quorumLost reports whether so many nodes have exited by themselves that no majority is left, or
// no node for clients. A node that a fault or the supervisor will start again counts as available.
func (r *run) quorumLost(ctx context.Context) bool {
	if r.supervises() {
		return false
	}
	left := func(node string) bool {
		if env := r.journal.env.Load(); !r.journal.exited.has(node) || env != nil && env.KeepsDown(node) {
			return true
		}
		state, err := r.cluster.State(ctx, node)
		return err != nil || state != cluster.Stopped
	}
	return !r.roster.Members().Majority(left) || !slices.ContainsFunc(r.serving(), left)
}

// guardNodes ends the clients and the faults early if no majority can come back, or if a supervised
// node keeps exiting. It returns then, or when ctx ends.
func (r *run) guardNodes(ctx context.Context, faults *nemesis.Nemesis, stop func()) {
	if r.s.Cluster.Supervise {
		if node := faults.Supervise(ctx); node != "" {
			r.journal.hopeless.Store(true)
			r.journal.halt("because " + node + " exits again after each start")
			stop()
		}
		return
	}
	began := clock.Now(ctx) // the schedule runs on this clock
	comesBack := func() bool { return faults.StartsNodes(clock.Since(ctx, began)) }
	wait.Once(ctx, func() bool { return r.quorumLost(ctx) && !comesBack() }, func() {
		r.journal.halt("because too many nodes are down and no fault starts them again")
		stop()
	})
}

// supervises reports whether nodes that exit still start again.
func (r *run) supervises() bool { return r.s.Cluster.Supervise && !r.journal.hopeless.Load() }

// superviseToEnd starts the nodes again that exit after the faults, until stop is called. Many
// systems exit when a partition has healed.
func (r *run) superviseToEnd(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var supervisor sync.WaitGroup
	supervisor.Go(func() {
		n := nemesis.Nemesis{Env: r.journal.env.Load(), Announce: r.log.Event}
		r.journal.hopeless.Store(n.Supervise(ctx) != "")
	})
	return func() { cancel(); supervisor.Wait() }
}
