package register

import (
	"slices"
	"sort"
	"time"

	"schism/checker"
	"schism/checker/search"
)

// orderSearch decides a key with a frontier that is as narrow as possible. Where a narrow one comes
// to a dead end, the search goes back and takes the same events with a wider one, further back each
// time.
type orderSearch struct {
	*frontier
	key      *key
	limits   limits
	width    int // the current width, in states
	back     int // how many events to go back at the next dead end
	saved    []position
	farthest int // the last event that a state survived
	reached  *taken
	longest  *checker.Beginning // once the search is hopeless
	deadEnd  int                // the end of the farthest dead end, as index in events
	hopeless bool
	refuted  bool // the events up to deadEnd fit no order
	// start and execute define the object.
	start   any
	execute func(value any, o *op) (ok bool, next any)
}

// limits of a search. Tests use smaller ones, so that short histories need every step.
type limits struct {
	narrow, widest int // states
	apart          int // events between two saved positions
}

var usual = limits{narrow: 8, widest: 8192, apart: 64}

// newOrderSearch returns nil if the key has too many kinds of unanswered changes.
func newOrderSearch(k *key, l limits) *orderSearch {
	return newSearch(newFrontier(k.tighten(), k.values), k, l)
}

func newSearch(f *frontier, k *key, l limits) *orderSearch {
	if f == nil {
		return nil
	}
	start := []position{f.position.copy()}
	return &orderSearch{frontier: f, key: k, limits: l, width: l.narrow, back: l.apart, saved: start,
		start: int32(initial), execute: func(value any, o *op) (bool, any) { return step(value.(int32), o) }}
}

// Continue implements search.Search. An order is only believed after a register has executed it.
func (s *orderSearch) Continue(one *search.Problem, until time.Time) (hopeful bool) {
	if s.hopeless {
		return false
	}
	switch linearizable, ok := s.decide(until); {
	case ok && linearizable:
		if _, legal := s.legalOrder(); legal {
			one.Verdict, one.Good = checker.Valid, one.Size
		}
	case ok:
		one.Verdict, one.Bad = checker.Invalid, s.calledBy(s.deadEnd-1)
	default:
		one.Good = max(one.Good, s.calledBy(s.farthest)-1)
	}
	if s.hopeless {
		s.longest = s.Longest(until)
		s.frontier, s.saved = nil, nil // frees the memory
	}
	return !s.hopeless
}

// calledBy returns how many operations of the key were called by an event.
func (s *orderSearch) calledBy(event int) int {
	return s.key.calledAfter(s.events[event].at)
}

// decide searches until a time. Later calls continue the search.
func (s *orderSearch) decide(until time.Time) (linearizable, ok bool) {
	s.until, s.stopped = until, false
	for s.next < len(s.events) {
		s.save()
		s.frontier.width = s.width
		switch held := s.step(); {
		case s.stopped:
			s.move(s.saved[len(s.saved)-1])
			return false, false
		case !held:
			s.hopeless = true
			return false, false
		case len(s.states) > 0:
			if s.next > s.farthest {
				s.farthest, s.reached = s.next-1, s.states[0].last
			}
			continue
		}
		s.deadEnd = max(s.deadEnd, s.next)
		s.refuted = s.complete || s.impossible()
		if s.refuted {
			return false, true
		}
		if !s.stopped {
			s.width, s.back = 4*s.width, 4*s.back
		}
		s.hopeless = s.width > s.limits.widest
		if s.hopeless {
			return false, false
		}
		s.goBack(s.back)
		if s.stopped {
			return false, false
		}
	}
	return true, true
}

// save keeps the current position from time to time. Past a dead end, the frontier becomes narrow
// again.
func (s *orderSearch) save() {
	if s.next >= s.saved[len(s.saved)-1].next+max(s.limits.apart, len(s.states)/4) {
		s.saved = append(s.saved, s.position.copy())
	}
	if s.next > s.deadEnd+s.limits.apart {
		s.width, s.back = s.limits.narrow, s.limits.apart
	}
}

// goBack returns to a position some events before the dead end.
func (s *orderSearch) goBack(events int) {
	n := sort.Search(len(s.saved), func(i int) bool { return s.saved[i].next > s.deadEnd-events })
	s.saved = s.saved[:max(n, 1)]
	s.move(s.saved[len(s.saved)-1])
}

// impossible reports whether the events around the dead end fit no order, whatever happened
// earlier. It takes them again and begins with states that cover every possible one. These may
// survive the dead end and use up the unanswered changes soon after it.
func (s *orderSearch) impossible() bool {
	if s.texts != nil {
		return false // their values are not all known
	}
	saved := slices.Clone(s.saved)
	s.goBack(4 * s.back)
	s.saved = saved
	end := min(len(s.events), s.deadEnd+4*s.back)
	s.states, s.complete = s.anything(end), true
	s.frontier.width = 4 * s.width
	for s.next < end && len(s.states) > 0 && s.complete && !s.stopped {
		s.step()
	}
	if len(s.states) > 0 || !s.complete || s.stopped {
		return false
	}
	s.deadEnd = s.next
	return true
}

// anything returns states that cover all that are possible at the current position: every open
// operation took effect or may have, and no unanswered one is used up. There is one state for each
// value that an operation refers to before the event end, and one for all other values.
func (f *frontier) anything(end int) []state {
	seen := make([]bool, len(f.readers))
	see := func(o *op) { seen[o.from], seen[o.to] = true, true }
	for slot, at := range f.slots {
		if f.open&(1<<slot) != 0 {
			see(&f.ops[at])
		}
	}
	for _, e := range f.events[f.next:end] {
		see(&f.ops[e.op])
	}
	for _, c := range f.kinds {
		seen[max(c.from, 0)], seen[c.to] = true, true
	}
	if other := slices.Index(seen, false); other >= 0 {
		seen[other] = true
	}
	var all []state
	for v, is := range seen {
		if is {
			all = append(all, state{value: int32(v), done: f.open &^ f.changes, free: f.changes})
		}
	}
	return all
}
