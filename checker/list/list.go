// Package list decides whether lists are linearizable, if clients append unique tokens to them. A
// list is linearizable if each append and each read can take effect at one moment between its call
// and its return, so that every read shows exactly the tokens that were appended before it, in that
// order.
package list

import (
	"context"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/nodes"
	"schism/history"
)

// Checker judges every key of a history as a list with append and read (history.Append,
// history.Read). The list is empty before its first append.
//
// Because tokens are unique, a read shows the whole past of its list, and the longest read fixes
// the order of the tokens. No search is needed. The history is linearizable iff:
//
//   - every list shows only tokens that may have been appended, and none of them twice;
//   - every other list is a prefix of the longest one;
//   - the order that the lists show agrees with real time: no operation stands behind one that
//     began after its end.
//
// If a token is appended twice, only one kind of anomaly is found in the rest of the history,
// because it needs no order: a list with a token that no operation appended. An append with an
// unknown outcome counts if a read shows its token. Otherwise it may have happened or not.
//
// The final states of the nodes (history.FinalRead) are searched for tokens that are there twice,
// that cannot be there, and that are missing. A final state never counts as a read.
//
// Split brain is not a finding here. Clients cannot see two leaders in one term. They only see the
// effects, which have names of their own (lost-write, stale-read, reordered).
type Checker struct {
	Limits checker.Limits // only Time is used: the check needs a small multiple of the history's own memory
}

// Name returns the checker's name in results.
func (Checker) Name() string { return "linearizable" }

// Check judges all keys. See engine.Check.
func (c Checker) Check(ctx context.Context, h *history.History) checker.Check {
	return engine.Check(ctx, c.Limits, h, "list", func(h *history.History) []engine.Key {
		var all []engine.Key
		end := nodes.EndOf(h)
		for _, k := range checker.Keys(h) {
			j := &judgement{key: newKey(k, end)}
			j.Name, j.Operations = k.Name, len(k.Ops)
			all = append(all, j)
		}
		return all
	})
}

// judgement is the state of the decision about one key.
type judgement struct {
	engine.Judgement
	key   *key
	found []*finding
}

// Decide implements engine.Key. No list needs a search.
func (j *judgement) Decide(context.Context) {
	k := j.key
	j.found = k.judge()
	j.Why = k.notJudged
	switch {
	case len(j.found) > 0:
		j.Verdict, j.Why = checker.Invalid, ""
	case j.Why == "":
		j.Verdict = checker.Valid
	}
	j.Figures = map[string]int{"tokens": len(k.tokens), "tokens_applied_twice": k.repeated}
}

// Explain implements engine.Key.
func (j *judgement) Explain(engine.Budget) []*finding { return j.found }

// judge returns the anomalies of one key, at most one of each name. It returns none iff the key is
// linearizable, as far as it can be judged, and the final states of the nodes contradict nothing.
func (k *key) judge() []*finding {
	k.align()
	found := slices.Concat(k.duplicates(), k.dirty(), k.future(), k.missing())
	if !slices.ContainsFunc(found, func(f *finding) bool { return f.Name == checker.LostWrite }) {
		found = append(found, k.lostAtEnd()...)
	}
	reordered := k.reordered()
	if len(found) == 0 && len(reordered) == 0 {
		reordered = k.incompatible() // only if no clearer anomaly was found
	}
	found = append(found, reordered...)
	if len(found) == 0 && k.whole != nil {
		k.whole.parseAll()
		return k.whole.dirty()
	}
	return found
}
