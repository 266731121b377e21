package draw

import (
	"strings"

	"schism/cluster"
	"schism/nemesis"
	"schism/run/internal/census"
)

// failingCalls lets one kind of disk call after the other fail. A plain disk error nearly always
// meets the log, and never the rename of a snapshot.
//
// A failed fsync shows only in a power loss. But a node that restarts in between reads the lost
// pages from the cache, and cannot know. So a run has a power loss inside each error, or none.
func (e *episode) failingCalls() steps {
	if e.allowAll(); !e.can("disk-error", "kill") {
		return nil
	}
	fsyncs := e.can("power-loss") && e.lessons.Turns[e.recipe].Due >= firstRound && e.chance(33)
	if !fsyncs {
		e.drawn = nil
		e.allowed = filter(e.allowed, func(k nemesis.Kind) bool { return k.Name != "power-loss" })
	}
	calls := filter(e.beforeEachCall(), func(m Moment) bool {
		return strings.HasPrefix(m.Call, cluster.CallFsync+" ") == fsyncs
	})
	fail := func(_ Moment, node nemesis.Selector, _ nemesis.Kind, leave steps) steps {
		var loss steps
		if fsyncs {
			loss = lasting(e.strike("power-loss: %s", node), crashTime)
		}
		// If the call does not come, a write must fail instead, and a node that is cut off makes none.
		return during(e.strike("disk-error: {at: %s, held: true}", node), leave, wait(e.beat), loss)
	}
	return e.atEachCall(calls, fail)
}

// beforeEachCall returns the moment before each kind of call, with one of its likeliest causes.
func (w *writer) beforeEachCall() (calls []Moment) {
	for _, m := range w.moments(true) {
		if m.After { // each call has such a moment
			m.After, m.Causes = false, []census.Cause{pick(w.random, m.Causes[:min(2, len(m.Causes))]...)}
			calls = append(calls, m)
		}
	}
	return calls
}
