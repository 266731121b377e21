package draw

import (
	"time"

	"schism/history"
	"schism/nemesis"
)

// behind is the least time for which a node misses writes.
const behind = 5 * time.Second

// largeValues lets a node fall behind by about 8 MB, which is twice what gRPC takes in one message.
func (e *episode) largeValues() steps {
	e.propose("workload.rate", perSecond(16*e.refusalFactor())) // at a higher rate, the values must be smaller
	e.pad(1 << 20)
	plain := func() steps { return e.catchingUp(false) }
	first, last := plain, plain
	if e.can("kill", "delay", "load") && len(e.base.Nodes()) >= FewestNodes {
		last = e.brokenTransfer
		if e.elects && e.aims() && e.readsEverywhere() {
			first = e.changingSender
		}
	}
	if e.lessons.lowCapacity() { // the data of a second round can keep all processors busy for minutes
		return last()
	}
	return join(first(), last())
}

// brokenTransfer kills a follower at each step while it gets what it has missed. A large snapshot
// travels in parts, and both sides must agree on where it goes on. An election would begin it anew,
// so the leader meets no fault, and the delay is short. More writes would only cost time.
func (e *episode) brokenTransfer() steps {
	return e.afterAbsence(func(e *episode, back steps) steps {
		return e.atRate(0, during(e.slowInput(e.lag(unnoticed/2)), back, e.shortLives()))
	})
}

// changingSender kills the leader while a follower gets what it has missed. The follower stays up,
// so it must drop half a snapshot, and take another one from the next leader. Each leader lives
// longer than the one before. A few writes may be needed to show who leads.
func (e *episode) changingSender() steps {
	return e.afterAbsence(func(e *episode, back steps) steps {
		for _, trips := range []time.Duration{2, 3, 5, 8} {
			elected := steps{{Ask: &nemesis.Ask{F: history.Read, Key: "x", At: nemesis.Leader, Background: true}}}
			back = join(back, elected, wait(trips*e.lag(unnoticed)), lasting(e.strike("kill: leader"), e.beats(1)))
		}
		return e.atRate(2, during(e.slowInput(e.lag(unnoticed)), back))
	})
}

// afterAbsence lets a follower miss writes, and needs it in the end. disturb writes the steps
// around its return, which is the step back.
func (e *episode) afterAbsence(disturb func(e *episode, back steps) steps) steps {
	e = e.next(e.follower())
	away, missed := e.fault(isolating("kill"), same), join(e.untilWritten(), wait(behind), e.compaction(nemesis.All))
	return join(during(away, missed, disturb(e, end(away))), e.relyOnReturn(), e.inspect())
}

// manyWrites lets a node fall behind by thousands of writes, to hundreds of keys.
func (e *episode) manyWrites() steps {
	if e.lists() || e.registers() {
		e.propose("workload.keys", 500)
		e.try("workload.write-once=10%")
	}
	return join(e.caughtUp(), e.catchingUp(e.canRaiseLoad()), e.catchingUp(e.canRaiseLoad()))
}

// caughtUp cuts the power of a follower that has got all it had missed, and then lets it lead. It
// may have saved the leader's snapshot with less care than its own.
func (e *episode) caughtUp() steps {
	if !e.elects || !e.can("kill", "power-loss") {
		return nil
	}
	e = e.next(e.follower())
	return join(during(e.fault(isolating("kill"), same), e.fallingBehind()), e.recovery(1), e.hardestCrash(same),
		e.inspect())
}

// catchingUp takes a node out for long. When it is back, it or the leader fails several times, at
// short intervals: some of them fall into the transfer of the data, or into the recovery from it.
func (e *episode) catchingUp(burst bool) steps {
	const strikes = 3
	e = e.next(nemesis.One)
	kind, ok := e.deposing()
	if !ok {
		return nil
	}
	// In a slow link, a cut is likely to catch a message on its way.
	var slow step
	var pace time.Duration
	if e.can("delay", "partition") && e.chance(50) {
		kind, pace = "partition", e.lag(unnoticed/2)
		slow = e.fault(form("delay: {by: "+pace.String()+", links: $nodes<->rest}"), same)
	}
	absence := wait(max(behind, e.beats(failover)))
	if burst {
		absence = e.atRate(e.lessons.burst(2000), absence)
	}
	round := during(e.fault(isolating(kind), same), absence)
	for range strikes {
		gap := pick[time.Duration](e.random, 0, 20, 50, 100, 200, 400, 800) * time.Millisecond
		if slow.Fault == nil {
			kind, _ = e.deposing()
		}
		nodes := e.leaderOr(same, 25)
		gap += time.Duration(e.random.IntN(6)) * pace
		if gap > 0 {
			round = join(round, wait(gap))
		}
		round = join(round, lasting(e.fault(isolating(kind), nodes), e.beats(pick(e.random, unnoticed, 1))))
	}
	if slow.Fault != nil {
		round = during(slow, round)
	}
	return join(round, e.recovery(1), e.rely(), e.inspect())
}
