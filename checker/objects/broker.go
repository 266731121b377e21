package objects

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// Broker judges every key as a queue of a message broker, such as RabbitMQ, Kafka or NATS. Such a
// queue may deliver a message more than once, and in any order. It promises only that
//
//   - every acknowledged message comes out at least once;
//   - nothing comes out that no client sent. A message whose enqueue has an unknown outcome may
//     come out or not. A refused one must not.
//
// Messages that stay in the queue are not lost. So a loss needs a dequeue that found the queue
// empty, and after which nothing came out any more. Without one, missing messages leave the key
// undecided. Each dequeue without an answer may have taken one message, as in Queue.
type Broker struct{}

// Name returns the checker's name in results.
func (Broker) Name() string { return "delivery" }

// Check is Vacuous if no message of any key was acknowledged.
func (c Broker) Check(ctx context.Context, h *history.History) checker.Check {
	queue := Queue(checker.Limits{}).(Checker)
	var all []*brokerKey
	check := engine.Check(ctx, checker.Limits{Once: true}, h, "queue", func(h *history.History) (keys []engine.Key) {
		for _, k := range queue.normalize(h) {
			b := &brokerKey{judgement: newJudgement(k, checker.Limits{})}
			all, keys = append(all, b), append(keys, b)
		}
		return keys
	})
	check.Name = c.Name()
	acknowledged, again, unseen := 0, 0, 0
	for _, b := range all {
		acknowledged, again, unseen = acknowledged+b.acknowledged, again+b.again, unseen+b.unseen
	}
	check.Figures["messages"], check.Figures["delivered_again"] = float64(acknowledged), float64(again)
	switch check.Verdict {
	case checker.Invalid:
		check.Message = "The broker lost messages, or delivered some that no client sent."
	case checker.Unknown:
		check.Message = checker.ShowUndecided(check.Keys, "The others delivered all messages")
	case checker.Valid:
		check.Message = fmt.Sprintf("All of %s came out, and %d came out again.",
			checker.ShowCount(acknowledged, "acknowledged message"), again)
		if unseen > 0 {
			check.Message = fmt.Sprintf("%d of %s came out, and %d came out again. Dequeues without an answer may have "+
				"taken the others.", acknowledged-unseen, checker.ShowCount(acknowledged, "acknowledged message"), again)
		}
		if acknowledged == 0 {
			check.Verdict, check.Message = checker.Vacuous, "No message was acknowledged, so none had to come out."
		}
	}
	return check
}

// brokerKey is a key that is judged by the promise of Broker.
type brokerKey struct {
	*judgement
	acknowledged int // messages
	unseen       int // acknowledged messages that no answer shows
	again        int // dequeues beyond the first of each message
}

// Decide implements engine.Key.
func (b *brokerKey) Decide(ctx context.Context) {
	k := b.key
	b.Why = k.unsupported
	if b.Why != "" {
		return
	}
	found := neverEnqueued(ctx, k)
	for _, f := range found {
		f.Name = checker.DirtyRead // also if the message was sent later
	}
	end, open := emptied(k), 0
	if end != none {
		missing := b.undelivered(k.ops[end].call)
		open = -len(missing)
		if lost := newQueueValues(k).lostBy(end, missing); lost != nil {
			found = append(found, lost)
		}
	}
	b.unseen = len(b.undelivered(never))
	open += b.unseen
	b.decided(checker.Valid, found)
	if len(found) == 0 && open > 0 {
		b.Verdict = checker.Unknown
		b.Why = fmt.Sprintf("%s did not come out, and no dequeue found the queue empty after that, so they may still be "+
			"in it", checker.ShowCount(open, "acknowledged message"))
	}
}

// emptied returns the last dequeue that found the queue empty, if nothing came out after it, or
// none. While a message waits to be delivered again, a queue looks empty. So earlier answers prove
// nothing.
func emptied(k *key) int32 {
	end, last := int32(none), int64(none)
	for i := range k.ops {
		switch o := &k.ops[i]; {
		case o.kind == queueEmpty:
			end = int32(i)
		case o.kind == queueDequeue && !o.unknown():
			last = o.call
		}
	}
	if end == none || k.ops[end].ret < last || troubled(k.h) && k.source(&k.ops[end]).Name() != history.Final {
		return none
	}
	return end
}

// troubled reports whether a run may have ended before its clients had waited for the missing
// messages. Then only the dequeues that follow this wait prove a loss.
func troubled(h *history.History) bool {
	if h.FinalLooks != nil {
		return h.FinalLooks.Read < h.FinalLooks.Keys
	}
	return h.Interrupted != "" || h.Torn != "" || len(h.Incidents)+len(h.NotBack)+len(h.NotRecovered) > 0
}

// undelivered returns the enqueues that were acknowledged before an event and whose message never
// came out, in the order of their returns.
//
// Only their times distinguish equal messages: a dequeue can have delivered each message
// that was sent before the dequeue returned. So the enqueue that was called last has the least
// choice, and chooses first. If any choice leaves no message without a dequeue, this one does.
func (b *brokerKey) undelivered(by int64) (missing []int32) {
	k := b.key
	b.acknowledged, b.again = 0, 0
	byValue := make([]int32, 0, len(k.ops))
	for i := range k.ops {
		if o := &k.ops[i]; o.kind != queueEmpty && o.value != none {
			byValue = append(byValue, int32(i))
		}
	}
	// Within a value, the last event comes first: the call of an enqueue, or the return of a dequeue.
	event := func(i int32) int64 {
		if o := &k.ops[i]; o.kind == queueEnqueue {
			return o.call
		}
		return k.ops[i].ret
	}
	slices.SortFunc(byValue, func(i, j int32) int {
		return cmp.Or(cmp.Compare(k.ops[i].value, k.ops[j].value), cmp.Compare(event(j), event(i)))
	})
	// free are the dequeues that no later acknowledged message needs, and extra those that no later
	// message explains.
	value, free, extra := int32(none), 0, 0
	for _, i := range byValue {
		o := &k.ops[i]
		if o.value != value {
			value, b.again, free, extra = o.value, b.again+extra, 0, 0
		}
		if o.kind == queueEnqueue {
			extra = max(0, extra-1)
		}
		switch {
		case o.kind == queueDequeue:
			free, extra = free+1, extra+1
		case o.ret >= by: // or unknown
		case free > 0:
			free--
			b.acknowledged++
		default:
			missing = append(missing, i)
			b.acknowledged++
		}
	}
	b.again += extra
	slices.SortFunc(missing, func(i, j int32) int { return cmp.Compare(k.ops[i].ret, k.ops[j].ret) })
	return missing
}
