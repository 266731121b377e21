package liveness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
)

// unavailable finds a time without a success that is longer than allowed, while clients asked nodes
// that reached a majority. Stalls of the machine do not count against the system. If several limits
// were exceeded, the anomaly is about the one that was exceeded most.
func unavailable(k *timeline) (*checker.Anomaly, string) {
	var found []breach
	var doubts []string
	for _, s := range k.serviceLimits() {
		service := k.majority(s.F, s.At)
		g := k.longestGap(service, s.At)
		still := k.stalledFor(g.interval, 0)
		switch {
		case len(service.waits) == 0:
			doubts = append(doubts, fmt.Sprintf("No client asked %s, so the limit of %s cannot be checked.", s.place(),
				checker.ShowSpan(s.Unavailable)))
		case g.length() <= s.Unavailable:
		case g.length()-still <= s.Unavailable:
			doubts = append(doubts, fmt.Sprintf("Clients waited %s for a success%s, and the scenario allows %s; but "+
				"%s for %s of it, so the system may not be the cause.", checker.ShowSpan(g.length()), s.words(),
				checker.ShowSpan(s.Unavailable), k.stoodStill(g.interval), checker.ShowSpan(still)))
		default:
			found = append(found, breach{s, g})
		}
	}
	if len(found) == 0 {
		return nil, strings.Join(doubts, " ")
	}
	slices.SortStableFunc(found, func(a, b breach) int { return int(b.over() - a.over()) })
	return k.anomalyOf(found[0], found[1:]), ""
}

// breach is a limit that was exceeded, with the gap that exceeds it.
type breach struct {
	Service
	gap gap
}

func (s breach) over() int64 { return int64(s.gap.length() - s.Unavailable) }

// serviceLimits returns all limits on availability, with one for each node where the scenario says
// Each.
func (k *timeline) serviceLimits() []Service {
	var all []Service
	if k.limits.Unavailable > 0 {
		all = append(all, Service{Unavailable: k.limits.Unavailable})
	}
	for _, s := range k.limits.Service {
		if s.At != Each {
			all = append(all, s)
			continue
		}
		for _, node := range k.h.Header.Layout.Serving(k.reach.nodes) {
			if !slices.Contains(k.h.Header.Layout.Spares, node) || len(k.reach.withMajority(node)) > 0 {
				all = append(all, Service{F: s.F, At: node, Unavailable: s.Unavailable})
			}
		}
	}
	return all
}

// words is " of a write at n1", and empty without restrictions.
func (s Service) words() string {
	var text string
	if s.F != "" {
		text += " of a " + s.F
	}
	if s.At != "" {
		text += " at " + s.At
	}
	return text
}

// place is "n1 for a write", or "nodes that reached a majority".
func (s Service) place() string {
	text := cmp.Or(s.At, "nodes that reached a majority")
	if s.F != "" {
		text += " for a " + s.F
	}
	return text
}

func (k *timeline) anomalyOf(s breach, others []breach) *checker.Anomaly {
	g, what, where := s.gap, cmp.Or(s.F, "operation"), ""
	if s.At != "" {
		where = " at " + s.At
	}
	a := &checker.Anomaly{
		Name: checker.Unavailable, Focus: g.waiting, Ops: g.operations(), Faults: k.faultsIn(g.interval),
		Message: fmt.Sprintf("Unavailable: no %s succeeded%s from %s to %s, for %s, although clients asked %s %s; the "+
			"scenario allows %s.", what, where,
			checker.ShowTime(g.from), checker.ShowTime(g.to), checker.ShowSpan(g.length()), s.place(),
			times(g.asked, "time", "times"), checker.ShowSpan(s.Unavailable)),
		Proof: "the scenario states the limit, and no such success was recorded in between.",
	}
	var more []string
	for _, o := range others {
		more = append(more, fmt.Sprintf("%s for a success%s", checker.ShowSpan(o.gap.length()), o.words()))
	}
	if len(more) > 0 {
		a.Proof += " Other limits were exceeded too: " + checker.ShowList(more) + "."
	}
	return a
}

// faultsIn describes the faults that were active at some time in i.
func (k *timeline) faultsIn(i interval) []string {
	var on []string
	for n := range k.h.Faults {
		if f := &k.h.Faults[n]; f.ActiveBetween(i.from, i.to) {
			on = append(on, checker.FaultText(f))
		}
	}
	return on
}
