package objects

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strconv"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// The operations on a counter.
const (
	counterRead int8 = iota
	counterAdd
)

// Counter judges every key as a whole number that starts at 0, with add (history.Add) and read
// (history.Read). A read of nil counts as a read of 0.
//
// If every add is an add of 1, earliest deadline first decides the counter in O(n log n). Otherwise
// a search decides it, unless a read is out of reach of the adds.
func Counter(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun:  "counter",
		parse: parseCounter,
		decidable: func(k *key) *key {
			if other := slices.IndexFunc(k.ops, func(o op) bool { return o.kind == counterAdd && o.n != 1 }); other >= 0 {
				return k.knownAt(other)
			}
			return k
		},
		decide:     decideCounter,
		refute:     refuteCounter,
		helps:      func(_ any, _, other *op) bool { return other.kind == counterRead },
		passed:     func(k *key, state any, read *op) bool { return k.sums.down == 0 && state.(int64) > read.n },
		checkFinal: checkEndOfCounter,
		start:      func(*key) any { return int64(0) },
		showState:  func(_ *key, state any) string { return fmt.Sprint(state) },
		step: func(_ *key, state any, o *op) (any, bool) {
			sum := state.(int64)
			if o.kind == counterAdd {
				return sum + o.n, true
			}
			return sum, sum == o.n
		},
		describe: func(k *key, o *op) string {
			if o.kind == counterAdd {
				return fmt.Sprintf("added %d to %s", o.n, checker.ShowKey(k.name))
			}
			return fmt.Sprintf("read %s = %d", checker.ShowKey(k.name), o.n)
		},
	}}
}

// counterKey has the methods that only counters need.
type counterKey struct{ *key }

func parseCounter(k *key, from *history.Operation, o *op) (bool, error) {
	switch from.F {
	case history.Add:
		o.kind, o.changes = counterAdd, true
		n, err := wholeNumber(from.Input)
		o.n = n
		if err == nil && from.Outcome != history.Fail {
			err = counterKey{k}.addToSums(n)
		}
		return true, err
	case history.Read:
		o.kind = counterRead
		if from.Outcome != history.OK || history.IsNil(from.Output) {
			return from.Outcome == history.OK, nil
		}
		n, err := wholeNumber(from.Output)
		o.n = n
		return true, err
	}
	return false, fmt.Errorf("a counter supports only add and read, not %q", from.F)
}

// addToSums updates the sum of all positive adds and the sum of all negative ones. Within these two
// sums a counter stays in every order of its adds. If they exceed 64 bits, the key is not judged,
// because the model does not define whether such a counter stops, fails or wraps around.
func (k counterKey) addToSums(n int64) error {
	if n > 0 && k.sums.up > math.MaxInt64-n || n < 0 && k.sums.down < math.MinInt64-n {
		return fmt.Errorf("with this add of %d the sum of all adds may exceed 64 bits", n)
	}
	k.sums.add(n)
	return nil
}

func wholeNumber(v history.Value) (int64, error) {
	n, err := strconv.ParseInt(string(v), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s is not a whole number of 64 bits", checker.ShowValue(v))
	}
	return n, nil
}

// decideCounter is the near-linear check of a counter whose adds are all of 1.
//
// Theorem: keep the counter as low as possible at every moment, by letting an add take effect only
// when it must: when it returns, or when a read of a greater sum returns. Such a read takes, from
// the open adds, those that return first. The history is linearizable iff this schedule never lacks
// an open add, and never exceeds the sum of a read that is called later.
//
// Proof: a read of v needs a moment after the v-th add and before the next one. So the i-th add has
// a deadline, the first return among reads of i or more, and a release time, the last call among
// reads of less than i. Both grow with i, so only the number of adds by each moment matters, not
// which adds they are. This is the scheduling of unit jobs, where earliest deadline first is
// optimal. Let t0 be the last moment at which a read forced an add whose own return comes later.
// Every add that was open at t0 returns later too. So every add that took effect since t0 was
// called and returned since t0, and no other schedule has fewer adds.
//
// Source: Jackson's rule of earliest deadlines (Scheduling a production line to minimize maximum
// tardiness, 1955), with release times that grow along with the deadlines.
//
// Examples for the conditions: a read of 1 without any add; add [0,1], then a read of 0. If adds
// took effect at once instead of as late as possible, add [0,9], read 0 [1,2] would be refused. If
// they were chosen by their calls instead of their returns, add [0,9], add [1,3], read 1 [2,4],
// read 1 [5,6] would be refused. An unknown add is a reserve that is taken last: add? [0,∞), read 1
// [1,2] is linearizable, and so is a read of 0 instead.
func decideCounter(k *key) ([]*finding, bool) {
	c := newSchedule(k)
	for i := range k.ops {
		if wrong := c.returnsBefore(k.ops[i].call); wrong != nil {
			return []*finding{wrong}, true
		}
		c.call(int32(i))
	}
	if wrong := c.returnsBefore(never); wrong != nil {
		return []*finding{wrong}, true
	}
	return nil, true
}

