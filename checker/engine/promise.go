package engine

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// Promise is a check that needs no search, and judges each key alone. It may be another promise
// than linearizability.
type Promise struct {
	Limits checker.Limits
	Title  string // its name in results
	Kept   string // what holds on a valid key: "every record has one offset"
	// Judge returns the findings on a key, each with its Proof. If there is none, undecided may say
	// why the key is not valid either.
	Judge func(*checker.Key) (found []*Finding, undecided string)
	// Tests reports whether an operation can break the promise. Without any the check is vacuous, and
	// Untested says why.
	Tests    func(*history.Operation) bool
	Untested string
}

// Name returns the checker's name in results.
func (p Promise) Name() string { return p.Title }

// Check judges all keys.
func (p Promise) Check(ctx context.Context, h *history.History) checker.Check {
	p.Limits.Once = true
	check := Check(checker.WithEarly(ctx, nil), p.Limits, h, "key", func(h *history.History) (all []Key) {
		for _, k := range checker.Keys(h) {
			all = append(all, &promised{Name: k.Name, Operations: len(k.Ops), key: k, of: &p})
		}
		return all
	})
	tested := false
	for i := 0; i < len(h.Operations) && !tested; i++ {
		tested = h.Operations[i].Outcome == history.OK && p.Tests(&h.Operations[i])
	}
	check.Name = p.Title
	switch {
	case check.Verdict == checker.Invalid:
		check.Message = fmt.Sprintf("On %.0f of %s it is not true that %s.", check.Figures["keys_invalid"],
			checker.ShowCount(len(check.Keys), "key"), p.Kept)
	case !tested:
		check.Verdict, check.Message = checker.Vacuous, p.Untested
	case check.Verdict == checker.Valid:
		check.Message = fmt.Sprintf("On %s %s.", checker.ShowCount(len(check.Keys), "key"), p.Kept)
	default:
		check.Message = checker.ShowUndecided(check.Keys, "On the others "+p.Kept)
	}
	return check
}

// promised is a key that a Promise judges.
type promised struct {
	Judgement
	key   *checker.Key
	of    *Promise
	found []*Finding
}

func (k *promised) Decide(context.Context) {
	k.found, k.Why = k.of.Judge(k.key)
	switch {
	case len(k.found) > 0:
		k.Verdict, k.Why = checker.Invalid, ""
	case k.Why == "":
		k.Verdict = checker.Valid
	}
}

func (k *promised) Explain(Budget) []*Finding { return k.found }

// Findings keeps the first finding of each name.
type Findings []*Finding

// Add adds a finding about the focus, with the other operations that prove it. These may be nil.
// message is only called if the name is new.
func (all *Findings) Add(name, proof string, message func() string, focus *history.Operation,
	others ...*history.Operation,
) {
	if slices.ContainsFunc(*all, func(f *Finding) bool { return f.Name == name }) {
		return
	}
	f := &Finding{Name: name, Focus: focus, Ops: []*history.Operation{focus}, Message: message(), Proof: proof}
	f.Ops = slices.DeleteFunc(append(f.Ops, others...), func(o *history.Operation) bool { return o == nil })
	*all = append(*all, f)
}

// ShowAt returns "client 3's poll of x from 5 at n1 at 2.031 s".
func ShowAt(o *history.Operation) string {
	return checker.ShowWrite(o) + checker.ShowPlace("at", o) + " at " + checker.ShowTime(o.CallTime)
}

// ShowTwice returns a sentence that names a write as a possible cause. Like a message, it lacks its
// last full stop.
func ShowTwice(write *history.Operation) string {
	return fmt.Sprintf(". The value is from %s%s, which was still open and may have taken effect twice",
		checker.ShowWrite(write), checker.ShowPlace("at", write))
}
