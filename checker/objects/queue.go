package objects

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/internal/proofs"
	"schism/history"
)

// The operations on a queue.
const (
	queueEnqueue int8 = iota
	queueDequeue
	queueEmpty // a dequeue that found nothing
)

// The reasons why a queue cannot have given some answers.
const (
	emptyWithout = "a queue is not empty between the return of an enqueue and the call of the dequeue that took the " +
		"value out."
	firstInFirstOut = "the value that is enqueued first is dequeued first, whatever the other operations did."
)

// Queue judges every key as a first-in, first-out queue, with enqueue (history.Enqueue) and dequeue
// (history.Dequeue), which returns nil if the queue is empty. A failed dequeue removed nothing.
//
// If every value is enqueued at most once and every dequeue has an answer, comparing pairs of
// values decides the queue in O(n log n). It also decides queues in which the remaining values can
// be assigned to the dequeues without an answer. A search decides the others.
func Queue(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "queue", parse: parseQueue, observed: observedInQueue,
		decide:     func(k *key) ([]*finding, bool) { return decideQueue(k, true) },
		decideMore: decideByChoice(true),
		decidable:  func(k *key) *key { return k.withoutRepeats(queueEnqueue) },
		start:      func(*key) any { return "" },
		step:       stepQueue,
		showState:  showElements,
		describe: func(k *key, o *op) string {
			switch o.kind {
			case queueEnqueue:
				return fmt.Sprintf("enqueued %s on %s", k.show(o.value), checker.ShowKey(k.name))
			case queueEmpty:
				return fmt.Sprintf("found %s empty", checker.ShowKey(k.name))
			}
			return fmt.Sprintf("dequeued %s from %s", k.show(o.value), checker.ShowKey(k.name))
		},
	}}
}

func parseQueue(k *key, from *history.Operation, o *op) (bool, error) {
	switch from.F {
	case history.Enqueue:
		if history.IsNil(from.Input) {
			return false, fmt.Errorf("an enqueue of nil: a dequeue from an empty queue returns nil too")
		}
		o.kind, o.changes, o.value = queueEnqueue, true, k.id(from.Input)
		return true, nil
	case history.Dequeue:
		o.kind, o.changes, o.value = queueDequeue, true, none
		switch {
		case from.Outcome == history.Fail:
			return false, nil
		case from.Outcome == history.OK && history.IsNil(from.Output):
			o.kind, o.changes = queueEmpty, false
		case from.Outcome == history.OK:
			o.value = k.id(from.Output)
		}
		return true, nil
	}
	return false, fmt.Errorf("a queue supports only enqueue and dequeue, not %q", from.F)
}

// observedInQueue reports whether another operation can have observed an unknown one. An enqueued
// value that was never dequeued is not observed, unless a dequeue without an answer may have taken
// it. It does not contradict an empty queue either, because the enqueue need not have happened.
func observedInQueue(_ *key, unknown *op, among []op) bool {
	return unknown.kind != queueEnqueue || slices.ContainsFunc(among, func(o op) bool {
		return o.kind == queueDequeue && (o.value == unknown.value || o.value == none)
	})
}

// stepQueue executes an operation on a queue. It is unknown which value an unknown dequeue took. If
// the dequeue has a value but its outcome is unknown, it took this value or nothing.
func stepQueue(_ *key, state any, o *op) (any, bool) {
	held := state.(string)
	switch o.kind {
	case queueEnqueue:
		return held + pack([]int32{o.value}), true
	case queueEmpty:
		return held, held == ""
	}
	if held != "" && (o.value == none || held[:4] == pack([]int32{o.value})) {
		return held[4:], true
	}
	return held, o.unknown()
}

