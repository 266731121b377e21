package settled

import (
	"slices"

	"schism/checker"
	"schism/checker/txn"
	"schism/history"
)

// step is what an operation did to one key.
type step struct {
	op    *history.Operation
	value history.Value // that it wrote or appended, or that it saw
}

// key has the steps on a register, a list or a set, in the order of their calls.
type key struct {
	name    string
	initial string
	list    bool // or a set: writes add elements, and reads return all of them
	writes  []step
	reads   []step
	writers map[string][]*history.Operation // by value, without those that failed
}

// ledger has the keys of a history by their names.
type ledger map[string]*key

// newLedger leaves out what it cannot parse: the check of the model reports that.
func newLedger(h *history.History, lists bool) ledger {
	l := make(ledger)
	for i := range h.Operations {
		o := &h.Operations[i]
		for _, a := range accesses(o) {
			k := l[a.Register]
			if k == nil {
				k = &key{name: a.Register, initial: history.Text(h.Header.Initial.Of(a.Register)), list: lists,
					writers: make(map[string][]*history.Operation)}
				l[a.Register] = k
			}
			k.add(o, a)
		}
	}
	return l
}

// accesses returns any operation as the parts of a transaction.
func accesses(o *history.Operation) (all []history.Access) {
	switch o.F {
	case history.Txn:
		all, _ = o.Accesses()
		return slices.DeleteFunc(all, func(a history.Access) bool {
			return a.Kind == history.Reads && o.Outcome != history.OK
		})
	case history.Append, history.Add:
		return []history.Access{{Kind: history.Appends, Register: o.Key, Value: o.Input}}
	}
	if v, shown := checker.Shown(o); shown {
		all = append(all, history.Access{Register: o.Key, Value: v})
	}
	if v, writes, err := checker.Written(o); writes && err == nil {
		all = append(all, history.Access{Kind: history.Writes, Register: o.Key, Value: v})
	}
	return all
}

func (k *key) add(o *history.Operation, a history.Access) {
	if a.Kind == history.Reads {
		k.reads = append(k.reads, step{o, a.Value})
		return
	}
	k.writes = append(k.writes, step{o, a.Value})
	if v := history.Text(a.Value); o.Outcome != history.Fail {
		k.writers[v] = append(k.writers[v], o)
	}
}

// values returns the elements of a list, or the value of a register.
func (k *key) values(shown history.Value) map[string]bool {
	if !k.list {
		return map[string]bool{history.Text(shown): true}
	}
	elements, _ := history.SplitList(shown)
	all := make(map[string]bool, len(elements))
	for _, e := range elements {
		all[string(e)] = true
	}
	return all
}

// missing returns the acknowledged writes that a value of the key lacks.
func (k *key) missing(shown history.Value, order txn.Order) (all []step) {
	var lacks func(step) bool
	if k.list {
		there := k.values(shown)
		lacks = func(w step) bool { return !there[history.Text(w.value)] }
	} else {
		lacks = k.replaces(history.Text(shown), order)
	}
	for _, w := range k.writes {
		if w.op.Outcome == history.OK && lacks(w) {
			all = append(all, w)
		}
	}
	return all
}

// replaces returns a test for whether a write certainly comes after a value of a register. Each
// write comes after the initial value, and after the value that it saw. Beyond that, only the
// promised order counts: a store without it may let the earlier of two writes win.
func (k *key) replaces(value string, order txn.Order) func(step) bool {
	writers := k.writers[value]
	before := func(a, b *history.Operation) bool {
		return a.Outcome != history.Info && a.Return < b.Call &&
			(order == txn.RealTime || order == txn.SessionOrder && a.Process == b.Process)
	}
	var readers []*history.Operation // they show when the value was there, if it has only one source
	for _, r := range k.reads {
		if len(writers) == 1 && value != k.initial && history.Text(r.value) == value {
			readers = append(readers, r.op)
		}
	}
	return func(w step) bool {
		if len(writers) == 0 || slices.Contains(writers, w.op) {
			return len(writers) == 0 && value == k.initial
		}
		return !slices.ContainsFunc(writers, func(o *history.Operation) bool { return !before(o, w.op) }) ||
			slices.ContainsFunc(readers, func(o *history.Operation) bool { return o == w.op || before(o, w.op) })
	}
}

// refused returns a write that failed, and that alone explains a value of the key. It may be nil.
func (k *key) refused(shown history.Value) *history.Operation {
	there := k.values(shown)
	for _, w := range k.writes {
		if v := history.Text(w.value); there[v] && len(k.writers[v]) == 0 && v != k.initial {
			return w.op
		}
	}
	return nil
}

// surplus returns the first part of a value of the key that it has more often than clients can
// have written it, or "".
func (k *key) surplus(shown history.Value) string {
	parts := []history.Value{history.Canonical(shown)}
	if k.list {
		parts, _ = history.SplitList(shown)
	}
	times := make(map[string]int, len(parts))
	for _, part := range parts {
		v := string(part)
		if times[v]++; times[v] > len(k.writers[v]) && v != k.initial {
			return v
		}
	}
	return ""
}
