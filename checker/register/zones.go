package register

import (
	"cmp"
	"slices"
)

// conflict is the reason why a key is not linearizable: operations that fit no order.
type conflict struct {
	kind  conflictKind
	focus int32   // the operation that broke the promise, as index in key.ops
	with  int32   // the operation that contradicts it most directly, or none
	ops   []int32 // the whole proof, including focus and with
}

type conflictKind uint8

const (
	neverWritten         conflictKind = iota + 1 // focus saw a value that no operation wrote
	casContradictsItself                         // focus failed to match a value, but reports that it found this value
	replacedTwice                                // two cas replaced the same value
	casCycle                                     // several cas form a ring: each needs another one before it
	endedTooEarly                                // focus ended before an operation that must precede it began
	zonesOverlap                                 // each of two values was there before and after the other
	cameBack                                     // focus saw a value that came back more often than it was written
)

// zones decides a key whose written values are unique and whose results are exact, in O(n log n).
// It returns nil if the key is linearizable. Any number of operations may have an unknown outcome.
//
// Source: Gibbons and Korach, Testing shared memories (SIAM J. Comput. 26, 1997), section 4. If
// values are unique, a register's history is linearizable if and only if no read ends before its
// write starts, no two forward zones overlap, and no backward zone lies inside a forward one.
//
// This version also supports cas. A cas is glued to the value that it replaces. Nothing can come
// between the two, so a whole chain of cas moves as one block.
//
//   - A block has the values of one chain: a plain write (or the initial value), its reads, the cas
//     that replaced the value, the reads of the new value, and so on.
//   - f is the earliest return in a block, s the latest call. Block A must come before block B if
//     and only if f(A) < s(B).
//   - A zone is the interval between f and s. It is forward if f < s, and backward otherwise.
func (s *valueChains) zones() *conflict {
	k := s.key
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind == mismatch && o.from == o.to {
			return &conflict{kind: casContradictsItself, focus: int32(i), with: none, ops: []int32{int32(i)}}
		}
	}
	if s.conflict != nil {
		return s.conflict
	}
	zones := make([]zone, 0, len(s.roots))
	for _, root := range s.roots {
		z, wrong := s.block(root)
		if wrong != nil {
			return wrong
		}
		if z.sOp != none { // the initial value may have no operation at all
			zones = append(zones, z)
		}
	}
	return s.sweep(zones)
}

// zone is the interval of a block.
type zone struct {
	f, s     int64
	fOp, sOp int32 // the operations that returned at f and were called at s
}

func (z *zone) forward() bool { return z.f < z.s }
func (z *zone) low() int64    { return min(z.f, z.s) }

// block follows one chain from its root. The chain fixes the order of its operations: the writer of
// a value, its reads, then the cas that replaces it. Real time must agree: no operation may return
// before an earlier one in the chain was called. Reads of the same value may come in any order.
func (s *valueChains) block(root int32) (zone, *conflict) {
	z := zone{f: s.provenAt[root], fOp: s.provenBy[root], s: -1, sOp: none}
	last := func(call int64, at int32) {
		if call > z.s {
			z.s, z.sOp = call, at
		}
	}
	for v := root; v != none; v = s.next(v) {
		if w := s.writer[v]; w != none {
			o := &s.key.ops[w]
			if o.ret < z.s {
				return z, s.tooEarly(w, z.sOp)
			}
			last(o.call, w)
		}
		if r := s.firstRead[v]; r != none {
			if s.key.ops[r].ret < z.s {
				return z, s.tooEarly(r, z.sOp)
			}
			r = s.lastRead[v]
			last(s.key.ops[r].call, r)
		}
	}
	return z, nil
}

func (s *valueChains) tooEarly(focus, before int32) *conflict {
	return &conflict{kind: endedTooEarly, focus: focus, with: before, ops: s.withEvidence(focus, before)}
}

// sweep looks for two zones that contradict each other. Longer cycles of blocks need no search.
// Proof: let A have the least f and B the greatest s in a cycle. Then A must come before B. Either
// B must also come before A, or a third block contradicts one of the two.
func (s *valueChains) sweep(zones []zone) *conflict {
	slices.SortFunc(zones, func(a, b zone) int { return cmp.Compare(a.low(), b.low()) })
	open := none // the last forward zone
	for i := range zones {
		z := &zones[i]
		// Two forward zones overlap, or a backward zone lies inside a forward one: f(A) < s(B) and f(B) <
		// s(A). A backward zone that only begins inside may come after.
		if open >= 0 && z.f < zones[open].s {
			return s.overlapping(&zones[open], z)
		}
		if z.forward() {
			open = i
		}
	}
	return nil
}

// overlapping returns the conflict between two blocks. Of the two operations that came too late,
// the focus is the one that was called later, unless the first block has the initial value. No
// operation has brought that back.
func (s *valueChains) overlapping(a, b *zone) *conflict {
	focus, with := a.sOp, b.fOp
	if a.fOp != none && s.key.ops[b.sOp].call > s.key.ops[focus].call {
		focus, with = b.sOp, a.fOp
	}
	return &conflict{kind: zonesOverlap, focus: focus, with: with, ops: s.withEvidence(a.fOp, a.sOp, b.fOp, b.sOp)}
}
