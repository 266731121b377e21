package register

import (
	"cmp"
	"slices"
)

// state is one way in which the operations up to an event may have taken effect. Sets of open
// operations are bit masks.
type state struct {
	value int32
	done  uint64 // open operations that took effect
	// free are open changes that may have taken effect or not: there is an order for both. A write
	// is free once another write hides it. For example, write 1 leaves no trace directly before
	// write 2.
	free  uint64
	spent []int32 // by kind of unanswered change: how many took effect
	total int     // the sum of spent
	last  *taken
}

// taken is one change in the order that leads to a state.
type taken struct {
	previous *taken
	op       int32 // an unanswered change of kind k is ^k
	event    int   // the return before which it took effect, as index in events
}

// change is a kind of unanswered change. Once they have been called, two of a kind are
// interchangeable, because neither has an end. A write comes from none, and an append from
// appended.
type change struct{ from, to int32 }

// left returns how many unanswered changes of a kind can still take effect.
func (f *frontier) left(s *state, kind int) int32 {
	if s.spent == nil {
		return f.called[kind]
	}
	return f.called[kind] - s.spent[kind]
}

// covers reports whether everything that may follow state b may also follow state a:
//
//   - Both have the same value.
//   - What took effect in b took effect in a too, or may have. A change that took effect in a may
//     still be needed in b, but a read has no effect, so it is better done.
//   - Each unanswered change that is left in b has a substitute in a: one of its kind, or a write
//     of the same value. A write can replace a cas, because it fits everywhere. A cas cannot
//     replace a write: after 2, write 1 is possible and cas 3→1 is not.
func (f *frontier) covers(a, b *state) bool {
	if a.value != b.value || a.total > b.total || b.done&^(a.done|a.free) != 0 || b.free&^a.free != 0 ||
		a.done&^b.done&f.changes != 0 {
		return false
	}
	if a.spent == nil {
		return true
	}
	for _, kinds := range f.sameValue {
		need := int32(0)
		for _, kind := range kinds {
			more := f.left(a, kind) - f.left(b, kind)
			if f.kinds[kind].from == none || more < 0 {
				need -= more
			}
		}
		if need > 0 {
			return false
		}
	}
	return true
}

// thin removes states that another one covers. Of the others it keeps those that used the fewest
// unanswered changes, as many as width allows.
func (f *frontier) thin(all []state) []state {
	slices.SortStableFunc(all, func(a, b state) int { return cmp.Compare(a.total, b.total) })
	kept := all[:0]
next:
	for i := range all {
		for j := range kept {
			if f.covers(&kept[j], &all[i]) {
				continue next
			}
		}
		if len(kept) == f.width {
			f.complete = false
			break
		}
		kept = append(kept, all[i])
	}
	return kept
}
