package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
)

// leadership is what the runs that time failovers have shown.
type leadership draw.Leadership

// leastFailover is the shortest gap between two writes that is not chance. One of clearFailover
// also outweighs a run without any.
const leastFailover, clearFailover = 120 * time.Millisecond, 500 * time.Millisecond

// learn reads the history of such a run, and says what it has learned. Clients that retry show
// nothing about nodes that forward.
func (l *leadership) learn(h *history.History, retries bool) string {
	l.Tries++
	settled := draw.Leadership(*l).Settle()
	var said string
	if len(checker.LoadChanges(h)) == 0 {
		said = l.learnTimes(h, retries)
	} else {
		said = l.learnAtRest(h)
	}
	if l.AtRest > 0 && l.Leads && (l.Failover == 0 || l.Failover > 3*l.AtRest) {
		l.Failover = l.AtRest / 2 // the rest may have been longer than needed
		said = fmt.Sprintf("a node takes over from the leader within %v, but only while the clients rest; later runs "+
			"demand a failover under load too", l.AtRest)
	}
	if l.Leads && !l.Unnamed && namesNoSuccessor(h) {
		l.Unnamed = true
		said += "; the nodes name no leader while one of them is away, so later runs guess it then. " +
			"Let cluster.leader ask only for the node's own view"
	}
	if settle := draw.Leadership(*l).Settle(); settle > settled {
		said += fmt.Sprintf("; a new cluster cannot fail over yet, so its faults begin after %v", settle)
	}
	return said
}

// learnTimes learns from the faults of the leader. It expects no failover from nodes that crashed.
func (l *leadership) learnTimes(h *history.History, retries bool) string {
	var gaps []time.Duration
	faults := h.Struck()
	for _, f := range faults {
		if struckFollower(h, f) {
			continue
		}
		if gap, over := writeGap(h, f, leaderIn(f)...); over {
			gaps = append(gaps, gap)
		} else if len(gaps) == 0 && f.End-f.Start >= draw.LongestFailover && len(h.UnexpectedExits()) == 0 {
			return l.miss(f)
		}
	}
	if len(gaps) == 0 {
		return "no failover could be timed"
	}
	gap, how, killed := median(gaps).Round(10*time.Millisecond), "killed", faults[0].F == "kill"
	slow, note := degradedWrite(h), ""
	if slow > 0 {
		l.Degraded = max(l.Degraded, slow)
		note = fmt.Sprintf(", and each then takes %v or more", slow)
	}
	if faults[0].F == l.Missed && slow < draw.HastyTimeout { // else the first clients gave up too early
		l.Late = gap
	}
	if !killed {
		l.AfterCut, l.QuickestCut, how = gap, slices.Min(gaps), "cut off"
		l.lateFailover()
	}
	if killed || !l.Known {
		l.Known, l.Leads, l.Failover = true, gap >= leastFailover, 0
		if l.Leads {
			l.Failover, l.Forwards = gap, !retries && forwards(h)
		}
	}
	// A kill closes connections, so a system may replace a dead leader at once, but not a silent one.
	if !l.Leads && l.QuickestCut >= clearFailover {
		l.Leads, l.Failover, l.Forwards = true, leastFailover, !retries && forwards(h)
	}
	if !l.Leads {
		return "writes seem to need no leader, so later runs do not wait for elections"
	}
	return fmt.Sprintf("writes stop for %v when the leader is %s%s; later runs take their times from that", gap, how,
		note)
}

// degradedWrite returns how long even the quickest write took that began and succeeded during a
// fault. It is 0 unless that is long, and far more than before the first fault.
func degradedWrite(h *history.History) time.Duration {
	var calm, away time.Duration
	faults := h.Struck()
	for op := range h.Writes() {
		during := func(f history.FaultLife) bool {
			return f.Active <= op.CallTime && op.ReturnTime <= f.End && !slices.Contains(leaderIn(f), op.Node)
		}
		switch took := op.ReturnTime - op.CallTime; {
		case op.Outcome != history.OK:
		case op.ReturnTime <= faults[0].Start:
			calm = min(took, cmp.Or(calm, took))
		case slices.ContainsFunc(faults, during):
			away = min(took, cmp.Or(away, took))
		}
	}
	if away < max(draw.HastyTimeout/2, 4*calm) {
		return 0
	}
	return away.Round(100 * time.Millisecond)
}

// learnFromEachNode learns from a run that has taken each node away in turn.
func (l *leadership) learnFromEachNode(h *history.History, members []string) string {
	longest, faults := leastFailover, h.Struck()
	l.Spared = 0
	for i, node := range members {
		if i >= len(faults) {
			return "the hunt could not take each node away in turn, so later runs allow any outage that ends"
		}
		gap, over := writeGap(h, faults[i], node)
		if !over {
			return fmt.Sprintf("no write succeeds without %s, so later runs allow any outage that ends", node)
		}
		longest = max(longest, gap)
	}
	l.Spared = longest.Round(10 * time.Millisecond)
	return fmt.Sprintf("writes stop for at most %v without any one node; later runs report long outages", l.Spared)
}

