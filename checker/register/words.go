package register

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// toEngine writes the message: which client did what, where and when, and which fact contradicts
// it. Everything in it comes from the history.
func (f *finding) toEngine() *engine.Finding {
	k := f.key
	out := &engine.Finding{Name: f.name, Focus: k.source(f.focus)}
	for _, at := range f.ops {
		out.Ops = append(out.Ops, k.source(at))
	}
	if f.back != nil {
		out.Suspect = k.source(f.back.write)
	}
	switch f.name {
	case checker.DuplicateApply:
		out.Message = fmt.Sprintf("%s%s took effect twice. On one node, %s", checker.ShowWrite(out.Suspect),
			checker.ShowPlace("at", out.Suspect), f.showComeback())
	case checker.DirtyRead:
		out.Message = k.showAnswer(f.focus) + ", " + f.whyDirty(out)
	case checker.StaleRead:
		out.Message = k.showAnswer(f.focus) + ", although " + proofs.HadBeen(k.source(f.with), out.Focus) + f.whyOlder() +
			f.mayBeLost()
	case checker.LostWrite:
		out.Message = f.loss()
	case checker.Reordered:
		out.Message = k.showAnswer(f.focus) + ", although " + f.hadSeen()
	default:
		out.Message = f.otherMessage()
	}
	if f.back != nil && f.name != checker.DuplicateApply {
		out.Message += engine.ShowTwice(out.Suspect)
	}
	out.Proof = f.proof(len(out.Ops))
	return out
}

// showAnswer returns "client 7 read x = 12 from n1 at 20.381 s".
func (k *key) showAnswer(at int32) string {
	o := k.source(at)
	v := k.shownValue(at)
	switch k.ops[at].kind {
	case write:
		return fmt.Sprintf("client %v wrote %s = %s%s", o.Process, k.name, checker.ShowValue(o.Input), proofs.Call("at", o))
	case cas:
		_, to, _ := history.SplitPair(o.Input)
		return fmt.Sprintf("client %v's cas changed %s from %s to %s%s", o.Process, k.name, v, checker.ShowValue(to),
			proofs.Call("at", o))
	case mismatch:
		return fmt.Sprintf("client %v's cas found %s = %s%s", o.Process, k.name, v, proofs.Call("at", o))
	}
	return fmt.Sprintf("client %v read %s = %s%s", o.Process, k.name, v, proofs.Call("from", o))
}

// shownValue returns the text of the value that an operation saw.
func (k *key) shownValue(at int32) string {
	o := k.source(at)
	switch k.ops[at].kind {
	case read:
		return checker.ShowValue(o.Output)
	case mismatch:
		return checker.ShowValue(o.Found())
	case cas:
		from, _, _ := history.SplitPair(o.Input)
		return checker.ShowValue(from)
	}
	return ""
}

// whyOlder says that the value of the focus is older than the newer write, if the two writes
// overlap. Without it the sentence would describe a correct register.
func (f *finding) whyOlder() string {
	k := f.key
	overlaps := func(at int32) bool {
		o := &k.ops[at]
		return o.writes() && o.to == k.ops[f.focus].from && o.ret > k.ops[f.with].call
	}
	if !k.unique || !slices.ContainsFunc(f.ops, overlaps) {
		return ""
	}
	return ", and the only write of " + k.shownValue(f.focus) + " had taken effect before that one"
}

// mayBeLost says so if a stale read may be a lost write: clients read every key at the end of the
// run, and the write stayed away. All nodes could still lag behind.
func (f *finding) mayBeLost() string {
	h := f.key.h
	if f.stale == nil || !f.stale.unseen || h.FinalLooks == nil || h.FinalLooks.Read < h.FinalLooks.Keys ||
		f.key.source(f.with).F == history.Delete {
		return ""
	}
	return ", and no later read showed it, so it may be lost"
}

// showComeback returns "x = 1 was read, replaced, and came back: ", and the operations for that.
func (f *finding) showComeback() string {
	k := f.key
	var steps []string
	for _, at := range slices.Compact([]int32{f.back.seen, f.back.replaced, f.back.again}) {
		steps = append(steps, k.showAnswer(at))
	}
	v := k.shownValue(f.focus)
	return fmt.Sprintf("%s = %s was read, replaced, and came back: %s", k.name, v, strings.Join(steps, ", then "))
}

func (f *finding) hadSeen() string {
	o := f.key.source(f.with)
	v := f.key.shownValue(f.with)
	return fmt.Sprintf("client %v had seen the newer %s = %s%s, %s", o.Process, f.key.name, v, checker.ShowPlace("at", o),
		proofs.Earlier(o, f.key.source(f.focus)))
}

func (f *finding) loss() string {
	w, r := f.key.source(f.with), f.key.source(f.focus)
	text := fmt.Sprintf("%s, but %s %s", proofs.Acknowledged(w), checker.ShowGap(r.CallTime-w.ReturnTime, "later"),
		f.key.showAnswer(f.focus)) + f.whyOlder()
	switch {
	case w.F == history.Delete:
	case f.stale.vanished:
		text += ", no later read showed it, and no node held it at the end"
	case f.stale.left:
		text += ", and no later read showed it, although the nodes showed later writes"
	}
	return text
}

