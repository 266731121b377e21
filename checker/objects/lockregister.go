package objects

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/register"
	"schism/checker/search"
	"schism/history"
)

// decideAsRegister decides a lock whose owners recur. A lock is a register that holds its owner, or
// nil while it is free: an acquire is a cas from nil to the owner, and a release a cas back.
func decideAsRegister(ctx context.Context, l checker.Limits, k *key) (checker.Verdict, []*finding) {
	alone := &history.History{}
	for i := range k.ops {
		o := *k.source(&k.ops[i])
		from, to := history.Nil, history.Int(int64(k.ops[i].value))
		if k.ops[i].kind == lockRelease {
			from, to = to, from
		}
		o.F, o.Input = history.CAS, history.Pair(from, to)
		alone.Operations = append(alone.Operations, o)
	}
	l = checker.Limits{Time: max(search.UntilEnd(ctx), 1), Memory: l.Memory, Jobs: 1, Once: true}
	check := register.Checker{Limits: l}.Check(checker.WithEarly(ctx, nil), alone)
	if len(check.Anomalies) == 0 {
		return check.Verdict, nil
	}
	a := check.Anomalies[0]
	var ats []int32
	for _, call := range a.Ops {
		ats = append(ats, k.opCalledAt(call))
	}
	f := k.unordered(&k.ops[k.opCalledAt(a.Focus)], ats)
	f.Proof = fmt.Sprintf("no order that a single lock allows has %s, whichever other operations took effect between "+
		"their call and their answer.", map[bool]string{true: "this operation", false: "these operations"}[len(ats) == 1])
	return checker.Invalid, []*finding{f}
}

// twoAtOnce explains an acquire that made two holders: from the call of another acquire on, two
// more were acknowledged than the releases of their owners can have undone.
func twoAtOnce(k *key, f *finding, focus *op, ats []int32) bool {
	if focus.kind != lockAcquire || focus.unknown() {
		return false
	}
	holds := make(map[int32]int) // by owner: acquires minus releases
	for _, at := range slices.Backward(ats) {
		first := &k.ops[at]
		if first == focus || first.kind != lockAcquire || first.ret > focus.ret {
			continue
		}
		since := min(first.call, focus.call)
		clear(holds)
		for i := range k.ops {
			switch o := &k.ops[i]; {
			case o.kind == lockAcquire && o.call >= since && o.ret <= focus.ret:
				holds[o.value]++
			case o.kind == lockRelease && o.call < focus.ret && o.ret > since:
				holds[o.value]--
			}
		}
		holders := 0
		for _, n := range holds {
			holders += max(n, 0)
		}
		if holders > 1 {
			f.Name = checker.SplitBrain
			f.Message = fmt.Sprintf("%s, although %s, and too few releases can have taken effect since then to leave one "+
				"holder", k.describe(focus), k.describe(first))
			return true
		}
	}
	return false
}
