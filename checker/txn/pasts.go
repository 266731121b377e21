package txn

import "sort"

// past is a set of transactions that has the first ones of each client: a vector clock. A client
// that times out goes on as a new one, so there may be thousands of clients, of which two pasts
// differ in a few. A past is therefore a tree, and shares most of its nodes with others. It is the
// number of its root. The zero value is empty.
type past int32

// pastNode has the numbers of its children. A leaf has a count for each of its clients.
type pastNode [1 << childBits]int32

const (
	childBits = 4
	childMask = 1<<childBits - 1
	blockSize = 256
)

// position identifies a transaction as the nth of a client, from 1 on.
type position struct{ client, nth int32 }

// pasts holds the nodes of all pasts.
type pasts struct {
	blocks []*[blockSize]pastNode
	nodes  int32
	frozen int32 // nodes below this number never change, the others belong to the past that is being built
	top    int   // client>>top is the child of the root that leads to a client
}

func newPasts(clients int) *pasts {
	p := &pasts{blocks: []*[blockSize]pastNode{{}}, nodes: 1, frozen: 1}
	for clients>>p.top > len(pastNode{})-1 {
		p.top += childBits
	}
	return p
}

func (p *pasts) node(n int32) *pastNode { return &p.blocks[n/blockSize][n%blockSize] }

// bytes returns the memory that the pasts use.
func (p *pasts) bytes() uint64 { return uint64(p.nodes) * 4 << childBits }

// freeze ends the building of a past. Until then, with may change it in place.
func (p *pasts) freeze() { p.frozen = p.nodes }

// below returns the entry of a past that leads to a client: a count if shift is 0, else a node.
// Above the top, that is the root.
func (p *pasts) below(a past, client int32, shift int) int32 {
	n := int32(a)
	for at := p.top; at >= shift; at -= childBits {
		n = p.node(n)[client>>at&childMask]
	}
	return n
}

// has reports whether a past has a transaction.
func (p *pasts) has(a past, t position) bool { return p.below(a, t.client, 0) >= t.nth }

// with returns a past that has a, the transaction t, and its past b, which must be frozen.
func (p *pasts) with(a past, t position, b past) past {
	if p.has(a, t) {
		return a
	}
	return past(p.add(p.union(int32(a), int32(b), p.top), t, p.top))
}

func (p *pasts) add(n int32, t position, shift int) int32 {
	node := *p.node(n)
	if child := &node[t.client>>shift&childMask]; shift == 0 {
		*child = t.nth
	} else {
		*child = p.add(*child, t, shift-childBits)
	}
	return p.change(n, &node)
}

// union prefers the older of two equal nodes, so that all pasts come to share it.
func (p *pasts) union(a, b int32, shift int) int32 {
	if a == b || a == 0 || b == 0 {
		return max(a, b)
	}
	node, other := *p.node(a), p.node(b)
	for i := range node {
		if shift == 0 {
			node[i] = max(node[i], other[i])
		} else {
			node[i] = p.union(node[i], other[i], shift-childBits)
		}
	}
	if node == *other && (b < a || node != *p.node(a)) {
		return b
	}
	return p.change(a, &node)
}

// change returns the number of a node with the new content: n itself, if that is possible.
func (p *pasts) change(n int32, to *pastNode) int32 {
	if *p.node(n) == *to {
		return n
	}
	if n < p.frozen {
		if n = p.nodes; n%blockSize == 0 {
			p.blocks = append(p.blocks, new([blockSize]pastNode))
		}
		p.nodes++
	}
	*p.node(n) = *to
	return n
}

// news finds the transactions of a past that some other pasts lack, without looking at the nodes
// that they share.
type news struct {
	*pasts
	known []past
	found func(position) // it may add to known
}

// search looks for the given transactions, which are sorted, in node n, whose clients begin with
// first. Of each client it finds the last one in the node, unless a known past has it. It begins
// with the newest client.
func (s *news) search(n, first int32, shift int, among []position) {
	node, merged := s.node(n), 0
	var known pastNode // the greatest counts of the known pasts, or the children that they share
	for i := int32(childMask); i >= 0 && len(among) > 0; i-- {
		for ; merged < len(s.known); merged++ {
			for j, entry := range s.node(s.below(s.known[merged], first, shift+childBits)) {
				if shift == 0 || entry == node[j] {
					known[j] = max(known[j], entry)
				}
			}
		}
		if node[i] <= known[i] {
			continue
		}
		client := first + i<<shift
		from := sort.Search(len(among), func(j int) bool { return among[j].client >= client })
		its := among[from:]
		among = among[:from]
		if shift > 0 {
			s.search(node[i], client, shift-childBits, its)
			continue
		}
		last := sort.Search(len(its), func(j int) bool { return its[j].client > client || its[j].nth > node[i] }) - 1
		if last >= 0 && its[last].nth > known[i] {
			s.found(its[last])
		}
	}
}
