package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// A sentence names at most this many faults and changes of leader.
const mostCauses, mostLeaders = 3, 2

// copyTime is how long after its answer a write may still be on one node alone, in most systems.
const copyTime = 200 * time.Millisecond

// Causes returns the faults that may have caused an anomaly, the likeliest first: those that were
// active between the last write of its proof, or its suspect, and the wrong operation. If there is
// none, it is the last fault before them. The history does not prove that any of them is the
// cause.
func Causes(h *history.History, a checker.Anomaly) []*history.FaultLife {
	focus := h.Operation(a.Focus)
	if focus == nil {
		return nil
	}
	write := lastWrite(h, a, focus)
	from, to, node := write.CallTime, max(focus.CallTime, focus.ReturnTime), focus.Node
	if len(a.Suspects) > 0 {
		node = write.Node
	}
	var during, before []*history.FaultLife
	for i := range h.Faults {
		switch f := &h.Faults[i]; {
		case f.Active < 0 || f.Bit != nil && !*f.Bit || f.Start > to:
		case f.ActiveBetween(from, to):
			during = append(during, f)
		default:
			before = []*history.FaultLife{f}
		}
	}
	if len(during) == 0 {
		return before
	}
	rank := func(f *history.FaultLife) int {
		r, lost, written := f.Resolved(), a.Name == checker.LostWrite, max(from, write.ReturnTime)
		mayHold := f.Start <= written+copyTime && (f.Active >= from || len(r.Effects[history.Down]) == 0)
		switch cuts := len(r.Groups)+len(r.Cut) > 0; {
		case lost && cuts && f.ActiveBetween(from, written),
			lost && forgets(r) && (mayHold || 2*len(r.Nodes) > len(h.Header.Nodes)):
			return 0
		case lost && forgets(r): // the other nodes should have had the write
			return 1
		case slices.Contains(r.Nodes, node) || cuts:
			return 2
		case r.Load != "":
			return 4
		}
		return 3
	}
	slices.SortStableFunc(during, func(f, g *history.FaultLife) int { return cmp.Compare(rank(f), rank(g)) })
	return during
}

// lastWrite returns the last operation of a proof that began before the focus, and a write if there
// is one. It is the focus itself if that stands alone. A write that may have taken effect twice
// comes before all others.
func lastWrite(h *history.History, a checker.Anomaly, focus *history.Operation) *history.Operation {
	last, calls := focus, a.Ops
	if len(a.Suspects) > 0 {
		calls = a.Suspects
	}
	for _, call := range calls { // in the order of the history
		if o := h.Operation(call); o != nil && call < focus.Call && (last == focus || isRead(last.F) || !isRead(o.F)) {
			last = o
		}
	}
	return last
}

func isRead(f string) bool { return history.TraitsOf(f).Shows }

// happening is a part of a sentence, with the time at which it began.
type happening struct {
	at   time.Duration
	text string
}

// showRemoved returns a sentence about a node that served an operation of the proof, although it
// was no member any more.
func showRemoved(h *history.History, a checker.Anomaly) string {
	for _, call := range a.Ops {
		o := h.Operation(call)
		if o == nil || o.Outcome != history.OK {
			continue
		}
		if since, removed := h.RemovedAt(o.Node, o.CallTime); removed {
			did := map[bool]string{true: "acknowledged writes", false: "served reads"}[history.Changes(o.F, o.Input)]
			return fmt.Sprintf(" %s was removed from the cluster at %s, but still %s.", o.Node, checker.ShowTime(since), did)
		}
	}
	return ""
}

// showCauses returns a sentence about the faults, restarts and changes of leader that came before
// an anomaly. These are often long over when it shows.
func showCauses(h *history.History, a checker.Anomaly) string {
	focus := h.Operation(a.Focus)
	if focus == nil {
		return ""
	}
	causes := Causes(h, a)
	from, to := lastWrite(h, a, focus).CallTime, max(focus.CallTime, focus.ReturnTime)
	var all []happening
	for _, f := range causes[:min(len(causes), mostCauses)] {
		all, from = append(all, happening{f.Start, showCourse(h, f, to)}), min(from, f.Start)
	}
	leaders := newLeaders(h, from, to)
	all = append(all, leaders[max(0, len(leaders)-mostLeaders):]...)
	if len(all) == 0 {
		return ""
	}
	slices.SortStableFunc(all, func(x, y happening) int { return cmp.Compare(x.at, y.at) })
	var parts []string
	for _, one := range all {
		parts = append(parts, one.text)
	}
	if more := len(causes) - mostCauses; more > 0 {
		parts = append(parts, checker.ShowCount(more, "more fault")+" struck")
	}
	when := "Earlier"
	if all[len(all)-1].at > focus.CallTime { // the message has named the time of the call
		when = "Before its answer at " + checker.ShowTime(to)
	}
	return " " + when + ": " + strings.Join(parts, "; ") + "."
}

// showCourse describes a fault as far as it had come at a time. As in the report, a fault lasts
// from its start until it is proved to be gone.
func showCourse(h *history.History, f *history.FaultLife, now time.Duration) string {
	r, began, ended := f.Resolved(), checker.ShowTime(f.Start), checker.ShowTime(f.Healed)
	struck, over := ShowStruck(r), f.Healed >= 0 && f.Healed <= now
	switch {
	case struck == "" && over:
		return fmt.Sprintf("%s lasted from %s to %s", checker.FaultText(f), began, ended)
	case struck == "":
		return fmt.Sprintf("%s began at %s", checker.FaultText(f), began)
	case len(r.Effects.Any(history.Crashed, history.Restarted)) > 0 && len(r.Effects[history.Down]) == 0:
		return struck + " after " + began // at some time while the fault lasted
	case f.End >= 0 && f.End <= now && restarts(h, f):
		return fmt.Sprintf("%s at %s and restarted at %s", struck, began, checker.ShowTime(f.End))
	case over && !forgets(r):
		return fmt.Sprintf("%s from %s to %s", struck, began, ended)
	}
	return struck + " at " + began
}

// restarts reports whether the end of a fault started all its nodes again.
func restarts(h *history.History, f *history.FaultLife) bool {
	down := f.Resolved().Effects[history.Down]
	return len(down) > 0 && !slices.ContainsFunc(h.Faults, func(other history.FaultLife) bool {
		held := other.Resolved().Effects[history.Down]
		return other.ID != f.ID && other.Start <= f.End && (other.End < 0 || other.End > f.End) && !other.Missed() &&
			slices.ContainsFunc(held, func(node string) bool { return slices.Contains(down, node) })
	})
}

// newLeaders returns the changes of leader between two times. Only polls show them, so their times
// are not exact.
func newLeaders(h *history.History, from, to time.Duration) (all []happening) {
	for _, l := range h.Sightings().Leaderships() {
		if l.Initial || l.At < from || l.At > to {
			continue
		}
		did := "became leader"
		if l.Again {
			did = "answered as leader again"
		}
		all = append(all, happening{l.At, fmt.Sprintf("%s %s at about %.1f s", l.Node, did, l.At.Seconds())})
	}
	return all
}
