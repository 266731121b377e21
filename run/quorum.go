package run

import (
	"context"
	"slices"

	"schism/clock"
	"schism/cluster"
	"schism/internal/wait"
	"schism/nemesis"
)

// quorumLost reports whether so many nodes have exited by themselves that no majority is left, or
// no node for clients. A node that a fault will start again when it ends still counts as available.
func (r *run) quorumLost(ctx context.Context) bool {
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
