package register

import "slices"

// tighten makes a key easier to search without changing whether it is linearizable. Unknown writes
// that no operation can have observed are left out. Unknown writes that were observed return when
// their earliest observer returned.
//
// Both rules need a fixed point, because an unknown cas observes a value only if it was observed
// itself: after an unknown cas nil→1 and an unknown cas 1→2, a read of 2 is linearizable. Neither
// rule holds everywhere:
//
//   - If several operations may have written a value, the observer may have seen another one's
//     write: write 1, write 2, an unknown write of 1, read 1. So a return only moves if the value
//     has a single writer.
//   - A failed cas that does not report what it found observes any write, because the expected
//     value was gone: write 1, an unknown write of 2, 'was not 1'. So nothing is left out of a key
//     with such a result. But values that no operation names are all the same to it. Unknown
//     writes of them get one value, so a search only counts them.
func (k *key) tighten() []op {
	seen := k.firstObserved()
	wanted := k.observable()
	writer := k.soleWriters()
	alike := k.alike()
	ops := make([]op, 0, len(k.ops))
	for i, o := range k.ops {
		if o.unknown() {
			if k.exact && !wanted[o.to] {
				continue
			}
			if writer[o.to] == int32(i) {
				o.ret = seen[o.to]
			}
			if o.writes() {
				o.to = alike[o.to]
			}
		}
		ops = append(ops, o)
	}
	return ops
}

// alike returns, by value, the first one that gives all operations the same results. That is the
// value itself if an operation saw it or expected it.
func (k *key) alike() []int32 {
	named := make([]bool, k.values)
	for i := range k.ops {
		o := &k.ops[i]
		named[o.from] = true // for a write, it is the initial value
	}
	alike, first := make([]int32, k.values), int32(slices.Index(named, false))
	for v := range alike {
		alike[v] = first
		if named[v] {
			alike[v] = int32(v)
		}
	}
	return alike
}

// soleWriters returns, by value, the only operation that may have written it. It is none if there
// are several, if there is none, and for the initial value.
func (k *key) soleWriters() []int32 {
	writer := make([]int32, k.values)
	times := make([]int, k.values)
	times[initial] = 1
	for i := range k.ops {
		if o := &k.ops[i]; o.writes() {
			times[o.to]++
			writer[o.to] = int32(i)
		}
	}
	for v, n := range times {
		if n != 1 || v == initial {
			writer[v] = none
		}
	}
	return writer
}

// firstObserved returns, by value, the earliest return of an operation that certainly observed it.
func (k *key) firstObserved() []int64 {
	writer := k.soleWriters()
	earliest := slices.Repeat([]int64{never}, k.values)
	var moved []int32
	see := func(v int32, ret int64) {
		if ret < earliest[v] {
			earliest[v] = ret
			moved = append(moved, v)
		}
	}
	for i := range k.ops {
		if v, ok := k.ops[i].shows(); ok {
			see(v, k.ops[i].ret)
		}
	}
	for len(moved) > 0 {
		v := moved[len(moved)-1]
		moved = moved[:len(moved)-1]
		if w := writer[v]; w != none && k.ops[w].kind == cas && k.ops[w].unknown() {
			see(k.ops[w].from, earliest[v])
		}
	}
	return earliest
}

// observable reports, by value, whether an operation can have observed it: one with an answer, or
// an unknown cas whose own value is observable.
func (k *key) observable() []bool {
	wanted := make([]bool, k.values)
	links := make(map[int32][]int32) // value → the values that unknown cas would have replaced by it
	var fresh []int32
	for i := range k.ops {
		o := &k.ops[i]
		v, ok := o.shows()
		switch {
		case ok && o.unknown():
			links[o.to] = append(links[o.to], v)
		case ok:
			fresh = append(fresh, v)
		}
	}
	for len(fresh) > 0 {
		v := fresh[len(fresh)-1]
		fresh = fresh[:len(fresh)-1]
		if !wanted[v] {
			wanted[v] = true
			fresh = append(fresh, links[v]...)
		}
	}
	return wanted
}
