package liveness

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"schism/history"
)

// stall is a time in which the controller or a node was measured to stand still, although no fault
// had stopped it.
type stall struct {
	interval
	node string // empty: the controller, and with it perhaps the whole machine
	why  string // empty: it was not scheduled, or did not answer
}

// stallsOf returns the stalls that are long enough to matter.
func (k *timeline) stallsOf(h *history.History) []stall {
	var all []stall
	for _, e := range h.Stalls {
		var s history.Stall
		if json.Unmarshal(e.Value, &s) != nil || s.For < k.limits.Stall {
			continue
		}
		i := interval{e.At() - s.For, e.At()}
		if !k.stopped(e.Node, i) {
			all = append(all, stall{i, e.Node, e.Error})
		}
	}
	return all
}

// stopped says whether a fault kept the node from running at some time in i.
func (k *timeline) stopped(node string, i interval) bool {
	return slices.ContainsFunc(k.reach.in(i), func(e epoch) bool { return e.down[node] })
}

// aftermath is how long a stall or a fault may take to show: a missing heartbeat, a timeout of up
// to twice the shortest one, split votes. Limits.Stall is half of the shortest timeout.
func (k *timeline) aftermath() time.Duration { return 10 * k.limits.Stall }

// stalledBefore says whether there was a stall shortly before t.
func (k *timeline) stalledBefore(t time.Duration) bool {
	return slices.ContainsFunc(k.stalls, func(s stall) bool { return s.from <= t && s.to >= t-k.aftermath() })
}

// stoodStill says what stood still in i.
func (k *timeline) stoodStill(i interval) string {
	for _, s := range k.stalls {
		if s.why != "" && s.from <= i.to && s.to >= i.from {
			return s.why
		}
	}
	return "the machine or a node stood still"
}

// explained says whether a fault alone accounts for a change of leader. Either the old leader had
// lost its majority, or a node that had been cut off from it had entered higher terms. A node that
// lost only its link to the old leader is no explanation: the others elect it only if they heard
// nothing either, or because of a bug.
func (k *timeline) explained(c change) bool {
	w := interval{c.after.At - k.aftermath(), c.after.At}
	lostMajority := func(e epoch) bool { return !e.hasMajority[c.before.Node] }
	return slices.ContainsFunc(k.reach.in(w), lostMajority) || k.outgrown(c)
}

// outgrown says whether a node that was cut off from the old leader was seen in a higher term
// before the change, and no stall may have brought it there. With PreVote and CheckQuorum, a node
// gets there only if others heard nothing either.
func (k *timeline) outgrown(c change) bool {
	for _, e := range k.reach.in(interval{c.before.At, c.after.At}) {
		for _, s := range k.seen {
			if s.At < c.after.At && s.Term > c.before.Term && e.apart(s.Node, c.before.Node) && !k.stalledBefore(s.At) {
				return true
			}
		}
	}
	return false
}

// doubtful counts the changes that no fault explains and that came right after a stall.
func (k *timeline) doubtful() int {
	n := 0
	for _, c := range k.changes() {
		if !k.explained(c) && k.stalledBefore(c.after.At) {
			n++
		}
	}
	return n
}

// stalledFor is the total time in i that was a stall. Each stall is extended by the time after.
func (k *timeline) stalledFor(i interval, after time.Duration) (sum time.Duration) {
	var last time.Duration
	all := make([]interval, len(k.stalls))
	for n, s := range k.stalls {
		all[n] = interval{s.from, s.to + after}
	}
	slices.SortFunc(all, func(a, b interval) int { return cmp.Compare(a.from, b.from) })
	for _, s := range within(all, i) {
		s.from = max(s.from, last) // two may overlap
		sum += s.length()
		last = max(last, s.to)
	}
	return sum
}
