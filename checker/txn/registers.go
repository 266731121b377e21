package txn

import (
	"bytes"
	"maps"
	"slices"

	"schism/checker"
	"schism/history"
)

// registers is a history of transactions on registers. If all values that are written to a register
// differ, each read shows which write it saw. The order of the writes is unknown.
type registers struct {
	*record
	level Level
	// source has, for each read, the step that wrote its value.
	source []int32
	// candidates has, for each read of a register to which a value was written twice, all steps that
	// may have written what it shows. It may include initial.
	candidates   map[int32][]int32
	intermediate []bool // by step: its transaction writes the same register again
	committed    []bool // by transaction: its writes took effect
	recurs       []bool // by key: a value was written twice, or is also the initial value
}

// Special values of source.
const (
	initial   = none     // the value from before all writes
	unwritten = none - 1 // a value that no transaction can have written
)

// sourceFinder finds the source of each read, one register at a time.
type sourceFinder struct {
	*registers
	table        table
	initialValue history.Value // the value of the register before any write
	written      []int32       // the steps on the key that write
	findings     findings
	seen         []int32
	candidates   map[int32][]int32
	recurring    map[string]*recurringValue
}

// newRegisters finds the source of each read, and the anomalies that a single read shows.
func newRegisters(r *record, level Level) (*registers, findings) {
	rs := &registers{
		record: r, level: level, source: make([]int32, len(r.steps)), candidates: make(map[int32][]int32),
		intermediate: make([]bool, len(r.steps)), committed: make([]bool, len(r.ops)), recurs: make([]bool, len(r.keys)),
	}
	spans := r.spans(len(r.keys), 1)
	finders := make([]sourceFinder, len(spans))
	r.eachSpan(spans, func(s span) {
		one := sourceFinder{registers: rs, table: *newTable(r), candidates: make(map[int32][]int32)}
		for k := s.from; k < s.to; k++ {
			one.addKey(int32(k))
		}
		finders[s.number] = one
	})
	var all findings
	for t := range rs.committed {
		rs.committed[t] = r.ok(int32(t))
	}
	for i := range finders {
		for _, t := range finders[i].seen {
			rs.committed[t] = true
		}
		all.merge(&finders[i].findings)
		maps.Copy(rs.candidates, finders[i].candidates)
	}
	return rs, all
}

func (r *sourceFinder) addKey(k int32) {
	all := r.stepsOn(k)
	r.initialValue = r.initial.Of(r.keys[k])
	r.written = slices.DeleteFunc(append(r.written[:0], all...), func(s int32) bool { return r.steps[s].action == reads })
	duplicate := r.table.fill(r.written, r.intermediate)
	failed := func(s int32) bool { return r.op(s).Outcome == history.Fail }
	initialWriter := r.table.writerOf(r.initialValue)
	if duplicate != nil || initialWriter != none && !failed(initialWriter) ||
		!r.level.Forbidden(checker.G1a) && slices.ContainsFunc(r.written, failed) { // reads may show failed writes too
		r.recurs[k] = true
		r.sortByValue()
	}
	var found keyFindings
	for from, to := 0, 0; from < len(all); from = to {
		t := r.steps[all[from]].txn
		for to = from + 1; to < len(all) && r.steps[all[to]].txn == t; to++ {
		}
		switch {
		case !r.ok(t):
		case r.recurs[k]:
			r.checkRecurring(k, all[from:to], &found)
		default:
			r.checkTransaction(k, t, all[from:to], &found)
		}
	}
	r.findings.addKey(found)
}

// checkTransaction finds the source of each read of one transaction. After its own write, a
// transaction must read its own value. Before that, it must always read the same write of another
// transaction.
func (r *sourceFinder) checkTransaction(k, t int32, steps []int32, found *keyFindings) {
	own, first := int32(none), int32(none) // the last write so far, and the first read before any write
	for _, s := range steps {
		if r.steps[s].action != reads {
			own = s
			continue
		}
		r.source[s] = r.findSource(s)
		from := r.source[s]
		if from == unwritten {
			found.add(finding{name: checker.DirtyRead, key: k, focus: s, other: none})
			continue
		}
		switch {
		case own != none && from != own:
			found.add(finding{name: checker.Internal, key: k, focus: s, other: own, detail: ownWriteMissing})
			continue
		case own != none:
			continue
		case from != initial && r.steps[from].txn == t:
			found.add(finding{name: checker.Internal, key: k, focus: s, other: from, detail: ownWriteTooEarly})
			continue
		case first != none && from != r.source[first] && r.level.Forbidden(checker.GSingle):
			found.add(finding{name: checker.Internal, key: k, focus: s, other: first, detail: readsDiffer})
		}
		if first == none {
			first = s
		}
		r.checkSource(k, s, found)
	}
}

// findSource returns the write that a read shows.
func (r *sourceFinder) findSource(s int32) int32 {
	v := r.value(s)
	if bytes.Equal(v, r.initialValue) {
		return initial
	}
	if from := r.table.writerOf(v); from != none {
		return from
	}
	return unwritten
}

// checkSource judges a read of another transaction's write.
func (r *sourceFinder) checkSource(k, s int32, found *keyFindings) {
	from := r.source[s]
	if from == initial {
		return
	}
	if r.intermediate[from] && r.level.Forbidden(checker.G1b) {
		found.add(finding{name: checker.G1b, key: k, focus: s, other: from})
	}
	switch writer := r.steps[from].txn; {
	case !r.level.Forbidden(checker.G1a) || r.ok(writer):
	case r.ops[writer].Outcome == history.Fail:
		found.add(finding{name: checker.G1a, key: k, focus: s, other: from})
	default:
		r.seen = append(r.seen, writer)
	}
}
