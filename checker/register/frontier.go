package register

import (
	"cmp"
	"math/bits"
	"slices"
	"time"
)

// frontier searches for an order of the operations of a register whose values recur. It walks
// through the events and knows the states that are possible at each.
//
// An operation takes effect as late as possible: when it returns, or before one that returns
// (Lowe, Testing for linearizability, 2017). Reads take effect as soon as they fit. Unanswered
// operations are counted by kind, so a thousand of them are no more than a few numbers.
//
// If there are more states than width, some are forgotten. Then an order is still a proof that the
// history is linearizable, but the lack of one proves nothing.
type frontier struct {
	ops    []op
	events []event

	kinds     []change // unanswered changes
	kind      map[change]int
	sameValue [][]int         // kinds, grouped by the value that they write
	replace   map[int32][]int // value → the kinds of cas that replace it
	extend    []int           // the kinds of appends
	texts     *texts          // nil: the values are no texts

	position
	readers, writers  []uint64 // by value: open operations that see it, and open writes of it
	refused           []uint64 // by value: open cas that failed because the register held another value
	writes, cas       uint64   // open operations
	appends           uint64
	changes, mismatch uint64
	goals             []int32 // values that an open or unanswered operation needs

	width   int
	until   time.Time // the search stops then
	stopped bool
}

// position is the part of a frontier that changes with each event.
type position struct {
	next     int       // index in events
	open     uint64    // the slots in use
	slots    [64]int32 // slot → operation
	called   []int32   // by kind of unanswered change
	states   []state
	complete bool // no state was forgotten
}

func (p position) copy() position {
	p.called, p.states = slices.Clone(p.called), slices.Clone(p.states)
	return p
}

// event is the call or the return of an operation.
type event struct {
	at      int64
	op      int32
	returns bool
}

