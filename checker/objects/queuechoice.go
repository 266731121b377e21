package objects

import (
	"cmp"
	"context"
	"math"
	"slices"

	"schism/checker"
)

// decideByChoice decides a queue that refuteQueue proves wrong, or that chooseQueue completes to a
// linearizable one.
func decideByChoice(ordered bool) func(context.Context, checker.Limits, *key) (checker.Verdict, []*finding) {
	return func(ctx context.Context, _ checker.Limits, k *key) (checker.Verdict, []*finding) {
		if found := refuteQueue(ctx, k); len(found) > 0 {
			return checker.Invalid, found
		}
		if chosen := chooseQueue(k, ordered); chosen != nil {
			if found, _ := decideQueue(chosen, ordered); len(found) == 0 {
				return checker.Valid, nil
			}
		}
		return checker.Unknown, nil
	}
}

// chooseQueue assigns values to the dequeues without an answer, and removes those for which no
// value is left. The result is one of the histories that may have happened. If it is linearizable,
// so is the key (Herlihy and Wing, Linearizability, TOPLAS 1990, section 2.2: a history is
// linearizable if one of its completions is). If not, nothing follows.
//
// A value that was enqueued, and that no answer shows, must leave the queue before any later value
// is dequeued, and before the queue is found empty. This is its deadline. A dequeue without an
// answer may take effect at any time after its call. So the value with the earliest deadline goes
// to the dequeue that was called first. If any choice meets all deadlines, this one does, because a
// dequeue that can take a value can also take any value with a later deadline. Without this choice
// a search has to try all of them: 166 operations with a few dequeues that were cut off by the
// death of all nodes took more than 2 GB.
func chooseQueue(k *key, ordered bool) *key {
	if k.withoutRepeats(queueEnqueue) != k {
		return nil
	}
	q := newQueueValues(k)
	if len(q.unanswered) == 0 || len(q.violations(ordered)) > 0 {
		return nil
	}
	chosen := *k
	chosen.ops = slices.Clone(k.ops)
	left := q.unshown(ordered)
	for i, d := range q.unanswered[:min(len(left), len(q.unanswered))] {
		o := &chosen.ops[d]
		o.value, o.ret = left[i], never-1 // last of all, but it has returned
	}
	chosen.ops = slices.DeleteFunc(chosen.ops, func(o op) bool { return o.kind == queueDequeue && o.unknown() })
	return &chosen
}

// unshown returns the values that were enqueued and that no answer shows, sorted by their
// deadlines.
func (q *queueValues) unshown(ordered bool) []int32 {
	k := q.key
	// An empty queue proves that all values enqueued earlier are gone. If the queue is ordered, a
	// dequeued value does too.
	var deadlines []deadline
	for v, d := range q.dequeue {
		if d != none && ordered {
			deadlines = append(deadlines, deadline{k.ops[q.enqueue[v]].call, k.ops[d].ret})
		}
	}
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == queueEmpty {
			deadlines = append(deadlines, deadline{o.call, o.ret})
		}
	}
	slices.SortFunc(deadlines, func(a, b deadline) int { return cmp.Compare(a.after, b.after) })
	for i := len(deadlines) - 2; i >= 0; i-- {
		deadlines[i].by = min(deadlines[i].by, deadlines[i+1].by)
	}
	goneBy := make(map[int32]int64)
	var left []int32
	for v, e := range q.enqueue {
		if e == none || q.dequeue[v] != none || k.ops[e].unknown() {
			continue
		}
		at, _ := slices.BinarySearchFunc(deadlines, k.ops[e].ret,
			func(d deadline, ret int64) int { return cmp.Compare(d.after, ret) })
		goneBy[int32(v)] = math.MaxInt64
		if at < len(deadlines) {
			goneBy[int32(v)] = deadlines[at].by
		}
		left = append(left, int32(v))
	}
	slices.SortFunc(left, func(a, b int32) int {
		return cmp.Or(cmp.Compare(goneBy[a], goneBy[b]), cmp.Compare(q.enqueue[a], q.enqueue[b]))
	})
	return left
}

// deadline says that a value enqueued before the event after is gone by the event by.
type deadline struct{ after, by int64 }
