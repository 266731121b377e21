package judge

import (
	"slices"

	"schism/checker"
	"schism/checker/internal/settled"
	"schism/checker/nodes"
	"schism/checker/txn"
	"schism/history"
)

// uncovered says which gross failures the checks of a run allow. TestGrossFailures in package run
// has the table of them.
func (p Plan) uncovered(h *history.History) (all []string) {
	model, err := FindModel(h.Header.Model)
	if err != nil {
		return nil
	}
	var strict, stale, states bool // what the checks judge: each read, reads that may be stale, final states
	for _, c := range p.Checkers {
		_, settles := c.(settled.Promise)
		switch name := c.Name(); {
		case name == nodes.FinalReads{}.Name():
			states = true
		case settles || name == Eventual:
			stale = true
		case name == model.New(checker.Limits{}).Name() || model.At != nil && slices.Contains(txn.IsolationNames(), name):
			strict = true
		}
	}
	say := func(holds bool, sentence string) {
		if holds {
			all = append(all, "Not covered: "+sentence)
		}
	}
	registers := model.Name == history.ModelCASRegister || model.Name == history.ModelRegister
	say(!strict && !stale && !states, "lost or wrong data. No check of this run judges it.")
	say(!strict && !stale && states, "wrong answers. This run only judges what the nodes hold at the end, and finds "+
		"losses only in registers, lists and sets.")
	say(!strict && stale, "stale reads that the checks allow. Only the final reads must show every acknowledged write.")
	say(!strict && stale && registers, "a lost write that a later one has replaced. It may look like a stale read.")
	say(!strict && stale && model.Name == history.ModelSet, "an add that took effect twice. A set hides it.")
	say(strict && !states && len(h.FinalReads) > 0, "what the followers hold at the end. Add the check final-reads.")
	say(strict && model.Name == history.ModelBroker, "messages that come twice, out of order, or only at some nodes.")
	say(strict && slices.ContainsFunc(h.Operations, mayHaveDequeued),
		"the loss of one message for each dequeue without an answer, which may have taken that message.")
	say(h.FinalLooks != nil && h.FinalLooks.Keys == 0 && len(h.Operations) > 0,
		"data that was lost at the end. The workload has no final reads.")
	return all
}

func mayHaveDequeued(op history.Operation) bool {
	return op.F == history.Dequeue && op.Outcome == history.Info
}
