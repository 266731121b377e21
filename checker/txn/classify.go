package txn

import (
	"slices"

	"schism/checker"
)

// cycle is a cycle of dependencies. Each edge leads from one transaction to the next, and the last
// one leads back to the first.
type cycle struct {
	name string
	hops []hop
}

// cycleShapes are the shapes of cycles that a level may forbid, and their names. The worse ones
// come first, so that a cycle is called G1c only if it is no G0.
var cycleShapes = []struct {
	name  string
	kinds kindSet
	rws   antiDependencies
}{
	{checker.G0, setOf(ww), noRW},
	{checker.G1c, setOf(ww, wr), noRW},
	{checker.GSingle, setOf(ww, wr, rw), oneRW},
	{checker.GNonadjacent, setOf(ww, wr, rw), nonadjacentRW},
	{checker.G2Item, setOf(ww, wr, rw), anyRW},
}

// classifier names the cycles of a graph.
type classifier struct {
	level  Level
	budget int // edges that the search for shorter cycles may still visit
}

// worst returns the worst forbidden cycle in a part of a graph, or nil if there is none. A cycle
// that needs the order of a client or of real time counts only if there is none without it.
func (c *classifier) worst(g *graph) *cycle {
	orders := []kindSet{0, c.level.edgeKinds() & setOf(session, realTime)}
	for _, order := range slices.Compact(orders) {
		all := order | setOf(ww, wr, rw)
		if len(nodesOnCycle(g, all, false)) == 0 {
			continue
		}
		for _, s := range cycleShapes {
			if !c.level.Forbidden(s.name) {
				continue
			}
			if hops := c.findCycle(g, s.kinds|order, s.rws); hops != nil {
				return &cycle{cycleName(hops), hops}
			}
		}
	}
	return nil
}

// findCycle returns a short cycle of one shape. It always finds one if there is one, except for
// oneRW, for which it searches within the budget. If it misses such a cycle, the cycle is found
// among those without two rw in a row.
func (c *classifier) findCycle(g *graph, kinds kindSet, rws antiDependencies) []hop {
	var starts []int32
	switch rws {
	case oneRW:
		for v := range int32(g.txns) {
			if slices.ContainsFunc(g.edges(v), func(e uint32) bool { _, k := target(e); return k == rw }) {
				starts = append(starts, v)
			}
		}
	case nonadjacentRW:
		starts = nodesOnCycle(g, kinds, true)
	default:
		starts = nodesOnCycle(g, kinds, false)
	}
	if len(starts) == 0 {
		return nil
	}
	hops := newCycleFinder(g, kinds, rws, &c.budget).shortest(starts)
	if hops == nil && rws != oneRW {
		enough := 1 << 62 // there is a cycle, so the search ends
		hops = newCycleFinder(g, kinds, rws, &enough).shortest(starts[:1])
	}
	return withoutDetours(hops)
}

// withoutDetours shortens a cycle that visits a transaction twice. If the cycle has no two rw in a
// row, the result has none either.
func withoutDetours(hops []hop) []hop {
	for i := range hops {
		for j := i + 1; j < len(hops); j++ {
			if hops[j].from != hops[i].from {
				continue
			}
			inner, outer := hops[i:j], slices.Concat(hops[:i], hops[j:])
			if severity(inner) <= severity(outer) {
				return withoutDetours(slices.Clone(inner))
			}
			return withoutDetours(outer)
		}
	}
	return hops
}

// cycleName names a cycle by its edges.
func cycleName(hops []hop) string {
	rws, row, wrs := 0, false, 0
	for i, h := range hops {
		switch h.kind {
		case rw:
			rws++
			row = row || len(hops) > 1 && hops[(i+1)%len(hops)].kind == rw
		case wr:
			wrs++
		}
	}
	switch {
	case rws > 1 && row:
		return checker.G2Item
	case rws > 1:
		return checker.GNonadjacent
	case rws == 1:
		return checker.GSingle
	case wrs > 0:
		return checker.G1c
	}
	return checker.G0
}

// severity returns the index of a cycle's name in cycleShapes. The worst is 0.
func severity(hops []hop) int {
	name := cycleName(hops)
	for i, s := range cycleShapes {
		if s.name == name {
			return i
		}
	}
	return len(cycleShapes)
}
