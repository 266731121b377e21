package txn

import "schism/history"

// kind is the reason why one transaction comes before another.
type kind uint8

const (
	ww       kind = iota // write dependency: T1 wrote a version, and T2 wrote a later one
	wr                   // read dependency: T2 read what T1 wrote
	rw                   // anti-dependency: T1 read a version, and T2 wrote a later one
	via                  // second half of an edge that leads through an auxiliary node
	session              // T1 was answered before the same client invoked T2
	realTime             // T1 was acknowledged before T2 was invoked
)

const kindBits = 3

// graph is a graph of transactions, in the order of their calls. Auxiliary nodes follow them.
type graph struct {
	txns  int // transactions are nodes 0 to txns-1
	first []uint32
	out   []uint32 // target and kind of each edge; node v has those from first[v] to first[v+1]
	// after has, for each acknowledged transaction, the first one that was invoked after its answer.
	// All later ones follow it in real time too, so these edges are not stored. The value is txns if
	// there is none. after is nil if real time does not count.
	after     []int32
	committed []bool  // transactions that real time leads to; nil means all
	original  []int32 // in a part of a graph, the node's number in the whole graph
}

func (g *graph) nodes() int { return len(g.first) - 1 }

func (g *graph) edges(v int32) []uint32 { return g.out[g.first[v]:g.first[v+1]] }

func target(e uint32) (int32, kind) { return int32(e >> kindBits), kind(e & (1<<kindBits - 1)) }

// originalNode returns the number of a node in the whole graph.
func (g *graph) originalNode(v int32) int32 {
	if g.original == nil {
		return v
	}
	return g.original[v]
}

// newGraph builds a graph from several lists of edges.
func newGraph(txns, nodes int, parts ...[]edge) *graph {
	g := &graph{txns: txns, first: make([]uint32, nodes+2)}
	all := 0
	for _, edges := range parts {
		all += len(edges)
		for _, a := range edges {
			g.first[a.from+2]++
		}
	}
	for v := 2; v < len(g.first); v++ {
		g.first[v] += g.first[v-1]
	}
	g.out = make([]uint32, all)
	for _, edges := range parts {
		for _, a := range edges {
			at := &g.first[a.from+1]
			g.out[*at] = a.to
			*at++
		}
	}
	g.first = g.first[:nodes+1]
	return g
}

// graphOf builds the graph of a record, with an auxiliary node for each key, and with real time if
// the level keeps it.
func (r *record) graphOf(l Level, committed []bool, edges [][]edge) *graph {
	g := newGraph(len(r.ops), len(r.ops)+len(r.keys), edges...)
	if l.Order == RealTime {
		g.after, g.committed = invokedAfter(r), committed
	}
	return g
}

// invokedAfter finds, for each acknowledged transaction, the first one that was invoked after its
// answer. A transaction overlaps with few others, so the search begins close to it.
func invokedAfter(r *record) []int32 {
	n := len(r.ops)
	after := make([]int32, n)
	r.eachSpan(r.spans(n, 1024), func(s span) {
		for t := s.from; t < s.to; t++ {
			o := &r.ops[t]
			if o.Outcome != history.OK {
				after[t] = int32(n)
				continue
			}
			from, width := t+1, 1
			for from+width < n && r.ops[from+width-1].Call < o.Return {
				from, width = from+width, 2*width
			}
			to := min(from+width, n)
			for from < to {
				if middle := (from + to) / 2; r.ops[middle].Call < o.Return {
					from = middle + 1
				} else {
					to = middle
				}
			}
			after[t] = int32(from)
		}
	})
	return after
}
