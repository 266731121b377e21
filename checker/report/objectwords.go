package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// nothing is the result of a dequeue from an empty queue.
const nothing = "nothing"

// holds is the value of the object after this operation: the value that was written, added or read.
// For a lock it is the owner, and for a transaction the value of the register that the story is
// about.
func (o proofOp) holds() string {
	if history.TraitsOf(o.F).Stores || o.ofLock() {
		return valueOf(o.Input)
	}
	switch o.F {
	case history.Delete:
		if history.IsNil(o.Input) {
			return "nil"
		}
		return "no " + valueOf(o.Input)
	case history.CAS:
		if _, to, err := history.SplitPair(o.Input); err == nil {
			return valueOf(to)
		}
	case history.Txn:
		return o.registerHolds()
	case history.FinalRead:
		s, ok := o.state()
		if !ok {
			return ""
		}
		return o.shownValue(s.State[o.key])
	case history.Poll, history.Watch: // the offsets of a long answer say more than its end
		if all, _ := history.SplitRecords(o.Output); len(all) > 2 {
			return fmt.Sprintf("%d records, at %d to %d", len(all), all[0].Offset, all[len(all)-1].Offset)
		}
	case history.Dequeue:
		if o.Outcome == history.OK && history.IsNil(o.Output) {
			return nothing
		}
	}
	if o.Outcome != history.OK {
		return "?"
	}
	return o.shownValue(o.Output)
}

// registerHolds is the last value that a transaction wrote to the register of the story, or read
// from it.
func (o proofOp) registerHolds() string {
	text := "?"
	for _, a := range o.accesses() {
		if a.Register == o.key && (a.Kind != history.Reads || o.Outcome == history.OK) {
			text = o.shownValue(a.Value)
		}
	}
	return text
}

func (o proofOp) accesses() []history.Access {
	all, _ := o.Accesses() // a proof has no invalid transactions
	return all
}

func (o proofOp) appendsTo(register string) bool {
	return slices.ContainsFunc(o.accesses(),
		func(a history.Access) bool { return a.Kind == history.Appends && a.Register == register })
}

// about finds the register that a story of transactions is about, and sets it as their key. It is
// the key of the anomaly, or the first register that the focus read and that another transaction
// had written differently, or else the first register of the focus.
func about(ops []proofOp, key string) {
	f := slices.IndexFunc(ops, func(o proofOp) bool { return o.focus && o.F == history.Txn })
	if f < 0 {
		return
	}
	register := ""
	for _, seen := range ops[f].accesses() {
		contradicted := slices.ContainsFunc(ops, func(o proofOp) bool {
			return o.F == history.Txn && o.Return < ops[f].Call &&
				slices.ContainsFunc(o.accesses(), func(a history.Access) bool {
					differs := a.Kind == history.Writes && history.Text(a.Value) != history.Text(seen.Value) ||
						a.Kind == history.Appends && ops[f].lacks(a)
					return a.Register == seen.Register && differs
				})
		})
		if seen.Register == key || contradicted && seen.Kind == history.Reads {
			register = seen.Register
			break
		}
		register = cmp.Or(register, seen.Register)
	}
	for i := range ops {
		if ops[i].F == history.Txn || ops[i].F == history.FinalRead {
			ops[i].key = register
		}
	}
}

func (o proofOp) ofLock() bool { return o.F == history.Acquire || o.F == history.Release }

// valueOf formats a value for sentences. A value that was never written is nil.
func valueOf(v history.Value) string {
	if history.IsNil(v) {
		return "nil"
	}
	return value(history.Text(v))
}

// shownValue formats a value that was read. For a long list it shows the elements of the proof, and
// the end, where the list grows.
func (o proofOp) shownValue(v history.Value) string {
	text := history.Text(v)
	if len(text) <= maxValue || !strings.HasPrefix(text, "[") {
		return valueOf(v)
	}
	all := strings.Split(strings.Trim(plain(text), "[]"), ",")
	if slices.ContainsFunc(o.elements, func(e string) bool { return slices.Contains(all, e) }) {
		return ellipsis(checker.ShowAround(all, 1, o.elements...), 2*maxValue)
	}
	tail := text[len(text)-maxValue:]
	if at := strings.IndexByte(tail, ','); at >= 0 {
		return "[…" + plain(tail[at:])
	}
	return value(text)
}

func (o proofOp) state() (history.FinalState, bool) {
	var s history.FinalState
	err := json.Unmarshal(o.Output, &s)
	return s, err == nil && o.Outcome == history.OK
}

// words describe the operation without client and node: "write x = 12".
func (o proofOp) words() string {
	key := name(o.key)
	text := history.Words(o.F, key, o.Input, "", valueOf)
	switch o.F {
	case history.Txn:
		return o.transaction()
	case history.FinalRead:
		return "final read " + key + " → " + o.holds()
	case history.Dequeue:
		text = o.F + " " + key
	case history.CAS:
		if from, to, err := history.SplitPair(o.Input); err == nil {
			return "cas " + key + " " + valueOf(from) + " → " + valueOf(to)
		}
	}
	switch {
	case o.Outcome != history.OK:
	case history.TraitsOf(o.F).Shows:
		text += " → " + o.holds()
	case !history.IsNil(o.Output) && history.Text(o.Output) != history.Text(o.Input):
		text += " → " + valueOf(o.Output)
	}
	return plain(text)
}

// transaction is "write u = 162, read v → 3".
func (o proofOp) transaction() string {
	var words []string
	for _, a := range o.accesses() {
		v := o.shownValue(a.Value)
		text := a.Kind.Words(name(a.Register), v)
		if a.Kind == history.Reads && o.Outcome == history.OK {
			text += " → " + v
		}
		words = append(words, text)
	}
	return strings.Join(words, ", ")
}

// brief describes the operation without the key, for narrow drawings.
func (o proofOp) brief() string {
	if t := history.TraitsOf(o.F); t.Stores || t.Shows && o.Outcome == history.OK && o.F != history.FinalRead {
		return o.F + " " + o.holds()
	}
	switch o.F {
	case history.Acquire, history.Release:
		if !history.IsNil(o.Input) {
			return o.F + " as " + o.holds()
		}
		return o.F
	case history.Txn:
		return o.equation()
	case history.FinalRead:
		return "holds " + o.holds()
	}
	return o.words()
}

// touches says whether an operation outside of the proof is on the same key, or on the same
// registers.
func (s story) touches(o *history.Operation) bool {
	if o.F != history.Txn {
		return o.Key == s.anomaly.Key
	}
	return slices.ContainsFunc(s.ops, func(p proofOp) bool {
		return p.F == history.Txn &&
			slices.ContainsFunc(p.accesses(), func(a history.Access) bool { return o.Touches(a.Register) })
	})
}
