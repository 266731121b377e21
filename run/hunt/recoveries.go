package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
)

// recoveriesEvery is the number of runs of which one interrupts recoveries.
const recoveriesEvery = 4 * groupSize

// diskCall is the moment before or after a call to a disk.
type diskCall struct{ when, name string }

// callsOfRecovery are the calls of a node that starts, and how many of each kind a run strikes at.
// Most systems complete a snapshot with a rename, and then remove a part of their log. That needs a
// node which is far behind, and other renames may come first.
var callsOfRecovery = []struct {
	diskCall
	hits   int
	behind bool
}{
	{diskCall{"after", "rename"}, 3, true}, {diskCall{"after", "unlink"}, 1, true},
	{diskCall{"after", "create"}, 2, false}, {diskCall{"after", "truncate"}, 1, false},
	{diskCall{"after", "write"}, 2, false}, {diskCall{"before", "fsync"}, 6, false},
	{diskCall{"before", "rename"}, 1, true},
}

// withRecoveries returns the scenario of the nth run, or nil if that is of another kind. In this
// one, a node restarts again and again, and crashes each time at another call to its disk. A wait
// for a kind of call meets only the first one, but each step of a recovery leaves other files.
func (d draft) withRecoveries(n int, kinds []nemesis.Kind) *scenario.Scenario {
	if n%recoveriesEvery != groupSize+2 || d.base.Flat || d.diskless.Load() || len(d.ofDisks) == 0 {
		return nil
	}
	w := d.writer(slices.Concat(kinds, d.ofDisks))
	if !w.may("kill") {
		return nil
	}
	w.beat = cmp.Or(w.election, min(w.beat, time.Second)) // no time-out matters here
	w.registers()
	w.choose("workload.rate", "150/s")
	w.choose("workload.clients", 60) // fewer cannot raise the load
	w.writeOnce(15)
	// The same node each time, because what a recovery has left shows only at the next start.
	node := nemesis.Selector(pick(w.random, slices.DeleteFunc(slices.Clone(w.calm.Nodes()), func(node string) bool {
		return !w.calm.Layout().Holds(node) || slices.Contains(w.calm.Layout().Spares, node)
	})))
	var steps []string
	later := n / recoveriesEvery % 3 / 2 // 1 in every third of these runs
	for _, c := range callsOfRecovery {
		absence := ""
		if c.behind {
			absence = w.fallingBehind() + ", "
		}
		for i := 0; i < c.hits && w.calls(c.name); i++ {
			steps = append(steps, w.interrupted(node, absence, c.diskCall, 1+i+c.hits*later))
			if c.behind { // the next kill must not come before it has used its files
				steps = append(steps, w.newEpisode(node).rely()...)
			}
		}
	}
	steps = append(steps, fmt.Sprintf("{kill: %s, for: 10ms}", node), w.recovery(1))
	one, _ := d.with("[" + w.inOrder(steps) + "]") // else the run has episodes
	return one
}

// interrupted writes a kill of a node, the steps of its absence, and a crash at a call that it
// makes when it is back.
func (w *writer) interrupted(node nemesis.Selector, absence string, c diskCall, hit int) string {
	e, call := w.newEpisode(node), fmt.Sprintf("%s: %s, hit: %d", c.when, c.name, hit)
	crashes := crashesAt(c.name, c.when == "after")
	crash := pick(w.random, slices.DeleteFunc(crashes, func(kind string) bool { return !w.may(kind) }))
	kill := e.fault(form("kill", "$nodes"), node)
	within := w.time(failover) + w.lessons.start.Round(time.Second) + time.Second
	wait := fmt.Sprintf("{until: {%s, at: %s, optional: true}, within: %v, end: %s}", call, node, within, e.name())
	return during(kill, absence+wait, fmt.Sprintf("{%s: %s, for: 10ms}", crash, node)) + ", " + w.recovery(unnoticed)
}

// fallingBehind writes a wait during which the log grows fast, if the system takes that load.
func (w *writer) fallingBehind() string {
	wait := fmt.Sprintf("{wait: %v}", max(2500*time.Millisecond, w.time(failover)))
	if !w.has("load") || len(w.lessons.set) > 0 {
		return wait
	}
	if w.elects { // the node may have led
		return strings.Join(append(w.untilWritten(), during("load: 1k/s", wait)), ", ")
	}
	return during("load: 1k/s", wait)
}

// calls reports whether the system makes a call to its disk, or may do so.
func (w *writer) calls(name string) bool {
	known := w.lessons.moments.only(true)
	return len(known) == 0 ||
		slices.ContainsFunc(known, func(m *moment) bool { return strings.HasPrefix(m.Call, name+" ") })
}
