package register

import (
	"cmp"
	"slices"
)

// tooFewWrites looks for a value that came back more often than it can have been written. It needs
// no search, however many writes have no answer.
//
// Theorem: let an operation w leave another value than v in the register, and return before an
// operation r is called that sees v. Then a write of v took effect between the call of w and the
// return of r. If no acknowledged write of v was open in this time, it was a write without an
// answer. Each takes effect once at most. So if n such times do not overlap, n writes of v without
// an answer were called before the last one ended.
//
// The check is incomplete: an open write excuses every time that it overlaps.
//
// Examples: write 1, then a read of nil. One write of 1 without an answer, and then read 1, write
// 2, read 1, write 2, read 1.
func (k *key) tooFewWrites() *conflict {
	type supply struct {
		openUntil int64   // the last return of the acknowledged writes that were called so far
		spare     int     // writes without an answer that were called so far
		pairs     []int32 // w and r of each time that needs one of them
		end       int64   // of the last of these times
	}
	values := make([]supply, k.values)
	other := make([]int32, len(k.ops)) // r → w
	past := lastTwo{key: k, last: none, other: none}
	for _, e := range eventsOf(k.ops) {
		o := &k.ops[e.op]
		v, shows := o.shows()
		if !e.returns {
			other[e.op] = past.without(v)
			if s := &values[o.to]; o.createsValue() && o.unknown() {
				s.spare++
			} else if o.createsValue() {
				s.openUntil = max(s.openUntil, o.ret)
			}
			continue
		}
		if o.kind != notFrom {
			past.add(e.op)
		}
		s, w := &values[v], other[e.op]
		if !shows || w == none || k.ops[w].call < max(s.openUntil, s.end) {
			continue
		}
		if s.pairs, s.end = append(s.pairs, w, e.op), o.ret; len(s.pairs) > 2*s.spare {
			return &conflict{kind: cameBack, focus: e.op, with: w, ops: sorted(s.pairs)}
		}
	}
	return nil
}

// lastTwo holds, of some operations, the one that was called last, and the last one that left
// another value.
type lastTwo struct {
	key         *key
	last, other int32
}

func (l *lastTwo) add(at int32) {
	if l.last != none && l.key.ops[at].leaves() != l.key.ops[l.last].leaves() {
		l.other = max(l.other, min(l.last, at))
	}
	l.last = max(l.last, at)
}

// without returns the last operation that left another value than v, or none.
func (l *lastTwo) without(v int32) int32 {
	if l.last != none && l.key.ops[l.last].leaves() == v {
		return l.other
	}
	return l.last
}

// withWritesOf adds to a proof the writes of the value that the operation r saw. If they are too
// many to read, the proof is short: of the acknowledged writes it only has the one that ended last.
func (k *key) withWritesOf(r int32, proof ...int32) (ats []int32, short bool) {
	var acknowledged []int32
	for i := range k.ops {
		switch o := &k.ops[i]; {
		case !o.writes() || o.to != k.ops[r].from || o.call > k.ops[r].ret:
		case o.unknown():
			proof = append(proof, int32(i))
		default:
			acknowledged = append(acknowledged, int32(i))
		}
	}
	if short = len(acknowledged) > longestList; short {
		last := slices.MaxFunc(acknowledged, func(a, b int32) int { return cmp.Compare(k.ops[a].ret, k.ops[b].ret) })
		acknowledged = []int32{last}
	}
	return sorted(append(proof, acknowledged...)), short
}