// schedule lets the adds of a counter take effect as late as possible.
type schedule struct {
	key        counterKey
	lastRead   []int64 // sum → the last call among reads of that sum or less, or -1
	lastReadOp []int32
	pending    pendingReturns // called operations that will return
	openAdds   pendingReturns // called adds; some of them have taken effect
	done       []bool         // by operation: the add has taken effect
	sum        int64          // number of adds that have taken effect
}

func newSchedule(k *key) *schedule {
	c := &schedule{key: counterKey{k}, done: make([]bool, len(k.ops))}
	adds := 0
	for i := range k.ops {
		if k.ops[i].kind == counterAdd {
			adds++
		}
	}
	c.lastRead, c.lastReadOp = slices.Repeat([]int64{-1}, adds+1), slices.Repeat([]int32{none}, adds+1)
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != counterRead || o.n > int64(adds) || o.n < 0 {
			continue // no adds can make this sum: found when the read returns
		}
		if o.call > c.lastRead[o.n] {
			c.lastRead[o.n], c.lastReadOp[o.n] = o.call, int32(i)
		}
	}
	for v := 1; v < len(c.lastRead); v++ {
		if c.lastRead[v-1] > c.lastRead[v] {
			c.lastRead[v], c.lastReadOp[v] = c.lastRead[v-1], c.lastReadOp[v-1]
		}
	}
	return c
}

// call opens an operation.
func (c *schedule) call(op int32) {
	o := &c.key.ops[op]
	if o.kind == counterAdd {
		c.openAdds.push(pendingReturn{o.ret, op})
	}
	if !o.unknown() {
		c.pending.push(pendingReturn{o.ret, op})
	}
}

// returnsBefore handles all returns before an event.
func (c *schedule) returnsBefore(event int64) *finding {
	for len(c.pending) > 0 && c.pending[0].ret < event {
		if wrong := c.handleReturn(c.pending.pop()); wrong != nil {
			return wrong
		}
	}
	return nil
}

// handleReturn handles the return of an add, which must have taken effect by now, or of a read,
// which needs as many adds as it shows.
func (c *schedule) handleReturn(d pendingReturn) *finding {
	o := &c.key.ops[d.op]
	if o.kind == counterAdd {
		if c.done[d.op] {
			return nil
		}
		return c.apply(d.op, d.ret)
	}
	if o.n < 0 {
		return c.key.belowNothing(o)
	}
	for c.sum < o.n {
		next, any := c.nextAdd()
		if !any {
			return c.key.tooMuch(d.op)
		}
		if wrong := c.apply(next, d.ret); wrong != nil {
			return wrong
		}
	}
	return nil
}

// nextAdd returns the open add that returns first.
func (c *schedule) nextAdd() (int32, bool) {
	for len(c.openAdds) > 0 {
		if next := c.openAdds.pop(); !c.done[next.op] {
			return next.op, true
		}
	}
	return none, false
}

// apply lets an add take effect. No read that is called later can show less.
func (c *schedule) apply(add int32, now int64) *finding {
	if c.lastRead[c.sum] > now {
		return c.key.tooLittle(c.lastReadOp[c.sum])
	}
	c.done[add] = true
	c.sum++
	return nil
}

