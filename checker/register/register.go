// Package register decides whether registers are linearizable. A register is linearizable if each
// operation can take effect at one moment between its call and its return, so that every read and
// every compare-and-set fits.
package register

import (
	"context"
	"sync"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/nodes"
	"schism/checker/search"
	"schism/history"
)

// Checker judges every key of a history as a register with read, write and cas (history.Read,
// history.Write, history.CAS). Before its first write a register holds nil, or the initial value in
// the header.
//
// If the written values of a key are unique and its results are exact, zones decide it in nearly
// linear time, and Porcupine gives a second opinion where that is cheap. A frontier of states, or
// Porcupine, decides the other keys, within the limits, unless an answer is wrong in every order.
// Every anomaly names a few operations that are illegal on their own.
type Checker struct {
	Limits checker.Limits
}

// Name returns the checker's name in results.
func (Checker) Name() string { return "linearizable" }

// Check judges all keys. See engine.Check.
func (c Checker) Check(ctx context.Context, h *history.History) checker.Check {
	return engine.Check(ctx, c.Limits, h, "register", func(h *history.History) []engine.Key {
		var all []engine.Key
		finals := finals(nodes.EndOf(h).States)
		var shown func() progress
		if len(finals) == 0 && h.FinalLooks != nil {
			shown = sync.OnceValue(func() progress { return progressOf(h) })
		}
		for _, k := range split(h) {
			j := newJudgement(k)
			j.finals, j.progress = finals, shown
			all = append(all, j)
		}
		return all
	})
}

// judgement is the state of the decision about one key.
type judgement struct {
	engine.Judgement
	key      *key
	finals   finals
	progress func() progress // nil unless the run ended with reads instead of final states
	chains   *valueChains
	conflict *conflict // why the key is invalid, if that was found without a search
	// comebacks are by value. They are only known while the key is explained.
	comebacks map[int32]*comeback
}

func newJudgement(k *key) *judgement {
	j := &judgement{key: k}
	j.Name, j.Operations, j.Figures = k.name, k.total, make(map[string]int)
	j.Problem = search.Problem{
		Size: len(k.ops), Bad: len(k.ops), Model: model(),
		Advice:    "a history in which no value is written twice is always decided",
		Beginning: func(n int) []porcupine.Operation { return forPorcupine(k.restrict(k.beginning(n)).tighten()) },
	}
	if k.unique && !k.exact {
		j.Advice = "it is always decided without cas, or if a cas that fails reports the value that it found"
	}
	if k.unsupported == "" {
		j.NewOwn = func() search.Search {
			if s := newOrderSearch(k, usual); s != nil {
				return s
			}
			return nil
		}
	}
	return j
}

// Decide implements engine.Key.
func (j *judgement) Decide(context.Context) {
	switch {
	case j.key.decidableUntil == never:
		j.decideByZones()
	case j.key.unsupported == "" && j.refuted():
	case j.invalidBeginning():
	case j.key.unsupported != "":
		j.Why = j.key.unsupported
	default:
		j.Own = j.NewOwn()
	}
}

func (j *judgement) decideByZones() {
	j.chains = newValueChains(j.key)
	j.conflict = j.chains.zones()
	j.Verdict = checker.Valid
	if j.conflict != nil {
		j.Verdict = checker.Invalid
	}
}

// invalidBeginning reports whether zones find an anomaly in the part of a key that they can decide.
// Then only this part is explained. So an anomaly that was certain while the history grew stays
// certain, even if the whole key is too hard to decide. The final states say nothing about this
// part.
func (j *judgement) invalidBeginning() bool {
	beginning := newJudgement(j.key.decidablePart())
	beginning.decideByZones()
	if beginning.Verdict == checker.Invalid {
		*j = *beginning
	}
	return j.Verdict == checker.Invalid
}
