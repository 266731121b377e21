package draw

import (
	"strings"
	"time"

	"schism/cluster"
	"schism/internal/lazy"
	"schism/nemesis"
)

// comeback takes a node out until it is behind: a follower, or the leader, whose log then has a
// wrong end. A failure meets its return. Then it may have to lead, which shows what it holds.
func (e *episode) comeback() steps {
	kind, ok := e.deposing()
	if !ok {
		return nil
	}
	var inner steps
	e.victims = e.follower()
	if e.elects && e.chance(50) {
		e.victims, inner = nemesis.Leader, e.untilReplaced()
	}
	away := e.fault(isolating(kind), same)
	far := e.chance(50) // it will need a snapshot
	if far {
		inner = join(inner, e.fallingBehind())
	} else {
		inner = join(inner, e.wait(unnoticed, 1, failover, 2*failover))
	}
	call := e.callOfCatchUp(nodesOf(away))
	other, _ := e.deposing()
	switch {
	case e.elects && e.chance(25): // it returns into an election
		return during(away, inner, e.secondLeader(e.fault(isolating(other), nemesis.Leader), away))
	case call != nil && far && e.chance(70): // a few entries need no new files
		within := e.beats(failover) + e.lessons.Startup.Round(time.Second)
		inner = join(inner, steps{{Until: nemesis.UntilMoment(call), For: within, End: away.Name}}, e.crash(same))
	case e.can("kill") && e.chance(70):
		inner = join(inner, end(away), e.wait(unnoticed/4, unnoticed, 1, failover),
			e.crash(pick(e.random, same, same, nemesis.All)))
	default:
		inner = join(inner, end(away))
	}
	if e.chance(70) {
		inner = join(inner, e.promote())
	}
	return during(away, inner)
}

// fallingBehind writes a wait during which the log grows fast, once the other nodes write. That is
// seldom enough for a snapshot, so they then do their maintenance.
func (e *episode) fallingBehind() steps {
	switch {
	case len(e.base.Nodes()) == 1:
		return nil
	case e.elects && e.canRaiseLoad(): // the node may have led
		return join(e.untilWritten(), e.manyMissed(), e.compaction(nemesis.Leader))
	}
	return join(e.manyMissed(), e.compaction(nemesis.All))
}

// compaction orders the maintenance after which only a snapshot helps a node that is behind. Many
// systems keep their log from the snapshot before the last one, so it takes two.
func (e *episode) compaction(at nemesis.Selector) steps {
	first := e.maintenance(at)
	if first == nil {
		return nil
	}
	return join(first, wait(e.beats(unnoticed)), e.maintenance(at))
}

// maintenance orders all tasks, if the system offers any.
func (e *episode) maintenance(at nemesis.Selector) steps {
	if !e.can("maintain") {
		return nil
	}
	return during(e.strike("maintain: {at: %s}", at))
}

// manyMissed is the wait of fallingBehind. It suits a cluster that may be unable to write.
func (e *episode) manyMissed() steps {
	absence := wait(max(2500*time.Millisecond, e.beats(failover)))
	if !e.canRaiseLoad() {
		return absence
	}
	return e.atRate(e.lessons.burst(1000), absence)
}

// ofSnapshot matches the usual names of the files of a snapshot.
var ofSnapshot = lazy.Regexp(`(?i)snap|checkpoint|ckpt|dump`)

// callsOfSnapshot returns the moments before the calls that may complete a snapshot.
func (w *writer) callsOfSnapshot() []Moment {
	calls := filter(w.beforeEachCall(), func(m Moment) bool { return ofSnapshot().MatchString(m.Call) })
	renames := filter(calls, func(m Moment) bool { return strings.HasPrefix(m.Call, cluster.CallRename) })
	if len(renames) > 0 { // the other calls may belong to each start
		return renames
	}
	return calls
}

// callOfCatchUp returns a call that a node may make while it catches up, or nil if the run has no
// disks that show calls. Most systems complete a snapshot with a rename.
func (w *writer) callOfCatchUp(node nemesis.Selector) *nemesis.Moment {
	names := filter([]string{"rename", "rename", "rename", "unlink", "truncate", "fsync", "create"}, w.calls)
	if len(names) == 0 || !w.can("power-loss", "kill") {
		return nil
	}
	return diskCall{pick(w.random, false, true, true), pick(w.random, names...)}.at(node)
}
