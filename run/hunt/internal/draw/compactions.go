package draw

import (
	"schism/history"
	"schism/nemesis"
)

// compactions lets a follower miss a compaction several times, each time with another twist. It
// must then serve writes and lead, before the next snapshot can repair it.
func (e *episode) compactions() (all steps) {
	if e.allowAll(); !e.can("kill", "load", "partition") || !e.listsOrRegisters() {
		return nil
	}
	e.writeOnce(30)
	for _, round := range []func(*episode) steps{
		func(e *episode) steps { return e.missing(1) },
		(*episode).busyReceiver,
		(*episode).olderSnapshot,
		func(e *episode) steps { return e.missing(pick(e.random, 0, 2, 3)) },
	} {
		e := e.next(nemesis.OneFollower)
		all = join(all, round(e), e.recovery(unnoticed), e.rely(), e.inspect())
	}
	return all
}

// missing lets the victim miss exactly so many writes, so its log ends where the snapshot does, or
// just before.
func (e *episode) missing(writes int) steps {
	f := history.Write
	if e.base.Workload.Mix.Append > 0 {
		f = history.Append
	}
	var asks steps
	for range writes {
		asks = append(asks, step{Ask: &nemesis.Ask{F: f, Key: "x", At: nemesis.Leader}})
	}
	away := during(e.fault(isolating("kill"), same), asks, e.maintenance(nemesis.Leader))
	return e.atRate(0, wait(e.beats(unnoticed)), away, wait(e.beat))
}

// busyReceiver lets the snapshot arrive while the victim does its own maintenance, which a slow
// disk prolongs. The leader then compacts again.
func (e *episode) busyReceiver() steps {
	away, task := e.fault(isolating("partition"), same), e.fault("maintain: {at: $nodes}", same)
	back := during(task, end(away), wait(e.beat), e.maintenance(nemesis.Leader))
	if e.can("slow-disk") {
		back = during(e.fault("slow-disk: {at: $nodes, by: $beats(0.75)}", same), back)
	}
	return during(away, e.untilWritten(), e.compaction(nemesis.Leader), back)
}

// olderSnapshot lets the victim get a snapshot of an earlier term, and then lose its power. It must
// neither go back to that term, nor lose the snapshot.
func (e *episode) olderSnapshot() steps {
	away := e.fault(isolating("kill"), same)
	election := lasting(e.strike("kill: all"), crashTime)
	return join(during(away, e.untilWritten(), e.compaction(nemesis.All), election, e.untilWritten()),
		e.recovery(1), e.hardestCrash(same))
}
