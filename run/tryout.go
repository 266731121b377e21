package run

import (
	"context"

	"schism/cluster"
	"schism/run/internal/final"
	"schism/scenario"
)

// TryOut starts the cluster of a scenario without clients and faults. When every node is ready, it
// calls use with the nodes to which clients write. Then it removes the cluster.
func TryOut(ctx context.Context, s *scenario.Scenario, o Options, use func([]cluster.Node) error) error {
	r := newRun(s.Resolve(o.Runtime, o.Seed), o)
	r.use = use
	err := r.open(ctx)
	if r.log != nil {
		defer r.log.Close()
	}
	if err != nil {
		return err
	}
	if r.log != nil { // a run elsewhere has none
		var stop func()
		ctx, stop = r.logWaits(ctx)
		defer stop()
		defer r.maskLogs()
	}
	if err = r.record(ctx); err == nil && !o.Keep {
		r.remove(ctx)
	}
	return err
}

// CheckMembers returns an error unless the nodes of TryOut list each other before ctx ends. A run
// that changes the members begins with the same check.
func CheckMembers(ctx context.Context, s *scenario.Scenario, c cluster.Cluster) error {
	return final.Lists{Membership: s.Membership(), Rostered: c}.Check(ctx, s.Layout().Founders(s.Nodes()).Nodes)
}