// decideQueue is the near-linear check of a queue whose values are enqueued once each.
//
// Theorem: the history is linearizable iff
//
//   - no value is dequeued that no operation may have enqueued, or before its enqueue was called;
//   - no value is dequeued twice;
//   - if the enqueue of x returned before the enqueue of y was called, y is not dequeued before x:
//     the dequeue of y does not return before the dequeue of x is called, and y is never dequeued
//     if x is not;
//   - for each dequeue that found nothing there is a moment between its call and its return at
//     which no value is certainly in the queue. A value is certainly there between the return of
//     its enqueue and the call of its dequeue.
//
// The last condition can be checked for each such dequeue alone. With a moment for each, every
// value fits entirely between two of them, and the conditions on pairs stay true in each interval.
// An unknown enqueue counts if its value was dequeued, and has returned by then.
//
// Sources: Henzinger, Sezgin and Vafeiadis, Aspect-oriented linearizability proofs (CONCUR 2013),
// for the conditions; Lee and Mathur, Efficient decrease-and-conquer linearizability monitoring
// (OOPSLA 2025, arXiv 2410.04581), for one sort and one sweep each.
//
// Examples for the conditions: dequeue 1; enqueue 1, dequeue 1, dequeue 1; enqueue 1, enqueue 2,
// dequeue 2; enqueue 1, a dequeue that found nothing, dequeue 1. And two values that take turns,
// enqueue 1, enqueue 2, dequeue 1, during one long dequeue that found nothing: the queue was never
// empty.
//
// Dequeues without an answer may have taken any values. The conditions still hold for the other
// values, and lost and overtakenByMany find values that these dequeues cannot have taken. Whether
// the rest is linearizable stays open.
//
// The order of the values counts only if the queue is ordered.
func decideQueue(k *key, ordered bool) (reasons []*finding, whole bool) {
	q := newQueueValues(k)
	if wrong := q.violations(ordered); len(wrong) > 0 {
		return wrong, true
	}
	return nil, len(q.unanswered) == 0
}

// newQueueValues finds the operations of each value in a queue whose values are enqueued once each.
func newQueueValues(k *key) *queueValues {
	nones := slices.Repeat([]int32{none}, len(k.texts))
	q := &queueValues{key: k, enqueue: nones, dequeue: slices.Clone(nones)}
	for i := range k.ops {
		switch o := &k.ops[i]; {
		case o.kind == queueEnqueue:
			q.enqueue[o.value] = int32(i)
		case o.kind == queueDequeue && o.unknown():
			q.unanswered = append(q.unanswered, int32(i))
		}
	}
	return q
}

// violations returns all anomalies, at most one of each name. A small one must not hide a loss: a
// queue that delivers a value twice may also lose another one.
func (q *queueValues) violations(ordered bool) []*finding {
	found := q.takeOut()
	found = append(found, q.lost())
	if ordered {
		reordered := q.outOfOrder()
		if reordered == nil {
			reordered = q.overtakenByMany()
		}
		found = append(found, reordered)
	}
	return slices.DeleteFunc(append(found, q.falselyEmpty()), func(f *finding) bool { return f == nil })
}

// takeOut finds the first dequeue of each value. It returns the dequeues that are impossible, at
// most one of each name.
func (q *queueValues) takeOut() (found []*finding) {
	var early []int32 // values that were dequeued before their enqueue; nothing else follows from them
	for i := range q.key.ops {
		o := &q.key.ops[i]
		if o.kind != queueDequeue || o.unknown() {
			continue
		}
		wrong := q.addDequeue(int32(i), o)
		if wrong != nil && !hasName(found, wrong.Name) {
			found = append(found, wrong)
		}
		if q.dequeue[o.value] == none {
			q.dequeue[o.value] = int32(i)
		}
		if wrong != nil && wrong.Name == checker.NonLinearizable {
			early = append(early, o.value)
		}
	}
	for _, v := range early {
		q.enqueue[v], q.dequeue[v] = none, none
	}
	return found
}

// queueValues holds the enqueue and the dequeue of each value, or none.
type queueValues struct {
	key              *key
	enqueue, dequeue []int32
	unanswered       []int32 // dequeues that may have taken any value, in the order of their calls
}

