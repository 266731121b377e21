package run

import (
	"schism/nemesis"
	"schism/systems"
)

func (r *run) faultEnv() *nemesis.Env {
	e := &nemesis.Env{Cluster: r.cluster, Health: r.watch, Clients: r.runner, Recorder: r.recorder.Load()}
	e.Clocks, e.Layout, e.ClientLinks = r.wallClocks(), r.s.Layout(), r.links
	e.Written, e.Startup = r.tally.service.Written, r.bounds.startup
	target, _ := r.s.Cluster.Options.(systems.Logged)
	e.Disks = disks{r.cluster, r, target}
	r.env.Store(e)
	return e
}
