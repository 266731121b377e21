package txn

import (
	"schism/checker"
	"schism/history"
)

// edge is an edge before the graph is built.
type edge struct {
	from int32
	to   uint32 // encoded as in graph
}

// listEdges finds the dependencies between the transactions on each list, one list at a time.
type listEdges struct {
	*lists
	edges         []edge
	findings      findings
	unread        []int32 // committed transactions with appends that no read shows
	isUnread      map[int32]bool
	latestReaders []int32 // transactions that read the longest list
	firstUpdate   []int32 // by length: the first read of such a list whose transaction appended, plus one
}

func (d *listEdges) addEdge(from, to int32, k kind) {
	d.edges = append(d.edges, newEdge(from, to, k))
}

// addKey adds Adya's dependencies on one key, if its version order is known: ww to the next append
// in the order, wr from the last append that a read shows, rw to the first append that it does not
// show.
//
// Some appends took effect, but no read shows them. They come after all that the reads show, in any
// order among themselves. So there is a ww edge to them from the last append that was read, and an
// rw edge from every reader of the longest list.
func (d *listEdges) addKey(k int32) {
	l := &d.keys[k]
	if l.undecided != "" || l.contradictory {
		return
	}
	var found keyFindings
	d.latestReaders, d.unread = d.latestReaders[:0], d.unread[:0]
	clear(d.isUnread)
	d.firstUpdate = append(d.firstUpdate[:0], make([]int32, len(l.order)+1)...)
	last := int32(none)
	for _, s := range l.order {
		t := d.steps[s].txn
		if last != none && last != t {
			d.addEdge(last, t, ww)
		}
		last = t
	}
	all := d.stepsOn(k)
	for from, to := 0, 0; from < len(all); from = to {
		t := d.steps[all[from]].txn
		for to = from + 1; to < len(all) && d.steps[all[to]].txn == t; to++ {
		}
		if d.committed[t] {
			d.addTransaction(l, t, all[from:to], &found)
		}
	}
	for _, t := range d.unread {
		if last != none && last != t {
			d.addEdge(last, t, ww)
		}
	}
	if d.level.Forbidden(checker.GSingle) {
		d.addUnreadAppends(k)
	}
	d.findings.addKey(found)
}

// addTransaction adds the edges of one transaction on one key.
func (d *listEdges) addTransaction(l *list, t int32, steps []int32, found *keyFindings) {
	own, first := int32(none), int32(none) // the last append so far, and the first read before any append
	done, shown := 0, int32(none)          // the number of appends so far, and the length of the last read
	for _, s := range steps {
		if d.steps[s].action != reads {
			own, done = s, done+1
			if d.place[s] == unseen && !d.isUnread[t] {
				d.isUnread[t] = true
				d.unread = append(d.unread, t)
			}
			if done == 1 && first != none {
				d.addUpdate(first, found)
			}
			continue
		}
		if how := d.contradiction(steps, s, own, first, done); how != noDetail {
			found.add(finding{name: checker.Internal, key: d.steps[s].key, focus: s, other: first, detail: how})
		}
		if done > 0 {
			continue
		}
		if first == none {
			first = s
		}
		if n := d.place[s]; n != shown {
			shown = n
			d.addRead(l, t, s, found)
		}
	}
}

// contradiction says how a read contradicts its own transaction. A transaction sees the elements
// that it has appended so far, at the end of the list, and none that it appends later. Before them
// it sees the same elements as in its first read.
func (d *listEdges) contradiction(steps []int32, s, own, first int32, done int) detail {
	n, seen, oldest := d.place[s], 0, int32(none)
	for _, a := range steps {
		if d.steps[a].action != reads && d.place[a] != unseen && d.place[a] < n {
			seen++
			if oldest == none {
				oldest = d.place[a]
			}
		}
	}
	repeatable := first != none && d.level.Forbidden(checker.GSingle)
	switch {
	case seen < done:
		return ownWriteMissing
	case seen > done:
		return ownWriteTooEarly
	case done > 0 && d.place[own] != n-1:
		return ownWriteNotLast
	case repeatable && done == 0 && n != d.place[first], repeatable && done > 0 && oldest != d.place[first]:
		return readsDiffer
	}
	return noDetail
}

// addRead adds the edges of one read of other transactions' appends.
func (d *listEdges) addRead(l *list, t, s int32, found *keyFindings) {
	n := int(d.place[s])
	if n > 0 {
		w := l.order[n-1]
		if d.intermediate[w] && d.steps[w].txn != t && d.level.Forbidden(checker.G1b) {
			found.add(finding{name: checker.G1b, key: d.steps[s].key, focus: s, other: w})
		}
		if from := d.steps[w].txn; from != t && d.level.Forbidden(checker.G1c) {
			d.addEdge(from, t, wr)
		}
	}
	switch {
	case !d.level.Forbidden(checker.GSingle):
	case n == len(l.order):
		d.latestReaders = append(d.latestReaders, t)
	case d.steps[l.order[n]].txn != t:
		d.addEdge(t, d.steps[l.order[n]].txn, rw)
	}
}

// addUpdate records that a transaction read a version and appended to it. If two transactions did
// this with the same version, one update is lost.
func (d *listEdges) addUpdate(first int32, found *keyFindings) {
	if !d.level.Forbidden(checker.LostUpdate) {
		return
	}
	by := &d.firstUpdate[d.place[first]]
	if *by == 0 {
		*by = first + 1
		return
	}
	found.add(finding{name: checker.LostUpdate, key: d.steps[first].key, focus: first, other: *by - 1})
}

// addUnreadAppends adds rw from every reader of the longest list to every transaction with an
// append that the list does not show. An auxiliary node for the key keeps the number of edges
// linear. Transactions that are both a reader and a writer do not use this node, because they would
// come after themselves. Two of them are a lost update already, so the first two are enough.
func (d *listEdges) addUnreadAppends(k int32) {
	if len(d.unread) == 0 {
		return
	}
	auxiliary, used, both := int32(len(d.ops))+k, false, 0
	for _, t := range d.latestReaders {
		if !d.isUnread[t] {
			d.addEdge(t, auxiliary, rw)
			used = true
			continue
		}
		both++
		if both > 2 {
			continue
		}
		for _, w := range d.unread {
			if w != t {
				d.addEdge(t, w, rw)
			}
		}
	}
	for _, w := range d.unread {
		if used {
			d.addEdge(auxiliary, w, via)
		}
	}
}

// sessionEdges returns the order of each client's transactions. A transaction without an answer may
// take effect at any later time.
func sessionEdges(r *record, committed []bool) []edge {
	var all []edge
	last := make(map[history.Process]int32)
	for t := range committed {
		if !committed[t] {
			continue
		}
		o := &r.ops[t]
		if before, known := last[o.Process]; known && r.ops[before].Return < o.Call {
			all = append(all, newEdge(before, int32(t), session))
		}
		if r.ok(int32(t)) {
			last[o.Process] = int32(t)
		}
	}
	return all
}
