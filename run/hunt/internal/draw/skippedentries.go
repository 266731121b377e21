package draw

import (
	"slices"
	"strings"

	"schism/cluster"
	"schism/nemesis"
)

// skippedEntries lets one call to each busy file fail, and replaces the leader before any node
// restarts. A node that could not apply an entry may go on without it. That shows only while such a
// node answers reads, or takes over from one, and a restart may rebuild its state from the log.
//
// A correct node may refuse to serve until its restart, so no step waits for the next leader.
func (e *episode) skippedEntries() (all steps) {
	e.allowAll()
	failures, calls := e.possible("kill", "partition", "pause"), e.lessons.busyCalls()
	if !e.can("disk-error") || len(failures) == 0 {
		return nil
	} else if len(calls) == 0 {
		return e.lacks("no run has shown a frequent disk call yet")
	}
	// Clients must soon read the key of that entry. A later write would cover it in a register.
	keys := 3
	if !e.lists() {
		e.prefer("register", "{read: 1, write: 1}")
		keys = 20
	}
	e.propose("workload.keys", keys)
	e.propose("workload.rate", perSecond(e.lessons.usualRate()))
	e.propose("workload.timeout", e.lessons.shortTimeout())
	e.random.Shuffle(len(calls), func(i, j int) { calls[i], calls[j] = calls[j], calls[i] })
	for _, call := range calls {
		name, files, _ := strings.Cut(call, " ")
		for _, at := range []nemesis.Selector{nemesis.Followers, nemesis.Leader} {
			if e.estimate(all) > 5*enoughTime {
				break
			}
			all = join(all, steps{e.strike("disk-error: {at: %s, call: %s, files: %q}", at, name, files)},
				lasting(e.fault(isolating(failures[0]), nemesis.Leader), e.beats(failover+1)), e.recovery(unnoticed))
		}
	}
	return all
}

// busyCalls returns the kinds of writes and fsyncs that the system makes for its clients.
func (l Lessons) busyCalls() (calls []string) {
	const most, ofBusiest = 4, 20
	least := max(leastCalls, l.perRun(cluster.CallWrite)/ofBusiest, l.perRun(cluster.CallFsync)/ofBusiest)
	busy := filter(l.steadyCalls(), func(m Moment) bool { return m.After && m.perRun() >= least })
	slices.SortStableFunc(busy, func(a, b Moment) int { return b.perRun() - a.perRun() })
	for _, m := range busy[:min(len(busy), most)] {
		calls = append(calls, m.Call)
	}
	return calls
}
