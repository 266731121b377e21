package run

import (
	"schism/cluster"
	"schism/systems"
)

// wallClocks returns what changes the wall clocks of the nodes. The nodes do it themselves if they
// can and the runtime cannot: on machines other than Linux on x86-64.
func (r *run) wallClocks() cluster.WallClocks {
	if r.s.OwnClocks() && r.runtime.Lacks("wall-clock") != nil {
		if own, can := r.s.Cluster.Options.(systems.Controllable).Within(r.cluster).(cluster.WallClocks); can {
			return own
		}
	}
	return r.cluster
}
