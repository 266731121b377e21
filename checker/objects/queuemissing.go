package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
)

// neverEnqueued finds the first dequeue of a value that no client had asked to enqueue by then. It
// needs no order, and works even if values recur.
func neverEnqueued(_ context.Context, k *key) []*finding {
	q := newQueueValues(k)
	for i := len(k.ops) - 1; i >= 0; i-- {
		if o := &k.ops[i]; o.kind == queueEnqueue {
			q.enqueue[o.value] = int32(i) // the first one, if there are several
		}
	}
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != queueDequeue || o.unknown() {
			continue
		}
		if e := q.enqueue[o.value]; e == none || k.ops[e].call > o.ret {
			return []*finding{q.addDequeue(int32(i), o)}
		}
	}
	return nil
}

// refuteQueue finds the first value that was dequeued more often than clients had asked to enqueue
// it by then.
func refuteQueue(ctx context.Context, k *key) []*finding {
	if found := neverEnqueued(ctx, k); found != nil {
		return found
	}
	enqueues, dequeues := make([][]*op, len(k.texts)), make([][]*op, len(k.texts))
	var answered []*op
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == queueEnqueue {
			enqueues[o.value] = append(enqueues[o.value], o)
		} else if o.value != none {
			answered = append(answered, o)
		}
	}
	slices.SortFunc(answered, func(a, b *op) int { return cmp.Compare(a.ret, b.ret) })
	for _, d := range answered {
		n, in := len(dequeues[d.value]), enqueues[d.value]
		dequeues[d.value] = append(dequeues[d.value], d)
		if n < len(in) && in[n].call < d.ret {
			continue
		}
		f := &finding{Name: checker.DuplicateApply, Focus: k.source(d), Proof: "each enqueue is dequeued at most once."}
		for _, o := range slices.Concat(in[:n], dequeues[d.value]) {
			f.Ops = append(f.Ops, k.source(o))
		}
		f.Message = fmt.Sprintf("%s, so it came out %d times, although only %s of it can have taken effect by then",
			k.describe(d), n+1, checker.ShowCount(n, "enqueue"))
		return []*finding{f}
	}
	return nil
}

// A value that was enqueued for certain, and that no answer shows, either still is in the queue, or
// a dequeue without an answer took it, or it is lost.
//
// Theorem: when a dequeue finds the queue empty, every x whose enqueue returned before this dequeue
// was called has left the queue. When y is dequeued, every x whose enqueue returned before the
// enqueue of y was called has left it. If no answer shows such an x, a dequeue without an answer
// took it, which was called before the operation returned. Each such dequeue took at most one
// value, so there cannot be more such values than such dequeues.
//
// The check is incomplete: a search decides which values those dequeues took.

// unseen returns the enqueues of values that no answer shows, in the order of their returns.
func (q *queueValues) unseen() []int32 {
	k := q.key
	var all []int32
	for v, e := range q.enqueue {
		if e != none && q.dequeue[v] == none && !k.ops[e].unknown() {
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b int32) int { return cmp.Compare(k.ops[a].ret, k.ops[b].ret) })
	return all
}

// returnedBefore returns how many of these enqueues returned before an event.
func (q *queueValues) returnedBefore(enqueues []int32, event int64) int {
	n, _ := slices.BinarySearchFunc(enqueues, event,
		func(e int32, event int64) int { return cmp.Compare(q.key.ops[e].ret, event) })
	return n
}

// takers returns how many dequeues without an answer were called before an event.
func (q *queueValues) takers(event int64) int {
	n, _ := slices.BinarySearchFunc(q.unanswered, event,
		func(d int32, event int64) int { return cmp.Compare(q.key.ops[d].call, event) })
	return n
}

// lost finds the dequeue that found the queue empty and proves that most values are lost. Then it
// forgets these values, because they only seem to be out of order.
//
// A broken queue may say that it is empty although it is not. So the answer proves no loss if a
// value came out later that was in the queue the whole time.
func (q *queueValues) lost() *finding {
	k, unseen := q.key, q.unseen()
	if len(unseen) == 0 {
		return nil
	}
	notEmpty := q.heldUntil()
	most, by := 0, int32(none)
	for i := range k.ops {
		o := &k.ops[i]
		if o.kind != queueEmpty || notEmpty(o.call) > o.ret {
			continue
		}
		if n := q.returnedBefore(unseen, o.call) - q.takers(o.ret); n > most {
			most, by = n, int32(i)
		}
	}
	if by == none {
		return nil
	}
	gone := unseen[:q.returnedBefore(unseen, k.ops[by].call)]
	for _, e := range gone {
		q.enqueue[k.ops[e].value] = none
	}
	return q.lostBy(by, gone)
}

