package list

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// finding is one anomaly of one key.
type finding = engine.Finding

func (k *key) newFinding(name string, focus *history.Operation) *finding {
	return &finding{Name: name, Focus: focus, Ops: []*history.Operation{focus}}
}

// views returns all reads, then the final states of the nodes.
func (k *key) views() []*view { return slices.Concat(k.reads, k.finals) }

// duplicates finds the first list that shows a token twice. An append takes effect once, however
// often its client sent it.
func (k *key) duplicates() []*finding {
	var first *finding
	repeated := make(map[int32]bool)
	for _, v := range k.views() {
		if v.distinct == len(v.shown) {
			continue
		}
		place := make(map[int32]int, len(v.list))
		for i, t := range v.shown {
			before, again := place[t]
			if !again {
				place[t] = i + 1
				continue
			}
			repeated[t] = true
			if first == nil {
				first = k.duplicate(v, t, before, i+1)
			}
		}
	}
	k.repeated = len(repeated)
	if first == nil {
		return nil
	}
	return []*finding{first}
}

// dirty finds the first list with a token that no operation appended, or whose append was refused.
func (k *key) dirty() []*finding {
	for _, v := range k.views() {
		if !v.isList {
			f := k.newFinding(checker.DirtyRead, v.op)
			f.Message = k.showRead(v) + ", which is not a list"
			f.Proof = "no operation that may have taken effect makes this value."
			return []*finding{f}
		}
		for _, t := range v.list {
			if k.tokens[t].append == nil {
				return []*finding{k.dirtyRead(v, t)}
			}
		}
	}
	return nil
}

// future finds a read that returned before the append of a token that it shows was called.
func (k *key) future() []*finding {
	for t := range k.tokens {
		token := &k.tokens[t]
		if token.append == nil || token.first == nil || token.first.Return > token.append.Call {
			continue
		}
		f := k.newFinding(checker.NonLinearizable, token.first)
		f.Ops = append(f.Ops, token.append)
		f.Message = fmt.Sprintf("client %v was shown %s in %s%s and ended %s %s began",
			token.first.Process, k.show(int32(t)), checker.ShowKey(k.name), checker.ShowPlace("by", token.first),
			checker.ShowGap(token.append.CallTime-token.first.ReturnTime, "before"), k.showAppend(int32(t)))
		f.Proof = "a value cannot be read before an operation writes it."
		return []*finding{f}
	}
	return nil
}

// reordered finds a list in which a token stands before one that was certainly in the list when the
// append of the first was called.
func (k *key) reordered() []*finding {
	if k.longest == nil {
		return nil
	}
	for _, v := range k.reads {
		if !v.isList || v.isPrefix && v != k.longest {
			continue
		}
		after := int32(none) // the oldest of the tokens behind
		for _, t := range slices.Backward(v.list) {
			if after != none && k.tokens[after].certainSince() < k.appendCall(t) {
				return []*finding{k.wrongOrder(v, t, after)}
			}
			if after == none || k.tokens[t].certainSince() < k.tokens[after].certainSince() {
				after = t
			}
		}
	}
	return nil
}

// incompatible finds two reads of which neither is a prefix of the other.
func (k *key) incompatible() []*finding {
	for _, v := range k.reads {
		if !v.isPrefix {
			return []*finding{k.twoOrders(v)}
		}
	}
	return nil
}
