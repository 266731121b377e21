package register

import (
	"math/bits"
)

// order returns an order of all operations of a linearizable key, as the state at the end implies
// it. It contains each answered operation and the unanswered ones that took effect.
func (f *frontier) order(start position) []int32 {
	var path []*taken // backwards
	onPath := make(map[int32]bool)
	for t := f.states[0].last; t != nil; t = t.previous {
		path, onPath[t.op] = append(path, t), true
	}
	unanswered := make(map[change][]int32)
	for i := range f.ops {
		if o := &f.ops[i]; o.unknown() && o.changes() {
			unanswered[o.change()] = append(unanswered[o.change()], int32(i))
		}
	}

	// The other operations take effect as soon as they fit and leave no trace.
	f.move(start)
	r := replay{frontier: f, onPath: onPath, value: initial, done: make(map[int32]bool)}
	for ; f.next < len(f.events); f.next++ {
		e := f.events[f.next]
		for ; len(path) > 0 && path[len(path)-1].event == f.next; path = path[:len(path)-1] {
			at := path[len(path)-1].op
			if at < 0 {
				c := f.kinds[^at]
				at, unanswered[c] = unanswered[c][0], unanswered[c][1:]
			}
			r.change(at)
		}
		slot := 0
		switch o := &f.ops[e.op]; {
		case o.unknown():
			continue
		case !e.returns:
			slot = bits.TrailingZeros64(^f.open)
			f.open |= 1 << slot
			f.slots[slot] = e.op
		default:
			for f.slots[slot] != e.op || f.open&(1<<slot) == 0 {
				slot++
			}
			f.open &^= 1 << slot
		}
		f.mark(slot, !e.returns)
		r.settle()
	}
	return r.order
}

// replay puts the operations of a path in order, together with those that leave no trace.
type replay struct {
	*frontier
	onPath map[int32]bool
	value  int32
	done   map[int32]bool
	order  []int32
}

func (r *replay) put(at int32) {
	if !r.done[at] {
		r.done[at] = true
		r.order = append(r.order, at)
	}
}

func (r *replay) change(at int32) {
	if o := &r.ops[at]; o.kind == write {
		r.hide(r.writes | r.appends) // directly before this write
	}
	r.put(at)
	r.value = r.valueAfter(r.value, r.ops[at].change())
	r.settle()
}

// settle lets open operations take effect that leave no trace in the current value.
func (r *replay) settle() {
	r.hide(r.readers[r.value] | r.mismatch&^r.refused[r.value] | r.writers[r.value])
	if r.texts != nil && r.value == unseen {
		r.hide(r.appends)
	}
}

func (r *replay) hide(open uint64) {
	for ; open != 0; open &= open - 1 {
		if at := r.slots[bits.TrailingZeros64(open)]; !r.onPath[at] {
			r.put(at)
		}
	}
}

// legalOrder returns the order that was found. It is legal if it proves that the operations are
// linearizable up to the last event: it has each operation that was answered by then once, it
// agrees with real time, and the object gives these answers.
func (s *orderSearch) legalOrder() (order []int32, legal bool) {
	done := make([]bool, len(s.ops))
	value, called, end := s.start, int64(-1), int64(-1)
	if len(s.events) > 0 {
		end = s.events[len(s.events)-1].at
	}
	order = s.order(s.saved[0])
	for _, at := range order {
		o := &s.ops[at]
		ok, next := s.execute(value, o)
		if !ok || done[at] || o.ret < called || o.call > end {
			return nil, false
		}
		done[at], value, called = true, next, max(called, o.call)
	}
	for i := range s.ops {
		if !done[i] && s.ops[i].ret <= end {
			return nil, false
		}
	}
	return order, true
}
