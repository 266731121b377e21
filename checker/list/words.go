package list

import (
	"fmt"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// show returns a token as it appears in messages.
func (k *key) show(t int32) string { return checker.ShowValue(history.Value(k.tokens[t].text)) }

// showList returns a list as it appears in messages. Of a long one it shows the marked tokens, and
// the end, where it grows.
func (k *key) showList(v *view, marked ...string) string {
	const most = 8
	if !v.isList {
		return checker.ShowValue(v.text)
	}
	words := make([]string, len(v.shown))
	for i, t := range v.shown {
		words[i] = k.show(t)
	}
	if len(words) <= most {
		return checker.ShowAround(words, most)
	}
	last := most
	if len(marked) > 0 {
		last = 2
	}
	return fmt.Sprintf("%s (%d tokens)", checker.ShowAround(words, last, marked...), len(words))
}

// showRead returns "client 7 read x = [12,19] from n1 at 20.381 s".
func (k *key) showRead(v *view, marked ...string) string {
	list := k.showList(v, marked...)
	if v.op.F == history.FinalRead {
		return fmt.Sprintf("at the end %s held %s = %s", v.op.Node, checker.ShowKey(k.name), list)
	}
	return fmt.Sprintf("client %v read %s = %s%s", v.op.Process, checker.ShowKey(k.name), list, proofs.Call("from", v.op))
}

// showAppend returns "client 3's append of 19 to x".
func (k *key) showAppend(t int32) string { return checker.ShowWrite(k.tokens[t].append) }

// hadBeen returns "client 3's append of 19 to x had been acknowledged by n4".
func (k *key) hadBeen(g gap) string {
	w := k.gapWitness(g)
	if w.F == history.Append {
		return fmt.Sprintf("%s had been acknowledged%s", k.showAppend(g.token), checker.ShowPlace("by", w))
	}
	return fmt.Sprintf("client %v had read %s in it%s", w.Process, k.show(g.token), checker.ShowPlace("at", w))
}

// wasThere returns "client 3's append of 19 to x was acknowledged by n4 at 18.501 s".
func (k *key) wasThere(g gap) string {
	return proofs.Witnessed(k.tokens[g.token].append, k.gapWitness(g))
}

func (k *key) duplicate(v *view, t int32, first, again int) *finding {
	f := k.newFinding(checker.DuplicateApply, v.op)
	f.Message = fmt.Sprintf("%s, with %s at places %d and %d", k.showRead(v, k.show(t)), k.show(t), first, again)
	f.Proof = "an operation takes effect once at most."
	a := k.tokens[t].append
	if a == nil {
		return f // dirty reports this token
	}
	f.Ops = append(f.Ops, a)
	f.Message += fmt.Sprintf(", although %s was one operation", checker.ShowWrite(a))
	if a.Attempts() > 1 {
		f.Message += fmt.Sprintf(" (%d attempts)", a.Attempts())
		f.Proof = "an operation takes effect once at most, however often its client sends it."
	}
	if a.Outcome == history.OK {
		f.Message += ", acknowledged" + proofs.Answer("by", a)
	} else {
		f.Message += fmt.Sprintf(", called at %s and never answered", checker.ShowTime(a.CallTime))
	}
	return f
}

func (k *key) dirtyRead(v *view, t int32) *finding {
	f := k.newFinding(checker.DirtyRead, v.op)
	f.Message = k.showRead(v, k.show(t)) + ", with " + k.show(t) + " in it, although "
	f.Proof = "no operation that may have taken effect appended this token."
	if w := k.tokens[t].failed; w != nil {
		f.Ops = append(f.Ops, w)
		f.Message += checker.ShowRefused(w, v.op) + ": a refused operation must have no effect"
	} else {
		f.Message += "no client ever asked to append that"
	}
	return f
}

func (k *key) notHeld(t int32, asked *history.Operation) *finding {
	f := k.newFinding(checker.LostWrite, asked)
	w := k.tokens[t].witness(asked.Call)
	f.Ops = append(f.Ops, k.tokens[t].append, w)
	f.Message = fmt.Sprintf("%s, but at the end none of the %d nodes that answered held it",
		proofs.Witnessed(k.tokens[t].append, w), len(k.finals))
	f.Proof = "nothing takes a token out of a list, and every node had caught up with the cluster."
	return f
}

func (k *key) wrongOrder(v *view, t, after int32) *finding {
	f := k.newFinding(checker.Reordered, v.op)
	w := k.tokens[after].witness(k.appendCall(t))
	f.Ops = append(f.Ops, k.tokens[t].append, k.tokens[after].append, w)
	f.Message = fmt.Sprintf("%s, with %s before %s, although %s, %s %s began", k.showRead(v, k.show(t), k.show(after)),
		k.show(t), k.show(after), proofs.Witnessed(k.tokens[after].append, w),
		checker.ShowGap(k.tokens[t].append.CallTime-w.ReturnTime, "before"), k.showAppend(t))
	f.Proof = "a token comes after every token that was in the list before its append began."
	return f
}

func (k *key) twoOrders(v *view) *finding {
	one, two := v, k.longest
	if one.op.Call > two.op.Call {
		one, two = two, one
	}
	f := k.newFinding(checker.Reordered, two.op)
	f.Ops = append(f.Ops, one.op)
	f.Message = fmt.Sprintf("%s, although %s: neither is the beginning of the other", k.showRead(two), k.showRead(one))
	f.Proof = "a list only grows at its end, so that of two reads the shorter one shows the beginning of the longer one."
	return f
}
