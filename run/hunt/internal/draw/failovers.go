package draw

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
)

// LongestFailover is the least time that a run waits for another leader when it times failovers.
const LongestFailover = 20 * time.Second

// Settling is how long a cluster runs before the second try, if no node has taken over in the
// first. Many systems serve writes before their replicas are known, or have their first copy.
const Settling = 15 * time.Second

// HastyTimeout is the least time-out of the clients in the first try.
const HastyTimeout = time.Second

// EachNode is the part of the opening Failovers that takes each node away in turn.
const EachNode = "each node"

// mostTries limits the runs that try in vain to time a failover.
const mostTries = 4

// AssumedFailover stands in for the time that those runs have not shown, if the system names a
// leader. Recipes take their times from it, but no run demands it.
const AssumedFailover = 4 * time.Second

// slowFailover is the time from which the hunt asks whether its own load is to blame.
const slowFailover = 6 * time.Second

// failovers takes the leader away a few times, so that the hunt can time the writes. One run kills
// it, and another one cuts it off: many systems notice a closed connection much sooner than
// silence.
func (e *episode) failovers() (all steps) {
	kinds := e.possible("kill", "partition", "pause")
	kinds = kinds[:min(len(kinds), 2)]
	i := slices.IndexFunc(kinds, func(kind string) bool {
		if kind == "pause" { // it stands in for a partition, which the hunt may have begun to avoid
			kind = "partition"
		}
		return e.opens(kind)
	})
	known := e.lessons.Leader
	if i < 0 && !known.Known && !known.Untimed() && e.lessons.Running[Failovers] == 0 {
		i = 0
	}
	slow := known.Leads && (known.Failover == 0 || known.Failover > slowFailover)
	rests := i < 0 && slow && e.can("kill", "load") && e.opens("resting")
	if rests {
		i = 0
	}
	again := i < 0 && slices.Contains(kinds, known.Missed) && e.opens("settled")
	if again {
		i, all = slices.Index(kinds, known.Missed), wait(Settling)
	}
	leaderless := known.Known && !known.Leads || known.Untimed() && !e.Leads
	inTurn := i < 0 && leaderless && e.lessons.Running[Failovers] == 0 && e.base.Timeouts.Failover == 0 &&
		e.opens(EachNode)
	if inTurn {
		i = len(kinds) - 1
	}
	if i < 0 || len(kinds) == 0 {
		return e.lacks("the hunt has timed the failovers that it can")
	}
	if !inTurn { // the nodes have yet to show that they name a leader while one of them is away
		e.try(guessLeader)
	}
	e.beat = cmp.Or(e.base.ElectionTimeout(), time.Second/2)
	e.registers()
	e.propose("workload.keys", 1) // with shards or locks, other keys may not notice the failure
	e.timingLoad(again)
	if !e.writesEverywhere() {
		return nil
	}
	if rests {
		return e.failoverAtRest()
	} else if inTurn {
		return e.withoutEachNode(kinds[i])
	}
	unit := max(LongestFailover, 4*e.beat)
	rounds, within := 3, 2*unit // many leases last 30 s by default
	if again {
		rounds, within = 1, 3*unit
	} else if kinds[i] != "kill" {
		rounds, within = 2, 3*unit
	}
	for range rounds {
		all = join(all, during(e.fault(isolating(kinds[i]), nemesis.Leader), until(nemesis.UntilLeaderChanged, within),
			until(nemesis.UntilWritten, within), wait(e.beats(unnoticed))), e.recovery(2))
	}
	return all
}

// timingLoad sets a load under which some client is nearly always free to try a write. In the
// second try the clients are patient: each write may wait for the node that is away.
func (e *episode) timingLoad(again bool) {
	l, clients := e.lessons, min(30, e.mostClients())
	rate := max(l.usualRate(), l.bearable(100/float64(1+l.Ease)))
	timeout := max(l.shortTimeout(), HastyTimeout, time.Duration(float64(clients)/rate)*time.Second)
	if again {
		timeout = max(timeout, Settling)
	}
	e.propose("workload.rate", perSecond(rate))
	e.propose("workload.clients", clients)
	e.propose("workload.timeout", timeout)
}

// failoverAtRest kills the leader while the clients rest. Requests that keep a system from electing
// the next one are a bug, and no reason to expect less of it. No step waits for that leader: by now
// it is likely that none comes.
func (e *episode) failoverAtRest() steps {
	const resting, writing = LongestFailover / 2, 2 * time.Second
	return join(during(e.strike("kill: leader"), e.atRate(0, wait(resting)), wait(writing)), e.recovery(0))
}

// withoutEachNode takes each node away in turn. If the writes go on without the node that seemed to
// lead, or if no node seems to, the system may have no leader. Or the guess was wrong.
func (e *episode) withoutEachNode(kind string) (all steps) {
	for _, node := range e.members() {
		away := e.fault(isolating(kind), nemesis.Selector(node))
		all = join(all, during(away, until(nemesis.UntilWritten, 3*LongestFailover), wait(e.beat)), e.recovery(unnoticed))
	}
	return all
}

// expectFailover lets the run demand writes of any healthy majority, if the system replaces its
// leader or needs none. The nodes of that majority may have to start first.
func (d *draft) expectFailover() {
	failover := cmp.Or(d.lessons.Leader.Failover, 2*d.base.ElectionTimeout(), d.lessons.Leader.Spared)
	if failover > 0 && d.base.Timeouts.Failover == 0 && len(d.base.Nodes()) >= FewestNodes {
		// An outage may last ten failovers: five quick starts, or two slow ones and half a minute.
		start := min(d.lessons.Startup/2, (2*d.lessons.Startup+usualSlowest)/10)
		d.try(fmt.Sprintf("timeouts.failover=%v", max(failover, start).Round(10*time.Millisecond)))
	}
	needed := 3 * d.lessons.Leader.AfterCut
	if d.lessons.Startup > usualSlowest { // the limit has fewer than ten of such slow failovers
		needed = max(needed, 2*d.lessons.Startup+usualSlowest)
	}
	if limit := d.base.LivenessLimits().Outage; 0 < limit && limit < needed {
		d.propose("timeouts.slowest", max(usualSlowest, needed/2).Round(time.Second))
	}
}

const guessLeader = "cluster.guess-leader=true"

// guess lets the run guess the leader, if the system does not always say who that is.
func (d *draft) guess() {
	if !d.Leads || d.lessons.Leader.Unnamed {
		d.try(guessLeader)
	}
}

// aims reports whether the faults of the run can name the leader.
func (d *draft) aims() bool { return d.Leads || d.base.Cluster.GuessLeader }
