package register

import (
	"maps"
	"slices"
)

// valueChains holds the certain facts about the values of a key, if each value was there at most
// once: its writer, the cas that replaced it, and the event after which it had certainly been
// there. A chain is a written value and the values that one cas after another made of it.
type valueChains struct {
	key *key
	// The following slices are indexed by value, and hold none where there is no such operation. An
	// unknown writer is left out if no operation observed its value: if it took effect, nothing shows
	// it.
	writer     []int32
	replacedBy []int32 // the cas that replaced the value
	// Reads of the value, including failed cas that found it, but not successful cas.
	firstRead []int32 // the read that returned first
	lastRead  []int32 // the read that was called last
	// provenAt is the earliest event that proves that the value had been written: the return of its
	// writer, of a read, or of an operation on a later value in its chain. It is -1 for the initial
	// value.
	provenAt []int64
	provenBy []int32
	root     []int32 // the first value of its chain
	depth    []int32 // its place in the chain
	// goneAfter is an acknowledged cas on this value or later in the chain: the one that returned
	// first. The value cannot come back after it.
	goneAfter []int32
	roots     []int32    // the values that no cas wrote
	rivals    [][2]int32 // pairs of cas that replaced the same value
	// conflict is set if the values alone are impossible, without looking at the time.
	conflict *conflict
}

// newValueChains needs a key with unique values and exact results.
func newValueChains(k *key) *valueChains {
	s := &valueChains{key: k}
	for _, column := range []*[]int32{&s.writer, &s.replacedBy, &s.firstRead, &s.lastRead, &s.provenBy, &s.root, &s.depth,
		&s.goneAfter} {
		*column = slices.Repeat([]int32{none}, k.values)
	}
	s.provenAt = make([]int64, k.values)
	s.observe()
	if len(s.rivals) > 0 {
		s.conflict = s.twoReplacements(s.rivals[0][0], s.rivals[0][1])
	}
	s.buildChains()
	s.findProofs()
	return s
}

// observe finds the writers that certainly took effect. These are the acknowledged ones. An unknown
// writer also counts if a read saw its value, or if a cas replaced its value and certainly took
// effect itself. This needs a fixed point: after an unknown cas nil→1 and an unknown cas 1→2, a
// read of 2 is linearizable, although no answered operation ever saw 1.
func (s *valueChains) observe() {
	ops := s.key.ops
	var seen []int32 // values that were certainly there
	for i := range ops {
		o := &ops[i]
		if o.writes() {
			s.writer[o.to] = int32(i)
		}
		if o.unknown() {
			continue
		}
		if v, ok := o.shows(); ok {
			seen = append(seen, v)
		}
		if o.kind == cas {
			s.addReplacement(o.from, int32(i))
		} else if o.kind != write {
			s.addRead(o.from, int32(i))
		}
	}
	certain := make([]bool, s.key.values)
	for len(seen) > 0 {
		v := seen[len(seen)-1]
		seen = seen[:len(seen)-1]
		if certain[v] {
			continue
		}
		certain[v] = true
		if w := s.writer[v]; w != none && ops[w].unknown() && ops[w].kind == cas {
			s.addReplacement(ops[w].from, w)
			seen = append(seen, ops[w].from)
		}
	}
	for v, w := range s.writer {
		if w != none && ops[w].unknown() && !certain[v] {
			s.writer[v] = none
		}
	}
}

func (s *valueChains) addRead(v, at int32) {
	ops := s.key.ops
	if r := s.firstRead[v]; r == none || ops[at].ret < ops[r].ret {
		s.firstRead[v] = at
	}
	if r := s.lastRead[v]; r == none || ops[at].call > ops[r].call {
		s.lastRead[v] = at
	}
}

func (s *valueChains) addReplacement(v, at int32) {
	if s.replacedBy[v] == none {
		s.replacedBy[v] = at
		return
	}
	s.rivals = append(s.rivals, [2]int32{min(s.replacedBy[v], at), max(s.replacedBy[v], at)})
}

// twoReplacements returns the conflict of two cas that replaced the same value.
func (s *valueChains) twoReplacements(a, b int32) *conflict {
	ops := []int32{a, b}
	for _, at := range []int32{a, b} {
		o := &s.key.ops[at]
		if w := s.writer[o.from]; w != none {
			ops = append(ops, w)
		}
		for v := o.to; s.key.ops[at].unknown(); v = s.next(v) {
			if r := s.firstRead[v]; r != none {
				at = r
			} else {
				at = s.replacedBy[v]
			}
			ops = append(ops, at)
		}
	}
	return &conflict{kind: replacedTwice, focus: b, with: a, ops: sorted(ops)}
}

// next returns the value that replaced v by cas, or none.
func (s *valueChains) next(v int32) int32 {
	if c := s.replacedBy[v]; c != none {
		return s.key.ops[c].to
	}
	return none
}

