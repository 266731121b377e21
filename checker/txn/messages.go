package txn

import (
	"bytes"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// listReporter describes findings on lists.
type listReporter struct {
	*lists
	h *history.History
}

// newAnomaly starts an anomaly. focus is the transaction that broke the promise; the others are
// needed for the proof.
func newAnomaly(h *history.History, name, key string, focus int32, others ...int32) checker.Anomaly {
	ops := []*history.Operation{&h.Operations[focus]}
	for _, t := range others {
		ops = append(ops, &h.Operations[t])
	}
	return proofs.Anomaly(h, name, key, ops[0], ops...)
}

// anomaly describes a finding on one key.
func (l *listReporter) anomaly(f finding, keys int) checker.Anomaly {
	var others []int32
	var message, proof string
	switch f.name {
	case checker.DirtyRead:
		message, proof = l.describeDirtyRead(f)
	case checker.Internal:
		others, message, proof = l.describeInternal(f)
	case checker.LostWrite:
		others, message, proof = l.describeLoss(f)
	default:
		others = []int32{l.steps[f.other].txn}
		if f.name == checker.IncompatibleOrder && f.detail != ownWritesReordered {
			others = append(others, l.writersOf(f.differing)...)
		}
		message, proof = l.describePair(f)
	}
	a := newAnomaly(l.h, f.name, l.record.keys[f.key], l.steps[f.focus].txn, others...)
	a.Message = checker.KindOf(f.name).Title + ": " + message + "."
	a.Proof, a.Extent = proof+".", checker.OnKeys(keys, len(l.record.keys))
	return a
}

// writersOf returns the transactions that appended the elements in which two lists differ. Their
// answers prove that the elements are in the list for good.
func (l *listReporter) writersOf(differing [2]int32) (txns []int32) {
	for _, s := range differing {
		if s > none {
			txns = append(txns, l.steps[s].txn)
		}
	}
	return txns
}

func (l *listReporter) describeDirtyRead(f finding) (message, proof string) {
	all := l.shown(f.focus)
	at := slices.IndexFunc(all, func(v []byte) bool { return len(l.writersOfValue(f.key, v)) == 0 })
	return fmt.Sprintf("%s, with %s in it, which no transaction ever asked to append to %s", l.describeRead(f.focus),
		checker.ShowValue(all[at]), l.keyOf(f.focus)), "a list contains only what transactions appended to it"
}

// describePair describes a read that contradicts another step.
func (l *listReporter) describePair(f finding) (message, proof string) {
	other := l.steps[f.other].txn
	saw, writer := l.describeRead(f.focus), l.nameTxn(other)
	switch f.name {
	case checker.DuplicateApply:
		return fmt.Sprintf("%s, with %s in it twice, although %s appended it once", saw, l.show(f.other), writer),
			"an append takes effect at most once, even if its client sends it again"
	case checker.G1a:
		return fmt.Sprintf("%s, with %s in it, although %s appended it and was aborted", saw, l.show(f.other), writer),
			"the writes of an aborted transaction must never be visible"
	case checker.G1b:
		return fmt.Sprintf("%s, with %s in it but not %s, although %s appended both", saw, l.show(f.other),
				l.show(l.lastAppend(f.other)), writer),
			"all appends of a transaction become visible at once"
	case checker.LostUpdate:
		same := "the same"
		if !slices.EqualFunc(l.shown(f.focus), l.shown(f.other), bytes.Equal) {
			same += " apart from invalid elements"
		}
		return fmt.Sprintf("%s, %s read %s, and both then appended to it", saw, writer, same),
			"if two transactions replace the same version, one of them ignores the other"
	}
	if f.detail == ownWritesReordered {
		return fmt.Sprintf("%s, with %s in it, but not after the earlier appends of %s: %s", saw, l.show(f.other), writer,
				l.describeTxn(other, l.describeStep)),
			"the appends of a transaction to a list keep their order"
	}
	differ := ""
	if a, b := f.differing[0], f.differing[1]; l.indexIn(f.focus, a) == l.indexIn(f.other, b) {
		differ = fmt.Sprintf(", because one has %s where the other has %s", l.show(a), l.show(b))
	}
	return fmt.Sprintf("%s, although %s: neither list is a prefix of the other%s", saw, l.describeRead(f.other), differ),
		"a list only grows at its end, so of two reads the shorter one must be a prefix of the longer one"
}

// indexIn returns where a read shows an append. Elements that do not count in the order count here.
func (l *listReporter) indexIn(read, s int32) int {
	return slices.IndexFunc(l.shown(read), func(v []byte) bool { return bytes.Equal(v, l.value(s)) })
}

func (l *listReporter) lastAppend(s int32) int32 {
	last := s
	for i := s; i < l.firstStep[l.steps[s].txn+1]; i++ {
		if l.steps[i].key == l.steps[s].key && l.steps[i].action != reads {
			last = i
		}
	}
	return last
}

// describeInternal describes how a transaction contradicts itself.
func (l *listReporter) describeInternal(f finding) (others []int32, message, proof string) {
	saw, steps := l.describeRead(f.focus), l.describeTxn(l.steps[f.focus].txn, l.describeStep)
	switch f.detail {
	case ownWriteMissing:
		return nil, saw + ", without one of its own earlier appends: " + steps, "a transaction sees its own writes"
	case ownWriteTooEarly:
		return nil, saw + ", with an element that it appended only later: " + steps,
			"a transaction does not see its own later writes"
	case ownWriteNotLast:
		over := l.steps[l.keys[f.key].order[l.place[f.focus]-1]].txn
		return []int32{over}, fmt.Sprintf("%s, with an append of %s after its own", saw, l.nameTxn(over)),
			"until a transaction ends, no other one may write to a key that it has written"
	}
	between := l.steps[l.keys[f.key].order[min(l.place[f.focus], l.place[f.other])]].txn
	return []int32{between}, fmt.Sprintf("%s, although it had %s before, and its own appends do not explain the "+
		"difference", saw, l.did(f.other)), "what a transaction read does not change until it ends"
}

// cycleAnomaly describes a cycle. groups is the number of groups of transactions with such a cycle.
func cycleAnomaly(h *history.History, r *record, level Level, e evidence, c cycle, groups int) checker.Anomaly {
	links := explain(e, c.hops)
	var members, others []int32
	latest, key := c.hops[0].from, int32(none)
	for _, x := range c.hops {
		members = append(members, x.from)
		latest = max(latest, x.from)
	}
	n := r.names(members)
	sameKey := true
	text := checker.KindOf(c.name).Title + ": "
	for i, l := range links {
		if i > 0 {
			text += "; "
		}
		text += n.link(level, l)
		witnesses := e.witnesses(l)
		others = append(others, witnesses...)
		if l.a != none {
			sameKey = sameKey && (key == none || key == r.steps[l.a].key)
			key = r.steps[l.a].key
		}
	}
	name := ""
	if sameKey && key != none {
		name = r.keys[key]
	}
	a := newAnomaly(h, c.name, name, latest, append(others, members...)...)
	a.Message = text + ". " + n.legend() + "."
	a.Proof, a.Extent = cycleProof(c.name), inGroups(groups)
	return a
}

func inGroups(n int) string { return "in " + checker.ShowCount(n, "such group") + " of transactions" }

func cycleProof(name string) string {
	switch name {
	case checker.GSingle, checker.GNonadjacent:
		return "each of these comes before the next, and the last before the first. No order explains that, and snapshots " +
			"do not explain it either, because no two transactions in a row missed a write."
	}
	return "each of these comes before the next, and the last before the first. No order explains that."
}
