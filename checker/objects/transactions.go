package objects

import (
	"context"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/search"
	"schism/checker/txn"
	"schism/history"
)

// shortSearch is the memory, in bytes, of a search that takes a fraction of a second.
const shortSearch = 48 << 20

// decideAsTransactions decides most groups of registers.
//
// Theorem: a history of transactions is linearizable, with the whole group as one object, iff it is
// strictly serializable (Herlihy and Wing, Linearizability, TOPLAS 1990, section 3.3:
// linearizability is strict serializability of transactions on one object). txn.RWRegister returns
// valid only if it has replayed an order of the transactions, and invalid only if it found a cycle
// of dependencies that hold in every order. If it finds neither, the group stays undecided.
//
// If values recur, txn may need all the time. So two cheaper checks come first.
func decideAsTransactions(ctx context.Context, l checker.Limits, of *key) (checker.Verdict, []*finding) {
	k := groupKey{of}
	if k.writesRecur() {
		if found := refuteByRegister(ctx, of); len(found) > 0 {
			return checker.Invalid, found
		}
		var p search.Problem
		newOrderSearch(of, k.ops, shortSearch).Continue(&p, time.Now().Add(search.UntilEnd(ctx)/2))
		if p.Verdict == checker.Valid {
			return checker.Valid, nil
		}
	}
	alone := *k.h // with the faults, for the messages
	alone.Operations = k.transactions()
	l.Time = search.UntilEnd(ctx) // txn limits its own work; the rest of the time is for a search
	check := txn.RWRegister{Limits: l, Isolation: txn.StrictSerializable}.Check(ctx, &alone)
	if len(check.Anomalies) == 0 {
		return check.Verdict, nil
	}
	found := slices.DeleteFunc(refuteByRegister(ctx, of),
		func(f *finding) bool { return f.Name == checker.NonLinearizable })
	if len(found) > 0 {
		return checker.Invalid, found // an anomaly of a single register is the simplest explanation
	}
	for _, a := range check.Anomalies {
		if f := k.ofTransactions(a); !hasName(found, f.Name) {
			found = append(found, f)
		}
	}
	return check.Verdict, found
}

// writesRecur reports whether a value was written twice to a register.
func (k groupKey) writesRecur() bool {
	written := make(map[access]bool)
	for i := range k.ops {
		for _, a := range k.ops[i].txn {
			if written[a] {
				return true
			}
			written[a] = a.writes
		}
	}
	return false
}

// transactions returns the operations of the group.
func (k groupKey) transactions() []history.Operation {
	if len(k.sources) == len(k.h.Operations) {
		return k.h.Operations
	}
	all := make([]history.Operation, len(k.sources))
	for i, at := range k.sources {
		all[i] = k.h.Operations[at]
	}
	return all
}

// ofTransactions turns an anomaly of the transactions into a finding of the group. The same
// operations prove it. If a single stale value explains the anomaly, the message says only that.
func (k groupKey) ofTransactions(a checker.Anomaly) *finding {
	f := &finding{Name: a.Name, Message: messageBody(a), Proof: a.Proof}
	var ats []int32
	for _, call := range a.Ops {
		f.Ops = append(f.Ops, k.h.Operation(call))
		if at := k.opCalledAt(call); at != none { // it did not fail
			ats = append(ats, at)
		}
	}
	for _, at := range k.withWriters(ats) {
		if from := k.source(&k.ops[at]); !slices.Contains(f.Ops, from) {
			f.Ops = append(f.Ops, from)
		}
	}
	focus := k.lastAnswer(ats)
	f.Focus = k.source(focus)
	simple := *f
	simple.Proof = ""
	if k.outdated(&simple, focus, ats) {
		return &simple
	}
	k.suspectOpenWrite(f, focus, ats)
	return f
}