// lostBy returns the finding that a dequeue found the queue empty, although no answer shows these
// values. It is nil if dequeues without an answer can have taken them all.
func (q *queueValues) lostBy(by int32, gone []int32) *finding {
	takers := q.takers(q.key.ops[by].ret)
	lost := len(gone) - takers
	if lost <= 0 {
		return nil
	}
	f := q.goneValues(by, gone[:takers+1], q.unanswered[:takers])
	f.Lost = lost
	if lost > 1 {
		f.Message += fmt.Sprintf("; %d acknowledged values are lost", lost)
	}
	return f
}

// heldUntil returns a function that looks at all values that were in the queue for certain at an
// event, or before it. It returns the last call of a dequeue that took one of them.
func (q *queueValues) heldUntil() func(event int64) int64 {
	var all []deadline
	for v, d := range q.dequeue {
		if d != none && q.enqueue[v] != none {
			all = append(all, deadline{q.presentFrom(int32(v)), q.presentUntil(int32(v))})
		}
	}
	slices.SortFunc(all, func(a, b deadline) int { return cmp.Compare(a.after, b.after) })
	for i := 1; i < len(all); i++ {
		all[i].by = max(all[i].by, all[i-1].by)
	}
	return func(event int64) int64 {
		n, _ := slices.BinarySearchFunc(all, event, func(d deadline, event int64) int { return cmp.Compare(d.after, event) })
		if n == 0 {
			return none
		}
		return all[n-1].by
	}
}

// overtakenByMany finds the first dequeue by which more earlier values have left the queue than the
// dequeues without an answer can have taken.
func (q *queueValues) overtakenByMany() *finding {
	k, unseen := q.key, q.unseen()
	for i := range k.ops {
		o := &k.ops[i]
		if len(unseen) == 0 || o.kind != queueDequeue || o.unknown() || q.enqueue[o.value] == none {
			continue
		}
		takers := q.takers(o.ret)
		if q.returnedBefore(unseen, k.ops[q.enqueue[o.value]].call) > takers {
			return q.goneValues(int32(i), unseen[:takers+1], q.unanswered[:takers])
		}
	}
	return nil
}

// goneValues describes values that the operation by proves to be gone, one more than the dequeues
// without an answer can have taken.
func (q *queueValues) goneValues(by int32, values, takers []int32) *finding {
	k := q.key
	o := &k.ops[by]
	f := &finding{Name: checker.LostWrite, Focus: k.source(o)}
	// The dequeues without an answer belong to the proof: it counts them.
	for _, at := range slices.Concat(values, takers, []int32{by}) {
		f.Ops = append(f.Ops, k.source(&k.ops[at]))
	}
	first, others, shows := k.source(&k.ops[values[0]]), "", "no client ever dequeued it"
	if n := len(takers); n > 0 {
		others, shows = ", and so "+wereMore(n), "no answer shows any of these values"
		f.Proof = fmt.Sprintf("only %s without an answer can have taken a value by then, one value each, and these "+
			"are %d values.", checker.ShowCount(n, "dequeue"), len(values))
	}
	if slices.ContainsFunc(values, func(e int32) bool { return dequeued(k, k.ops[e].value) }) { // equal messages
		shows = "too few answers show " + map[bool]string{true: "this value", false: "these values"}[len(takers) == 0]
	}
	if o.kind == queueDequeue {
		later := k.source(&k.ops[q.enqueue[o.value]])
		f.Name, f.Ops = checker.Reordered, append(f.Ops, later)
		f.Message = fmt.Sprintf("%s, although %s%s, before %s began, and %s", k.describe(o), proofs.Acknowledged(first),
			others, checker.ShowWrite(later), shows)
		f.Proof = cmp.Or(f.Proof, firstInFirstOut)
		return f
	}
	f.Message = fmt.Sprintf("%s%s, but %s %s, and %s", proofs.Acknowledged(first), others,
		checker.ShowGap(f.Focus.CallTime-first.ReturnTime, "later"), k.describe(o), shows)
	f.Proof = cmp.Or(f.Proof, emptyWithout)
	return f
}

// dequeued reports whether an answer shows a value.
func dequeued(k *key, v int32) bool {
	return slices.ContainsFunc(k.ops, func(o op) bool { return o.kind == queueDequeue && o.value == v })
}

func wereMore(n int) string {
	if n == 1 {
		return "was one more"
	}
	return fmt.Sprintf("were %d more", n)
}
