package register

import (
	"slices"

	"schism/checker"
)

// refute searches a key that zones cannot decide for an answer that is wrong in every order: a
// value that no client had asked to write by then, a cas that failed although it found the value
// that it expected, or what tooFewWrites finds.
//
// Theorem: if an operation sees a value other than the initial one, another operation has written
// this value first. That one was called before the answer arrived, and it did not fail. It is not a
// cas from a value to the same value, because the value was there before such a cas.
//
// The check is incomplete: a value that was written in time may still fit no order.
func (k *key) refute() *conflict {
	first := k.firstWriters()
	for i := range k.ops {
		o := &k.ops[i]
		v, ok := o.shows()
		switch at := int32(i); {
		case !ok || o.unknown():
		case o.kind == mismatch && o.from == o.to:
			return &conflict{kind: casContradictsItself, focus: at, with: none, ops: []int32{at}}
		case v == initial:
		case first[v] == none:
			return &conflict{kind: neverWritten, focus: at, with: none, ops: k.withSameValueCAS(at)}
		case k.ops[first[v]].call > o.ret:
			return &conflict{kind: endedTooEarly, focus: at, with: first[v],
				ops: sorted(append(k.withSameValueCAS(at), first[v]))}
		}
	}
	return k.tooFewWrites()
}

// firstWriters returns, by value, the first operation that may have created it, or none.
func (k *key) firstWriters() []int32 {
	first := slices.Repeat([]int32{none}, k.values)
	for i := range k.ops {
		if o := &k.ops[i]; o.createsValue() && first[o.to] == none {
			first[o.to] = int32(i)
		}
	}
	return first
}

// createsValue reports whether the operation writes a value that need not be there already.
func (o *op) createsValue() bool { return o.kind == write || o.kind == cas && o.from != o.to }

// sameValueCAS returns the cas from v to v that were called before an event.
func (k *key) sameValueCAS(v int32, by int64) (ats []int32) {
	for i := range k.ops {
		if o := &k.ops[i]; o.writes() && o.to == v && !o.createsValue() && o.call < by {
			ats = append(ats, int32(i))
		}
	}
	return ats
}

// withSameValueCAS returns an operation, and the cas that may seem to have written the value that
// it saw.
func (k *key) withSameValueCAS(at int32) []int32 {
	v, _ := k.ops[at].shows()
	return sorted(append(k.sameValueCAS(v, k.ops[at].ret), at))
}

// refuted reports whether an answer is certainly wrong.
func (j *judgement) refuted() bool {
	j.conflict = j.key.refute()
	if j.conflict != nil {
		j.Verdict = checker.Invalid
	}
	return j.conflict != nil
}
