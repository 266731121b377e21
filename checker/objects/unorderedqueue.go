package objects

import (
	"slices"

	"schism/checker"
)

// UnorderedQueue judges every key as a queue that returns its values in any order, as Jepsen's
// model unordered-queue does. Everything else is as in Queue: a value comes out once, and a dequeue
// returns nil only if the queue is empty.
//
// The near-linear check is that of Queue without the condition on pairs of values. Choose for each
// dequeue that found nothing a moment at which no value is certainly there. Every value then fits
// between two of these moments: it passes through the queue at one moment if its enqueue and its
// dequeue overlap, and otherwise stays from the return of the one to the call of the other.
func UnorderedQueue(l checker.Limits) checker.Checker {
	c := Queue(l).(Checker)
	c.object.noun = "unordered queue"
	c.object.decide = func(k *key) ([]*finding, bool) { return decideQueue(k, false) }
	c.object.decideMore = decideByChoice(false)
	c.object.start = func(*key) any { return pack([]int32{0}) }
	c.object.step = stepUnordered
	c.object.helps = func(_ any, change, other *op) bool {
		if change.kind == queueEnqueue {
			return other.kind == queueDequeue && other.value == change.value
		}
		return other.kind == queueEmpty
	}
	c.object.showState = func(k *key, state any) string { return showElements(k, state.(string)[4:]) }
	return c
}

// stepUnordered executes an operation on an unordered queue. The state is the number of dequeues
// without an answer that have not taken a value yet, and the sorted values. Such a dequeue may take
// effect at any later time, so it need not take a value before the queue is found empty.
func stepUnordered(_ *key, state any, o *op) (any, bool) {
	all := unpack(state.(string))
	takers, held := int(all[0]), all[1:]
	at, there := slices.BinarySearch(held, o.value)
	switch {
	case o.kind == queueEnqueue:
		held = slices.Insert(held, at, o.value)
	case o.kind == queueEmpty && takers >= len(held):
		takers, held = takers-len(held), nil
	case o.kind == queueDequeue && o.value == none:
		takers++
	case o.kind == queueDequeue && there:
		held = slices.Delete(held, at, at+1)
	default:
		return state, o.unknown()
	}
	return pack([]int32{int32(takers)}) + pack(held), true
}
