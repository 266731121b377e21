package draw

import (
	"cmp"
	"fmt"
	"time"

	"schism/nemesis"
)

// LongestFailover is the least time that a run waits for another leader when it times failovers.
const LongestFailover = 20 * time.Second

// failovers takes the leader away three times, so that the hunt can time the writes. Most episodes
// need the leader and the election time-out, and few scenarios give both.
func (e *episode) failovers() (all steps) {
	if !e.lessons.TimeFailovers || e.Leads && e.base.ElectionTimeout() > 0 {
		return e.lacks("the hunt knows the leader and its time-out")
	}
	kinds := e.possible("kill", "partition", "pause") // after a kill, no client hangs at the leader
	e.guess()
	e.beat = cmp.Or(e.base.ElectionTimeout(), time.Second/2)
	e.registers()
	e.propose("workload.rate", "150/s")
	e.propose("workload.timeout", "500ms")
	if len(kinds) == 0 || !e.writesEverywhere() {
		return nil
	}
	within := max(LongestFailover, 4*e.beat)
	for range 3 {
		all = join(all, during(e.fault(isolating(kinds[0]), nemesis.Leader),
			until(nemesis.UntilLeaderChanged, within), until(nemesis.UntilWritten, within)), e.recovery(2))
	}
	return all
}

// expectFailover lets the run demand writes of any healthy majority, if the system replaces its
// leader. The nodes of that majority may have to start first.
func (d *draft) expectFailover() {
	failover := cmp.Or(d.lessons.Leader.Failover, 2*d.base.ElectionTimeout())
	if failover > 0 && d.base.Timeouts.Failover == 0 && len(d.base.Nodes()) >= FewestNodes {
		d.try(fmt.Sprintf("timeouts.failover=%v", max(failover, d.lessons.Startup/2).Round(10*time.Millisecond)))
	}
}

// guess lets the run guess the leader, if the system does not say who that is.
func (d *draft) guess() {
	if !d.Leads {
		d.try("cluster.guess-leader=true")
	}
}

// aims reports whether the faults of the run can name the leader.
func (d *draft) aims() bool { return d.Leads || d.base.Cluster.GuessLeader }
