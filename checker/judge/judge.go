package judge

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/internal/pending"
)

// Plan says how to judge a history.
type Plan struct {
	Checkers []checker.Checker
	Kinds    []string // kinds of operations in the workload: each must have succeeded at least once
	Aborts   bool     // the workload aborts transactions on purpose: at least one must have been aborted
	Faults   []Ordered
	Timings  map[string]Timing // of the faults, by their steps
	Pace     Pace
	Whole    bool // the history is of a whole run, which ends by reading the states of the nodes
	Require  Require
	Expect   Expect
	Choice   checker.Choice
}

// Judge runs every checker on h and composes their verdicts. If a checker panics, its verdict is
// unknown, and the others still run.
func Judge(ctx context.Context, h *history.History, p Plan) *checker.Result {
	began := time.Now()
	r := &checker.Result{Anomalies: []checker.Anomaly{}, Expected: p.Expect.String(), Choice: p.Choice}
	for _, c := range p.Checkers {
		pending.Next(ctx, "the check "+c.Name()+" of "+checker.ShowCount(len(h.Operations), "operation"))
		r.Checks = append(r.Checks, checker.Guarded(ctx, c, h))
	}
	exits := nodes.Exits{Allowed: p.Expect.Exits}
	if slices.Contains(p.Expect.Allow, checker.CrashedNode) {
		exits.Allowed = nodes.Of(h)
	}
	for _, c := range []checker.Checker{Answers{}, exits, nodes.Recovery{}, nodes.Lists{}} {
		if slices.ContainsFunc(r.Checks, func(done checker.Check) bool { return done.Name == c.Name() }) {
			continue
		}
		if check := checker.Guarded(ctx, c, h); check.Verdict != checker.Valid {
			r.Checks = append(r.Checks, check)
		}
	}
	r.Incidents, r.IncidentKinds = exits.Incidents(h), exits.IncidentKinds(h)
	explain(h, r.Checks)
	r.Anomalies = gather(r.Checks)
	r.Basis, r.Worth = p.worth(h, len(r.Anomalies) > 0)
	r.Effects = p.Expect.effects(h)
	r.Verdict = compose(h, r)
	forgiven := *r
	forgiven.Checks = p.Expect.forgives(r.Checks)
	r.Stats, r.Tested = statsOf(h), h.Tested()
	r.Stats.CheckedIn = time.Since(began).Seconds()
	r.Versions = checker.Versions{Schism: Version(), Go: runtime.Version(), Format: history.Format}
	if p.Whole {
		r.Notes = notes(h, r.Verdict)
	}
	r.Why = whyUndecided(h, r)
	met, why := p.Expect.met(r, compose(h, &forgiven))
	r.AsExpected = met
	r.Why = slices.Concat(r.Incidents, why, r.Why) // incidents explain most of the other reasons
	return r
}

func (p Plan) worth(h *history.History, found bool) (*checker.Basis, []checker.Worth) {
	due := func(all []checker.Worth) []checker.Worth {
		if h.Halted == nil {
			return all
		}
		return slices.DeleteFunc(all, func(w checker.Worth) bool { return !w.Holds }) // it may not have been due yet
	}
	worth := due(kindsSucceeded(h, p.Kinds))
	if p.Aborts {
		worth = append(worth, due(wereAborted(h))...)
	}
	if p.Whole && len(h.FinalReads) == 0 {
		worth = append(worth, lookedAtKeys(h.FinalLooks)...)
	}
	if h.Interrupted != "" {
		worth = append(worth, checker.Worth{What: "the run reached its end", Seen: "interrupted " + h.Interrupted})
	}
	if h.Halted != nil && !found {
		worth = append(worth, checker.Worth{What: "the run reached its end", Seen: "ended " + h.Halted.Error})
	}
	basis, met := p.basis(h)
	worth = append(worth, due(met)...)
	worth = append(worth, due(haveStruck(p.Faults, h))...)
	worth = append(worth, faultsBit(h)...)
	return basis, append(worth, due(p.Require.Worth(h))...)
}

// lookedAtKeys requires that a run without final reads ends with a read of every key.
func lookedAtKeys(l *history.Looks) []checker.Worth {
	switch {
	case l == nil:
		return []checker.Worth{{
			What: "the run read the state of each node at its end", Seen: "no node was read",
		}}
	case l.Read < l.Keys:
		seen := fmt.Sprintf("%d of %d", l.Read, l.Keys)
		return []checker.Worth{{What: "clients read every key once more at the end", Seen: seen}}
	}
	return nil
}

// compose returns the verdict on the whole run. It starts with the verdicts of the checkers.
// Doubtful evidence makes the run unknown, and a missing condition makes it vacuous. A proved
// anomaly stays invalid, unless a client program broke its protocol and may have caused the
// anomaly.
func compose(h *history.History, r *checker.Result) checker.Verdict {
	if h.BrokenClient {
		return checker.Unknown
	}
	var all []checker.Verdict
	for _, c := range r.Checks {
		all = append(all, c.Verdict)
	}
	if len(r.Incidents) > 0 || h.Torn != "" {
		all = append(all, checker.Unknown)
	}
	for _, w := range r.Worth {
		if !w.Holds {
			all = append(all, checker.Vacuous)
		}
	}
	return checker.Compose(all...)
}

func whyUndecided(h *history.History, r *checker.Result) []string {
	var why []string
	for _, c := range r.Checks {
		if c.Verdict == checker.Unknown || c.Verdict == checker.Vacuous {
			why = append(why, c.Name+": "+c.Message)
		}
	}
	if h.BrokenClient && len(r.Anomalies) > 0 {
		why = append(why, "anomalies prove nothing about the system until the client program is fixed")
	}
	if h.Torn != "" {
		why = append(why, "the history was cut off: "+h.Torn)
	}
	for _, w := range r.Worth {
		if !w.Holds {
			why = append(why, w.Unmet())
		}
	}
	return why
}

// gather collects the anomalies of all checks, at most one for each name and key. If two checkers
// found the same loss, the first one reports it.
func gather(checks []checker.Check) []checker.Anomaly {
	all := []checker.Anomaly{}
	seen := make(map[[2]string]bool)
	for _, c := range checks {
		for _, a := range c.Anomalies {
			if id := [2]string{a.Name, a.Key}; !seen[id] {
				seen[id] = true
				all = append(all, a)
			}
		}
	}
	kinds := checker.Anomalies()
	rank := func(a checker.Anomaly) int {
		return slices.IndexFunc(kinds, func(k checker.AnomalyKind) bool { return k.Name == a.Name })
	}
	slices.SortStableFunc(all, func(a, b checker.Anomaly) int { return rank(a) - rank(b) })
	return all
}
