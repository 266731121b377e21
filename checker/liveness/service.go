package liveness

import (
	"cmp"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/reasons"
)

// service records the waits of clients at some nodes, and the successes.
type service struct {
	waits []wait // in the order of their calls
	// latestEnd[i] is the latest end of waits[0] to waits[i].
	latestEnd []time.Duration
	served    []success // in the order of their ends
}

type wait struct {
	interval
	call int64
}

type success struct {
	at   time.Duration
	call int64
}

// gap is a time in which clients waited and none had a success, with the successes around it.
type gap struct {
	interval
	before, after int64 // invocations; -1: none
	waiting       int64 // the invocation of a client that waited
	asked         int   // number of waiting operations
}

// operations returns the calls that prove the gap.
func (g gap) operations() []int64 {
	calls := slices.DeleteFunc([]int64{g.before, g.waiting, g.after}, func(call int64) bool { return call < 0 })
	slices.Sort(calls)
	return slices.Compact(calls)
}

// forever is the end of a time without end.
const forever = time.Duration(math.MaxInt64)

// withheld reports whether a client has kept an operation to itself, whatever the node would do.
func withheld(o *history.Operation) bool { return o.Error == history.NotSent+reasons.NoCreate }

// serviceOf records the operations at some nodes. until returns the time until which a node, from t
// on, is one of them, or t if it is not. A wait ends there at the latest. A cas that did not match
// counts as a success, because only a working system can know that.
//
// A client waits at the node that it asked, even if that sends it on to a leader that is dead.
func serviceOf(
	ops []history.Operation, end time.Duration, until func(node string, t time.Duration) time.Duration,
) *service {
	s := new(service)
	for i := range ops {
		o := &ops[i]
		if withheld(o) {
			continue
		}
		done := o.ReturnTime
		if o.Return < 0 {
			done = end
		}
		if to := until(o.Asked(), o.CallTime); to > o.CallTime {
			s.waits = append(s.waits, wait{interval{o.CallTime, min(done, to)}, o.Call})
		}
		if history.Served(o.Outcome, o.Error) && max(until(o.Asked(), done), until(o.Node, done)) > done {
			s.served = append(s.served, success{done, o.Call})
		}
	}
	slices.SortStableFunc(s.served, func(a, b success) int { return int(a.at - b.at) })
	s.latestEnd = make([]time.Duration, len(s.waits))
	var latest time.Duration
	for i, w := range s.waits {
		latest = max(latest, w.to)
		s.latestEnd[i] = latest
	}
	return s
}

// longestGap is the longest gap in w. A gap begins when a client waits. It ends with the next
// success, or with the last wait.
func (s *service) longestGap(w interval) (best gap) {
	before := gap{from: w.from, before: -1}
	for _, ok := range append(s.servedIn(w), success{w.to, -1}) {
		g := before
		g.to, g.after = ok.at, ok.call
		for _, g := range s.trim(g) {
			if g.length() > best.length() {
				best = g
			}
		}
		before = gap{from: ok.at, before: ok.call}
	}
	return best
}

func (s *service) servedIn(w interval) []success {
	from, _ := slices.BinarySearchFunc(s.served, w.from, func(o success, t time.Duration) int { return int(o.at - t) })
	to, _ := slices.BinarySearchFunc(s.served, w.to, func(o success, t time.Duration) int { return int(o.at - t) })
	return slices.Clone(s.served[from:to])
}

// firstCall is the index of the first wait that begins at t or later.
func (s *service) firstCall(t time.Duration) int {
	i, _ := slices.BinarySearchFunc(s.waits, t, func(w wait, t time.Duration) int { return int(w.from - t) })
	return i
}

// trim narrows a gap to the time in which clients waited. It returns nothing if no client did. If
// all clients had given up, and the next one to ask was served, there are two gaps: the time in
// between proves nothing.
func (s *service) trim(g gap) []gap {
	first, last := s.firstCall(g.from), s.firstCall(g.to)
	if last == 0 {
		return nil
	}
	carried := first > 0 && s.latestEnd[first-1] > g.from
	if !carried {
		if first == last {
			return nil
		}
		g.from = s.waits[first].from
	}
	g.to = min(g.to, s.latestEnd[last-1])
	g.asked, g.waiting = last-first, s.waits[min(first, last-1)].call
	if carried {
		g.asked++
	}
	if g.to <= g.from {
		return nil
	}
	if again := s.askedAgain(first, last, g.to); g.after >= 0 && again < last && (again > first || carried) {
		early, late := g, g
		early.to, early.after, early.asked = s.latestEnd[again-1], -1, g.asked-(last-again)
		late.from, late.before, late.asked, late.waiting = s.waits[again].from, -1, last-again, s.waits[again].call
		return []gap{early, late}
	}
	return []gap{g}
}

// askedAgain finds the first of waits[first:last] that began after all earlier waits had ended, if
// no wait ended between it and the success at t. It returns last if there is none.
func (s *service) askedAgain(first, last int, t time.Duration) int {
	for i := last - 1; i >= max(first, 1); i-- {
		switch {
		case s.waits[i].to < t:
			return last
		case s.latestEnd[i-1] < s.waits[i].from:
			return i
		}
	}
	return last
}

// majority is the service of the nodes that reached a majority at the time. A node or a kind of
// operation restricts it.
func (k *timeline) majority(f, node string) *service {
	ops := k.h.Operations
	if f != "" {
		ops = slices.DeleteFunc(slices.Clone(ops), func(o history.Operation) bool { return o.F != f })
	}
	return k.serviceAtMajority(ops, node)
}

func (k *timeline) serviceAtMajority(ops []history.Operation, node string) *service {
	return serviceOf(ops, k.h.End, func(n string, t time.Duration) time.Duration {
		if node != "" && n != node {
			return t
		}
		return k.reach.servedUntil(n, t)
	})
}

// longestGap is the longest gap of a service in the whole run. Without a majority nothing is
// promised, so a new gap begins after such a time.
func (k *timeline) longestGap(s *service, node string) (best gap) {
	for _, w := range k.reach.withMajority(node) {
		for _, w := range k.usualClients(w) {
			if g := s.longestGap(w); g.length() > best.length() {
				best = g
			}
		}
	}
	return best
}

// usualClients returns the parts of w in which the schedule left the clients alone. While it lets
// them ask only now and then, the time between two failures proves nothing. Nor does it while their
// links with any node are cut or slow: that node may be the only one that serves.
func (k *timeline) usualClients(w interval) (parts []interval) {
	changes := checker.LoadChanges(k.h)
	for i := range k.h.Faults {
		if f := &k.h.Faults[i]; !f.Missed() && len(f.Resolved().Clients) > 0 {
			changes = append(changes, [2]time.Duration{f.Start, healedAt(f, k.h.End)})
		}
	}
	slices.SortFunc(changes, func(a, b [2]time.Duration) int { return cmp.Compare(a[0], b[0]) })
	for _, t := range changes {
		if t[0] >= w.to || t[1] <= w.from {
			continue
		}
		parts = append(parts, interval{w.from, max(w.from, t[0])})
		w.from = min(w.to, t[1])
	}
	return append(parts, w)
}
