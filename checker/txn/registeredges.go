package txn

import (
	"slices"

	"schism/checker"
)

// registerEdges finds the dependencies between the transactions on each register, one register at a
// time.
type registerEdges struct {
	*registers
	edges         []edge
	findings      findings
	writers       []int32           // committed transactions that wrote the register
	externalReads []int32           // reads of committed writes by other transactions
	readers       map[int32][]int32 // by version, which is the transaction that wrote it, or none
	successor     map[int32]int32   // by version: a transaction that read it and wrote the next one
	acknowledged  []int32           // the acknowledged writers, in the order of their answers
	secondary     []edge            // edges that count only if there is no cycle without them
}

func newRegisterEdges(rs *registers) *registerEdges {
	return &registerEdges{registers: rs, readers: make(map[int32][]int32), successor: make(map[int32]int32)}
}

func (f *registerEdges) addEdge(from, to int32, k kind) {
	if from != to {
		f.edges = append(f.edges, newEdge(from, to, k))
	}
}

// collectSteps groups the steps on one register.
func (f *registerEdges) collectSteps(k int32) {
	f.writers, f.externalReads = f.writers[:0], f.externalReads[:0]
	clear(f.readers)
	clear(f.successor)
	for _, s := range f.stepsOn(k) {
		t := f.steps[s].txn
		switch {
		case !f.committed[t]:
		case f.steps[s].action != reads:
			if !f.intermediate[s] {
				f.writers = append(f.writers, t)
			}
		case f.ok(t) && f.isExternal(s):
			f.externalReads = append(f.externalReads, s)
		}
	}
}

// isExternal reports whether a read shows a committed write of another transaction, or the initial
// value.
func (rs *registers) isExternal(s int32) bool {
	from := rs.source[s]
	if from == unwritten || !rs.precedesOwnWrites(s) {
		return false
	}
	return from == initial || rs.committed[rs.steps[from].txn] && rs.steps[from].txn != rs.steps[s].txn
}

// version returns the transaction whose write an external read shows, or none for the initial
// value.
func (rs *registers) version(s int32) int32 {
	if from := rs.source[s]; from != initial {
		return rs.steps[from].txn
	}
	return none
}

// addKey adds the dependencies on one register that are certain. The reads show wr. If a
// transaction read a version and wrote the register, and the level forbids lost updates, then its
// write is the next version. So there is rw to it from all other readers of the version; ww would
// only repeat wr. All readers of the initial value come before every write.
func (f *registerEdges) addKey(k int32, orders []writeOrder) {
	if f.recurs[k] || !f.level.Forbidden(checker.G1c) {
		return
	}
	f.collectSteps(k)
	for _, s := range f.externalReads {
		if v := f.version(s); v != none {
			f.addEdge(v, f.steps[s].txn, wr)
		}
	}
	f.groupReaders()
	if !f.level.Forbidden(checker.GSingle) {
		return
	}
	f.addUpdates(k)
	f.addInitialReads(k)
	for _, o := range orders {
		for _, r := range f.readers[o.before] {
			f.addEdge(r, o.after, rw)
		}
	}
	switch f.level.Order {
	case RealTime:
		f.addRealTime()
	case SessionOrder:
		f.addSessions()
	}
}

// groupReaders finds the readers of each version.
func (f *registerEdges) groupReaders() {
	for _, s := range f.externalReads {
		t, v := f.steps[s].txn, f.version(s)
		if known := f.readers[v]; len(known) == 0 || known[len(known)-1] != t {
			f.readers[v] = append(known, t)
		}
	}
}

// addUpdates finds the transactions that read a version and wrote the next one.
func (f *registerEdges) addUpdates(k int32) {
	var found keyFindings
	for _, s := range f.externalReads {
		t, v := f.steps[s].txn, f.version(s)
		if !f.isWriter(t) || v != none && f.intermediate[f.source[s]] { // such a value is no version
			continue
		}
		other, known := f.successor[v]
		if !known {
			f.successor[v] = t
		} else if other != t && len(found) == 0 {
			found.add(finding{name: checker.LostUpdate, key: k, focus: s, other: f.findRead(other, f.source[s])})
		}
	}
	f.findings.addKey(found)
	for _, v := range f.writers { // addInitialReads covers the initial value
		t, known := f.successor[v]
		if !known {
			continue
		}
		for _, r := range f.readers[v] {
			f.addEdge(r, t, rw)
		}
	}
}

// isWriter reports whether a transaction is one of the writers. They are sorted by their calls.
func (f *registerEdges) isWriter(t int32) bool {
	_, is := slices.BinarySearch(f.writers, t)
	return is
}

// findRead returns the read by which a transaction saw a write.
func (f *registerEdges) findRead(t, source int32) int32 {
	at := slices.IndexFunc(f.externalReads, func(s int32) bool { return f.steps[s].txn == t && f.source[s] == source })
	return f.externalReads[at]
}

// addInitialReads adds rw from every reader of the initial value to every writer, through an
// auxiliary node. Transactions that are both a reader and a writer do not use this node. Two of
// them are a lost update already, so the first two are enough.
func (f *registerEdges) addInitialReads(k int32) {
	auxiliary, used, both := int32(len(f.ops))+k, false, 0
	for _, t := range f.readers[none] {
		if !f.isWriter(t) {
			f.addEdge(t, auxiliary, rw)
			used = true
			continue
		}
		both++
		if both > 2 {
			continue
		}
		for _, w := range f.writers {
			f.addEdge(t, w, rw)
			if t != w {
				f.secondary = append(f.secondary, newEdge(t, w, ww))
			}
		}
	}
	for _, w := range f.writers {
		if used {
			f.addEdge(auxiliary, w, via)
		}
	}
}
