package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/checker/search"
	"schism/history"
)

// Finding is one anomaly of one key.
type Finding struct {
	Name    string
	Focus   *history.Operation   // the operation that broke the promise
	Ops     []*history.Operation // the operations that prove it, in any order
	Suspect *history.Operation   // the one of them that may have taken effect twice, or nil
	Message string               // one sentence, without the title of the anomaly and without the full stop
	Proof   string               // why no order explains it; empty: because no order fits these operations
	Lost    int                  // how many values the key has lost, if the finding counts them
}

// Explain turns the findings of all keys into anomalies. If a key was judged invalid but has no
// finding, two methods contradict each other, and the key becomes Unknown.
func Explain(h *history.History, noun string, all []Key, guard *search.Guard, end time.Time) []checker.Anomaly {
	findings := make([][]*Finding, len(all))
	on := make(map[string]int)   // name of an anomaly → number of keys that have it
	lost := make(map[string]int) // name of an anomaly → number of values that all keys have lost
	for i, k := range all {
		j := k.State()
		if j.Verdict == checker.Unknown {
			continue
		}
		findings[i] = k.Explain(Budget{Guard: guard, Time: time.Until(end) / time.Duration(len(all)-i)})
		for n, f := range findings[i] {
			if !slices.ContainsFunc(findings[i][:n], func(other *Finding) bool { return other.Name == f.Name }) {
				on[f.Name]++
			}
			lost[f.Name] += f.Lost
		}
		if len(findings[i]) > 0 {
			j.Verdict = checker.Invalid
		} else if j.Verdict == checker.Invalid {
			j.Verdict = checker.Unknown
			j.Why = "the key was judged invalid, but no operations were found that prove it alone: please report this history"
		}
	}
	var anomalies []checker.Anomaly
	for i, k := range all {
		for _, f := range findings[i] {
			a := f.anomaly(h, noun)
			a.Key, a.Extent = k.State().Name, checker.OnKeys(on[f.Name], len(all))
			if lost[f.Name] > f.Lost { // the message counts only those of its key
				a.Extent += ", which have lost " + checker.ShowCount(lost[f.Name], "value") + " together"
			}
			anomalies = append(anomalies, a)
		}
	}
	return anomalies
}

func (f *Finding) anomaly(h *history.History, noun string) checker.Anomaly {
	a := proofs.Anomaly(h, f.Name, "", f.Focus, f.Ops...)
	a.Message, a.Proof = checker.KindOf(f.Name).Title+": "+f.Message+".", f.Proof
	if f.Suspect != nil {
		a.Suspects = []int64{f.Suspect.Call}
	} else if f.Name != checker.DuplicateApply { // the node that read it has not caused it
		a.Message += belief(h, f.Focus)
	}
	switch {
	case a.Proof != "":
	case len(a.Ops) == 1:
		a.Proof = "no order of the operations can explain this result, whatever the others did."
	default:
		a.Proof = fmt.Sprintf("these %d operations cannot be put in any order that a single %s allows, whatever the other "+
			"operations did.", len(a.Ops), noun)
	}
	return a
}

// Shorten removes operations that a proof does not need: first halves, then quarters, down to
// single operations. When its time is over it returns the proof as it is, which is correct but
// longer.
func Shorten(
	proof []int32, limit time.Duration, proves func(part []int32, limit time.Duration) bool,
) []int32 {
	end := time.Now().Add(limit)
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	return proofs.Shorten(ctx, proof, func(part []int32) bool {
		left := time.Until(end)
		return left > 0 && proves(part, left)
	})
}
