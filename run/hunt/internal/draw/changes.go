package draw

import (
	"maps"
	"slices"
	"time"

	"schism/nemesis"
)

// changer writes changes of members and versions. These stay, so each must fit those before it.
type changer struct {
	*episode
	members, spares int
	doubtful        int    // members that an overlap may have kept from joining
	gone            steps  // whose nodes are removed
	upgrade         string // the one of this run; empty: there is none
	upgraded        int    // 0: no node is, 1: some are, 2: all are
}

// changes writes a few changes, each alone, inside a failure or around one. Then it tests what they
// have left: a restart shows what the nodes have saved, and partitions which majority counts.
func (e *episode) changes() (all steps) {
	e.withoutExits()
	if !slices.ContainsFunc(e.drawn, func(k nemesis.Kind) bool { return k.Form.Class == nemesis.Changes }) {
		return e.lacks("the system cannot change its members or versions")
	}
	c := e.newChanger()
	count := 2 + e.random.IntN(3)
	if e.chance(30) {
		if all = c.overlap(); all != nil {
			count = 0 // either change may have been refused, so the next one might not fit
		}
	}
	for range count {
		if change := c.next(); change.Fault != nil {
			all = join(all, c.among(change), e.recovery(1))
		}
	}
	if c.upgrade != "" && c.upgraded < 2 { // the old version has written what the new one must read
		all = join(all, during(c.upgrading(nemesis.All, c.upgrade)), e.recovery(1))
	}
	if all == nil {
		return nil
	}
	var after []steps
	if c.survivesLoss() { // of two members, none can take over, and none is a minority
		one, _ := e.nextEpisode(e.random.Uint64())
		after = append(after, one)
	}
	if e.can("kill") {
		restart := lasting(e.strike("kill: %s", pick(e.random, "all", "all", "one")), 100*time.Millisecond)
		if e.can("maintain") && e.chance(50) { // the members must then come from a snapshot
			restart = join(e.maintenance(nemesis.All), restart)
		}
		after = append(after, restart)
	}
	if e.can("partition") && c.members > FewestNodes {
		sides := "halves"
		if e.aims() {
			sides = "[[leader, one], rest]"
		}
		after = append(after, lasting(e.strike("partition: %s", sides), e.beats(2*failover)))
	}
	for _, i := range e.random.Perm(len(after)) {
		all = join(all, after[i], e.recovery(1))
	}
	return all
}

func (e *episode) newChanger() *changer {
	if e.can("add") && e.chance(67) {
		e.propose("cluster.spares", 2)
	}
	nodes := len(e.base.Nodes())
	if e.base.Workload.Clients < 2*nodes { // each node needs some
		e.propose("workload.clients", 3*nodes)
	}
	spares := len(e.base.Layout().Spares)
	c := &changer{episode: e, members: nodes - spares, spares: spares}
	if names := slices.Sorted(maps.Keys(e.base.UpgradeNames())); len(names) > 0 && e.can("upgrade") {
		c.upgrade = pick(e.random, names...)
	}
	return c
}

// rejoins reports whether steps may add a node that was a member before.
func (w *writer) rejoins(list steps) (may bool) {
	removed := false
	each(list, func(s *step) {
		switch kindOf(*s).Name {
		case "replace":
			may = true
		case "remove":
			removed = true
		case "add":
			may = may || removed
		}
	})
	return may
}

func (c *changer) survivesLoss() bool { return c.members-c.doubtful >= FewestNodes }

// dispensable returns a node without which a change can go on. That is mostly the leader, unless no
// other node takes over from it.
func (c *changer) dispensable() nemesis.Selector {
	if c.aims() && c.lessons.Leader.Known && !c.elects {
		return nemesis.OneFollower
	}
	return c.leaderOr(nemesis.One, 60)
}

// next returns a change that is possible now, or a step without a fault. A cluster keeps at least
// two members.
func (c *changer) next() step {
	victim := c.dispensable()
	var options []func() step
	offer := func(possible bool, weight int, write func() step) {
		if possible {
			options = append(options, slices.Repeat([]func() step{write}, weight)...)
		}
	}
	offer(c.can("add") && c.spares > 0, 4, func() step {
		c.members, c.spares = c.members+1, c.spares-1
		return c.strike("add: one")
	})
	offer(c.can("add") && len(c.gone) > 0, 3, func() step {
		removal := c.gone[0]
		c.members, c.gone = c.members+1, c.gone[1:]
		return c.strike("add: %s", nodesOf(removal))
	})
	offer(c.can("remove") && c.survivesLoss(), 2, func() step {
		removal := c.strike("remove: %s", victim)
		c.members--
		if c.spares == 0 { // else `add: one` may take this node
			c.gone = append(c.gone, removal)
		}
		return removal
	})
	offer(c.can("replace") && c.survivesLoss(), 2, func() step { return c.strike("replace: %s", victim) })
	offer(c.upgrade != "" && c.upgraded < 2, 3, func() step {
		return c.upgrading(pick(c.random, victim, nemesis.Majority, nemesis.All), c.upgrade)
	})
	offer(c.upgraded > 0 && c.base.UpgradeNames()[c.upgrade], 2, func() step {
		return c.upgrading(nemesis.All, nemesis.Original)
	})
	if len(options) == 0 {
		return step{}
	}
	return pick(c.random, options...)()
}

