package draw

import (
	"maps"
	"slices"

	"schism/nemesis"
)

// anyTask returns the name of one of the system's tasks of maintenance, in quotes.
func (e *episode) anyTask(float64) any {
	names := slices.Sorted(maps.Keys(e.base.Offers().Tasks))
	if len(names) == 0 {
		return `""`
	}
	return `"` + pick(e.random, names...) + `"`
}

// newcomer orders maintenance at nodes while they join. The first one is cut off for that time, so
// that it cannot have joined before the order comes.
func (e *episode) newcomer() (all steps) {
	if !e.can("add") {
		return e.lacks("the system cannot change its members")
	}
	e.propose("cluster.spares", 1)
	c := e.newChanger()
	var nodes []nemesis.Selector
	for _, spare := range e.base.Layout().Spares {
		nodes = append(nodes, nemesis.Selector(spare))
	}
	if nodes == nil && e.can("remove") && c.survivesLoss() {
		removal := e.strike("remove: %s", e.follower())
		all, nodes = join(during(removal), e.recovery(1)), append(nodes, nodesOf(removal))
	}
	for i, node := range nodes[:min(2, len(nodes))] {
		adding, task := e.strike("add: %s", node), during(e.strike("maintain: {at: %s}", node))
		if i == 0 && e.can("partition") {
			apart := e.fault(isolating("partition"), node)
			all = join(all, during(apart, during(adding, task, end(apart))), e.recovery(1))
		} else {
			all = join(all, during(adding, task), e.recovery(1))
		}
	}
	return all
}
