package nodes

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/history"
)

// OneLeader finds split-brain: two nodes that each acknowledged a write while leading the same
// term. It uses the roles that the nodes reported to the observer. The safety checkers do not use
// them: they prove the damage to the data from the clients' operations alone.
//
// A write counts for a term only if the node reported that it led this term before the write was
// called, and again after it was answered. While two nodes claim the same term, the observer
// records every report. So a real split brain has these pairs.
type OneLeader struct{}

// Name returns the checker's name in results.
func (OneLeader) Name() string { return "one-leader" }

// Check is unknown if no node was ever seen as leader.
func (c OneLeader) Check(_ context.Context, h *history.History) checker.Check {
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid}
	terms := make(map[uint64][]history.Leadership)
	for _, l := range h.Sightings().Leaderships() {
		if l.Term > 0 { // without terms, two leaders may follow each other
			terms[l.Term] = append(terms[l.Term], l)
		}
	}
	twice := 0
	for _, term := range slices.Sorted(maps.Keys(terms)) {
		claims := terms[term]
		a, found := splitBrain(h, claims)
		if found {
			check.Anomalies = append(check.Anomalies, a)
		}
		if slices.ContainsFunc(claims, func(l history.Leadership) bool { return l.Node != claims[0].Node }) {
			twice++
		}
	}
	check.Figures = map[string]float64{"terms": float64(len(terms)), "terms_with_two_leaders": float64(twice)}
	switch {
	case len(terms) == 0:
		check.Verdict, check.Message = checker.Unknown, "No node was ever seen as leader."
	case len(check.Anomalies) > 0:
		check.Verdict, check.Message = checker.Invalid, "Two nodes acknowledged writes as leaders of the same term."
	case twice > 0:
		check.Message = fmt.Sprintf("%d of %d terms had two leaders, but there is no proof that both acknowledged "+
			"writes.", twice, len(terms))
	default:
		check.Message = fmt.Sprintf("Each of %d terms had one leader.", len(terms))
	}
	return check
}

// splitBrain returns the first acknowledged write of each of two leaders of the same term.
func splitBrain(h *history.History, claims []history.Leadership) (checker.Anomaly, bool) {
	var proof []acknowledged
	for _, c := range claims {
		if slices.ContainsFunc(proof, func(a acknowledged) bool { return a.by.Node == c.Node }) {
			continue
		}
		if w, ok := acknowledgedBy(h, c); ok {
			proof = append(proof, w)
		}
	}
	if len(proof) < 2 {
		return checker.Anomaly{}, false
	}
	slices.SortFunc(proof, func(a, b acknowledged) int { return int(a.write.Call - b.write.Call) })
	a, b := proof[0], proof[1]
	return checker.Anomaly{
		Name: checker.SplitBrain, Key: b.write.Key, Ops: []int64{a.write.Call, b.write.Call}, Focus: b.write.Call,
		Faults: checker.FaultsAt(h, b.write),
		Events: []int64{a.by.Event, a.by.Last.Event, b.by.Event, b.by.Last.Event},
		Message: fmt.Sprintf("Split brain: %s acknowledged %s at %s as leader of term %d, although %s acknowledged %s at "+
			"%s as leader of the same term.",
			b.by.Node, checker.ShowWrite(b.write), checker.ShowTime(b.write.ReturnTime), b.by.Term, a.by.Node,
			checker.ShowWrite(a.write),
			checker.ShowTime(a.write.ReturnTime)),
		Proof: fmt.Sprintf("each of the two reported before its write was called, and after it was answered, that it led "+
			"term %d; a term has at most one leader.", a.by.Term),
	}, true
}

type acknowledged struct {
	by    history.Leadership
	write *history.Operation
}

// acknowledgedBy returns the first write that the node of a claim acknowledged. Its call and its
// return must be within the claim.
func acknowledgedBy(h *history.History, c history.Leadership) (acknowledged, bool) {
	for i := range h.Operations {
		o := &h.Operations[i]
		if o.Node == c.Node && o.Outcome == history.OK && history.Changes(o.F, o.Input) && o.Call > c.Event &&
			o.Return >= 0 && o.Return < c.Last.Event {
			return acknowledged{c, o}, true
		}
	}
	return acknowledged{}, false
}