func (c *changer) upgrading(nodes nemesis.Selector, to string) step {
	switch {
	case to == nemesis.Original:
		c.upgraded = 0
	case nodes == nemesis.All:
		c.upgraded = 2
	default:
		c.upgraded = 1
	}
	return c.strike("upgrade: {at: %s, to: %q, at-once: %v}", nodes, to, nodes == nemesis.All && c.chance(25))
}

// among writes a change alone, during a failure of one node, or with a failure or a transfer in its
// middle.
func (c *changer) among(change step) steps {
	kind, ok := c.deposing()
	if kind == "pause" && c.can("kill") { // the change may stop or start the frozen node
		kind = "kill"
	}
	victim := c.dispensable()
	if !ok || c.chance(10) {
		return during(change)
	}
	return join(c.disturbed(change, kind, victim), c.completion(change))
}

// completion asks for a change of the members again. While that has no outcome, no outage counts,
// and later changes could leave too few members.
func (c *changer) completion(change step) steps {
	kind := map[string]string{"add": "add", "replace": "add", "remove": "remove"}[change.Fault.Kind()]
	if kind == "" {
		return nil
	}
	return join(c.untilWritten(), during(c.strike("%s: %s", kind, nodesOf(change))))
}

// disturbed is among for a failure of this kind and victim.
func (c *changer) disturbed(change step, kind string, victim nemesis.Selector) steps {
	if c.elects && c.can("transfer", "delay") && change.Fault.Kind() != "upgrade" && c.chance(20) {
		// On slow links the change is not committed yet. Its node may be the next leader.
		slow := c.strike("delay: {by: %v, links: all->all}", c.lag(unnoticed/2))
		heir := nodesOf(change)
		if c.survivesLoss() && c.chance(50) {
			heir = nemesis.OneFollower
		}
		return during(slow, during(change, c.wait(0, unnoticed/2, unnoticed), during(c.strike("transfer: %s", heir))))
	}
	inside := c.survivesLoss() && c.chance(35)
	switch {
	case inside && c.chance(60): // the node may learn of the change only from a snapshot
		return during(c.fault(isolating(kind), c.follower()), during(change), c.manyMissed(),
			c.maintenance(nemesis.All))
	case inside:
		return during(c.fault(isolating(kind), victim), c.wait(unnoticed, failover), during(change))
	case c.can("delay") && change.Fault.Kind() != "upgrade" && c.chance(80):
		return c.betweenStages(change, c.fault(isolating(kind), victim))
	}
	gap := c.beats(pick(c.random, 0, 0, 1.0/30, 1.0/10, unnoticed, 1))
	failure := c.forAWhile(c.fault(isolating(kind), victim))
	if gap == 0 {
		return during(change, failure)
	}
	return during(change, wait(gap), failure)
}

// betweenStages writes a failure between two stages of a change of the members: a new node may be a
// learner first, and both lists of members may count for a while. On fast links, all stages are
// over within milliseconds. On slow ones, each lasts at least a round trip.
func (c *changer) betweenStages(change, failure step) steps {
	lag, kind := c.lag(unnoticed/2), change.Fault.Kind()
	hops := []time.Duration{1, 2, 3, 4, 5, 6, 8}
	if kind != "remove" { // the node must start and catch up
		hops = append(hops, 10, 12, 14, 17, 20, 24)
	}
	// The failure mostly lasts until another leader has had to complete the change.
	interruption := lasting(failure, c.beats(pick(c.random, unnoticed, failover, failover)))
	switch {
	case c.can("kill") && c.chance(35): // the nodes must read that stage from their disks
		interruption = c.crash(nemesis.All)
	case kind == "add" && c.elects && c.can("partition") && c.chance(30):
		interruption = lasting(c.strike("partition: [[leader, %s], rest]", nodesOf(change)), c.beats(2*failover))
	}
	slow := c.strike("delay: {by: %v, links: %s<->rest}", lag, c.leaderOr(nemesis.One, 100)) // also to a new node
	return during(slow, during(change, wait(lag*pick(c.random, hops...)), interruption))
}
