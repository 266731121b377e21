package txn

// If a transaction read writes of two others, this shows the order of their writes to a third
// register. Call the reader R:
//
//   - R saw a write of W. It also read V's version of a register that W wrote too. Then V's version
//     is the later one (ww), else R would have seen W's.
//   - R saw a write of V, and wrote a register that V wrote too. Then R's write is the later one,
//     so all readers of V's version missed it (rw).
//
// Both hold in every order of the versions, wherever G-single is forbidden.

// writeOrder says that one transaction wrote a register before another.
type writeOrder struct{ key, before, after int32 }

// inferWriteOrders applies both rules to each transaction. The first rule gives an edge, the second
// one an edge from every reader.
func (rs *registers) inferWriteOrders() (edges []edge, orders map[int32][]writeOrder) {
	spans := rs.spans(len(rs.ops), 1024)
	parts, found := make([][]edge, len(spans)), make([][]writeOrder, len(spans))
	rs.eachSpan(spans, func(s span) {
		for t := int32(s.from); t < int32(s.to); t++ {
			if rs.ok(t) {
				parts[s.number], found[s.number] = rs.inferFrom(t, parts[s.number], found[s.number])
			}
		}
	})
	orders = make(map[int32][]writeOrder)
	for i := range spans {
		edges = append(edges, parts[i]...)
		for _, o := range found[i] {
			orders[o.key] = append(orders[o.key], o)
		}
	}
	return edges, orders
}

func (rs *registers) inferFrom(t int32, edges []edge, orders []writeOrder) ([]edge, []writeOrder) {
	for a := rs.firstStep[t]; a < rs.firstStep[t+1]; a++ {
		if rs.steps[a].action != reads || rs.recurs[rs.steps[a].key] || !rs.isExternal(a) || rs.version(a) == none {
			continue
		}
		w := rs.version(a)
		for b := rs.firstStep[t]; b < rs.firstStep[t+1]; b++ {
			k := rs.steps[b].key
			if k == rs.steps[a].key || rs.recurs[k] || !rs.writesTo(w, k) {
				continue
			}
			switch {
			case rs.steps[b].action != reads:
				orders = append(orders, writeOrder{k, w, t})
			case rs.isExternal(b) && rs.version(b) != none && rs.version(b) != w:
				edges = append(edges, newEdge(w, rs.version(b), ww))
			}
		}
	}
	return edges, orders
}

func (rs *registers) writesTo(t, k int32) bool {
	for s := rs.firstStep[t]; s < rs.firstStep[t+1]; s++ {
		if rs.steps[s].key == k && rs.steps[s].action != reads {
			return true
		}
	}
	return false
}
