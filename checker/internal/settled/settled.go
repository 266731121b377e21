// Package settled adds one rule to each promise that allows stale reads: they end. When the faults
// are over and the system has had its time, each node shows every acknowledged write, and no
// refused one. Without this rule, a store that forgets everything only looks stale.
//
// A run asks Complete whether it must wait. If it waits in vain, it makes reads with the name
// history.Final, and Check judges these.
package settled

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/checker/txn"
	"schism/history"
)

// Promise is a check with the rule added.
type Promise struct {
	checker.Checker
	Model string
	Order txn.Order // that the writes of a register keep
	// Lax is true if the check ignores values that are read more often than they were written. In a
	// whole run they are then found here.
	Lax bool
}

// hasLists has the models that the rule knows, and whether their keys are lists or sets. The others
// have registers.
var hasLists = map[string]bool{
	history.ModelAppend: true, history.ModelSet: true, history.ModelListAppend: true, history.ModelPredicate: true,
	history.ModelRegister: false, history.ModelCASRegister: false, history.ModelDeleteRegister: false,
	history.ModelMultiRegister: false, history.ModelRWRegister: false,
}

// Knows reports whether the rule applies to a model.
func Knows(model string) bool {
	_, known := hasLists[model]
	return known
}

// Complete returns a test for the answers to reads of one key, after the workload in h: does the
// answer keep the rule?
func (p Promise) Complete(h *history.History) func(key string, answer history.Value) bool {
	l := newLedger(h, hasLists[p.Model])
	transacts := slices.ContainsFunc(h.Operations, func(o history.Operation) bool { return o.F == history.Txn })
	return func(name string, answer history.Value) bool {
		if parts, _ := history.SplitTxn(answer); transacts && len(parts) == 1 {
			answer = parts[0].Value
		}
		k := l[name]
		return k == nil || !Knows(p.Model) || len(k.missing(answer, p.Order)) == 0 && k.refused(answer) == nil
	}
}

func isFinal(o history.Operation) bool { return o.Outcome == history.OK && o.Name() == history.Final }

// Check adds to the result of the check one anomaly of each name that it lacks.
func (p Promise) Check(ctx context.Context, h *history.History) checker.Check {
	check := p.Checker.Check(ctx, h)
	ended := h.FinalLooks != nil && h.FinalLooks.Read == h.FinalLooks.Keys
	rows := p.Model == history.ModelPredicate
	lax := p.Lax && (h.FinalLooks != nil || len(h.FinalReads) > 0)
	if !Knows(p.Model) || !ended && !rows && !lax && !slices.ContainsFunc(h.Operations, isFinal) {
		return check
	}
	l := newLedger(h, hasLists[p.Model])
	var first []checker.Anomaly
	keys := make(map[string]int) // by anomaly
	for _, name := range slices.Sorted(maps.Keys(l)) {
		found := l[name].judgeFinal(p.Order)
		if found == nil && l[name].list {
			found = l[name].judgeLast(ended, rows)
		}
		if lax {
			l[name].judgeValues(&found)
		}
		for _, f := range found {
			keys[f.Name]++
			if keys[f.Name] == 1 {
				a := proofs.Anomaly(h, f.Name, name, f.Focus, f.Ops...)
				a.Message, a.Proof = checker.KindOf(f.Name).Title+": "+f.Message+".", f.Proof
				first = append(first, a)
			}
		}
	}
	kept := check.Verdict != checker.Invalid
	for _, a := range first {
		known := slices.ContainsFunc(check.Anomalies, func(b checker.Anomaly) bool { return b.Name == a.Name })
		if !kept && (known || a.Name != checker.LostWrite) { // only a loss says more
			continue
		}
		if keys[a.Name] > 1 {
			a.Extent = checker.OnKeys(keys[a.Name], len(l))
		}
		check.Verdict, check.Anomalies = checker.Invalid, append(check.Anomalies, a)
		if at := slices.IndexFunc(check.Keys, func(k checker.KeyCheck) bool { return k.Key == a.Key }); at >= 0 {
			check.Keys[at].Verdict = checker.Invalid
		}
		if kept {
			check.Message = fmt.Sprintf("The last reads break a promise: %s of key %s.", a.Name, checker.ShowKey(a.Key))
		}
	}
	return check
}

// lastOfNodes returns the last of some reads at each node, in the order of their calls.
func lastOfNodes(reads []step) (last []step) {
	for _, r := range slices.Backward(reads) {
		if !slices.ContainsFunc(last, func(s step) bool { return s.op.Node == r.op.Node }) {
			last = append(last, r)
		}
	}
	slices.Reverse(last)
	return last
}

