package txn

import "slices"

// antiDependencies says how many rw a cycle may have.
type antiDependencies uint8

const (
	noRW          antiDependencies = iota
	oneRW                          // at most one
	nonadjacentRW                  // never two in a row
	anyRW
)

// hop is one edge of a cycle, and the transaction that it leaves.
type hop struct {
	from int32
	kind kind
}

// cycleFinder finds short cycles, breadth first.
type cycleFinder struct {
	*graph
	kinds  kindSet
	rws    antiDependencies
	budget *int // edges that it may still visit

	visited  []int32  // by node and state: the last search that visited it
	cameBy   []origin // by node and state: the previous node on the path
	searches int32
	queue    []int32
	swept    [2]int32 // by state: real time has led to all transactions from this one on
}

type origin struct {
	node int32 // and state
	kind kind
}

func newCycleFinder(g *graph, kinds kindSet, rws antiDependencies, budget *int) *cycleFinder {
	n := 2 * g.nodes()
	return &cycleFinder{
		graph: g, kinds: kinds, rws: rws, budget: budget, visited: make([]int32, n), cameBy: make([]origin, n),
	}
}

// shortest returns the shortest cycle through any of some transactions, within the budget. It
// returns nil if it found none.
func (w *cycleFinder) shortest(starts []int32) []hop {
	const most = 4096
	var best []hop
	stride := max(1, len(starts)/most)
	for i := 0; i < len(starts); i += stride {
		if c := w.shortestThrough(starts[i], len(best)); c != nil {
			best = c
		}
		if len(best) == 2 || *w.budget <= 0 {
			break
		}
	}
	return best
}

// nextState returns the state after an edge, and whether the edge is allowed. The state says
// whether the path has used rw, or whether rw was its last edge.
func (w *cycleFinder) nextState(state int32, k kind) (int32, bool) {
	switch {
	case k == via:
		return state, true
	case !w.kinds.has(k):
		return 0, false
	case w.rws == noRW:
		return 0, k != rw
	case w.rws == anyRW:
		return 0, true
	case k == rw:
		return 1, state == 0
	case w.rws == oneRW:
		return state, true
	}
	return 0, true
}

// shortestThrough returns the shortest cycle through v with fewer edges than shorter. 0 means no
// limit.
func (w *cycleFinder) shortestThrough(v int32, shorter int) []hop {
	start := 2 * v
	if w.rws == nonadjacentRW {
		start++ // as if rw had led here, so that any edge may close the cycle
	}
	w.searches++
	w.swept = [2]int32{int32(w.txns), int32(w.txns)}
	w.queue = append(w.queue[:0], start)
	w.visited[start] = w.searches
	depth, level := 1, 1
	for i := 0; i < len(w.queue) && *w.budget > 0; i++ {
		if i == level {
			depth, level = depth+1, len(w.queue)
		}
		if shorter > 0 && depth >= shorter {
			return nil
		}
		at := w.queue[i]
		for _, e := range w.edges(at / 2) {
			*w.budget--
			to, k := target(e)
			if state, may := w.nextState(at%2, k); may && w.reach(2*to+state, at, k, v) {
				return w.path(start, at, k)
			}
		}
		if w.after == nil || !w.kinds.has(realTime) || int(at/2) >= w.txns {
			continue
		}
		state, _ := w.nextState(at%2, realTime)
		from := w.after[at/2]
		for t := from; t < w.swept[state]; t++ {
			*w.budget--
			if w.reach(2*t+state, at, realTime, v) {
				return w.path(start, at, realTime)
			}
		}
		w.swept[state] = min(w.swept[state], from)
	}
	return nil
}

// reach records that an edge leads from one node to another. It reports whether this closes the
// cycle.
func (w *cycleFinder) reach(to, from int32, k kind, goal int32) bool {
	if to/2 == goal {
		return true
	}
	if w.visited[to] != w.searches {
		w.visited[to] = w.searches
		w.cameBy[to] = origin{from, k}
		w.queue = append(w.queue, to)
	}
	return false
}

// path returns the cycle, in the order of its edges: from start to the node at, and back by an edge
// of kind k.
func (w *cycleFinder) path(start, at int32, k kind) []hop {
	var all []hop
	for {
		if v := at / 2; int(v) < w.txns { // otherwise k is via, and the edge that led here counts
			all = append(all, hop{w.originalNode(v), k})
		}
		if at == start {
			break
		}
		b := w.cameBy[at]
		at, k = b.node, b.kind
	}
	slices.Reverse(all)
	return all
}