func (q *queueValues) addDequeue(at int32, o *op) *finding {
	k := q.key
	e := q.enqueue[o.value]
	switch {
	case e == none:
		f := k.neverAdded(k.source(o), k.describe(o), o.value)
		f.Message = fmt.Sprintf("%s, although ", k.describe(o))
		if len(f.Ops) > 1 {
			f.Message += checker.ShowRefused(f.Ops[1], f.Focus)
		} else {
			f.Message += "no client ever asked to enqueue that"
		}
		f.Proof = "no operation that may have taken effect enqueued this value."
		return f
	case o.ret < k.ops[e].call:
		f := k.pair(checker.NonLinearizable, [2]int32{at, e})
		f.Message = k.endedBefore(o, f.Ops[1])
		f.Proof = "a value cannot be dequeued before an operation enqueues it."
		return f
	case q.dequeue[o.value] != none:
		f := k.pair(checker.DuplicateApply, [2]int32{at, q.dequeue[o.value]})
		f.Ops = append(f.Ops, k.source(&k.ops[e]))
		f.Message = fmt.Sprintf("%s, although %s, and %s was one operation", k.describe(o),
			k.describe(&k.ops[q.dequeue[o.value]]), checker.ShowWrite(f.Ops[2]))
		f.Proof = "a value that was enqueued once is dequeued at most once."
		return f
	}
	return nil
}

// presentFrom returns the event after which a value had certainly been enqueued. presentUntil
// returns the event before which it had certainly not been dequeued.
func (q *queueValues) presentFrom(v int32) int64 {
	ret := q.key.ops[q.enqueue[v]].ret
	if d := q.dequeue[v]; d != none {
		ret = min(ret, q.key.ops[d].ret)
	}
	return ret
}

func (q *queueValues) presentUntil(v int32) int64 {
	if d := q.dequeue[v]; d != none {
		return q.key.ops[d].call
	}
	return never
}

// falselyEmpty looks for a dequeue that found nothing, although some value was certainly there at
// every moment.
func (q *queueValues) falselyEmpty() *finding {
	k := q.key
	var there []int32 // values that were certainly there at some time, sorted by the start of that time
	for v, e := range q.enqueue {
		if e != none && q.presentFrom(int32(v)) < q.presentUntil(int32(v)) &&
			(q.dequeue[v] != none || len(q.unanswered) == 0) {
			there = append(there, int32(v))
		}
	}
	slices.SortFunc(there, func(a, b int32) int { return cmp.Compare(q.presentFrom(a), q.presentFrom(b)) })
	next, start := 0, 0
	end := int64(none)                 // the end of the covered interval, which begins with the value at start
	for e := range int32(len(k.ops)) { // in the order of the calls
		if k.ops[e].kind != queueEmpty {
			continue
		}
		for ; next < len(there) && q.presentFrom(there[next]) < max(end, k.ops[e].call); next++ {
			if q.presentFrom(there[next]) > end {
				start = next
			}
			end = max(end, q.presentUntil(there[next]))
		}
		if end > k.ops[e].ret {
			return q.falselyEmptyFinding(e, there[start:next])
		}
	}
	return nil
}

// falselyEmptyFinding returns the finding with as few values as cover the whole dequeue.
func (q *queueValues) falselyEmptyFinding(empty int32, there []int32) *finding {
	k := q.key
	o := &k.ops[empty]
	f := &finding{Name: checker.StaleRead, Focus: k.source(o), Ops: []*history.Operation{k.source(o)}}
	var first int32
	for at, i := o.call, 0; at < o.ret; {
		best := int32(none)
		for ; i < len(there) && q.presentFrom(there[i]) < at; i++ {
			if best == none || q.presentUntil(there[i]) > q.presentUntil(best) {
				best = there[i]
			}
		}
		if len(f.Ops) == 1 {
			first = best
		}
		at = q.presentUntil(best)
		f.Ops = append(f.Ops, k.source(&k.ops[q.enqueue[best]]))
		if d := q.dequeue[best]; d != none {
			f.Ops = append(f.Ops, k.source(&k.ops[d]))
		}
	}
	e := k.source(&k.ops[q.enqueue[first]])
	f.Message = fmt.Sprintf("%s, although %s", k.describe(o), proofs.HadBeen(e, f.Focus))
	if k.ops[q.enqueue[first]].unknown() {
		f.Message = fmt.Sprintf("%s, although %s was in it", k.describe(o), k.show(first))
	}
	f.Proof = emptyWithout
	return f
}
