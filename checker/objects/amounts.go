package objects

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sort"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// refuteCounter looks for a read that no choice of adds can reach, whatever their amounts are.
//
// Theorem: let a read b return before a read r is called. Between the two, each add took effect
// that was called after b had returned and was acknowledged before r was called. Besides these,
// only adds can have taken effect that were called before r returned, and were not acknowledged
// before b was called. The negative ones of those give the least sum that r can show, and the
// positive ones the greatest. The start counts as a read of 0.
//
// The check is incomplete: it compares a read only with the start and with the read that returned
// last before it, and a sum between the two limits may be impossible too.
func refuteCounter(_ context.Context, of *key) []*finding {
	k := counterKey{of}
	var adds, reads []*op
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd {
			adds = append(adds, o)
		} else {
			reads = append(reads, o)
		}
	}
	called := newTotals(adds, func(o *op) int64 { return o.call })
	acked := newTotals(adds, func(o *op) int64 { return o.ret })
	slices.SortFunc(reads, func(a, b *op) int { return cmp.Compare(a.ret, b.ret) })
	start := &op{call: none, ret: none}
	for _, r := range reads {
		may := called.before(r.ret)
		if least, most := limits(start, acked.before(r.call), may); r.n < least || r.n > most {
			return []*finding{k.wrongSum(r, start, least, most)}
		}
		n := sort.Search(len(reads), func(i int) bool { return reads[i].ret > r.call })
		if n == 0 {
			continue
		}
		b := reads[n-1]
		var must sums
		for _, o := range adds[called.count(b.ret):called.count(r.call)] {
			if o.ret < r.call {
				must.add(o.n)
			}
		}
		past := acked.before(b.call)
		if least, most := limits(b, must, sums{may.up - past.up, may.down - past.down}); r.n < least || r.n > most {
			return []*finding{k.wrongSum(r, b, least, most)}
		}
	}
	return nil
}

// sums are the sums of some positive and of some negative adds.
type sums struct{ up, down int64 }

func (s *sums) add(n int64) { s.up, s.down = s.up+max(n, 0), s.down+min(n, 0) }

// limits returns the least and the greatest sum after a read, from the adds that must have followed
// it and all that may have.
func limits(base *op, must, may sums) (least, most int64) {
	return saturated(base.n, must.up+may.down), saturated(base.n, must.down+may.up)
}

// saturated returns a + b, or the nearest number of 64 bits.
func saturated(a, b int64) int64 {
	if b > 0 {
		return min(a, math.MaxInt64-b) + b
	}
	return max(a, math.MinInt64-b) + b
}

// totals has the sums of the adds before each call, or before each return.
type totals struct {
	events []int64
	sums   []sums // of the first i adds
}

func newTotals(adds []*op, event func(*op) int64) totals {
	t := totals{sums: make([]sums, 1, len(adds)+1)}
	var s sums
	byEvent := func(a, b *op) int { return cmp.Compare(event(a), event(b)) }
	for _, o := range slices.SortedFunc(slices.Values(adds), byEvent) {
		s.add(o.n)
		t.events, t.sums = append(t.events, event(o)), append(t.sums, s)
	}
	return t
}

func (t totals) count(before int64) int {
	n, _ := slices.BinarySearch(t.events, before)
	return n
}

func (t totals) before(event int64) sums { return t.sums[t.count(event)] }

// wrongSum returns the finding of a read outside the limits that follow from base, which is an
// earlier read or the start.
func (k counterKey) wrongSum(r, base *op, least, most int64) *finding {
	f := &finding{Name: checker.NonLinearizable, Focus: k.source(r), Ops: []*history.Operation{k.source(r)}}
	grows := true
	var last *op // the last add that was acknowledged before the read
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind == counterRead || o.call > r.ret {
			continue
		}
		grows = grows && o.n >= 0
		must, may := o.call > base.ret && o.ret < r.call, o.ret > base.call
		if helps := (o.n < 0) == (r.n < least); must || may && helps {
			f.Ops = append(f.Ops, k.source(o))
		}
		if must && (last == nil || o.ret > last.ret) {
			last = o
		}
	}
	switch {
	case grows && r.n < 0:
		return k.belowNothing(r)
	case grows && r.n < base.n:
		return k.wentBack(r)
	case base.ret != none || !grows:
		k.outOfReach(f, r, base, least, most)
		if grows && r.n < least {
			f.Name = checker.StaleRead
		} else if grows && k.suspect(f) {
			f.Message += ". An add may have taken effect twice"
		}
	case r.n < least:
		f.Name = checker.StaleRead
		by := k.source(last)
		f.Message = fmt.Sprintf("%s, although adds with a sum of %d had been acknowledged: the last was %s%s, %s",
			k.describe(r), least, checker.ShowWrite(by), checker.ShowPlace("at", by), proofs.Earlier(by, f.Focus))
		f.Proof = "a counter that only grows shows every add that was acknowledged before the read began."
	default:
		f.Message = fmt.Sprintf("%s, although all adds that had been called by then have a sum of %d%s",
			k.describe(r), most, k.apartFromFailed(r.ret))
		f.Proof = "a counter never shows more than the sum of its adds, in any order of the operations."
		k.nameSurplus(f, r, most)
	}
	return f
}

// outOfReach describes a read that is outside the limits.
func (k counterKey) outOfReach(f *finding, r, base *op, least, most int64) {
	limit := fmt.Sprint("at least ", least)
	if r.n > most {
		limit = fmt.Sprint("at most ", most)
	}
	f.Message = fmt.Sprintf("%s, although the adds up to then make it %s", k.describe(r), limit)
	if base.ret != none {
		f.Ops = append(f.Ops, k.source(base))
		f.Message = fmt.Sprintf("%s, although %s, and the adds since then make it %s", k.describe(r),
			k.describe(base), limit)
	}
	f.Proof = "a counter changes only by its adds, and each takes effect between its call and its answer."
}
