package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/scenario"
)

// Most shapes of episodes need the leader and the election time-out, and few scenarios give both.
// So the first run of such a hunt takes the leader away, and the hunt times the writes.

// leadership is what these runs have shown.
type leadership struct {
	Tries int  `json:"tries,omitempty"`
	Known bool `json:"known,omitempty"`
	// Leads is true if writes stop without the leader, or without the node that is guessed to be it.
	Leads bool `json:"leads,omitempty"`
	// Failover is how long they stop; 0: until that node is back.
	Failover time.Duration `json:"failover,omitempty"`
	// Forwards is true if the clients of all nodes get their writes to the leader.
	Forwards bool `json:"forwards,omitempty"`
}

const (
	guessLeader     = "cluster.guess-leader=true"
	timedFault      = "failover" // begins the names of the faults that are timed
	timedFaults     = 3
	mostTries       = 3                      // an anomaly may end such a run early
	leastFailover   = 120 * time.Millisecond // a shorter gap between two writes may be chance
	longestFailover = 20 * time.Second
)

// withFailovers returns the scenario that times failovers, or nil if there is nothing to learn.
func (d draft) withFailovers(kinds []nemesis.Kind) *scenario.Scenario {
	if d.leads && d.calm.ElectionTimeout() > 0 || len(d.calm.Nodes()) < fewestNodes || d.base.Flat {
		return nil
	}
	d.guess()
	w := d.writer(kinds)
	w.beat = cmp.Or(d.calm.ElectionTimeout(), time.Second/2)
	w.registers()
	w.choose("workload.rate", "150/s")
	w.choose("workload.timeout", "500ms")
	faults := slices.DeleteFunc([]string{"kill", "partition", "pause"}, func(kind string) bool { return !w.has(kind) })
	if len(faults) == 0 || !d.writesEverywhere() {
		return nil
	}
	fault := faults[0] + ": leader" // after a kill, no client hangs there
	if faults[0] == "partition" {
		fault = "partition: [leader, rest]"
	}
	var steps []string
	for i := range timedFaults {
		within := max(longestFailover, 4*w.beat)
		steps = append(steps, during(fmt.Sprintf("%s, name: %s%d", fault, timedFault, i),
			fmt.Sprintf("{until: leader changed, within: %v}, {until: written, within: %[1]v}", within)), w.recovery(2))
	}
	one, _ := d.with("[" + w.inOrder(steps) + "]") // else the run has episodes
	return one
}

// expectFailover lets the run demand writes of any healthy majority, if the system replaces its
// leader. The nodes of that majority may have to start first.
func (d *draft) expectFailover() {
	failover := cmp.Or(d.lessons.leader.Failover, 2*d.calm.ElectionTimeout())
	if failover > 0 && d.calm.Timeouts.Failover == 0 && len(d.calm.Nodes()) >= fewestNodes {
		d.try(fmt.Sprintf("timeouts.failover=%v", max(failover, d.lessons.start/2).Round(10*time.Millisecond)))
	}
}

// guess lets the run guess the leader, if the system does not say who that is.
func (d *draft) guess() {
	if !d.leads {
		d.try(guessLeader)
	}
}

// aims reports whether the faults of the run can name the leader.
func (d *draft) aims() bool { return d.leads || d.calm.Cluster.GuessLeader }

func timesFailovers(s *scenario.Scenario) (times bool) {
	s.Nemesis.Each(func(step *nemesis.Step) { times = times || step.Name == timedFault+"0" })
	return times
}

// learn reads the history of such a run, and says what it has learned.
func (l *leadership) learn(dir history.RunDir) string {
	const untimed = "no failover could be timed"
	l.Tries++
	h, err := history.Load(dir.History())
	if err != nil {
		return untimed
	}
	var gaps []time.Duration
	for _, f := range h.Struck() {
		if gap, over := writeGap(h, f); over {
			gaps = append(gaps, gap)
		} else if len(gaps) == 0 && f.End-f.Start >= longestFailover {
			l.Known, l.Leads = true, true
			return "no node takes over from the leader, so later runs do not wait for that"
		}
	}
	if len(gaps) == 0 {
		return untimed
	}
	slices.Sort(gaps)
	median := gaps[len(gaps)/2].Round(10 * time.Millisecond)
	if l.Known, l.Leads = true, median >= leastFailover; !l.Leads {
		return "writes seem to need no leader, so later runs do not wait for elections"
	}
	l.Failover, l.Forwards = median, forwards(h)
	return fmt.Sprintf("writes stop for %v when the leader fails; later runs aim at it and at its successors", median)
}

// forwards reports whether nearly all of the last writes were served. All nodes are back then.
func forwards(h *history.History) bool {
	const last = 20
	writes, refused := 0, 0
	for _, op := range slices.Backward(h.Operations) {
		if history.Changes(op.F, op.Input) && writes < last {
			if writes++; op.Outcome == history.Fail && !history.Served(op.Outcome, op.Error) {
				refused++
			}
		}
	}
	return refused <= last/10
}

// writeGap returns the longest time without a write during a fault of the leader. over is false if
// the other nodes have not written.
func writeGap(h *history.History, f history.FaultLife) (gap time.Duration, over bool) {
	times, leader := []time.Duration{f.Start}, f.Resolved().Targets[string(nemesis.Leader)]
	for _, op := range h.Operations {
		if history.Served(op.Outcome, op.Error) && history.Changes(op.F, op.Input) && !slices.Contains(leader, op.Node) &&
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
