package run

import (
	"cmp"
	"context"
	"slices"
	"time"

	"schism/checker/nodes"
	"schism/cluster"
	"schism/history"
	"schism/nemesis"
	"schism/run/internal/evidence"
	"schism/run/internal/health"
	"schism/run/internal/machine"
	"schism/systems"
	"schism/workload"
)

func (r *run) faultEnv() *nemesis.Env {
	e := &nemesis.Env{Cluster: r.cluster, Clients: r.clients.runner, Recorder: r.journal.recorder.Load()}
	e.Clocks, e.Layout, e.ClientLinks = r.wallClocks(), r.s.Layout(), r.clients.links
	e.Startup, e.Offers, e.Report = r.bounds.startup, r.s.Offers(), r.journal.incident
	r.health.Serve(e)
	e.Roster, e.Members, e.Election = r.roster, r.s.Membership(), cmp.Or(r.s.ElectionTimeout(), time.Second)
	e.Failover = r.s.Timeouts.Failover
	if r.demandsRecovery() {
		e.Patience = r.health.Patience
	}
	e.Runs = func(ctx context.Context, node, upgrade string, offset int64) history.Tested {
		program := cluster.Spec{Program: r.watch.Program, Upgrades: r.s.Upgrades(r.o.Binary)}.Programs()[upgrade]
		return evidence.Runs(ctx, r.cluster, node, program, r.dir, offset)
	}
	target, _ := r.s.Cluster.Options.(systems.Logged)
	e.Disks = disks{r.cluster, r, target}
	r.journal.env.Store(e)
	return e
}

func (r *run) demandsRecovery() bool { return slices.Contains(r.s.Checks, nodes.Recovery{}.Name()) }

// newMonitor returns the owner of the question whether the system is back.
func (r *run) newMonitor() *health.Monitor {
	m := &health.Monitor{
		Observer: r.watch, Readers: r.s.Readers(), Writers: r.s.Writers(), Slowest: r.s.Slowest(),
		Crashed: r.journal.exited.has, Share: machine.NewMeter().Share,
		Disturbed: func() bool { return r.journal.exited.disturbed() || machine.MemoryKills() > r.journal.killsBefore },
		Recovered: r.o.Hunt.Recovered, Disagreement: r.disagreement,
	}
	if r.s.Cluster.Supervise { // so a step may wait for the node
		m.Crashed = func(string) bool { return false }
	}
	m.Direct = cmp.Or(r.s.Workload.Retry, workload.RetryNone) == workload.RetryNone
	m.Unconditional = r.s.Workload.Mix.Write > 0
	return m
}
