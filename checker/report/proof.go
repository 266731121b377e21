package report

import (
	"cmp"
	"slices"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// proofOp is an operation of an anomaly's proof.
type proofOp struct {
	history.Operation
	key   string // the key of the anomaly, because a final read has none
	focus bool   // it broke the promise
	rival bool   // the focus contradicts it
	// suspect is true if it may have taken effect twice.
	suspect bool
	// elements are those that the proof appends or adds: the part of a long list that matters.
	elements []string
}

// proof returns the operations that an anomaly names, in the order of their calls, if the history
// has them.
func proof(h *history.History, a checker.Anomaly) []proofOp {
	var ops []proofOp
	for _, call := range a.Ops {
		if op := h.Operation(call); op != nil {
			ops = append(ops, proofOp{Operation: *op, key: a.Key, focus: call == a.Focus,
				suspect: slices.Contains(a.Suspects, call)})
		}
	}
	slices.SortFunc(ops, func(a, b proofOp) int { return cmp.Compare(a.Call, b.Call) })
	ops = slices.CompactFunc(ops, func(a, b proofOp) bool { return a.Call == b.Call })
	about(ops, a.Key)
	var elements []string
	for _, o := range ops {
		if o.F == history.Append || o.F == history.Add || o.appendsTo(o.key) {
			elements = append(elements, o.holds())
		}
	}
	for i := range ops {
		ops[i].elements = elements
	}
	// What a scan, a poll or a user's model returns cannot be compared with the value of a write.
	i := rivalOf(ops, checker.KindOf(a.Name).Contradicts)
	if i >= 0 && (nodes.KeepsKeys(h.Header.Model) || ops[i].F == history.Txn) {
		ops[i].rival = true
	}
	return ops
}

// rivalOf returns the operation that contradicts the focus, or -1. It must have ended before the
// focus began, and have another value. Writes are preferred to reads, and later operations to
// earlier ones.
func rivalOf(ops []proofOp, kind checker.Contradicted) int {
	f := slices.IndexFunc(ops, func(o proofOp) bool { return o.focus })
	if f < 0 {
		return -1
	}
	focus, best := ops[f], -1
	for i, o := range ops {
		if i == f || !o.contradicts(focus, kind) {
			continue
		}
		if best >= 0 && kind == checker.MissingFirst {
			break // the first one is the missing one
		}
		if best < 0 || cmp.Or(cmp.Compare(o.weight(), ops[best].weight()), cmp.Compare(o.Return, ops[best].Return)) > 0 {
			best = i
		}
	}
	return best
}

func (o proofOp) contradicts(focus proofOp, kind checker.Contradicted) bool {
	switch kind {
	case checker.FailedWrite:
		return o.Outcome == history.Fail && o.Return >= 0 && o.Return < focus.Call
	case checker.OtherNode:
		return o.F == history.FinalRead && o.holds() != focus.holds()
	case checker.EarlierHolder:
		return focus.ofLock() && o.F == history.Acquire && o.Call < focus.Call && o.holds() != focus.holds()
	case checker.MissedAppend:
		return focus.misses(o)
	case checker.Nothing:
		return false
	}
	return o.Outcome == history.OK && o.Return >= 0 && o.Return < focus.Call && o.holds() != focus.holds()
}

func (o proofOp) weight() int {
	if !history.IsWrite(o.F, o.Input) {
		return 0
	}
	return 1
}

// noAnswer says whether the operation has no known end.
func (o proofOp) noAnswer() bool { return o.Outcome == history.Info }

// who names the client, or "final read" for a read of a node at the end.
func (o proofOp) who() string {
	if o.F == history.FinalRead {
		return "final read"
	}
	return "client " + o.Process.String()
}
