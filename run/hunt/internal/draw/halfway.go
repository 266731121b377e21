package draw

import "schism/nemesis"

// halfway crashes a node at a call to its disk while it catches up from a second one. Then that one
// goes away, so the half-updated node and the third must agree on who has the newer data.
//
// In the last rounds, the node crashes between a snapshot and the cut of its log. The same leader
// would send the snapshot again, but the third node may still have the entries.
func (e *episode) halfway() (all steps) {
	e.allowAll()
	nodes := e.members()
	if len(nodes) > FewestNodes {
		nodes = e.replicas()
	}
	if len(nodes) != FewestNodes || !e.can("kill") || e.untilWritten() == nil {
		return e.lacks("it needs exactly three nodes that can be killed")
	}
	e.listsOrRegisters()
	e.writeOnce(100)
	for round := range 6 {
		e.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
		kill := func(i int) step { return e.strike("kill: %s", nodes[i]) }
		behind, third, again := kill(0), kill(1), kill(0)
		call := e.callOfCatchUp(nemesis.Selector(nodes[0]))
		if call == nil {
			return e.lacks("it needs disks that can fail")
		}
		if first := callsOfRecovery[0]; round < first.hits && e.calls(first.name) { // these do most harm
			call = first.at(nemesis.Selector(nodes[0]))
		}
		call.Hit = 1 + round%3
		missed := wait(e.beat)
		if calls := e.callsOfSnapshot(); round >= 4 && len(calls) > 0 {
			m := calls[round%len(calls)]
			m.After, m.hit = true, 1
			call = m.Until(nemesis.Selector(nodes[0])).Moment()
			missed = join(e.manyMissed(), e.compaction(nemesis.Selector(nodes[2])))
		}
		within := e.beats(2*failover) + e.lessons.Startup
		trigger := steps{{Until: nemesis.UntilMoment(call), For: within, End: behind.Name}}
		swap := during(kill(2), end(again), end(third), e.untilWritten())
		all = join(all, during(behind, e.untilWritten(), missed, during(third, trigger, during(again, swap))),
			e.recovery(1))
	}
	return all
}
