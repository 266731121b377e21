package run

import (
	"context"

	"schism/clock"
	"schism/cluster"
	"schism/run/internal/wait"
)

// quorumLost reports whether so many nodes have exited by themselves that no majority is left. A
// node that a fault will start again when it ends still counts as available.
func (r *run) quorumLost(ctx context.Context) bool {
	nodes := r.s.Nodes()
	left := len(nodes)
	for _, node := range nodes {
		if env := r.env.Load(); !r.exited.has(node) || env != nil && env.KeepsDown(node) {
			continue
		}
		if state, err := r.cluster.State(ctx, node); err == nil && state == cluster.Stopped {
			left--
		}
	}
	return 2*left <= len(nodes)
}

// guardQuorum ends the clients and the faults early if no majority can come back. The channel is
// closed when it has stopped.
func (r *run) guardQuorum(ctx context.Context, stop func()) (done <-chan struct{}) {
	over := make(chan struct{})
	began := clock.Now(ctx) // the schedule runs on this clock
	comesBack := func() bool {
		return r.s.Nemesis.StartsNodes(r.s.Seed, r.s.Workload.Duration, clock.Since(ctx, began))
	}
	go func() {
		defer close(over)
		wait.Once(ctx, func() bool { return r.quorumLost(ctx) && !comesBack() }, func() {
			r.halt("because too many nodes are down and no fault starts them again")
			stop()
		})
	}()
	return over
}