func (f *finding) whyDirty(out *engine.Finding) string {
	v, _ := f.key.ops[f.focus].shows()
	at, failed := f.key.failed[v]
	switch {
	case !failed && f.key.cut:
		return "although " + f.key.writersBut(f.focus) + " had asked to write that value by then"
	case !failed:
		return "although " + f.key.writersBut(f.focus) + " ever asked to write that value"
	}
	w := &f.key.h.Operations[at]
	if w == out.Focus {
		return "although this operation itself asked to write that value, and failed"
	}
	out.Ops = append(out.Ops, w)
	return "although " + checker.ShowRefused(w, f.key.source(f.focus)) + ": a refused operation must have no effect"
}

// writersBut returns the subject of a sentence about a value that was never written: "no client". A
// cas from the value to itself is mentioned, because it may look like a writer.
func (k *key) writersBut(at int32) string {
	v, _ := k.ops[at].shows()
	switch ats := k.sameValueCAS(v, never); {
	case len(ats) == 0:
		return "no client"
	case len(ats) == 1 && ats[0] == at:
		return "no other operation"
	}
	return "no operation except a cas from the same value"
}

// otherMessage describes an anomaly without a name of its own.
func (f *finding) otherMessage() string {
	k := f.key
	focus := k.source(f.focus)
	switch {
	case f.back != nil:
		return f.showComeback()
	case f.kind == casContradictsItself:
		v := k.shownValue(f.focus)
		return fmt.Sprintf("client %v's cas of %s failed because it was not %s, and found %s", focus.Process, k.name, v, v)
	case f.kind == replacedTwice:
		return fmt.Sprintf("%s and %s both took effect, although %s had been %s only once by then",
			checker.ShowWrite(k.source(f.with)), checker.ShowWrite(focus), k.name, k.shownValue(f.focus))
	case f.kind == casCycle:
		return fmt.Sprintf("each of %d cas of %s needed the value that another of them wrote, and none could be the first",
			len(f.ops), k.name)
	case f.kind == cameBack:
		return k.showAnswer(f.focus) + f.whyNotBack()
	case f.kind == neverWritten:
		return k.showOperation(f.focus) + f.whyUnwritten()
	case f.kind == endedTooEarly && k.ops[f.with].writes():
		w := k.source(f.with)
		return fmt.Sprintf("%s and ended %s %s began, on which it depends", k.showOperation(f.focus),
			checker.ShowGap(w.CallTime-focus.ReturnTime, "before"), checker.ShowWrite(w))
	}
	if o := k.ops[f.focus]; o.kind == notFrom {
		from, _, _ := history.SplitPair(focus.Input)
		return fmt.Sprintf("%s%s failed at %s because %s was not %s, although no order of the operations allows any "+
			"other value",
			checker.ShowWrite(focus), checker.ShowPlace("at", focus), checker.ShowTime(focus.CallTime), k.name,
			checker.ShowValue(from))
	}
	return k.showOperation(f.focus) + ", which fits no order"
}

// whyNotBack says why the value that the focus saw cannot have come back.
func (f *finding) whyNotBack() string {
	k := f.key
	v := k.shownValue(f.focus)
	if f.times == 1 {
		return fmt.Sprintf(", although %s, and no write of %s can have taken effect in between", k.showAnswer(f.with), v)
	}
	return fmt.Sprintf(", so %s had changed to %s at least %d times while no acknowledged write of it was open, "+
		"although only %s of it without an answer had been called. One may have taken effect twice", k.name, v, f.times,
		checker.ShowCount(f.times-1, "write"))
}

// whyUnwritten returns ", which only client 2's cas of x from 1 to 2 can have led to, although no
// client had written 1 by then".
func (f *finding) whyUnwritten() string {
	k := f.key
	for _, at := range f.ops {
		from := k.ops[at].from
		if k.ops[at].kind != cas || slices.ContainsFunc(k.ops, func(o op) bool { return o.writes() && o.to == from }) {
			continue
		}
		v := k.shownValue(at)
		if at == f.focus {
			return ", although no client had written " + v + " by then"
		}
		return fmt.Sprintf(", which only %s can have led to, although no client had written %s by then",
			checker.ShowWrite(k.source(at)), v)
	}
	return ", which fits no order"
}

// showOperation describes any operation.
func (k *key) showOperation(at int32) string {
	switch o := k.source(at); {
	case k.ops[at].kind == write || k.ops[at].unknown():
		return checker.ShowWrite(o) + checker.ShowPlace("to", o) + " was called at " + checker.ShowTime(o.CallTime)
	case k.ops[at].kind == notFrom:
		return fmt.Sprintf("%s%s failed at %s because the value did not match", checker.ShowWrite(o),
			checker.ShowPlace("at", o), checker.ShowTime(o.CallTime))
	}
	return k.showAnswer(at)
}
