package txn

import (
	"bytes"
	"slices"

	"schism/checker"
	"schism/history"
)

// possibleSources returns the steps that may have written the value that an external read shows. It
// may include initial.
func (rs *registers) possibleSources(read int32) []int32 {
	if rs.recurs[rs.steps[read].key] {
		return rs.candidates[read]
	}
	return rs.source[read : read+1]
}

// recurringValue is a value of a register to which some value was written twice.
type recurringValue struct {
	writers []int32 // the steps that wrote it
	// visible are the writers that a transaction may read, and initial if that is the same value. It
	// is nil until a transaction read the value.
	visible []int32
}

func (r *sourceFinder) sortByValue() {
	r.recurring = make(map[string]*recurringValue)
	for _, s := range r.written {
		v := r.recurringValue(s)
		v.writers = append(v.writers, s)
	}
}

func (r *sourceFinder) recurringValue(s int32) *recurringValue {
	v := r.recurring[string(r.value(s))]
	if v == nil {
		v = &recurringValue{}
		r.recurring[string(r.value(s))] = v
	}
	return v
}

// checkRecurring judges one transaction on a register to which a value was written twice. It finds
// the possible sources of each read, and the anomalies that are certain whichever source the read
// saw.
func (r *sourceFinder) checkRecurring(k int32, steps []int32, found *keyFindings) {
	own, first := int32(none), int32(none) // the last write so far, and the first read before any write
	for _, s := range steps {
		switch {
		case r.steps[s].action != reads:
			own = s
			continue
		case own != none:
			if !bytes.Equal(r.value(s), r.value(own)) {
				found.add(finding{name: checker.Internal, key: k, focus: s, other: own, detail: ownWriteMissing})
			}
			continue
		case first != none && !bytes.Equal(r.value(s), r.value(first)) && r.level.Forbidden(checker.GSingle):
			found.add(finding{name: checker.Internal, key: k, focus: s, other: first, detail: readsDiffer})
		}
		if first == none {
			first = s
		}
		r.candidates[s] = r.findCandidates(s)
		if len(r.candidates[s]) == 0 {
			found.add(r.explainUnwritten(s))
		}
	}
}

// findCandidates returns the steps that may have written the value that a read shows. Reads of the
// same value share them, because there can be very many. A transaction cannot have read its own
// later write.
func (r *sourceFinder) findCandidates(s int32) []int32 {
	v := r.recurringValue(s)
	if v.visible == nil {
		v.visible = []int32{}
		if bytes.Equal(r.value(s), r.initialValue) {
			v.visible = append(v.visible, initial)
		}
		for _, from := range v.writers {
			if r.refusal(from) != "" {
				continue
			}
			v.visible = append(v.visible, from)
			if r.op(from).Outcome == history.Info && r.level.Forbidden(checker.G1a) {
				r.seen = append(r.seen, r.steps[from].txn)
			}
		}
	}
	if r.writesValue(s) {
		return slices.DeleteFunc(slices.Clone(v.visible),
			func(from int32) bool { return from != initial && r.steps[from].txn == r.steps[s].txn })
	}
	return v.visible
}

// writesValue reports whether the transaction of a read also writes the value that it read.
func (rs *registers) writesValue(read int32) bool {
	t := rs.steps[read].txn
	for s := rs.firstStep[t]; s < rs.firstStep[t+1]; s++ {
		if rs.steps[s].action != reads && rs.steps[s].key == rs.steps[read].key && bytes.Equal(rs.value(s), rs.value(read)) {
			return true
		}
	}
	return false
}

// refusal returns the anomaly if another transaction reads what a step wrote, or nothing if the
// level allows it.
func (r *sourceFinder) refusal(write int32) string {
	switch {
	case r.op(write).Outcome == history.Fail && r.level.Forbidden(checker.G1a):
		return checker.G1a
	case r.intermediate[write] && r.level.Forbidden(checker.G1b):
		return checker.G1b
	}
	return ""
}

// explainUnwritten says why no step can have written the value that a read shows.
func (r *sourceFinder) explainUnwritten(s int32) finding {
	why := finding{name: checker.DirtyRead, key: r.steps[s].key, focus: s, other: none}
	if writers := r.recurringValue(s).writers; len(writers) > 0 {
		why.other = writers[0]
		why.name = r.refusal(why.other)
		if r.steps[why.other].txn == r.steps[s].txn {
			why.name, why.detail = checker.Internal, ownWriteTooEarly
		}
	}
	return why
}
