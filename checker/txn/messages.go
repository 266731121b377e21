package txn

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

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
func (ls *lists) anomaly(h *history.History, f finding, keys int) checker.Anomaly {
	var others []int32
	var message, proof string
	switch f.name {
	case checker.DirtyRead:
		message, proof = ls.describeDirtyRead(f)
	case checker.Internal:
		others, message, proof = ls.describeInternal(f)
	case checker.LostWrite:
		others, message, proof = ls.describeLoss(f)
	default:
		others = []int32{ls.steps[f.other].txn}
		if f.name == checker.IncompatibleOrder && f.detail != ownWritesReordered {
			others = append(others, ls.writersOf(f.differing)...)
		}
		message, proof = ls.describePair(f)
	}
	a := newAnomaly(h, f.name, ls.record.keys[f.key], ls.steps[f.focus].txn, others...)
	a.Message = checker.KindOf(f.name).Title + ": " + message + "."
	a.Proof, a.Extent = proof+".", checker.OnKeys(keys, len(ls.record.keys))
	return a
}

// writersOf returns the transactions that appended the elements in which two lists differ. Their
// answers prove that the elements are in the list for good.
func (ls *lists) writersOf(differing [2]int32) (txns []int32) {
	for _, s := range differing {
		if s > none {
			txns = append(txns, ls.steps[s].txn)
		}
	}
	return txns
}

func (ls *lists) describeDirtyRead(f finding) (message, proof string) {
	all := ls.shown(f.focus)
	at := slices.IndexFunc(all, func(v []byte) bool { return len(ls.writersOfValue(f.key, v)) == 0 })
	return fmt.Sprintf("%s, with %s in it, which no transaction ever asked to append to %s", ls.describeRead(f.focus),
		checker.ShowValue(all[at]), ls.keyOf(f.focus)), "a list contains only what transactions appended to it"
}

// describePair describes a read that contradicts another step.
func (ls *lists) describePair(f finding) (message, proof string) {
	other := ls.steps[f.other].txn
	saw, writer := ls.describeRead(f.focus), ls.nameTxn(other)
	switch f.name {
	case checker.DuplicateApply:
		return fmt.Sprintf("%s, with %s in it twice, although %s appended it once", saw, ls.show(f.other), writer),
			"an append takes effect at most once, even if its client sends it again"
	case checker.G1a:
		return fmt.Sprintf("%s, with %s in it, although %s appended it and was aborted", saw, ls.show(f.other), writer),
			"the writes of an aborted transaction must never be visible"
	case checker.G1b:
		return fmt.Sprintf("%s, with %s in it but not %s, although %s appended both", saw, ls.show(f.other),
				ls.show(ls.lastAppend(f.other)), writer),
			"all appends of a transaction become visible at once"
	case checker.LostUpdate:
		same := "the same"
		if !slices.EqualFunc(ls.shown(f.focus), ls.shown(f.other), bytes.Equal) {
			same += " apart from invalid elements"
		}
		return fmt.Sprintf("%s, %s read %s, and both then appended to it", saw, writer, same),
			"if two transactions replace the same version, one of them ignores the other"
	}
	if f.detail == ownWritesReordered {
		return fmt.Sprintf("%s, with %s in it, but not after the earlier appends of %s: %s", saw, ls.show(f.other), writer,
				ls.describeTxn(other, ls.describeStep)),
			"the appends of a transaction to a list keep their order"
	}
	differ := ""
	if a, b := f.differing[0], f.differing[1]; ls.indexIn(f.focus, a) == ls.indexIn(f.other, b) {
		differ = fmt.Sprintf(", because one has %s where the other has %s", ls.show(a), ls.show(b))
	}
	return fmt.Sprintf("%s, although %s: neither list is a prefix of the other%s", saw, ls.describeRead(f.other), differ),
		"a list only grows at its end, so of two reads the shorter one must be a prefix of the longer one"
}

// indexIn returns where a read shows an append. Elements that do not count in the order count here.
func (ls *lists) indexIn(read, s int32) int {
	return slices.IndexFunc(ls.shown(read), func(v []byte) bool { return bytes.Equal(v, ls.value(s)) })
}

func (ls *lists) lastAppend(s int32) int32 {
	last := s
	for i := s; i < ls.firstStep[ls.steps[s].txn+1]; i++ {
		if ls.steps[i].key == ls.steps[s].key && ls.steps[i].action != reads {
			last = i
		}
	}
	return last
}

// describeInternal describes how a transaction contradicts itself.
func (ls *lists) describeInternal(f finding) (others []int32, message, proof string) {
	saw, steps := ls.describeRead(f.focus), ls.describeTxn(ls.steps[f.focus].txn, ls.describeStep)
	switch f.detail {
	case ownWriteMissing:
		return nil, saw + ", without one of its own earlier appends: " + steps, "a transaction sees its own writes"
	case ownWriteTooEarly:
		return nil, saw + ", with an element that it appended only later: " + steps,
			"a transaction does not see its own later writes"
	case ownWriteNotLast:
		over := ls.steps[ls.keys[f.key].order[ls.place[f.focus]-1]].txn
		return []int32{over}, fmt.Sprintf("%s, with an append of %s after its own", saw, ls.nameTxn(over)),
			"until a transaction ends, no other one may write to a key that it has written"
	}
	between := ls.steps[ls.keys[f.key].order[min(ls.place[f.focus], ls.place[f.other])]].txn
	return []int32{between}, fmt.Sprintf("%s, although it had %s before, and its own appends do not explain the "+
		"difference", saw, ls.did(f.other)), "what a transaction read does not change until it ends"
}

// cycleAnomaly describes a cycle. groups is the number of groups of transactions with such a cycle.
func cycleAnomaly(h *history.History, r *record, level Level, e evidence, c cycle, groups int) checker.Anomaly {
	var members, others []int32
	for _, x := range c.hops {
		members = append(members, x.from)
	}
	n := r.names(members)
	key, sameKey := int32(none), true
	var reasons []string
	for _, l := range explain(e, c.hops) {
		reasons = append(reasons, n.link(level, l))
		others = append(others, e.witnesses(l)...)
		if l.a != none {
			sameKey = sameKey && (key == none || key == r.steps[l.a].key)
			key = r.steps[l.a].key
		}
	}
	name := ""
	if sameKey && key != none {
		name = r.keys[key]
	}
	a := newAnomaly(h, c.name, name, slices.Max(members), append(others, members...)...)
	a.Message = checker.KindOf(c.name).Title + ": " + strings.Join(reasons, "; ") + ". " + n.legend() + "."
	a.Proof, a.Extent = cycleProof(c.name), "in "+checker.ShowCount(groups, "such group")+" of transactions"
	return a
}

func cycleProof(name string) string {
	const cycle = "each of these comes before the next, and the last before the first. No order explains that"
	if name == checker.GSingle || name == checker.GNonadjacent {
		return cycle + ", and snapshots do not explain it either, because no two transactions in a row missed a write."
	}
	return cycle + "."
}
