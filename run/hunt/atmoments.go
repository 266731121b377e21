package hunt

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/internal/lazy"
	"schism/nemesis"
	"schism/run/internal/census"
	"schism/scenario"
)

// The length of a run that strikes at moments.
const (
	momentsPerRun   = 6
	usualWait       = 4 * time.Second // for a moment that may not depend on a fault
	longestWait     = 30 * time.Second
	longestProvoker = 40 * time.Second
)

// withMoments returns the scenario of the nth run, or nil if that does not strike at moments. One
// run of each group does so while there are new ones, and later one of every other group.
func (d *draft) withMoments(n int, kinds []nemesis.Kind) *scenario.Scenario {
	if n%groupSize != groupSize-1 || d.base.Flat {
		return nil
	}
	own := *d // what the other runs draw does not depend on this attempt
	own.random = rand.New(rand.NewPCG(d.calm.Seed, 0))
	w := own.writer(kinds)
	w.beat = cmp.Or(w.election, w.beat) // no time-out matters here
	due, calls := d.lessons.moments.only(false), d.lessons.moments.only(true)
	if len(calls) == 0 && n < 3*groupSize { // only a run on disks that can fail shows calls
		calls = moments{{Kind: census.Kind{Call: "fsync *"}}}
	}
	if len(d.ofDisks) > 0 && !d.diskless.Load() && len(calls) > 0 {
		due, w.kinds = inTurn(calls, due), slices.Concat(kinds, d.ofDisks)
	}
	due = due[:min(len(due), momentsPerRun)]
	if !slices.ContainsFunc(due, func(m *moment) bool { return m.Tried == 0 }) && n/groupSize%2 == 1 {
		return nil
	}
	var steps []string
	for _, m := range due {
		if step, ok := w.atMoment(m); ok && w.length < 3*enoughTime {
			steps = append(steps, step, w.recovery(1))
		}
	}
	if len(steps) == 0 {
		return nil
	}
	if w.chance(50) {
		w.registers()
	}
	// Otherwise later writes cover what a crash has lost.
	w.writeOnce(30)
	one, _ := own.with("[" + w.inOrder(steps) + "]") // else the run has episodes
	return one
}

// inTurn takes the elements of two lists in turn. A system with many kinds of calls thus gets
// strikes at its lines too, and the other way round.
func inTurn(a, b moments) (all moments) {
	for ; len(a) > 0; a, b = b, a[1:] {
		all = append(all, a[0])
	}
	return append(all, b...)
}

// atMoment writes steps that provoke a moment, wait for it, and strike.
func (w *writer) atMoment(m *moment) (steps string, ok bool) {
	w.episodes++
	provoker, name := fmt.Sprintf("p%d", w.episodes), fmt.Sprintf("m%d", w.episodes)
	cause, class := w.cause(m)
	strike, lasts, ok := w.strikeAt(m, name, cause, class)
	if !ok {
		return "", false
	}
	if cause.Fault != "" && cause.Lasted == 0 && w.chance(50) { // the first victim is back first
		strike = during(strike, "{end: "+provoker+"}", "{wait: "+lasts+"}")
	} else {
		strike = "{" + strike + ", for: " + lasts + "}"
	}
	within := w.waitFor(m, cause)
	w.length += min(cause.Within, within) / 2
	until := m.until()
	if cause.Recovery { // the other nodes may do the same all the time
		until = m.until(nemesis.Selector("nodes of " + provoker))
	}
	wait := fmt.Sprintf("until: %s, within: %v, name: %s", until, within, name)
	steps = "{" + wait + "}, " + strike
	switch fault := cause.Fault + ", name: " + provoker; {
	case cause.Fault != "" && cause.Lasted > 0:
		lasted := min(cause.Lasted, longestProvoker)
		if m.Missed > 0 || w.chance(50) { // earlier faults may have left that node behind
			lasted = max(lasted, w.time(failover)+2*time.Second)
		}
		w.length += lasted
		absence := fmt.Sprintf("{wait: %v}", lasted)
		if lasted >= time.Second {
			absence = w.busy(absence)
		}
		return during(fault, absence, "{"+wait+", end: "+provoker+"}", strike), true
	case cause.Fault != "":
		steps = during(fault, steps)
	}
	return w.busy(steps), true
}

// busy raises the load during some steps, if the system takes that. Then a node that is away falls
// far behind, and the next snapshot comes soon.
func (w *writer) busy(steps string) string {
	const rate = 400
	if now := w.calm.Workload.Rate; !w.has("load") || len(w.lessons.set) > 0 || now == 0 || now >= rate {
		return steps
	}
	return during(fmt.Sprintf("load: %d/s", rate), steps)
}

// waitFor returns how long a step waits for a moment. A kind that does not only come in recoveries
// may come from time to time, like a snapshot, and its cause may be chance. Each miss adds time.
func (w *writer) waitFor(m *moment, c census.Cause) time.Duration {
	within := max(c.Within, 3*w.beat) + time.Second
	if c.Recovery {
		within += w.lessons.start.Round(time.Second)
	}
	if slices.ContainsFunc(m.Causes, func(c census.Cause) bool { return !c.Recovery }) {
		within = max(within, usualWait)
	}
	return min(within*time.Duration(1+m.Missed), longestWait)
}

