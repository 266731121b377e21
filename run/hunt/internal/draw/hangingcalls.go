package draw

import "schism/nemesis"

// hangingCalls lets one kind of disk call after the other hang, while the node's world changes. A
// snapshot or a compaction then ends in another role or term, or after a newer one.
func (e *episode) hangingCalls() steps {
	if e.allowAll(); !e.can("disk-hang", "kill") {
		return nil
	}
	return e.atEachCall(e.beforeEachCall(), e.hangAt)
}

// hangAt is the striker that keeps the call hanging. What it has left may show only in a restart.
func (e *episode) hangAt(_ Moment, node nemesis.Selector, _ nemesis.Kind, leave steps) steps {
	hang := e.strike("disk-hang: {at: %s, held: true}", node)
	hang.AtOnce = true // if the call has not come, another one must, and a node that is cut off makes none
	e = e.next(node)
	meanwhile := join(leave, e.upheaval(), wait(e.beat))
	if e.chance(25) { // the node may have gone on without the answer
		return during(hang, meanwhile, e.crash(same))
	}
	return join(during(hang, meanwhile), wait(e.beat), e.crash(same))
}

// upheaval changes what the victim must do: it misses writes and a compaction, loses its leader, or
// is to lead. No step waits for a write, because the victim may hold up all of them.
func (e *episode) upheaval() steps {
	switch {
	case !e.elects || !e.can("partition"):
		return join(e.manyMissed(), e.maintenance(nemesis.All))
	case e.Leads && e.chance(33):
		return lasting(e.strike("partition: [leader, rest]"), e.beats(failover))
	case e.Leads && e.can("transfer") && e.chance(25):
		return during(e.fault("transfer: $nodes", same))
	}
	return during(e.fault(isolating("partition"), same), e.manyMissed(), e.maintenance(nemesis.All))
}
