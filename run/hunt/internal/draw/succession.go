package draw

import "schism/nemesis"

// succession lets two to four leaders fail in a row, each after a few writes or none, and mostly in
// the same way. Their logs then disagree. Late messages leave more of their work unfinished.
func (e *episode) succession() steps {
	kind, ok := e.deposing()
	if !ok {
		return nil
	}
	// fail deposes a leader while the last one is still away, and then so many more.
	var fail func(more int, last step) steps
	fail = func(more int, last step) steps {
		var inner steps
		if last.Fault != nil {
			inner = end(last)
			if e.chance(40) {
				kind, _ = e.deposing()
			}
		}
		fault := e.fault(isolating(kind), nemesis.Leader)
		if more == 0 {
			return e.secondLeader(fault, last)
		}
		inner = join(inner, e.untilReplaced())
		if e.chance(75) {
			inner = join(inner, e.wait(unnoticed/2, unnoticed/2, unnoticed))
		}
		return during(fault, inner, fail(more-1, fault))
	}
	more := pick(e.random, 1, 1, 2, 3)
	if len(e.base.Limits.Service) > 0 { // several elections in a row may rightly exceed a limit
		more = 1
	}
	if more > 1 && e.can("delay") && e.chance(50) {
		return during(e.strike("delay: {by: %v, links: all->all}", e.lag(unnoticed/2)), fail(more, step{}))
	}
	return fail(more, step{})
}
