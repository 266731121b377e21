package session

import "slices"

// order is a growing set of statements "a is older than b" without a contradiction. It is an
// acyclic graph, kept in a topological order.
//
// Source: Pearce and Kelly, A dynamic topological sort algorithm for directed acyclic graphs (ACM
// JEA 11, 2006). The cost of a statement depends on the number of versions between its two ends in
// the current order. Versions appear nearly in order, so this number is small.
type order struct {
	newer, older [][]edge // by version
	rank         []int32  // by version: its position in the topological order
}

// edge is one end of a statement, with the operations that prove it.
type edge struct {
	version int32
	by      *witness
}

// grow raises the number of versions. New ones go behind all others.
func (o *order) grow(versions int) {
	for v := len(o.rank); v < versions; v++ {
		o.rank = append(o.rank, int32(v))
		o.newer, o.older = append(o.newer, nil), append(o.older, nil)
	}
}

// add states that a is older than b. If that contradicts earlier statements, add does not keep it.
// Then it returns the shortest proof that b is older than a: a path from b to a.
func (o *order) add(a, b int32, by *witness) (path []edge, contradicts bool) {
	if a == b {
		return nil, true
	}
	if o.rank[a] > o.rank[b] {
		after, cycle := o.reach(b, a)
		if cycle {
			return o.path(b, a), true
		}
		o.move(o.ancestors(a, b), after)
	}
	o.newer[a] = append(o.newer[a], edge{b, by})
	o.older[b] = append(o.older[b], edge{a, by})
	return nil, false
}

// isOlder reports whether the statements say that a is older than b.
func (o *order) isOlder(a, b int32) bool {
	_, reached := o.reach(a, b)
	return reached
}

// reach returns all versions that are newer than from, and from itself, if they are placed before
// to. cycle says that to is newer than from.
func (o *order) reach(from, to int32) (found []int32, cycle bool) {
	found = []int32{from}
	seen := map[int32]bool{from: true}
	for i := 0; i < len(found); i++ {
		for _, e := range o.newer[found[i]] {
			if e.version == to {
				return nil, true
			}
			if o.rank[e.version] < o.rank[to] && !seen[e.version] {
				seen[e.version] = true
				found = append(found, e.version)
			}
		}
	}
	return found, false
}

// ancestors returns all versions that are older than a, and a itself, if they are placed behind b.
func (o *order) ancestors(a, b int32) []int32 {
	found := []int32{a}
	seen := map[int32]bool{a: true}
	for i := 0; i < len(found); i++ {
		for _, e := range o.older[found[i]] {
			if o.rank[e.version] > o.rank[b] && !seen[e.version] {
				seen[e.version] = true
				found = append(found, e.version)
			}
		}
	}
	return found
}

// move redistributes the positions of both sets: the versions in before get the lower ones.
func (o *order) move(before, after []int32) {
	byRank := func(a, b int32) int { return int(o.rank[a]) - int(o.rank[b]) }
	slices.SortFunc(before, byRank)
	slices.SortFunc(after, byRank)
	all := slices.Concat(before, after)
	places := make([]int32, len(all))
	for i, v := range all {
		places[i] = o.rank[v]
	}
	slices.Sort(places)
	for i, v := range all {
		o.rank[v] = places[i]
	}
}

// path returns a shortest path from a version to a newer one.
func (o *order) path(from, to int32) []edge {
	type step struct {
		edge
		back int // index of the step before
	}
	steps := []step{{version: from, back: -1}}
	seen := map[int32]bool{from: true}
	for i := 0; i < len(steps); i++ {
		for _, e := range o.newer[steps[i].version] {
			if seen[e.version] || o.rank[e.version] > o.rank[to] {
				continue
			}
			seen[e.version] = true
			steps = append(steps, step{e, i})
			if e.version == to {
				var path []edge
				for at := len(steps) - 1; at > 0; at = steps[at].back {
					path = append(path, steps[at].edge)
				}
				slices.Reverse(path)
				return path
			}
		}
	}
	return nil
}