// tooMuch returns the finding of a read that showed more than the adds that had been called when it
// returned.
func (k counterKey) tooMuch(read int32) *finding {
	r := &k.ops[read]
	f := &finding{Focus: k.source(r), Ops: []*history.Operation{k.source(r)}}
	asked := int64(0)
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd && o.call < r.ret {
			asked++
			f.Ops = append(f.Ops, k.source(o))
		}
	}
	only := "no add"
	if asked > 0 {
		only = "only " + checker.ShowCount(int(asked), "add") + " of 1"
	}
	f.Message = fmt.Sprintf("%s, although %s had been called by then%s", k.describe(r), only, k.apartFromFailed(r.ret))
	f.Proof = "a counter never shows more than the sum of its adds, in any order of the operations."
	k.nameSurplus(f, r, asked)
	return f
}

// refused returns the number of failed adds that were called before an event, and the sum of those
// above zero.
func (k counterKey) refused(event int64) (n int, sum int64) {
	for i := range k.fails {
		if o := &k.fails[i]; o.call < event {
			n, sum = n+1, saturated(sum, max(o.n, 0))
		}
	}
	return n, sum
}

// apartFromFailed returns ", apart from 2 that failed", or nothing.
func (k counterKey) apartFromFailed(event int64) string {
	if n, _ := k.refused(event); n > 0 {
		return fmt.Sprintf(", apart from %d that failed", n)
	}
	return ""
}

// belowNothing returns the finding of a read below 0.
func (k counterKey) belowNothing(read *op) *finding {
	r := k.source(read)
	return &finding{
		Name: checker.DirtyRead, Focus: r, Ops: []*history.Operation{r},
		Message: fmt.Sprintf("%s, although no negative add had been called by then%s", k.describe(read),
			k.apartFromFailed(read.ret)),
		Proof: "a counter without negative adds is never below 0.",
	}
}

// tooLittle returns the finding of a read that showed less than the counter certainly was when it
// was called. The best proof is an earlier read and the adds that were called after it and
// acknowledged before this one. Otherwise it is an earlier read that showed more.
func (k counterKey) tooLittle(read int32) *finding {
	r := &k.ops[read]
	base, adds := k.missedAdds(r)
	if adds == nil {
		return k.wentBack(r)
	}
	last := k.source(adds[0])
	f := &finding{Name: checker.StaleRead, Focus: k.source(r), Ops: []*history.Operation{k.source(r)}}
	for _, o := range adds {
		s := k.source(o)
		f.Ops = append(f.Ops, s)
		if s.Return < last.Return {
			last = s
		}
	}
	f.Message = fmt.Sprintf("%s, although %s had been acknowledged", k.describe(r),
		checker.ShowCount(len(adds), "add"))
	if base != nil {
		f.Ops = append(f.Ops, k.source(base))
		f.Message += fmt.Sprintf(" since %s", k.describe(base))
	}
	f.Message += ": " + proofs.HadBeen(last, f.Focus)
	f.Proof = "a counter that only grows shows every add that was acknowledged before the read began."
	return f
}

// missedAdds finds the adds that the read r should have shown, as few as prove it. They were called
// after an earlier read of at most r's sum had returned, or after the start (base is nil).
func (k counterKey) missedAdds(r *op) (base *op, adds []*op) {
	var before []*op // the adds that were acknowledged before r, with the last called first
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterAdd && o.ret < r.call {
			before = append(before, o)
		}
	}
	slices.SortFunc(before, func(a, b *op) int { return cmp.Compare(b.call, a.call) })
	later := func(than int64) int {
		return sort.Search(len(before), func(i int) bool { return before[i].call < than })
	}
	found := int64(later(-1)) > r.n
	from := int64(0)
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != counterRead || o.ret > r.call || o.n > r.n || found && o.n <= from {
			continue
		}
		if int64(later(o.ret)) > r.n-o.n {
			found, base, from = true, o, o.n
		}
	}
	if !found {
		return nil, nil
	}
	return base, before[:r.n-from+1]
}

// wentBack returns the finding of two reads of which the later one showed less.
func (k counterKey) wentBack(r *op) *finding {
	var more *op
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == counterRead && o.ret < r.call && o.n > r.n && (more == nil || o.ret > more.ret) {
			more = o
		}
	}
	f := &finding{Name: checker.Reordered, Focus: k.source(r), Ops: []*history.Operation{k.source(more),
		k.source(r)}}
	f.Message = fmt.Sprintf("%s, although %s, %s", k.describe(r), k.describe(more),
		proofs.Earlier(k.source(more), f.Focus))
	f.Proof = "a counter that only grows never shows less than before."
	return f
}
