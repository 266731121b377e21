package objects

import (
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
)

// checkEndOfCounter compares the final states of the nodes with the sum of all adds, or else the
// last reads. It only judges counters whose amounts are all above zero. For others it would need an
// order.
func checkEndOfCounter(of *key, found []*finding) []*finding {
	k := counterKey{of}
	var least, most int64 // the sum of the acknowledged adds, and the sum of all that may have happened
	for i := range k.ops {
		o := &k.ops[i]
		switch {
		case o.kind == counterRead:
			continue
		case o.n <= 0:
			return found
		case !o.unknown():
			least += o.n
		}
		most += o.n
	}
	if !k.final.Majority || len(k.ops) == 0 {
		return k.withLostForGood(found)
	}
	highest := int64(-1)
	for _, s := range k.final.States {
		n := int64(0)
		if v := s.State[k.name]; !history.IsNil(v) {
			var err error
			n, err = wholeNumber(v)
			if err != nil {
				return found // the key holds another kind of value: the reads have reported it
			}
		}
		if n > most {
			return append(found, k.tooMuchAtEnd(s, n, most))
		}
		highest = max(highest, n)
	}
	if highest >= least {
		return found
	}
	found = k.withLostForGood(found)
	if hasName(found, checker.LostWrite) {
		return found // the reads show which adds are gone
	}
	return append(withoutStale(found), k.lostAdds(highest, least))
}

// withLostForGood turns a read that shows too little into a lost write, if the counter never makes
// up for it: no later read counts all acknowledged adds, and the last one certainly misses some.
func (k counterKey) withLostForGood(found []*finding) []*finding {
	if len(found) != 1 || found[0].Name != checker.StaleRead && found[0].Name != checker.Reordered {
		return found
	}
	var reads, adds []*op
	start := &op{call: none, ret: none}
	base := start // the highest read before the focus: it may count adds without an answer
	for i := range k.ops {
		switch o := &k.ops[i]; {
		case o.kind == counterRead:
			reads = append(reads, o)
			if o.ret < found[0].Focus.Call && o.n >= base.n {
				base = o
			}
		case !o.unknown():
			adds = append(adds, o)
		}
	}
	later := slices.DeleteFunc(slices.Clone(adds), func(o *op) bool { return o.call < base.ret })
	// sumBy returns a function for the sum of the adds whose call or return came before an event. It
	// counts from the start or from base, whichever gives more.
	sumBy := func(event func(*op) int64) func(int64) (*op, int64) {
		all, afterBase := newTotals(adds, event), newTotals(later, event)
		return func(before int64) (*op, int64) {
			sum, more := all.before(before).up, saturated(base.n, afterBase.before(before).up)
			if before > base.ret && more > sum {
				return base, more
			}
			return start, sum
		}
	}
	called, acked := sumBy(func(o *op) int64 { return o.call }), sumBy(func(o *op) int64 { return o.ret })
	var low []*op // the reads from the first one on that is never made up for
	for i, r := range slices.Backward(reads) {
		if _, all := called(r.ret); r.n >= all {
			break
		}
		if _, least := acked(r.call); r.n < least {
			low = reads[i:]
		}
	}
	last := reads[len(reads)-1]
	_, least := acked(last.call)
	_, all := acked(never)
	if len(low) == 0 || last.n >= least || !k.lasting(reads, low, least == all) {
		return found
	}
	var f *finding
	if slices.ContainsFunc(adds, func(o *op) bool { return o.n != 1 }) {
		since, sum := acked(low[0].call)
		f = k.wrongSum(low[0], since, sum, math.MaxInt64)
	} else {
		f = k.tooLittle(k.opCalledAt(low[0].call))
	}
	f.Name = checker.LostWrite
	if len(low) > 1 {
		f.Message += fmt.Sprintf(". The counter never made up for it: the last read was too low by %d or more", least-last.n)
	}
	return []*finding{f}
}

// lasting reports whether the last of all reads show the state of the whole system, and not that of
// a copy that lags behind. They do if the run ended with such reads. Otherwise a majority of the
// nodes must have answered them, for a second or until all adds were over.
func (k counterKey) lasting(all, low []*op, afterAdds bool) bool {
	if looks := k.h.FinalLooks; looks != nil && looks.Read == looks.Keys && afterAdds {
		return true
	}
	nodes := func(reads []*op) int {
		seen := make(map[string]bool)
		for _, r := range reads {
			seen[k.source(r).Node] = true
		}
		return len(seen)
	}
	first, last := low[0], low[len(low)-1]
	long := k.source(last).CallTime-k.source(first).ReturnTime >= checker.ClearGap
	return last.call > first.ret && (afterAdds || long) && 2*nodes(low) > nodes(all)
}

// withoutStale removes stale reads: the lost write explains them.
func withoutStale(found []*finding) []*finding {
	return slices.DeleteFunc(slices.Clone(found), func(f *finding) bool { return f.Name == checker.StaleRead })
}

func (k counterKey) tooMuchAtEnd(s nodes.State, n, most int64) *finding {
	f := &finding{Focus: s.Op, Ops: []*history.Operation{s.Op}}
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd {
			f.Ops = append(f.Ops, k.source(o))
		}
	}
	f.Message = fmt.Sprintf("at the end %s held %s = %d, although at most %d was ever added",
		s.Node, checker.ShowKey(k.name), n, most)
	f.Proof = "a counter never holds more than the sum of its adds."
	k.nameSurplus(f, &op{call: never, ret: never, n: n}, most)
	return f
}

// lostAdds returns the finding of a counter that is too low on every node, although all nodes had
// caught up.
func (k counterKey) lostAdds(held, least int64) *finding {
	asked := k.final.FirstRead()
	f := &finding{Name: checker.LostWrite, Focus: asked, Ops: []*history.Operation{asked}}
	var last *history.Operation
	adds := 0
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd && !o.unknown() {
			adds++
			s := k.source(o)
			f.Ops = append(f.Ops, s)
			if last == nil || s.Return > last.Return {
				last = s
			}
		}
	}
	f.Message = fmt.Sprintf("at the end %s was at most %d on every node that answered, although %s with a sum of %d "+
		"had been acknowledged: the last was %s",
		checker.ShowKey(k.name), held, checker.ShowCount(adds, "add"), least, checker.ShowWrite(last)+checker.ShowPlace("at",
			last)+", at "+checker.ShowTime(last.ReturnTime))
	f.Proof = "adds never disappear from a counter, and every node had caught up with the cluster."
	return f
}
