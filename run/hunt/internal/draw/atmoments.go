package draw

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/nemesis"
	"schism/run/internal/census"
)

// The length of a run that strikes at moments.
const (
	momentsPerRun   = 6
	usualWait       = 4 * time.Second // for a moment that may not depend on a fault
	longestWait     = 30 * time.Second
	longestProvoker = 40 * time.Second
)

// atMoments strikes at the moments that are due.
func (e *episode) atMoments() (all steps) {
	e.beat = cmp.Or(e.election, e.beat) // no time-out matters here
	due := e.dueMoments()
	if slices.ContainsFunc(due, func(m Moment) bool { return m.Call != "" }) {
		e.allowAll()
	}
	for _, m := range due {
		if one := e.atMoment(m, e.strikeAt); one != nil && (all == nil || e.estimate(join(all, one)) < 3*enoughTime) {
			all = join(all, one, e.recovery(1))
		}
	}
	if all == nil {
		return e.lacks("no run has shown a log line or a disk call yet")
	}
	if e.chance(50) {
		e.registers()
	}
	e.writeOnce(30)
	return all
}

// moments returns the calls that the hunt knows, or the lines.
func (w *writer) moments(calls bool) []Moment {
	return filter(w.lessons.Moments, func(m Moment) bool { return (m.Call != "") == calls })
}

// dueMoments returns the moments for one run. It takes calls and lines in turn, so that many kinds
// of the one do not crowd out the other.
func (w *writer) dueMoments() (due []Moment) {
	calls, lines := w.moments(true), w.moments(false)
	if len(calls) == 0 && w.number < 3*GroupSize { // only a run on disks that can fail shows calls
		calls = []Moment{{Call: "fsync *"}}
	}
	if len(w.diskKinds()) == 0 {
		calls = nil
	}
	for ; len(calls) > 0; calls, lines = lines, calls[1:] {
		due = append(due, calls[0])
	}
	due = append(due, lines...)
	return due[:min(len(due), momentsPerRun)]
}

// A striker writes the fault for the node that has reached a moment, if the run has such a fault.
// It must be measurable inside a fault of the kind around. If that is still active, leave ends it.
type striker func(m Moment, node nemesis.Selector, around nemesis.Kind, leave steps) steps

// atMoment writes steps that provoke a moment, wait for it, and strike. It writes none if the run
// has no fault for that.
func (e *episode) atMoment(m Moment, strikeAt striker) steps {
	cause, provoker := e.cause(m)
	trigger := step{Until: m.Until(), For: e.waitFor(m, cause), Name: e.newName()}
	if cause.Recovery { // the other nodes may do the same all the time
		trigger.Until = m.Until(nodesOf(provoker))
	}
	var leave steps
	if provoker.Fault != nil && cause.Lasted == 0 && !cause.IsMaintenance() {
		leave = end(provoker)
	}
	strike := strikeAt(m, nodesOf(trigger), kindOf(provoker), leave)
	switch {
	case strike == nil:
		return nil
	case provoker.Fault == nil:
		return e.busy(join(steps{trigger}, strike))
	case cause.Lasted == 0:
		return e.busy(during(provoker, steps{trigger}, strike))
	}
	lasted := min(cause.Lasted, longestProvoker)
	// Earlier faults may have left that node behind. That needs others which go on.
	alone := len(e.base.Nodes()) == 1 || provoker.Names(nemesis.All)
	if (m.Missed > 0 || e.chance(50)) && !(alone && crashes(kindOf(provoker))) {
		lasted = max(lasted, e.beats(failover)+2*time.Second)
	}
	absence := wait(lasted)
	if lasted >= time.Second {
		absence = e.busy(absence)
	}
	if cause.Maintained && !(alone && kindOf(provoker).Form.Class == nemesis.StopsNodes) {
		absence = join(absence, e.compaction(e.leaderOr(nemesis.All, 100)))
	}
	trigger.End = provoker.Name
	return during(provoker, absence, steps{trigger}, strike)
}

// busy raises the load during some steps, if the system takes that. Then a node that is away falls
// far behind, and the next snapshot comes soon.
func (e *episode) busy(inner steps) steps {
	rate := e.lessons.burst(400)
	if now := float64(e.base.Workload.Rate); !e.canRaiseLoad() || now == 0 || now >= rate {
		return inner
	}
	return e.atRate(rate, inner)
}

// waitFor returns how long a step waits for a moment. A kind that does not only come in recoveries
// may come from time to time, like a snapshot, and its cause may be chance. Each miss adds time.
func (w *writer) waitFor(m Moment, c census.Cause) time.Duration {
	within := max(c.Within, 3*w.beat) + time.Second
	if c.Recovery {
		within += w.lessons.Startup.Round(time.Second)
	}
	if !c.IsMaintenance() && slices.ContainsFunc(m.Causes, func(c census.Cause) bool { return !c.Recovery }) {
		within = max(within, usualWait)
	}
	return min(within*time.Duration(1+m.Missed), longestWait)
}

