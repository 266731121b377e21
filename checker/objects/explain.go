package objects

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// searchProof looks for a short proof among all operations of a key that a search judged. If there
// is no time to shorten it, the proof is the whole beginning.
func (j *judgement) searchProof(b engine.Budget) *finding {
	k := j.key
	p := &prover{judgement: j, guard: b.Guard}
	ats := k.withWriters(p.shorten(j.Bad, min(b.Time, shrinkTime)))
	return k.unordered(k.lastAnswer(ats), ats)
}

// unordered returns the finding of operations that fit no order.
func (k *key) unordered(focus *op, ats []int32) *finding {
	f := &finding{Name: checker.NonLinearizable, Focus: k.source(focus)}
	for _, at := range ats {
		f.Ops = append(f.Ops, k.source(&k.ops[at]))
	}
	if k.object.explain == nil || !k.object.explain(k, f, focus, ats) {
		f.Message = k.describe(focus) + k.fitsNoOrder(focus, ats)
		k.suspectOpenWrite(f, focus, ats)
	}
	return f
}

// pair starts a finding that two operations prove. The first one is its focus.
func (k *key) pair(name string, p [2]int32) *finding {
	focus, other := k.source(&k.ops[p[0]]), k.source(&k.ops[p[1]])
	return &finding{Name: name, Focus: focus, Ops: []*history.Operation{focus, other}}
}

// withWriters adds to a proof the writer of each observed value, if only one operation can have
// written it. The proof holds without these writers, but is hard to understand.
func (k *key) withWriters(ats []int32) []int32 {
	all := slices.Clone(ats)
	for _, at := range ats {
		for _, seen := range k.ops[at].txn {
			if seen.writes || seen.value == none {
				continue
			}
			if w := k.writers(seen, k.ops[at].ret); len(w) == 1 {
				all = append(all, k.opCalledAt(w[0].call))
			}
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// lastAnswer returns the operation whose answer completed the contradiction. It prefers operations
// that read a value.
func (k *key) lastAnswer(ats []int32) *op {
	reads := func(o *op) bool { return slices.ContainsFunc(o.txn, func(a access) bool { return !a.writes }) }
	var last *op
	for _, at := range ats {
		o := &k.ops[at]
		switch {
		case last == nil, last.unknown(), !o.unknown() && reads(o) && !reads(last):
			last = o
		case !o.unknown() && o.ret > last.ret && (reads(o) || !reads(last)):
			last = o
		}
	}
	return last
}

// fitsNoOrder returns ", which fits no order with these: ".
func (k *key) fitsNoOrder(focus *op, ats []int32) string {
	if len(ats) < 2 {
		return ", which fits no order at all"
	}
	return ", which fits no order with " + k.listOthers(focus, ats)
}

// listOthers lists the other operations of a proof, if they are few enough to read.
func (k *key) listOthers(focus *op, ats []int32) string {
	const most = 5
	var words []string
	for _, at := range ats {
		if o := &k.ops[at]; o != focus {
			words = append(words, k.describe(o))
		}
	}
	if len(words) > most {
		return fmt.Sprintf("%d other operations, the last of them: %s", len(words), words[len(words)-1])
	}
	return "these: " + strings.Join(words, "; ")
}

// describe returns "client 7 read x = 12 from n1 at 20.381 s", or for an operation without an
// answer "client 3's write x = 12 to n1 was called at 20.381 s and never answered".
func (k *key) describe(o *op) string {
	s := k.source(o)
	if o.unknown() {
		return fmt.Sprintf("%s%s was called at %s and never answered", checker.ShowWrite(s), checker.ShowPlace("to", s),
			checker.ShowTime(s.CallTime))
	}
	return fmt.Sprintf("client %v %s%s", s.Process, k.object.describe(k, o), proofs.Call("at", s))
}

// endedBefore returns "client 7 read x = 12 at 1.000 s and ended 2 s before client 3's write x = 12
// began".
func (k *key) endedBefore(o *op, later *history.Operation) string {
	return fmt.Sprintf("%s and ended %s %s began", k.describe(o),
		checker.ShowGap(later.CallTime-k.source(o).ReturnTime, "before"), checker.ShowWrite(later))
}

// show returns a value as it appears in messages.
func (k *key) show(v int32) string { return checker.ShowValue(history.Value(k.texts[v])) }
