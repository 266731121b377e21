package importers

import (
	"slices"

	"schism/history"
)

// drain is Jepsen's operation in which one client dequeues until the queue is empty.
const drain = "drain"

// expandDrains replaces each drain by dequeues, one for each element. Each dequeue lasts from the
// start of the drain to its answer, because its exact time is unknown. The information that the
// queue was empty at the end is lost. A drain that failed removed nothing. A drain without an
// answer is an error: it may have removed any number of elements, and our histories cannot express
// that.
func (a *assembler) expandDrains(events []event) ([]event, error) {
	if !slices.ContainsFunc(events, func(e event) bool { return e.f == drain }) {
		return events, nil
	}
	var all []event
	open := make(map[history.Process][]history.Process) // for each drain: the processes of its dequeues
	busy := make(map[history.Process]string)            // the open operation of each process, apart from drains
	for i := range events {
		e := events[i]
		if e.f != drain || !e.process.IsClient() {
			if all = append(all, e); e.kind == history.Invoke {
				busy[e.process] = e.f
			} else {
				delete(busy, e.process)
			}
			continue
		}
		takers, invoked := open[e.process]
		if e.kind != history.Invoke && !invoked {
			return nil, failAt(e.at, "process %v completes a drain that it never invoked", e.process)
		}
		// The dequeues have processes of their own, so no later check would notice this.
		if before, is := busy[e.process]; is {
			return nil, failAt(e.at, "process %v invokes a drain while its %s is still open", e.process, before)
		}
		elements, err := e.drained(i, events)
		if err != nil {
			return nil, err
		}
		for n := range elements {
			one := e
			one.f, one.index, one.value = history.Dequeue, -1, nil
			if e.kind == history.Invoke {
				takers = append(takers, a.standIn(e.process))
			} else {
				one.value = &elements[n]
			}
			one.process = takers[n]
			all = append(all, one)
		}
		if open[e.process] = takers; e.kind != history.Invoke {
			delete(open, e.process)
		}
	}
	return all, nil
}

// joinJournaled handles clients that journal each dequeue of a drain. Jepsen's tests of RabbitMQ
// write the answers of the dequeues, and a drain before each further one:
//
//	1 :invoke :drain nil, 1 :ok :dequeue 5, 1 :invoke :drain nil, 1 :ok :dequeue 7, 1 :ok :drain :exhausted
//
// Each such invocation is that of a dequeue. The last answer belongs to none, and is left out.
func joinJournaled(events []event) []event {
	open := make(map[history.Process]int) // process → its open invocation
	journals := make(map[history.Process]bool)
	all := make([]event, 0, len(events))
	for _, e := range events {
		at, invoked := open[e.process]
		exhausted := e.f == drain && e.kind == history.OK && e.value != nil && e.value.kind == keyword
		switch {
		case !e.process.IsClient():
		case e.kind == history.Invoke:
			open[e.process] = len(all)
		case invoked && all[at].f == drain && e.f == history.Dequeue && e.kind == history.OK && !e.value.isNil():
			all[at].f, journals[e.process] = history.Dequeue, true
			delete(open, e.process)
		case exhausted && !invoked && journals[e.process]:
			continue
		case exhausted && invoked: // it took nothing more
			e.value = &form{kind: vector, at: e.value.at}
			delete(open, e.process)
		default:
			delete(open, e.process)
		}
		all = append(all, e)
	}
	return all
}

// drained returns the elements of the drain that event i begins or ends.
func (e *event) drained(i int, events []event) ([]form, error) {
	if e.kind == history.Invoke && !e.value.isNil() {
		return nil, failAt(e.at, "a drain is invoked with nil, not with %s", e.value.what())
	}
	answer := e
	if e.kind == history.Invoke {
		answer = nil
		for k := i + 1; k < len(events) && answer == nil; k++ {
			if events[k].process == e.process {
				answer = &events[k]
			}
		}
	}
	switch {
	case answer == nil || answer.kind == history.Info:
		return nil, failAt(e.at, "a drain without an answer: it may have removed any number of elements")
	case answer.f != drain || answer.kind == history.Invoke:
		return nil, failAt(answer.at, "process %v invokes %s, but its drain has no answer", e.process, answer.f)
	case answer.kind == history.Fail:
		return nil, nil
	case answer.value == nil:
		return nil, failAt(answer.at, "a drain is :ok without :value")
	case answer.value.kind != vector:
		return nil, failAt(answer.at, "a drain is :ok with a vector of the elements, not with %s", answer.value.what())
	}
	return answer.value.items, nil
}
