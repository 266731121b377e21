package register

import (
	"slices"
	"sort"
)

// ages returns, by value, the event after which it had certainly been written, by every operation
// that may have written it. It is -1 for the initial value, and never if this is not certain.
//
// Ages only use single facts: the order of events and the observed values. So they are meaningful
// even in a history that fits no order: a value that was there before a write began is older than
// that write.
func (k *key) ages(s *valueChains) []int64 {
	if s != nil {
		ages := slices.Clone(s.provenAt)
		for v, by := range s.writer {
			if by != none && k.ops[by].call > ages[v] {
				ages[v] = never // it was seen before it was written, which is an anomaly of its own
			}
		}
		return ages
	}
	ages := slices.Repeat([]int64{-1}, k.values)
	written := make([]bool, k.values)
	written[initial] = true
	for i := range k.ops {
		if o := &k.ops[i]; o.writes() {
			written[o.to] = true
			ages[o.to] = max(ages[o.to], o.ret)
		}
	}
	for v, was := range written {
		if !was {
			ages[v] = never
		}
	}
	return ages
}

// stale is an operation that saw an old value, although a newer write had been acknowledged before
// the operation was called.
type stale struct {
	read  int32 // a read, a successful cas, or a failed cas that found a value
	write int32 // the newer write that was acknowledged first: the value was outdated after it
	plain bool  // the write of the old value ended before the newer one began, so the proof needs nothing else
	// The newer write was lost: a cas replaced an older value, or no later operation saw it.
	overwritten, vanished bool
	unseen                bool // no operation from the read on saw a value as new as that write
	left                  bool // and the nodes had gone on to later writes
}

// staleness finds all stale operations in O(n log n), in the order of their calls.
func (k *key) staleness(s *valueChains, f finals, p func() progress) []stale {
	ages := k.ages(s)
	acked := k.acknowledged()
	losses := newLosses(k, ages, f, p)
	var found []stale
	for i := range k.ops {
		r := &k.ops[i]
		v, ok := r.shows()
		if !ok || r.unknown() || ages[v] == never {
			continue
		}
		w := acked.earliestAfter(ages[v])
		if s != nil {
			w = k.earlier(w, s.goneAfter[v])
		}
		if w == none || k.ops[w].ret > r.call {
			continue
		}
		unseen := losses.newestSeen[i] < k.ops[w].call
		found = append(found, stale{
			read: int32(i), write: w, plain: k.plain(v, w, s),
			overwritten: losses.overwrittenByCAS(w), vanished: losses.neverSeenAgain(int32(i), w),
			unseen: unseen, left: unseen && losses.leftBehind(w),
		})
	}
	return found
}

// earlier returns the operation that returned first. Either may be none.
func (k *key) earlier(a, b int32) int32 {
	if a == none || b != none && k.ops[b].ret < k.ops[a].ret {
		return b
	}
	return a
}

// plain reports whether the write of v had been answered before w began, or v is the initial value.
func (k *key) plain(v, w int32, s *valueChains) bool {
	if s == nil || v == initial {
		return true
	}
	by := s.writer[v]
	return by != none && k.ops[by].ret < k.ops[w].call
}

// acknowledged holds the successful writes of a key in the order of their calls. It finds the one
// that returned first among those called after an event.
type acknowledged struct {
	key   *key
	ats   []int32
	first []int32 // for each i, the write in ats[i:] that returned first
}

func (k *key) acknowledged() acknowledged {
	a := acknowledged{key: k}
	for i := range k.ops {
		if o := &k.ops[i]; o.writes() && !o.unknown() {
			a.ats = append(a.ats, int32(i))
		}
	}
	a.first = make([]int32, len(a.ats))
	best := int32(none)
	for i := len(a.ats) - 1; i >= 0; i-- {
		best = k.earlier(a.ats[i], best)
		a.first[i] = best
	}
	return a
}

func (a acknowledged) earliestAfter(event int64) int32 {
	i := sort.Search(len(a.ats), func(i int) bool { return a.key.ops[a.ats[i]].call > event })
	if i == len(a.ats) {
		return none
	}
	return a.first[i]
}

// losses finds acknowledged writes that were lost.
type losses struct {
	key *key
	// For each operation, over itself and all later ones: the least age of a value that a successful
	// cas replaced, and the greatest age of a value that any operation saw.
	oldestReplaced, newestSeen []int64
	newestFinal                int64 // the greatest age of a value in the final state of any node
	progress                   func() progress
	lastReads                  []int32 // empty without progress
}

func newLosses(k *key, ages []int64, f finals, p func() progress) *losses {
	n := len(k.ops)
	l := &losses{key: k, oldestReplaced: make([]int64, n+1), newestSeen: make([]int64, n+1), newestFinal: f.age(k, ages)}
	if p != nil {
		l.progress, l.lastReads = p, k.lastReads()
	}
	l.oldestReplaced[n], l.newestSeen[n] = never, -1
	for i := n - 1; i >= 0; i-- {
		l.oldestReplaced[i], l.newestSeen[i] = l.oldestReplaced[i+1], l.newestSeen[i+1]
		o := &k.ops[i]
		v, ok := o.shows()
		if !ok || o.unknown() {
			continue
		}
		l.newestSeen[i] = max(l.newestSeen[i], ages[v])
		if o.kind == cas {
			l.oldestReplaced[i] = min(l.oldestReplaced[i], ages[v])
		}
	}
	return l
}

// overwrittenByCAS reports whether a cas that was called after w was acknowledged replaced an older
// value. Then w is missing in the sequence of values that the register went through. A read cannot
// prove this, because it does not change the register.
func (l *losses) overwrittenByCAS(w int32) bool {
	return l.oldestReplaced[l.key.calledAfter(l.key.ops[w].ret)] < l.key.ops[w].call
}

// neverSeenAgain reports whether all values that were seen from operation r on were older than w,
// and the final states of all nodes too.
func (l *losses) neverSeenAgain(r, w int32) bool {
	return max(l.newestSeen[r], l.newestFinal) < l.key.ops[w].call
}