// judgeFinal judges the reads that were made when the system had had its time. A write is lost if
// no node shows it. If only some do, they have diverged.
func (k *key) judgeFinal(order txn.Order) (found engine.Findings) {
	finals := lastOfNodes(slices.DeleteFunc(slices.Clone(k.reads), func(r step) bool { return !isFinal(*r.op) }))
	missing := make([][]step, len(finals))
	for i, r := range finals {
		missing[i] = slices.DeleteFunc(k.missing(r.value, order), func(w step) bool { return w.op.Return > r.op.Call })
		if failed := k.refused(r.value); failed != nil {
			found.Add(checker.DirtyRead, "a refused operation must have no effect that lasts.", func() string {
				return "at the end " + k.showRead(r) + ", although " + checker.ShowRefused(failed, r.op)
			}, r.op, failed)
		}
	}
	for i, r := range finals {
		for _, w := range slices.Backward(missing[i]) {
			holder := slices.IndexFunc(missing, func(others []step) bool {
				_, lacks := slices.BinarySearchFunc(others, w.op.Call, func(s step, call int64) int {
					return cmp.Compare(s.op.Call, call)
				})
				return !lacks
			})
			name, other := checker.LostWrite, step{}
			if holder >= 0 {
				name, other = checker.Diverged, finals[holder]
			}
			found.Add(name, "when the system has had time to settle, each node shows every acknowledged write.",
				func() string { return k.showLack(w, r, other) }, r.op, append(k.sources(r), w.op, other.op)...)
		}
	}
	return found
}

// judgeValues finds the first read with a value that no write explains.
func (k *key) judgeValues(found *engine.Findings) {
	for _, r := range k.reads {
		v := k.surplus(r.value)
		if v == "" {
			continue
		}
		name, why := checker.DirtyRead, "no client wrote "+checker.ShowValue(history.Value(v))
		others := k.writers[v]
		if failed := k.refused(r.value); failed != nil {
			why, others = checker.ShowRefused(failed, r.op), []*history.Operation{failed}
		} else if len(others) > 0 {
			name, why = checker.DuplicateApply, "clients appended "+checker.ShowValue(history.Value(v))+" less often"
		}
		found.Add(name, "a value is read only as often as it was written.",
			func() string { return k.showRead(r) + ", although " + why }, r.op, others...)
		return
	}
}

// sources returns the operations that may have written what a read of a register shows.
func (k *key) sources(r step) []*history.Operation {
	if k.list {
		return nil
	}
	return slices.Clone(k.writers[history.Text(r.value)])
}

// judgeLast judges a list whose last reads may have come too early. So an element is lost only if
// a read has shown it, and no node does so any more. And the run must have ended with reads of all
// keys, or, among rows, the last read must have one that was inserted later.
func (k *key) judgeLast(ended, rows bool) (found engine.Findings) {
	last := lastOfNodes(k.reads)
	if len(last) == 0 {
		return nil
	}
	end := last[len(last)-1]
	newest, held := int64(-1), make(map[string]bool) // when the last insert began that end shows
	for v := range k.values(end.value) {
		if writers := k.writers[v]; rows && len(writers) > 0 {
			newest = max(newest, writers[0].Call)
		}
	}
	for _, r := range last {
		maps.Copy(held, k.values(r.value))
	}
	gone := slices.DeleteFunc(k.missing(end.value, txn.NoOrder), func(w step) bool {
		return held[history.Text(w.value)] || w.op.Return > end.op.Call || !ended && w.op.Return > newest
	})
	for i := len(k.reads) - 1; i >= 0 && len(gone) > 0; i-- {
		r, there := k.reads[i], k.values(k.reads[i].value)
		at := slices.IndexFunc(gone, func(w step) bool { return w.op != r.op && there[history.Text(w.value)] })
		switch {
		case at < 0:
		case r.op.Return > end.op.Call: // it is not over before the last read begins
			gone = slices.DeleteFunc(gone, func(w step) bool { return there[history.Text(w.value)] })
		default:
			w := gone[at]
			found.Add(checker.LostWrite, "nothing removes an element, and no later read showed this element.", func() string {
				return fmt.Sprintf("%s was acknowledged, and %s, but then %s, without %s", engine.ShowAt(w.op), k.showRead(r),
					k.showRead(end), checker.ShowValue(w.value))
			}, end.op, w.op, r.op)
			return found
		}
	}
	return nil
}

// showRead returns "client 3 read x = [1] at n1 at 2.031 s".
func (k *key) showRead(r step) string {
	return fmt.Sprintf("client %v read %s = %s%s", r.op.Process, checker.ShowKey(k.name), checker.ShowValue(r.value),
		proofs.Call("at", r.op))
}

// showLack says that a final read lacks a write. other is a read that does not, if there is one.
func (k *key) showLack(w, r, other step) string {
	text := engine.ShowAt(w.op) + " was acknowledged, but at the end " + k.showRead(r)
	if k.list {
		text += ", without " + checker.ShowValue(w.value)
	} else {
		text += ", which is older"
	}
	if other.op != nil {
		text += ", although " + k.showRead(other)
	}
	return text
}
