package draw

import (
	"slices"
	"strings"

	"schism/nemesis"
)

// eachLeads follows ordinary episodes with a read of all keys at each node while it leads. Where
// only the leader answers, nothing else shows what the others hold.
//
// No command makes a node lead on every system, but this does. One minority is down while the
// others write. A second one goes down before the first is back. Of the nodes that are up then,
// only one has all writes, and only that one may be elected. It is in the next minority to go down.
func (e *episode) eachLeads() steps {
	nodes, kinds := e.replicas(), e.possible("kill", "partition", "pause")
	if len(kinds) == 0 || len(nodes) < FewestNodes || !e.readsEverywhere() {
		return nil
	}
	e.propose("workload.rate", perSecond(e.lessons.usualRate()))
	e.writeOnce(50)
	var written steps
	// An election that never ends, or a node that follows no more, shows when a write needs it.
	if e.base.Timeouts.Election > 0 || e.elects && e.can("transfer") {
		written = e.demandWrite()
		if len(nodes) > FewestNodes+1 {
			written = e.demandOfAnyMajority()
		}
		if len(kinds) > 1 && kinds[0] == "kill" { // a restart would repair that node
			kinds = kinds[1:]
		}
	}
	all := e.episodes()
	for i := 0; i < len(nodes) && written == nil; i++ {
		all = join(all, e.next(nemesis.Selector(nodes[i])).rely())
	}
	return join(all, e.inTurnDown(pick(e.random, kinds...), written), e.recovery(1))
}

// inTurnDown takes one minority after the other down, with a kind of fault. written waits for a
// write in each turn, unless it is empty.
func (e *episode) inTurnDown(kind string, written steps) steps {
	nodes := e.replicas()
	size, ring := (len(nodes)-1)/2, slices.Concat(nodes, nodes)
	minority := func(turn int) []string { return ring[turn*size%len(nodes):][:size] }
	var down func(turn int, last step) steps
	down = func(turn int, last step) steps {
		inner := written
		if turn > 0 {
			read := e.readAllAtRest(nemesis.Selector(minority(turn + 1)[0]))
			inner = join(end(last), written, read, wait(e.beat))
		} else if written == nil {
			inner = e.takeover()
		}
		fault := e.fault(isolating(kind), nemesis.Selector("["+strings.Join(minority(turn), ", ")+"]"))
		if turn < len(nodes) {
			inner = join(inner, down(turn+1, fault))
		}
		return during(fault, inner)
	}
	return down(0, step{})
}