// namesNoSuccessor reports whether the writes went on after each fault of the leader, and no node
// ever claimed to lead before the fault was over.
func namesNoSuccessor(h *history.History) bool {
	faults, seen := h.Struck(), h.Sightings()
	return len(seen) > 0 && len(faults) > 0 && !slices.ContainsFunc(faults, func(f history.FaultLife) bool {
		_, over := writeGap(h, f, leaderIn(f)...)
		return !over || len(leaderIn(f)) == 0 || slices.ContainsFunc(seen, func(s history.Sighting) bool {
			return f.Start < s.At && s.At < f.End && s.Leads() && !slices.Contains(leaderIn(f), s.Node)
		})
	})
}

func leaderIn(f history.FaultLife) []string { return f.Resolved().Targets[string(nemesis.Leader)] }

// learnAtRest learns from a kill of the leader after which the clients rested.
func (l *leadership) learnAtRest(h *history.History) string {
	for _, f := range h.Struck() {
		gap, over := writeGap(h, f, leaderIn(f)...)
		if f.F != "kill" || !over || struckFollower(h, f) {
			continue
		}
		for _, s := range h.Sightings() { // no write can show the next leader during the rest
			if s.At > f.Active && s.Leads() && !slices.Contains(leaderIn(f), s.Node) {
				gap = min(gap, s.At-f.Start)
			}
		}
		l.AtRest = max(leastFailover, gap.Round(10*time.Millisecond))
		return fmt.Sprintf("a node takes over from the leader within %v while the clients rest", l.AtRest)
	}
	return "no node takes over quickly while the clients rest either"
}

// miss learns from a fault of the leader after which no other node took over.
func (l *leadership) miss(f history.FaultLife) string {
	again := ""
	l.Waited = max(l.Waited, f.End-f.Start)
	if l.Missed == "" {
		l.Missed, again = f.F, "; the hunt tries once more, on an older cluster and with patient clients"
	}
	if f.F != "kill" && l.Known {
		return "no node takes over when the leader is cut off" + again
	}
	l.Known, l.Leads, l.Failover = true, true, 0
	if l.lateFailover() {
		return fmt.Sprintf("a failover takes longer than %v; later runs assume %v", draw.LongestFailover, l.Failover)
	}
	return "no node takes over from the leader, so later runs do not wait for that" + again
}

// lateFailover corrects the lesson that no node takes over, if the kill was only too short. A
// system with a lease notices a dead leader as late as a silent one, and the cut waits longer.
func (l *leadership) lateFailover() bool {
	late := l.Known && l.Leads && l.Failover == 0 && l.AfterCut >= draw.LongestFailover/2
	if late {
		l.Failover = l.AfterCut
	}
	return late
}

// forwards reports whether nearly all of the last writes were served. All nodes are back then.
func forwards(h *history.History) bool {
	const last = 20
	writes, refused := 0, 0
	for _, op := range slices.Backward(h.Operations) {
		if history.Changes(op.F, op.Input) && writes < last {
			writes++
			if op.Outcome == history.Fail && !history.Served(op.Outcome, op.Error) {
				refused++
			}
		}
	}
	return refused <= last/10
}

// struckFollower reports whether a wrong guess has aimed a fault at a node that had refused all
// writes. A gap in the writes is then no failover.
func struckFollower(h *history.History, f history.FaultLife) bool {
	const enough = 3
	refused, leader := 0, leaderIn(f)
	for op := range h.Writes() {
		if op.CallTime >= f.Start || !slices.Contains(leader, op.Node) {
			continue
		}
		if op.Outcome != history.Fail || history.Served(op.Outcome, op.Error) {
			return false
		}
		refused++
	}
	return refused >= enough
}

// writeGap returns the longest time without a write during a fault of some nodes. over is false if
// the other nodes have not written.
func writeGap(h *history.History, f history.FaultLife, struck ...string) (gap time.Duration, over bool) {
	times := []time.Duration{f.Start}
	for op := range h.Writes() {
		if history.Served(op.Outcome, op.Error) && !slices.Contains(struck, op.Node) &&
			f.Start < op.ReturnTime && op.ReturnTime <= f.End {
			times, over = append(times, op.ReturnTime), over || op.CallTime >= f.Active
		}
	}
	slices.Sort(times)
	for i, t := range times[1:] {
		gap = max(gap, t-times[i])
	}
	return gap, over
}

// doubt says that the hunt has tested no elections, although the writes may depend on a leader.
func (l *leadership) doubt() string {
	if draw.Leadership(*l).Untimed() && l.Spared == 0 {
		return fmt.Sprintf("The hunt could not time a failover. It has assumed %v if the system names its leader, "+
			"and has demanded no limit. Set timeouts.failover.", draw.AssumedFailover)
	}
	if !l.Leads || l.Failover > 0 {
		return ""
	}
	return "No node took over from the leader, so the hunt has not tested elections. If your system should fail " +
		"over, set timeouts.failover, which makes that outage a finding."
}
