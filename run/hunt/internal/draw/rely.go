package draw

import (
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/systems"
)

// A follower that is stuck looks healthy from outside: it names the leader, and forwards or refuses
// requests as the others do. It shows only when a write needs it. The check recovery makes sure of
// that at the end of a run, but a later fault may repair the follower before then.

// otherFollower cuts off the follower that is not the victim, in a cluster of three.
const otherFollower form = "partition: [[$nodes, rest], one-follower]"

// canRely reports whether the system has three equal nodes, of which any two should serve.
func (w *writer) canRely() bool {
	return w.elects && w.can("partition") && len(w.base.Nodes()) == FewestNodes &&
		len(w.base.Layout().DataAt)+len(w.base.Layout().Spares) == 0
}

// rely returns steps that wait until the victim has caught up, because a write needs it. They are
// empty if the system owes no such write.
func (e *episode) rely() steps {
	if !e.canRely() {
		return nil
	}
	written := e.demandWrite()
	if written == nil {
		return nil
	}
	return join(during(e.fault(otherFollower, same), written), e.recovery(unnoticed))
}

// relyOnVictimOf is rely for one of the nodes that an episode has struck alone. Nodes that report
// their state need no such test: the wait for their recovery compares their positions.
func (w *writer) relyOnVictimOf(list steps, r *Recipe) steps {
	var victims []nemesis.Selector
	each(list, func(s *step) {
		if class := kindOf(*s).Form.Class; (class == nemesis.StopsNodes || class == nemesis.CutsLinks) && strikesOne(s) {
			victims = append(victims, nodesOf(*s))
		}
	})
	_, reports := w.base.Cluster.Options.(systems.State)
	if name := w.base.Workload.Name; reports || len(victims) == 0 || name != "register" && name != "append" {
		return nil
	}
	return (&episode{writer: w, recipe: r.Name, victims: pick(w.random, victims...)}).rely()
}

func strikesOne(s *step) bool {
	chosen := filter(s.Selectors(), func(one *nemesis.Selector) bool { return *one != nemesis.Rest })
	return len(chosen) == 1 &&
		slices.Contains([]nemesis.Selector{nemesis.Leader, nemesis.One, nemesis.OneFollower}, *chosen[0])
}

// relyOnReturn is rely for a victim that has just come back, with the wait for its recovery. That
// wait comes last, and the clients rest first: their writes would soon bring a snapshot, which may
// repair a follower that is stuck.
func (e *episode) relyOnReturn() steps {
	rely := e.rely()
	if rely == nil || !e.can("load") {
		return join(e.recovery(1), rely)
	}
	return join(e.atRate(0, wait(e.beats(failover)+e.lessons.Startup.Round(100*time.Millisecond))), rely)
}

// demandWrite returns the step that waits for a write while one node is away. It is an anomaly if
// none succeeds. Only a system with a failover owes that write.
func (w *writer) demandWrite() steps {
	if w.base.Timeouts.Failover == 0 || !w.listsOrRegisters() {
		return nil
	}
	return w.untilWritten()
}

// demandOfAnyMajority is demandWrite for several nodes that are away. That needs a limit of its
// own.
func (w *writer) demandOfAnyMajority() steps {
	if len(w.base.Limits.Service) > 0 || w.demandWrite() == nil || !w.registers() {
		return nil
	}
	limit := 2 * w.base.Slowest()
	w.try(fmt.Sprintf("limits.service=[{f: write, unavailable: %v}]", limit))
	return until(nemesis.UntilWritten, limit+limit/10+w.base.Workload.Timeout)
}
