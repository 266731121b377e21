package objects

import (
	"context"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/register"
	"schism/checker/search"
	"schism/history"
)

// projectTime limits the check of single registers. The rest is decided for the whole group.
const projectTime = 2 * time.Second

// refuteByRegister checks each register of a group alone.
//
// Theorem: if the group is linearizable, so is each of its registers. Proof: remove the operations
// on the other registers from the order of the whole group. Source: Herlihy and Wing,
// Linearizability (TOPLAS 1990), section 3. Their theorem on objects also needs the other
// direction.
//
// The check is incomplete: two registers may each be linearizable, but not together. A register is
// left out if one transaction wrote to it twice, because only one value would count as written.
func refuteByRegister(ctx context.Context, of *key) []*finding {
	k := groupKey{of}
	alone := *k.h
	alone.Operations, alone.Faults, alone.Roles = nil, nil, nil // messages get these later
	p := projection{alone: &alone, hard: make(map[string]bool)}
	all := k.transactions()
	for i := range all {
		p.add(&all[i])
	}
	p.alone.Operations = slices.DeleteFunc(p.alone.Operations, func(o history.Operation) bool { return p.hard[o.Key] })
	limits := checker.Limits{Time: min(projectTime, max(search.UntilEnd(ctx), time.Millisecond)), Jobs: 1, Once: true}
	var found []*finding
	for _, a := range (register.Checker{Limits: limits}).Check(ctx, p.alone).Anomalies {
		if !hasName(found, a.Name) {
			found = append(found, k.ofRegister(a))
		}
	}
	return found
}

// projection holds the operations that transactions did on single registers.
type projection struct {
	alone *history.History
	hard  map[string]bool
}

// add splits a transaction. A read after a write in the same transaction proves nothing about other
// transactions.
func (p *projection) add(from *history.Operation) {
	all, _ := from.Accesses() // normalize has checked the input
	for i, a := range all {
		of := func(b history.Access) bool { return b.Register == a.Register }
		if slices.ContainsFunc(all[:i], of) {
			continue
		}
		one := *from
		one.Key, one.F, one.Input, one.Output, one.Error, one.Rare = a.Register, history.Read, nil, a.Value, "", nil
		shown := a.Kind == history.Reads && from.Outcome == history.OK
		if to := slices.IndexFunc(all, func(b history.Access) bool { return of(b) && b.Kind == history.Writes }); to >= 0 {
			one.F, one.Input, one.Output = history.Write, all[to].Value, all[to].Value
			if shown {
				one.F, one.Input = history.CAS, history.Pair(a.Value, all[to].Value)
			}
			again := slices.ContainsFunc(all[to+1:], func(b history.Access) bool { return of(b) && b.Kind == history.Writes })
			p.hard[a.Register] = p.hard[a.Register] || again
		} else if !shown {
			continue
		}
		p.alone.Operations = append(p.alone.Operations, one)
	}
}

// messageBody returns the message of an anomaly without its title and full stop.
func messageBody(a checker.Anomaly) string {
	_, message, _ := strings.Cut(a.Message, ": ")
	return strings.TrimSuffix(message, ".")
}

// asTransactions rewords a message about a register: its cas are transactions that read and write.
var asTransactions = strings.NewReplacer("'s cas changed ", "'s transaction changed ", "'s cas of ", "'s change of ",
	" cas of ", " changes of ", " a cas from ", " a change from ")

// ofRegister turns an anomaly of a single register into a finding of the group. The same operations
// prove it.
func (k groupKey) ofRegister(a checker.Anomaly) *finding {
	f := &finding{Name: a.Name, Focus: k.h.Operation(a.Focus), Message: asTransactions.Replace(messageBody(a)),
		Proof: "register " + checker.ShowKey(a.Key) + " alone, without the others, allows no order of these operations."}
	for _, call := range a.Ops {
		f.Ops = append(f.Ops, k.h.Operation(call))
	}
	return f
}
