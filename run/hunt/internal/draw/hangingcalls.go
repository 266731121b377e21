package draw

import (
	"time"

	"schism/nemesis"
)

// hangingCalls lets one kind of disk call after the other hang, while the node's world changes. A
// snapshot or a compaction then ends in another role or term, or after a newer one.
func (e *episode) hangingCalls() steps {
	if e.allowAll(); !e.can("disk-hang", "kill") {
		return nil
	}
	e.propose("workload.timeout", e.lessons.shortTimeout()) // else all clients may wait for the one node
	calls := e.atEachCall(e.beforeEachCall(), e.hangAt)
	if calls == nil {
		return nil
	}
	return join(e.next(nemesis.OneFollower).slowReceiver(), calls)
}

// slowReceiver lets a call hang with which a follower saves the leader's snapshot. Its own
// snapshots have the same files and are more frequent, so other waits seldom meet this call.
func (e *episode) slowReceiver() steps {
	calls := e.callsOfSnapshot()
	if !e.elects || len(calls) == 0 {
		return nil
	}
	away, m := e.fault(isolating("kill"), same), pick(e.random, calls...)
	m.hit = 1 // such a wait takes no turn from at-moments
	within := e.beats(failover) + usualWait + e.lessons.Startup.Round(time.Second)
	back := steps{{Until: m.Until(nodesOf(away)), For: within, End: away.Name}}
	hang := e.hangAt(m, nodesOf(away), kindOf(away), nil)
	return join(during(away, e.fallingBehind(), back, hang), e.recovery(unnoticed))
}

// hangAt is the striker that keeps the call hanging. What it has left may show only in a restart.
func (e *episode) hangAt(_ Moment, node nemesis.Selector, _ nemesis.Kind, leave steps) steps {
	hang := e.strike("disk-hang: {at: %s, held: true}", node)
	if leave != nil { // if the call has not come, another one must, and a node that is cut off makes none
		hang.AtOnce, leave = true, join(leave, wait(e.beat))
	}
	e = e.next(node)
	var answer steps
	if e.chance(67) { // the call returns in the middle of the upheaval
		answer = join(end(hang), wait(e.beats(unnoticed)))
	}
	meanwhile := join(leave, e.upheaval(answer), wait(e.beat))
	if e.chance(25) { // the node may have gone on without the answer
		return during(hang, meanwhile, e.crash(same))
	}
	return join(during(hang, meanwhile), wait(e.beats(unnoticed)), e.crash(same))
}

// upheaval changes what the victim must do: it misses writes and a compaction, loses its leader, or
// is to lead. No step waits for a write, because the victim may hold up all of them.
func (e *episode) upheaval(last steps) steps {
	switch {
	case !e.elects || !e.can("partition"):
		return join(e.manyMissed(), e.compaction(nemesis.All))
	case e.Leads && e.chance(33):
		return during(e.strike("partition: [leader, rest]"), wait(e.beats(failover)), last)
	case e.Leads && e.can("transfer") && e.chance(25):
		return during(e.fault("transfer: $nodes", same))
	}
	return during(e.fault(isolating("partition"), same), e.manyMissed(), e.compaction(nemesis.All), last)
}
