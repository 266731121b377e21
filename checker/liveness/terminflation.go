package liveness

import (
	"fmt"

	"schism/checker"
	"schism/history"
)

// termInflation finds a term that rose further than allowed. An election that a stall of the
// machine may have forced takes one term, and does not count against the system.
func termInflation(k *timeline) (*checker.Anomaly, string) {
	if k.limits.TermGrowth == nil {
		return nil, ""
	}
	limit := *k.limits.TermGrowth
	p := k.highest()
	growth, where := k.growth(p), ""
	if alone := k.highestAlone(); alone.Term > 0 && k.growth(alone) > limit {
		p, growth, where = alone, k.growth(alone), ", while it reached no majority"
	}
	switch {
	case growth <= limit:
		return nil, k.noLeaderSeen(k.limits.TermGrowth)
	case growth-k.doubtful() <= limit:
		return nil, fmt.Sprintf("The term rose by %d, and the scenario allows %d; but the machine, its disk or a "+
			"node stood still for %s or longer right before, so the system may not be the cause.",
			growth, limit, checker.ShowSpan(k.limits.Stall))
	}
	return &checker.Anomaly{
		Name: checker.TermInflation, Ops: []int64{}, Focus: -1, Events: []int64{k.elections[0].Event, p.Event},
		Faults: k.faultsIn(interval{p.At, p.At}),
		Message: fmt.Sprintf("Term inflation: %s was in term %d at %s%s, %d above the first leader's term %d, although "+
			"the scenario allows %d.",
			p.Node, p.Term, checker.ShowTime(p.At), where, growth, k.elections[0].Term, limit),
		Proof: "the nodes reported these terms, and the scenario states the limit.",
	}, ""
}

// highestAlone returns the first sighting of the highest term of a node that reached no majority.
func (k *timeline) highestAlone() (peak history.Sighting) {
	for _, s := range k.seen {
		if s.Term > peak.Term && !k.reach.at(s.At).hasMajority[s.Node] {
			peak = s
		}
	}
	return peak
}
