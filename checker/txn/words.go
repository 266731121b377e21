package txn

import (
	"fmt"
	"strings"

	"schism/checker"
	"schism/checker/internal/proofs"
)

// show formats a value for users. Of a long list it shows the end, because a list grows there.
func (r *record) show(s int32) string {
	const most = 8
	v := r.value(s)
	if r.writeAction != appends || r.steps[s].action != reads {
		return checker.ShowValue(v)
	}
	var words []string
	all := r.shown(s)
	n := len(all)
	for _, element := range all[max(0, n-most):] {
		words = append(words, checker.ShowValue(element))
	}
	text := "[" + strings.Join(words, ",") + "]"
	if n > most {
		return fmt.Sprintf("[…,%s (%d elements)", text[1:], n)
	}
	return text
}

func (r *record) keyOf(s int32) string { return checker.ShowKey(r.keys[r.steps[s].key]) }

// describeStep returns "append 2 to x", "read x = [1]", "write x = 2".
func (r *record) describeStep(s int32) string {
	text := r.steps[s].action.Words(r.keyOf(s), r.show(s))
	if r.steps[s].action == reads {
		text += " = " + r.show(s)
	}
	return text
}

// did returns the same in the past tense.
func (r *record) did(s int32) string {
	switch text := r.describeStep(s); r.steps[s].action {
	case reads:
		return text
	case appends:
		return "appended" + strings.TrimPrefix(text, "append")
	default:
		return "wrote" + strings.TrimPrefix(text, "write")
	}
}

// describeTxn describes all steps of a transaction: "append 2 to x, read y = [1]".
func (r *record) describeTxn(t int32, describe func(s int32) string) string {
	const most = 6
	var words []string
	for s := r.firstStep[t]; s < r.firstStep[t+1]; s++ {
		if len(words) == most {
			words = append(words, fmt.Sprintf("%d more", r.firstStep[t+1]-s))
			break
		}
		words = append(words, describe(s))
	}
	return strings.Join(words, ", ")
}

// nameTxn returns "client 3's transaction at 1.000 s".
func (r *record) nameTxn(t int32) string {
	o := &r.ops[t]
	return fmt.Sprintf("client %v's transaction%s", o.Process, proofs.Call("on", o))
}

// describeRead returns "client 7 read x = [1,2] in its transaction on n1 at 2.000 s".
func (r *record) describeRead(s int32) string {
	o := r.op(s)
	return fmt.Sprintf("client %v %s in its transaction%s", o.Process, r.did(s), proofs.Call("on", o))
}

// names gives the transactions of a message short names: T1, T2.
type names struct {
	r     *record
	all   []int32
	short map[int32]string
}

func (r *record) names(all []int32) *names {
	n := &names{r: r, short: make(map[int32]string)}
	for _, t := range all {
		if n.short[t] == "" {
			n.all = append(n.all, t)
			n.short[t] = fmt.Sprintf("T%d", len(n.all))
		}
	}
	return n
}

// legend returns "T1 is client 3's transaction at 1.000 s, T2 …".
func (n *names) legend() string {
	var words []string
	for _, t := range n.all {
		text := n.short[t] + " is " + n.r.nameTxn(t)
		if !n.r.ok(t) {
			text += " (outcome unknown)"
		}
		words = append(words, text)
	}
	return checker.ShowList(words)
}

// link describes one edge of a cycle: "T1 was acknowledged 1.88 s before T2 was invoked".
func (n *names) link(level Level, l link) string {
	a, b := n.short[l.from], n.short[l.to]
	r := n.r
	switch {
	case l.kind == realTime:
		return fmt.Sprintf("%s was acknowledged %s %s was invoked", a, n.gap(l), b)
	case l.kind == session:
		return fmt.Sprintf("client %v got the answer to %s %s it began %s", r.ops[l.from].Process, a, n.gap(l), b)
	case l.a == none:
		return fmt.Sprintf("%s comes before %s", a, b)
	case l.kind == ww && l.witness != none:
		why := "saw a write of " + a
		if r.precedes(level, l.from, l.witness) {
			why = "began after " + a + " was acknowledged"
		}
		return fmt.Sprintf("%s %s before %s %s, because %s %s and read %s's write", a, r.did(l.a), b, r.did(l.b),
			r.nameTxn(l.witness), why, b)
	case l.kind == rw && l.witness != none:
		return fmt.Sprintf("%s %s, without %s's %s, which began after the write of %s was acknowledged", a, r.did(l.a), b,
			r.noun(l.b), r.show(l.a))
	case l.kind == wr:
		return fmt.Sprintf("%s %s, with %s's %s", b, r.did(l.b), a, r.noun(l.a))
	case l.kind == rw:
		return fmt.Sprintf("%s %s, without %s's %s", a, r.did(l.a), b, r.noun(l.b))
	}
	return fmt.Sprintf("%s %s before %s %s", a, r.did(l.a), b, r.did(l.b))
}

// noun returns what a step writes: "append of 2", "write of 2".
func (r *record) noun(s int32) string {
	if r.steps[s].action == appends {
		return "append of " + r.show(s)
	}
	return "write of " + r.show(s)
}

func (n *names) gap(l link) string {
	return checker.ShowGap(n.r.ops[l.to].CallTime-n.r.ops[l.from].ReturnTime, "before")
}
