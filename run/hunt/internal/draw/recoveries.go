package draw

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
)

// diskCall is the moment before or after a call to a disk.
type diskCall struct {
	after bool
	name  string
}

// at returns the moment at which a node makes the call. A run goes on if that does not come.
func (c diskCall) at(node nemesis.Selector) *nemesis.Moment {
	m := &nemesis.Moment{Before: c.name, At: nemesis.Group{node}, Optional: true}
	if c.after {
		m.Before, m.After = "", c.name
	}
	return m
}

// callsOfRecovery are the calls of a node that starts, and how many of each kind a run strikes at.
// Most systems complete a snapshot with a rename, and then remove a part of their log. That needs a
// node which is far behind, and other renames may come first.
var callsOfRecovery = []struct {
	diskCall
	hits   int
	behind bool
}{
	{diskCall{true, "rename"}, 3, true}, {diskCall{true, "unlink"}, 1, true},
	{diskCall{true, "create"}, 2, false}, {diskCall{true, "truncate"}, 1, false},
	{diskCall{true, "write"}, 2, false}, {diskCall{false, "fsync"}, 6, false},
	{diskCall{false, "rename"}, 1, true},
}

// recoveries restarts a node again and again, and crashes it each time at another call to its disk.
// A trigger fires only on the first matching call, but each step of a recovery leaves other files.
func (e *episode) recoveries() (all steps) {
	if len(e.diskKinds()) == 0 || !e.can("kill") {
		return nil
	}
	e.allowAll()
	e.beat = cmp.Or(e.election, min(e.beat, time.Second)) // no time-out matters here
	e.listsOrRegisters()
	e.propose("workload.rate", perSecond(e.lessons.usualRate()))
	e.propose("workload.clients", e.mostClients()) // fewer cannot raise the load
	e.writeOnce(15)
	// The same node each time, because what a recovery has left shows only at the next start.
	layout := e.base.Layout()
	node := nemesis.Selector(pick(e.random, filter(e.base.Nodes(), func(node string) bool {
		return layout.Holds(node) && !slices.Contains(layout.Spares, node)
	})...))
	later := e.number > 8*GroupSize && e.chance(33) // long hunts also try the calls after these
	// Each call costs two recoveries, so a run of a slow system strikes at only some of them.
	const quickRecovery = 4 * time.Second
	slow := e.lessons.Pace.Recovery > quickRecovery
	for _, c := range callsOfRecovery {
		for i := 0; i < c.hits && e.calls(c.name); i++ {
			if slow && !e.chance(int(100*quickRecovery/e.lessons.Pace.Recovery)) {
				continue
			}
			hit := 1 + i
			if later {
				hit += c.hits
			}
			if c.behind { // the next kill must not come before it has used its files
				all = join(all, e.interrupted(node, e.fallingBehind(), c.diskCall, hit), e.next(node).rely())
			} else {
				all = join(all, e.interrupted(node, nil, c.diskCall, hit))
			}
		}
	}
	return join(all, lasting(e.strike("kill: %s", node), crashTime), e.next(node).promote(), e.recovery(1))
}

// interrupted writes a kill of a node, the steps of its absence, and a crash at a call that it
// makes when it is back.
func (e *episode) interrupted(node nemesis.Selector, absence steps, c diskCall, hit int) steps {
	kind := pick(e.random, e.possible(crashesAt(c.name, c.after)...)...)
	kill, moment := e.strike("kill: %s", node), c.at(node)
	moment.Hit = hit
	// A node may open its files only when another node contacts it, long after it is ready.
	within := max(e.beats(failover)+e.lessons.Startup.Round(time.Second), e.lessons.Pace.Recovery.Round(time.Second))
	within += time.Second
	back := steps{{Until: nemesis.UntilMoment(moment), For: within, End: kill.Name}}
	return join(during(kill, absence, back, lasting(e.strike("%s: %s", kind, node), crashTime)), e.recovery(unnoticed))
}

// calls reports whether the system makes a call to its disk, or may do so.
func (w *writer) calls(name string) bool {
	known := w.moments(true)
	return len(known) == 0 ||
		slices.ContainsFunc(known, func(m Moment) bool { return strings.HasPrefix(m.Call, name+" ") })
}