// buildChains gives each value its place behind the plain write that began its chain. A value has
// one writer, so chains cannot join or close into a ring.
func (s *valueChains) buildChains() {
	ops := s.key.ops
	for v := range int32(s.key.values) {
		w := s.writer[v]
		if v != initial && (w == none || ops[w].kind == cas) {
			continue
		}
		s.roots = append(s.roots, v)
		for next, depth := v, int32(0); next != none; next, depth = s.next(next), depth+1 {
			s.root[next], s.depth[next] = v, depth
		}
	}
	for v := range int32(s.key.values) {
		if s.conflict == nil && s.root[v] == none && (s.firstRead[v] != none || s.replacedBy[v] != none) {
			s.conflict = s.orphan(v)
		}
	}
}

// orphan returns the conflict of an observed value that belongs to no chain. Following its writers
// back leads either to a value that no operation wrote, or to a ring of cas.
func (s *valueChains) orphan(v int32) *conflict {
	var links []int32
	for start := v; s.writer[v] != none; {
		links = append(links, s.writer[v])
		v = s.key.ops[s.writer[v]].from
		if v == start {
			return &conflict{kind: casCycle, focus: slices.Max(links), with: none, ops: sorted(links)}
		}
		if len(links) == s.key.values {
			start = v // v is on the ring now, after as many steps as there are values
			links = links[:0]
		}
	}
	return s.unwrittenValue(v)
}

// unwrittenValue returns the conflict of a value that was observed but never written. If only an
// unknown cas replaced the value, later operations prove that this cas happened.
func (s *valueChains) unwrittenValue(v int32) *conflict {
	var links []int32
	for s.firstRead[v] == none {
		c := s.replacedBy[v]
		links = append(links, c)
		if !s.key.ops[c].unknown() {
			return &conflict{kind: neverWritten, focus: c, with: none, ops: sorted(links)}
		}
		v = s.key.ops[c].to
	}
	focus := s.firstRead[v]
	return &conflict{kind: neverWritten, focus: focus, with: none, ops: sorted(append(links, focus))}
}

// findProofs computes provenAt, provenBy and goneAfter. It follows each chain from its end, because
// a later value also proves the earlier ones. For an unknown writer, provenAt is its tightened
// return: every operation that saw the value came later.
func (s *valueChains) findProofs() {
	for v := range int32(s.key.values) {
		s.provenAt[v] = never
		s.addProof(v, s.writer[v])
		s.addProof(v, s.firstRead[v])
	}
	var chain []int32
	for _, root := range s.roots {
		chain = chain[:0]
		for v := root; v != none; v = s.next(v) {
			chain = append(chain, v)
		}
		for i := len(chain) - 1; i > 0; i-- {
			v, after := chain[i-1], chain[i]
			s.addProof(v, s.provenBy[after])
			s.goneAfter[v] = s.goneAfter[after]
			if c := s.replacedBy[v]; !s.key.ops[c].unknown() {
				s.goneAfter[v] = s.key.earlier(c, s.goneAfter[v])
			}
		}
	}
	s.provenAt[initial], s.provenBy[initial] = -1, none
}

// addProof records that an operation returned after v had been written.
func (s *valueChains) addProof(v, at int32) {
	if at == none {
		return
	}
	if ret := s.key.ops[at].ret; ret < s.provenAt[v] {
		s.provenAt[v], s.provenBy[v] = ret, at
	}
}

// valueOf returns the value that fixes the place of an operation in its chain: the value that it
// wrote, or else the value that it saw.
func (s *valueChains) valueOf(at int32) int32 { return s.key.ops[at].leaves() }

// withEvidence adds the operations that some operations need to prove a conflict alone: the writers
// of the values that they saw, the cas between them in a chain, and for an unknown operation one
// that shows that it happened.
func (s *valueChains) withEvidence(ats ...int32) []int32 {
	set := make(map[int32]bool)
	ends := make(map[int32][2]int32) // root → first and last value of the needed part of the chain
	var add func(at int32)
	add = func(at int32) {
		if at == none || set[at] {
			return
		}
		set[at] = true
		v := s.valueOf(at)
		if s.root[v] != none {
			e, known := ends[s.root[v]]
			if !known {
				e = [2]int32{v, v}
			}
			if s.depth[v] < s.depth[e[0]] {
				e[0] = v
			}
			if s.depth[v] > s.depth[e[1]] {
				e[1] = v
			}
			ends[s.root[v]] = e
		}
		if s.key.ops[at].unknown() {
			add(s.provenBy[v])
		}
	}
	for _, at := range ats {
		add(at)
	}
	for _, e := range ends {
		for v := e[0]; ; v = s.next(v) {
			if w := s.writer[v]; w != none {
				set[w] = true
			}
			if v == e[1] {
				break
			}
		}
	}
	return sorted(slices.Collect(maps.Keys(set)))
}

// sorted returns operations in the order of their calls, without repetitions.
func sorted(ats []int32) []int32 {
	ats = slices.Clone(ats)
	slices.Sort(ats)
	return slices.Compact(ats)
}