// eventsOf returns the calls and the returns in their order.
func eventsOf(ops []op) []event {
	all := make([]event, 0, 2*len(ops))
	for i := range ops {
		o := &ops[i]
		if all = append(all, event{at: o.call, op: int32(i)}); !o.unknown() {
			all = append(all, event{at: o.ret, op: int32(i), returns: true})
		}
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	return all
}

// mostKinds limits the kinds of unanswered changes, because each state counts them.
const mostKinds = 1000

// newFrontier returns nil if the key has too many kinds of unanswered changes.
func newFrontier(ops []op, values int) *frontier {
	f := &frontier{
		ops: ops, events: eventsOf(ops), kind: make(map[change]int), replace: make(map[int32][]int),
		readers: make([]uint64, values), writers: make([]uint64, values), refused: make([]uint64, values),
	}
	group := make(map[int32]int)
	for i := range ops {
		o := &ops[i]
		if !o.unknown() {
			continue
		}
		c := o.change()
		if _, known := f.kind[c]; known || !o.changes() {
			continue
		}
		kind := len(f.kinds)
		f.kind[c], f.kinds = kind, append(f.kinds, c)
		of := c.to
		switch {
		case c.from == appended:
			f.extend = append(f.extend, kind)
			of = ^c.to // an append of 1 and a write of 1 are no substitutes
		case c.from != none:
			f.replace[c.from] = append(f.replace[c.from], kind)
		}
		g, known := group[of]
		if !known {
			g = len(f.sameValue)
			group[of], f.sameValue = g, append(f.sameValue, nil)
		}
		f.sameValue[g] = append(f.sameValue[g], kind)
	}
	if len(f.kinds) > mostKinds {
		return nil
	}
	f.position = position{called: make([]int32, len(f.kinds)), states: []state{{value: initial}}, complete: true}
	return f
}

// changes reports whether the operation can change the value.
func (o *op) changes() bool {
	return o.kind == write || o.kind == extension || o.kind == cas && o.from != o.to
}

func (o *op) change() change {
	switch o.kind {
	case cas:
		return change{o.from, o.to}
	case extension:
		return change{appended, o.to}
	}
	return change{none, o.to}
}

// move continues at a position.
func (f *frontier) move(p position) {
	f.position = p.copy()
	clear(f.readers)
	clear(f.writers)
	clear(f.refused)
	f.writes, f.cas, f.appends, f.changes, f.mismatch = 0, 0, 0, 0, 0
	for open := f.open; open != 0; open &= open - 1 {
		f.mark(bits.TrailingZeros64(open), true)
	}
}

// mark adds an open operation to the masks, or removes it.
func (f *frontier) mark(slot int, open bool) {
	o, bit := &f.ops[f.slots[slot]], uint64(1)<<slot
	set := func(masks ...*uint64) {
		for _, m := range masks {
			if *m &^= bit; open {
				*m |= bit
			}
		}
	}
	switch {
	case o.kind == write:
		set(&f.writers[o.to], &f.writes, &f.changes)
	case o.kind == extension:
		set(&f.appends, &f.changes)
	case o.changes():
		set(&f.cas, &f.changes)
	case o.kind == notFrom:
		set(&f.refused[o.from], &f.mismatch)
	default:
		set(&f.readers[o.from])
	}
}

// step takes the next event into account. It reports false if more operations are open than a mask
// can hold.
func (f *frontier) step() bool {
	e := f.events[f.next]
	o := &f.ops[e.op]
	switch {
	case e.returns:
		f.returned(e.op)
	case !o.unknown():
		if f.open == ^uint64(0) {
			return false
		}
		slot := bits.TrailingZeros64(^f.open)
		f.open |= 1 << slot
		f.slots[slot] = e.op
		f.mark(slot, true)
		for i := range f.states {
			f.settle(&f.states[i])
		}
	case o.changes():
		f.called[f.kind[o.change()]]++
	}
	if !f.stopped {
		f.next++
	}
	return true
}

// settle lets every open operation take effect that fits and leaves no trace.
func (f *frontier) settle(s *state) {
	s.done |= f.readers[s.value] | f.mismatch&^f.refused[s.value]
	s.free |= f.writers[s.value] &^ s.done
	if f.texts != nil && s.value == unseen {
		s.free |= f.appends &^ s.done
	}
}

// returned keeps the states in which an operation took effect before its return.
func (f *frontier) returned(at int32) {
	slot := slices.Index(f.slots[:], at)
	if slot < 0 || f.open&(1<<slot) == 0 { // it was needed before its call
		f.states = nil
		return
	}
	f.findGoals()
	var all []state
	for i := range f.states {
		s := &f.states[i]
		if (s.done|s.free)&(1<<slot) != 0 {
			all = append(all, *s)
		}
		if s.done&(1<<slot) == 0 {
			all = f.reach(s, slot, all)
		}
		if f.stopped {
			return
		}
	}
	f.mark(slot, false)
	f.open &^= 1 << slot
	for i := range all {
		all[i].done &^= 1 << slot
		all[i].free &^= 1 << slot
	}
	f.states = f.thin(all)
}

// findGoals lists the values that are worth writing only to let another operation take effect.
func (f *frontier) findGoals() {
	f.goals = f.goals[:0]
	for open := f.open; open != 0; open &= open - 1 {
		o := &f.ops[f.slots[bits.TrailingZeros64(open)]]
		switch o.kind {
		case write:
			if f.mismatch != 0 || f.texts != nil {
				f.goals = append(f.goals, o.to)
			}
		case notFrom, extension:
		default:
			f.goals = append(f.goals, o.from)
		}
	}
	for kind, n := range f.called {
		switch c := f.kinds[kind]; {
		case n == 0 || c.from == appended:
		case c.from != none:
			f.goals = append(f.goals, c.from)
		case f.mismatch != 0 || f.texts != nil:
			f.goals = append(f.goals, c.to)
		}
	}
	slices.Sort(f.goals)
	f.goals = slices.Compact(f.goals)
}

// reach adds the states that follow s when the operation in a slot has just taken effect. Other
// changes may come before it. The search begins with those that need the fewest unanswered changes.
func (f *frontier) reach(s *state, slot int, found []state) []state {
	seen := []state{*s}
	now, later := []int{0}, []int(nil)
	before := len(found)
	for len(now) > 0 {
		for len(now) > 0 {
			if len(found) > before && len(seen) > f.width {
				f.complete = false
				return found
			}
			from := seen[now[len(now)-1]]
			now = now[:len(now)-1]
			f.follow(&from, slot, func(to state) {
				f.settle(&to)
				if to.done&(1<<slot) != 0 {
					found = append(found, to)
					return
				}
				if slices.ContainsFunc(seen, func(s state) bool { return f.covers(&s, &to) }) {
					return
				}
				if to.total > from.total {
					later = append(later, len(seen))
				} else {
					now = append(now, len(seen))
				}
				seen = append(seen, to)
			})
		}
		if len(later) > 0 && (len(found) > before && len(seen) > f.width/8 || len(seen) > 4*f.width) {
			f.complete = false
			return found
		}
		if f.stopped = !time.Now().Before(f.until); f.stopped {
			return found
		}
		now, later = later, nil
	}
	return found
}

// follow calls reached for each state that is one change away from s, if the change can be useful:
//
//   - A write is useful if it is the one that returns, or if an operation needs its value.
//     Otherwise it can just as well take effect later.
//   - Of several writes of one value, the one that returns first is the best. The others stay
//     possible for longer. For the same reason an unanswered change is used last.
func (f *frontier) follow(s *state, slot int, reached func(state)) {
	if (f.writes|f.appends)&(1<<slot) != 0 {
		reached(f.take(s, slot))
	}
	for open := f.appends &^ s.done &^ (1 << slot); open != 0; open &= open - 1 {
		if at := bits.TrailingZeros64(open); f.seenAfter(s.value, f.ops[f.slots[at]].change()) {
			reached(f.take(s, at))
		}
	}
	for _, kind := range f.extend {
		if f.left(s, kind) > 0 && f.seenAfter(s.value, f.kinds[kind]) {
			reached(f.spend(s, kind))
		}
	}
	for _, v := range f.goals {
		if !f.needed(s, v) {
			continue
		}
		if open := f.writers[v] &^ s.done &^ (1 << slot); open != 0 {
			reached(f.take(s, f.first(open)))
		} else if kind, known := f.kind[change{none, v}]; known && f.left(s, kind) > 0 {
			reached(f.spend(s, kind))
		}
	}
	for open := f.cas &^ s.done; open != 0; open &= open - 1 {
		if at := bits.TrailingZeros64(open); f.ops[f.slots[at]].from == s.value {
			reached(f.take(s, at))
		}
	}
	for _, kind := range f.replace[s.value] {
		if f.left(s, kind) > 0 {
			reached(f.spend(s, kind))
		}
	}
}

// needed reports whether an operation that has not taken effect could do so if the register held v.
func (f *frontier) needed(s *state, v int32) bool {
	if (f.readers[v]|f.mismatch&^f.refused[v])&^s.done != 0 {
		return true
	}
	for open := f.cas &^ s.done; open != 0; open &= open - 1 {
		if f.ops[f.slots[bits.TrailingZeros64(open)]].from == v {
			return true
		}
	}
	for open := f.appends &^ s.done; open != 0; open &= open - 1 {
		if f.seenAfter(v, f.ops[f.slots[bits.TrailingZeros64(open)]].change()) {
			return true
		}
	}
	return slices.ContainsFunc(f.replace[v], func(kind int) bool { return f.left(s, kind) > 0 }) ||
		slices.ContainsFunc(f.extend, func(kind int) bool { return f.left(s, kind) > 0 && f.seenAfter(v, f.kinds[kind]) })
}

// first returns the slot of the operation that returns first.
func (f *frontier) first(open uint64) int {
	best := bits.TrailingZeros64(open)
	for open &= open - 1; open != 0; open &= open - 1 {
		if at := bits.TrailingZeros64(open); f.ops[f.slots[at]].ret < f.ops[f.slots[best]].ret {
			best = at
		}
	}
	return best
}

// take returns the state after an open change.
func (f *frontier) take(s *state, slot int) state {
	to := f.after(s, f.ops[f.slots[slot]].change(), f.slots[slot])
	to.done |= 1 << slot
	to.free &^= 1 << slot
	return to
}

// spend returns the state after an unanswered change.
func (f *frontier) spend(s *state, kind int) state {
	to := f.after(s, f.kinds[kind], ^int32(kind))
	to.spent = make([]int32, len(f.kinds))
	copy(to.spent, s.spent)
	to.spent[kind]++
	to.total++
	return to
}

func (f *frontier) after(s *state, c change, op int32) state {
	to := *s
	to.value, to.last = f.valueAfter(s.value, c), &taken{previous: s.last, op: op, event: f.next}
	if c.from == none {
		to.free |= (f.writes | f.appends) &^ to.done // the others can stand directly before this write
	}
	return to
}
