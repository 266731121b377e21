package txn

import (
	"math"

	"schism/history"
)

// link explains an edge: why one transaction comes before another, and which steps show it.
type link struct {
	kind     kind
	from, to int32 // transactions
	// a and b are a step of each, on the same key. They are none if the order of a client or of real
	// time is the reason, or if other links imply this one.
	a, b    int32
	witness int32 // a third transaction that proves the link, or none
}

// evidence explains the edges of a graph.
type evidence interface {
	// links returns every reason why one transaction comes before the other that needs no third
	// transaction, apart from the witnesses.
	links(from, to int32) []link
	// witnesses returns the other transactions that are needed to prove a link.
	witnesses(link) []int32
	// commitWitness returns, for a transaction without an answer, another one that proves that it was
	// committed.
	commitWitness(t int32) []int32
}

// timeLinks returns the links that follow from the times of two operations.
func (r *record) timeLinks(from, to int32) []link {
	a, b := &r.ops[from], &r.ops[to]
	if a.Outcome != history.OK || a.Return >= b.Call {
		return nil
	}
	all := []link{{realTime, from, to, none, none, none}}
	if a.Process == b.Process {
		all = append(all, link{session, from, to, none, none, none})
	}
	return all
}

// precedes reports whether the level's order puts a before b.
func (r *record) precedes(l Level, a, b int32) bool {
	x, y := &r.ops[a], &r.ops[b]
	if x.Outcome != history.OK || x.Return >= y.Call {
		return false
	}
	return l.Order == RealTime || l.Order == SessionOrder && x.Process == y.Process
}

// precedesOwnWrites reports whether a read comes before all writes of its own transaction to the
// key.
func (r *record) precedesOwnWrites(s int32) bool {
	t := r.steps[s].txn
	for i := r.firstStep[t]; i < s; i++ {
		if r.steps[i].key == r.steps[s].key && r.steps[i].action != reads {
			return false
		}
	}
	return true
}

// linksBy returns the links that follow from the times of two transactions, and from each pair of
// their steps on the same key.
func (r *record) linksBy(from, to int32, ofSteps func(a, b int32) (k kind, witness int32, is bool)) []link {
	all := r.timeLinks(from, to)
	for a := r.firstStep[from]; a < r.firstStep[from+1]; a++ {
		for b := r.firstStep[to]; b < r.firstStep[to+1]; b++ {
			if r.steps[a].key != r.steps[b].key {
				continue
			}
			if k, witness, is := ofSteps(a, b); is {
				all = append(all, link{k, from, to, a, b, witness})
			}
		}
	}
	return all
}

func (ls *lists) links(from, to int32) []link { return ls.linksBy(from, to, ls.link) }

func (ls *lists) link(a, b int32) (k kind, witness int32, is bool) {
	l := &ls.keys[ls.steps[a].key]
	p, q := ls.place[a], ls.place[b]
	readsA, readsB := ls.steps[a].action == reads, ls.steps[b].action == reads
	switch {
	case l.undecided != "" || l.contradictory || readsA && !ls.precedesOwnWrites(a) || readsB && !ls.precedesOwnWrites(b):
		return 0, none, false
	case !readsA && !readsB:
		return ww, none, p != unseen && (q == unseen || p < q)
	case readsB && !readsA:
		return wr, none, p != unseen && p < q
	case readsA && !readsB:
		return rw, none, q == unseen || p <= q
	}
	return 0, none, false
}

// witnesses returns the other transactions that are needed to prove a link. The order of two
// elements is proved by a list that shows the first one, and the second one either after it or not
// at all.
func (ls *lists) witnesses(l link) []int32 {
	var all []int32
	if l.kind == ww && l.a != none {
		if t := ls.shortestReader(l.a, ls.place[l.b]); t != none {
			all = append(all, t)
		}
	}
	return append(append(all, ls.commitWitness(l.from)...), ls.commitWitness(l.to)...)
}

// shortestReader returns the transaction with the shortest list that shows both the element of a
// step and the element at a given place.
func (ls *lists) shortestReader(s, place int32) int32 {
	shortest := int32(none)
	for _, r := range ls.stepsOn(ls.steps[s].key) {
		if ls.steps[r].action == reads && ls.place[r] > max(ls.place[s], place) &&
			(shortest == none || ls.place[r] < ls.place[shortest]) {
			shortest = r
		}
	}
	if shortest == none {
		return none
	}
	return ls.steps[shortest].txn
}

func (ls *lists) commitWitness(t int32) []int32 {
	for s := ls.firstStep[t]; s < ls.firstStep[t+1] && !ls.ok(t); s++ {
		if l := &ls.keys[ls.steps[s].key]; ls.steps[s].action != reads && ls.place[s] != unseen && len(l.order) > 0 {
			return []int32{ls.shortestReader(s, none)}
		}
	}
	return nil
}

// shortenCycle replaces parts of a cycle by single edges, as long as the cycle keeps its name.
func shortenCycle(e evidence, hops []hop, kinds kindSet) []hop {
	const most = 128 // longer cycles are not worth the effort
	for again := len(hops) <= most; again && len(hops) > 2; {
		hops, again = shortcut(e, hops, kinds)
	}
	return hops
}

func shortcut(e evidence, hops []hop, kinds kindSet) ([]hop, bool) {
	n, old := len(hops), severity(hops)
	for skip := n - 1; skip > 1; skip-- {
		for i := range hops {
			j := (i + skip) % n
			for _, l := range e.links(hops[i].from, hops[j].from) {
				if !kinds.has(l.kind) {
					continue
				}
				shorter := []hop{{hops[i].from, l.kind}}
				for at := j; at != i; at = (at + 1) % n {
					shorter = append(shorter, hops[at])
				}
				if severity(shorter) == old {
					return shorter, true
				}
			}
		}
	}
	return hops, false
}

// explain finds a link for each edge of a cycle. If several links have the right kind, it prefers
// the one with the fewest witnesses.
func explain(e evidence, hops []hop) []link {
	var all []link
	for i, h := range hops {
		next := hops[(i+1)%len(hops)].from
		best, needs := link{h.kind, h.from, next, none, none, none}, math.MaxInt
		for _, l := range e.links(h.from, next) {
			if l.kind != h.kind {
				continue
			}
			if n := len(e.witnesses(l)); n < needs {
				best, needs = l, n
			}
		}
		all = append(all, best)
	}
	return all
}
