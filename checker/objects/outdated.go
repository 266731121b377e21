package objects

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// outdated explains a proof by a single old value: the focus saw a value that was never written, or
// one that a write of the proof had replaced before the focus began. It returns false if a value
// need not come from a single write.
func (k *key) outdated(f *finding, focus *op, ats []int32) bool {
	if slices.ContainsFunc(k.ops, func(o op) bool { return o.kind == kvAppend && o.text != "" && len(o.txn) == 0 }) {
		return false
	}
	for i, seen := range focus.txn {
		own := slices.ContainsFunc(focus.txn[:i], func(a access) bool { return a.writes && a.register == seen.register })
		if seen.writes || own || focus.unknown() {
			continue
		}
		writers := k.writers(seen, focus.ret)
		if len(writers) == 0 && seen.value != none && k.texts[seen.value] != `""` && k.texts[seen.value] != "null" {
			k.unwritten(f, focus, seen, append(k.writers(seen, never), nil)[0])
			return true
		}
		for _, at := range ats {
			if w := &k.ops[at]; w.ret < focus.call && k.replaced(w, seen, writers) {
				k.staleValue(f, focus, w)
				return true
			}
		}
	}
	return false
}

// suspectOpenWrite names the only write of a value that the focus saw as a possible cause, if the
// proof shows that this value was seen and replaced before, while that write was open.
func (k *key) suspectOpenWrite(f *finding, focus *op, ats []int32) {
	has := func(is func(*op) bool) bool {
		return slices.ContainsFunc(ats, func(at int32) bool { return is(&k.ops[at]) })
	}
	for _, seen := range focus.txn {
		writers := k.writers(seen, focus.ret)
		if seen.writes || len(writers) != 1 || !has(func(o *op) bool { return o == writers[0] }) {
			continue
		}
		other := func(a access) bool { return a.register == seen.register && a.value != seen.value }
		if has(func(between *op) bool {
			return between.ret < min(focus.call, writers[0].ret) && slices.ContainsFunc(between.txn, other) &&
				has(func(first *op) bool { return first.ret < between.call && slices.Contains(first.txn, seen) })
		}) {
			f.Suspect = k.source(writers[0])
			f.Message += engine.ShowTwice(f.Suspect)
			return
		}
	}
}

// writers returns all operations that may have written a value before an event.
func (k *key) writers(seen access, by int64) []*op {
	var all []*op
	for i := range k.ops {
		if o := &k.ops[i]; o.call < by &&
			slices.Contains(o.txn, access{writes: true, register: seen.register, value: seen.value}) {
			all = append(all, o)
		}
	}
	return all
}

// replaced reports whether w wrote another value to the register after all writers of this value
// had ended.
func (k *key) replaced(w *op, seen access, writers []*op) bool {
	last := slices.IndexFunc(w.txn,
		func(a access) bool { return a.writes && a.register == seen.register && a.value != seen.value })
	return last >= 0 && !slices.ContainsFunc(writers, func(o *op) bool { return o == w || o.ret > w.call })
}

func (k *key) staleValue(f *finding, focus, w *op) {
	f.Name = checker.StaleRead
	by := k.source(w)
	if !slices.Contains(f.Ops, by) {
		f.Ops = append(f.Ops, by)
	}
	f.Message = fmt.Sprintf("%s, although %s", k.describe(focus), proofs.HadBeen(by, f.Focus))
}

// unwritten explains a value that no operation may have written before the focus returned. later is
// the first one that may have written it afterwards, or nil.
func (k *key) unwritten(f *finding, focus *op, seen access, later *op) {
	f.Name, f.Ops = checker.DirtyRead, []*history.Operation{f.Focus}
	f.Proof = "no operation that may have taken effect wrote this value."
	name, refused := k.name, k.refusedWrite(seen)
	if f.Focus.F == history.Txn {
		name = groupKey{k}.plainName(seen.register)
	}
	switch {
	case later != nil:
		w := k.source(later)
		f.Name, f.Ops, f.Message = checker.NonLinearizable, append(f.Ops, w), k.endedBefore(focus, w)
		f.Proof = "a value cannot be read before an operation writes it."
	case refused != nil:
		f.Ops = append(f.Ops, refused)
		f.Message = fmt.Sprintf("%s, although %s", k.describe(focus), checker.ShowRefused(refused, f.Focus))
	default:
		f.Message = fmt.Sprintf("%s, although no client ever asked to write %s = %s", k.describe(focus),
			checker.ShowKey(name), k.show(seen.value))
	}
}

// refusedWrite returns the first failed operation that asked to write a value, or nil.
func (k *key) refusedWrite(seen access) *history.Operation {
	seen.writes = true
	for i := range k.fails {
		if o := &k.fails[i]; slices.Contains(o.txn, seen) || o.txn == nil && o.value == seen.value {
			return k.source(o)
		}
	}
	return nil
}
