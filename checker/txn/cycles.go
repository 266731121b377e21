package txn

import (
	"maps"
	"slices"

	"schism/checker"
	"schism/history"
)

// worstCycles has the worst cycle of each name, and the number of groups of transactions that have
// such a cycle.
type worstCycles struct {
	classifier
	first  map[string]cycle
	groups map[string]int
}

// searchBudget limits the search for shorter cycles, in edges. Whether there is a cycle does not
// depend on it.
const searchBudget = 20_000_000

func newWorstCycles(level Level) *worstCycles {
	return &worstCycles{classifier{level, searchBudget}, make(map[string]cycle), make(map[string]int)}
}

// edgeKinds returns the kinds of edges that count at the level.
func (l Level) edgeKinds() kindSet {
	m := setOf(ww, wr, rw)
	switch l.Order {
	case SessionOrder:
		m |= setOf(session)
	case RealTime:
		m |= setOf(realTime)
	}
	return m
}

// search searches a graph. Most graphs have no cycle, which one pass shows. search returns the
// parts of the graph whose cycles are all allowed by the level.
func (c *worstCycles) search(g *graph, e evidence) (allowed []*graph) {
	for _, part := range cyclicParts(g, c.level.edgeKinds()) {
		one := c.worst(part)
		if one == nil {
			allowed = append(allowed, part)
			continue
		}
		c.groups[one.name]++
		if known, is := c.first[one.name]; !is || len(one.hops) < len(known.hops) {
			c.first[one.name] = *one
		}
	}
	for name, one := range c.first {
		kinds := setOf(ww, wr, rw)
		for _, h := range one.hops {
			kinds |= setOf(h.kind)
		}
		one.hops = startWithEarliest(shortenCycle(e, one.hops, kinds))
		c.first[name] = one
	}
	return allowed
}

// startWithEarliest rotates a cycle, so that its description begins with the transaction that was
// invoked first.
func startWithEarliest(hops []hop) []hop {
	at := 0
	for i, h := range hops {
		if h.from < hops[at].from {
			at = i
		}
	}
	return slices.Concat(hops[at:], hops[:at])
}

func (c *worstCycles) anomalies(h *history.History, r *record, e evidence) []checker.Anomaly {
	var all []checker.Anomaly
	for _, name := range slices.Sorted(maps.Keys(c.first)) {
		all = append(all, cycleAnomaly(h, r, c.level, e, c.first[name], c.groups[name]))
	}
	return all
}