// anyNode matches the selector `one` in a fault.
var anyNode = lazy.Regexp(`([ \[>])one($|[,\]}<]|->)`)

// cause chooses what is to provoke a moment: the causes that the run can have take turns. Its Fault
// is empty if there is none. A line that came without a fault may have been part of the first
// start, so its first strike has one if it can.
func (w *writer) cause(m *moment) (census.Cause, nemesis.Class) {
	var longest time.Duration
	for i := range m.Causes {
		c := m.Causes[(m.Struck+i)%len(m.Causes)]
		longest = max(longest, c.Within)
		if w.elects { // that node may have led, and a leader that is replaced does all that a follower does
			c.Fault = anyNode().ReplaceAllString(c.Fault, "${1}leader$2")
		}
		name, nodes, _ := strings.Cut(c.Fault, ":")
		if name == "power-loss" && !w.may(name) {
			name, c.Fault = "kill", "kill:"+nodes
		}
		if name == "kill" && c.Lasted == 0 && w.may("pause") && w.chance(50) { // that node keeps its role
			name, c.Fault = "pause", "pause:"+nodes
		}
		if w.may(name) || name == "" && (m.Call != "" || m.Struck > 0) {
			return c, classOf(name)
		}
	}
	return census.Cause{Within: longest}, 0
}

// may reports whether the run can have a kind of fault, and is not to leave it out.
func (w *writer) may(name string) bool {
	return w.has(strings.TrimPrefix(name, "torn-")) && !w.avoids(name)
}

func (w *writer) avoids(name string) bool {
	return slices.Contains(w.base.Without, name) || slices.Contains(w.lessons.without, name)
}

func classOf(name string) nemesis.Class {
	for _, k := range nemesis.Kinds() {
		if k.Name == name {
			return k.Form.Class
		}
	}
	return 0
}

// provokers returns the causes in a form that a run can repeat around a strike. Other faults count
// as none. It leaves out those that cannot be repeated, such as a broken disk, which ends its node.
func provokers(causes []census.Cause) (all []census.Cause) {
	for _, c := range causes {
		name, nodes, _ := strings.Cut(c.Fault, ":")
		class, disk := classOf(name), name == "full-disk" || name == "broken-disk"
		switch {
		case c.Lasted == 0 && (disk || nodes == " all" && (class == nemesis.StopsNodes || name == "torn-power-loss")):
			continue
		case name == "torn-power-loss":
			c.Fault = "power-loss:" + nodes
		case disk: // it ends as a kill does
			c.Fault = "kill:" + nodes
		case strings.HasSuffix(name, "restart"):
			c.Fault, c.Lasted = "kill: one", 100*time.Millisecond
		case class == 0 || class == nemesis.Maintains || class == nemesis.Changes || class == nemesis.StrainsNodes:
			c = census.Cause{Within: c.Within}
		}
		all = append(all, c)
	}
	return all
}

// crashesAt returns the kinds of crashes for a call, or for a line if that is empty. The more a
// kind can show there, the more often it is listed.
func crashesAt(call string, after bool) []string {
	const kill, loss, torn = "kill", "power-loss", "torn-power-loss"
	switch {
	case call == cluster.CallFsync && !after: // a kill here leaves what a kill after it does
		return []string{kill, loss, loss, torn, torn, torn}
	case call == cluster.CallCreate || call == cluster.CallWrite:
		return []string{kill}
	case call != cluster.CallFsync && after: // a whole power loss would undo the call
		return []string{kill, kill, torn}
	}
	return []string{kill, kill, loss, loss, torn}
}

// strikeAt writes a fault for the moment with a name, and how long it lasts. It must be measurable
// inside a fault of this class.
func (w *writer) strikeAt(
	m *moment, name string, cause census.Cause, class nemesis.Class,
) (strike, lasts string, ok bool) {
	call, _, _ := strings.Cut(m.Call, " ")
	faults := crashesAt(call, m.After)
	if m.Call == "" && !strings.HasPrefix(cause.Fault, "pause:") {
		faults = append(faults, "pause")
	}
	if m.Call == "" && class != nemesis.CutsLinks && class != nemesis.StrainsLinks && len(w.calm.Nodes()) > 1 {
		faults = append(faults, "partition", "partition")
	}
	faults = slices.DeleteFunc(faults, func(f string) bool { return !w.may(f) })
	if len(faults) == 0 {
		return "", "", false
	}
	own := nemesis.Selector("nodes of " + name)
	fault, nodes := pick(w.random, faults), []nemesis.Selector{own, own}
	if class != nemesis.StopsNodes { // else some of the others may be down
		if fault != "partition" && fault != "pause" {
			nodes = append(nodes, nemesis.All) // so that no other node can repair the damage
		}
		if w.aims() && m.Call == "" && class != nemesis.CutsLinks {
			nodes = append(nodes, nemesis.Leader)
		}
	}
	switch at := pick(w.random, nodes); fault {
	case "partition":
		return fmt.Sprintf("partition: [%s, rest]", at), w.spend(failover), true
	case "pause":
		return fmt.Sprintf("pause: %s", at), w.spend(failover), true
	default:
		return fmt.Sprintf("%s: %s", fault, at), w.spend(pick(w.random, []float64{unnoticed, 1})), true
	}
}
