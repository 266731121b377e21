package txn

import (
	"slices"
	"sort"
)

// extractor extracts parts of a graph. Each becomes a graph of its own.
type extractor struct {
	*graph
	local []int32 // by node: its number in the new graph, plus one
}

// extract returns the graph of some nodes and the edges between them.
func (c *extractor) extract(nodes []int32) *graph {
	slices.Sort(nodes)
	part := &graph{original: nodes, txns: sort.Search(len(nodes), func(i int) bool { return int(nodes[i]) >= c.txns })}
	for i, v := range nodes {
		c.local[v] = int32(i) + 1
	}
	part.first = make([]uint32, 1, len(nodes)+1)
	for _, v := range nodes {
		for _, e := range c.edges(v) {
			if to, k := target(e); c.local[to] != 0 {
				part.out = append(part.out, uint32(c.local[to]-1)<<kindBits|uint32(k))
			}
		}
		part.first = append(part.first, uint32(len(part.out)))
	}
	for _, v := range nodes {
		c.local[v] = 0
	}
	if c.after == nil {
		return part
	}
	part.after = make([]int32, part.txns)
	for i, v := range nodes[:part.txns] {
		at, _ := slices.BinarySearch(nodes[:part.txns], c.after[v])
		part.after[i] = int32(at)
	}
	return part
}

// cyclicParts returns the strongly connected components of a graph, along some kinds of edges.
// Components of a single node are left out.
func cyclicParts(g *graph, kinds kindSet) []*graph {
	var all []*graph
	var c *extractor
	s := tarjan{graph: g, kinds: kinds}
	s.components(func(found []int32) bool {
		if c == nil {
			c = &extractor{graph: g, local: make([]int32, g.nodes())}
		}
		var nodes []int32
		for _, x := range found {
			if v, _ := s.graphNode(x); v != none {
				nodes = append(nodes, v)
			}
		}
		all = append(all, c.extract(nodes))
		return true
	})
	slices.SortFunc(all, func(a, b *graph) int { return int(a.original[0] - b.original[0]) })
	return all
}

// nodesOnCycle returns the nodes of one component with a cycle, or nothing if the graph has no
// cycle. With nonadjacent, it considers only cycles without two rw in a row, and returns nodes that
// such a cycle leaves by another edge than rw.
func nodesOnCycle(g *graph, kinds kindSet, nonadjacent bool) []int32 {
	var nodes, byRW []int32
	s := tarjan{graph: g, kinds: kinds, nonadjacent: nonadjacent}
	s.components(func(found []int32) bool {
		for _, x := range found {
			v, reached := s.graphNode(x)
			if v == none || int(v) >= g.txns {
				continue
			}
			nodes = append(nodes, v)
			if reached {
				byRW = append(byRW, v)
			}
		}
		return len(nodes) == 0
	})
	if len(byRW) > 0 {
		nodes = byRW // the cycle leaves these by another edge than rw; the other nodes may not have such an edge
	}
	slices.Sort(nodes)
	return nodes
}