// cause chooses what is to provoke a moment: the causes that the run can have take turns, the
// likeliest first. The step has no fault if there is none. A line that came without a fault may
// have been part of the first start, so its first strike has a fault if it can.
func (e *episode) cause(m Moment) (census.Cause, step) {
	var longest time.Duration
	for i := range m.Causes {
		c := m.Causes[(m.Struck+m.Missed+i)%len(m.Causes)]
		longest = max(longest, c.Within)
		if c.Fault == "" {
			if m.Call != "" || m.Struck > 0 {
				return c, step{}
			}
			continue
		}
		name, nodes, _ := strings.Cut(c.Fault, ":")
		kind, _ := nemesis.Find(name)
		if kind.Form.Class == nemesis.StopsNodes && c.Lasted == 0 && len(e.base.Nodes()) == 1 {
			continue // no node would run during the wait
		}
		if kind.Traits.Includes != "" && !e.can(name) {
			name = kind.Traits.Includes
		}
		if name == "kill" && c.Lasted == 0 && e.can("pause") && e.chance(50) { // that node keeps its role
			name = "pause"
		}
		if e.can(name) {
			return c, e.atLeader(e.strike("%s:%s", name, nodes))
		}
	}
	return census.Cause{Within: longest}, step{}
}

// atLeader aims a fault of a random node at the leader. That node may have led, and a leader that
// is replaced does all that a follower does.
func (w *writer) atLeader(s step) step {
	all := s.Selectors()
	if i := slices.IndexFunc(all, func(one *nemesis.Selector) bool { return *one == nemesis.One }); i >= 0 && w.elects {
		*all[i] = nemesis.Leader
	}
	return s
}

// Provokers returns the causes in a form that a run can repeat around a strike. Other faults count
// as none. It leaves out those that cannot be repeated, such as a broken disk, which ends its node.
func Provokers(causes []census.Cause) (all []census.Cause) {
	for _, c := range causes {
		name, nodes, _ := strings.Cut(c.Fault, ":")
		kind, _ := nemesis.Find(name)
		stops := kind.Form.Class == nemesis.StopsNodes
		if name == "disk-error" || name == "disk-hang" { // a report of such a call would never come
			continue
		}
		if kind.Form.Text == "" && kind.Traits.Includes != "" || stops && kind.Traits.MayExit { // it ends as that does
			c.Fault, stops = kind.Traits.Includes+":"+nodes, true
		}
		switch {
		case stops && c.Lasted == 0 && (kind.Traits.MayExit || kind.Traits.Graceful || nodes == " all"):
			continue
		case c.IsMaintenance():
			c = atAllNodes(c)
		case kind.Traits.Like == "kill":
			c.Fault, c.Lasted = "kill: one", 100*time.Millisecond
		case !stops && kind.Form.Class != nemesis.CutsLinks && kind.Form.Class != nemesis.StrainsLinks:
			c = census.Cause{Within: c.Within, Came: c.Came}
		}
		all = append(all, c)
	}
	return all
}

// atAllNodes returns the same maintenance for all nodes. The wait begins with the request, even if
// the work comes after the answer.
func atAllNodes(c census.Cause) census.Cause {
	fault, _ := nemesis.ParseFault(c.Fault) // schism has written it
	task := new(nemesis.Maintain)
	if m, ok := fault.(*nemesis.Maintain); ok {
		task.Task = m.Task
	}
	return census.Cause{Fault: task.String(), Within: c.Lasted + c.Within, Came: c.Came}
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

// strikeAt is the striker that crashes, pauses or isolates nodes.
func (e *episode) strikeAt(m Moment, node nemesis.Selector, around nemesis.Kind, leave steps) steps {
	call, _, _ := strings.Cut(m.Call, " ")
	kinds, class := crashesAt(call, m.After), around.Form.Class
	if m.Call == "" && around.Name != "pause" {
		kinds = append(kinds, "pause")
	}
	if m.Call == "" && class != nemesis.CutsLinks && class != nemesis.StrainsLinks && len(e.base.Nodes()) > 1 {
		kinds = append(kinds, "partition", "partition")
	}
	kinds = e.possible(kinds...)
	if len(kinds) == 0 {
		return nil
	}
	kind, victims := pick(e.random, kinds...), []nemesis.Selector{node, node}
	crashes := kind != "partition" && kind != "pause"
	if class != nemesis.StopsNodes { // else some of the others may be down
		if crashes {
			victims = append(victims, nemesis.All) // so that no other node can repair the damage
		}
		if e.aims() && m.Call == "" && class != nemesis.CutsLinks {
			victims = append(victims, nemesis.Leader)
		}
	}
	fault := e.fault(isolating(kind), pick(e.random, victims...))
	lasts := e.beats(failover)
	if crashes {
		lasts = e.beats(pick(e.random, unnoticed, 1))
	}
	if leave != nil && e.chance(50) { // the first victim is back first
		return during(fault, leave, wait(lasts))
	}
	return lasting(fault, lasts)
}
