package hunt

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/process"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// onWriters returns a hunt with its openings, on a store in memory whose clients only write.
func onWriters(t *testing.T, system, defects, rate string, faults ...string) *hunt {
	t.Helper()
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Without: allBut(faults...), Text: fmt.Appendf(nil, `
name: store
cluster: {runtime: process, system: %s, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {write: 1}, clients: 3, rate: %s}
`, system, defects, rate)})
	if err != nil {
		t.Fatal(err)
	}
	h := &hunt{Space: in, o: options(t, 1)}
	h.play, h.o.Run.Binary, h.o.Run.Start = h.playWhole, "unused", memory.Start
	return h
}

// The first run shows how the system fails over, and later runs use that. An election of the store
// in memory takes 300 ms.
func TestHunt_TimesFailovers(t *testing.T) {
	for name, c := range map[string]struct {
		system, defects string
		failsOver       bool
		tries           int
	}{
		"it says who leads":      {"memory", "", true, 1},
		"only with all nodes":    {"memory", "names-with-all", true, 1},
		"followers forward":      {"plain-memory", "", true, 1},
		"only the leader serves": {"plain-memory", "leader-only", true, 1},
		"no failover":            {"plain-memory", "no-failover", false, 2},
		"no failover at first":   {"memory", "slow-copies", true, 2},
	} {
		t.Run(name, func(t *testing.T) {
			h, state := onWriters(t, c.system, c.defects, "40/s", "kill"), &State{For: 5 * time.Minute, Seed: 1}
			synctest.Test(t, func(t *testing.T) {
				until(t, h, state, func(s State) bool { return s.Learned.Leader.Tries == c.tries })
			})
			got := state.Learned.Leader
			timed := 300*time.Millisecond <= got.Failover && got.Failover < 600*time.Millisecond
			settles := c.defects == "slow-copies"
			unnamed := c.defects == "names-with-all"
			if !got.Leads || timed != c.failsOver || got.Forwards != (c.defects == "" || settles || unnamed) ||
				got.Unnamed != unnamed || len(state.Findings) > 0 {
				t.Fatalf("the hunt has learned %+v from %s", got, state.Counts())
			}
			var later string
			for n := range 10 {
				s, err := h.choose(t.Context(), 2+n)
				if err != nil || s.Recipe.Name == draw.Failovers {
					t.Fatalf("run %d times failovers again, or has the error %v", 2+n, err)
				}
				if at := s.Nemesis[0].At; at >= draw.Settling != settles {
					t.Errorf("the faults of run %d begin after %v", 2+n, at)
				}
				if guesses := s.Cluster.GuessLeader; guesses != (unnamed || c.system == "plain-memory") {
					t.Errorf("run %d has guess-leader: %v", 2+n, guesses)
				}
				s.Nemesis.Each(func(step *nemesis.Step) { later += step.String() + "\n" })
			}
			if !strings.Contains(later, "kill: leader") || strings.Contains(later, "leader changed") != c.failsOver {
				t.Errorf("later runs have the steps\n%s", later)
			}
		})
	}
}

// Each write of some systems waits for a node that is away. They do fail over, and at any age.
func TestHunt_SlowWithoutANode(t *testing.T) {
	h := onWriters(t, "memory", "awaits-paused", "10/s", "kill")
	state := &State{For: 10 * time.Minute, Seed: 1}
	synctest.Test(t, func(t *testing.T) {
		until(t, h, state, func(s State) bool { return s.Learned.Leader.Tries == 2 })
	})
	if got := state.Learned.Leader; got.Failover == 0 || got.Degraded != 13*time.Second || len(state.Findings) > 0 {
		t.Fatalf("the hunt has learned %+v from %s", got, state.Counts())
	}
	s, err := h.choose(t.Context(), 100)
	if err != nil || s.Workload.Timeout < 20*time.Second || s.Nemesis[0].At >= draw.Settling {
		t.Errorf("a later run is %+v, with the error %v", s.Scenario, err)
	}
}

// A system whose writes go on without any one node owes them in later runs. Their other times do
// not follow from that.
func TestHunt_NoLeader(t *testing.T) {
	h := onWriters(t, "plain-memory", "no-leader", "40/s", "kill", "partition")
	state := &State{For: 5 * time.Minute, Seed: 1}
	synctest.Test(t, func(t *testing.T) {
		until(t, h, state, func(s State) bool { return s.Learned.Leader.Spared > 0 })
	})
	if state.Learned.Leader.Leads || len(state.Findings) > 0 {
		t.Fatalf("the hunt has learned %+v from %s", state.Learned.Leader, state.Counts())
	}
	longest := time.Duration(0)
	for n := range 10 {
		s, err := h.choose(t.Context(), 100+n)
		if err != nil || s.Recipe.Name == draw.Failovers || s.LivenessLimits().Outage != 20*time.Second {
			t.Fatalf("a later run is %+v, with the error %v", s, err)
		}
		longest = max(longest, s.Shortest())
	}
	if longest < 5*time.Second {
		t.Errorf("the longest schedule takes only %v", longest)
	}
}

// A wrong guess may hide a leader, even one that no node can replace.
func TestLeadership_EachNode(t *testing.T) {
	const second = time.Second
	for name, c := range map[string]struct {
		struck int
		write  time.Duration // during the second fault; 0: none
		want   time.Duration
	}{
		"n2 leads":            {2, 13 * second, 3 * second},
		"no node replaces it": {2, 0, 0},
		"n2 was not struck":   {1, 11 * second, 0},
	} {
		h := struckRun("partition", second, writeAt(time.Millisecond), writeAt(c.write))
		later := h.Faults[0]
		later.Start, later.Active, later.End = 10*second, 10*second, 20*second
		h.Faults = append(h.Faults, later)[:c.struck]
		l := leadership{Known: true, Spared: time.Hour}
		if said := l.learnFromEachNode(h, []string{"n1", "n2"}); l.Spared != c.want {
			t.Errorf("%s: the gap is %v, want %v: %s", name, l.Spared, c.want, said)
		}
	}
}

// A system that elects a leader only while its clients rest has a bug. One that never does has not.
func TestHunt_LoadPreventsFailover(t *testing.T) {
	for defects, want := range map[string]string{"load-delays": checker.Unavailable, "no-failover": ""} {
		in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Text: fmt.Appendf(nil, `
name: store
cluster: {runtime: process, system: memory, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {write: 1}, clients: 3, rate: 20/s}
`, defects),
			Without: append(allBut("kill", "load"), draw.FullSpeed)})
		if err != nil {
			t.Fatal(err)
		}
		h, state := &hunt{Space: in, o: options(t, 2)}, &State{For: 3 * time.Minute, Seed: 1}
		h.play, h.o.Run.Binary, h.o.Run.Start, h.o.StopOnAnomaly = h.playWhole, "unused", memory.Start, true
		synctest.Test(t, func(t *testing.T) {
			if err := h.run(t.Context(), state); err != nil {
				t.Fatal(err)
			}
		})
		got := ""
		for _, f := range state.Findings {
			got += strings.Join(f.Anomalies, " ")
		}
		if says := strings.Contains(state.Doubt(), "has not tested elections"); says != (want == "") {
			t.Errorf("%s: the doubt is %q", defects, state.Doubt())
		}
		if at := state.Learned.Leader.AtRest; want != "" && (at < 300*time.Millisecond || at > time.Second) {
			t.Errorf("%s: the failover at rest takes %v", defects, at)
		}
		if got != want {
			t.Errorf("%s: found %q in %s, want %q; learned %+v", defects, got, state.Counts(), want, state.Learned.Leader)
		}
	}
}

func struckRun(fault string, lasts time.Duration, writes ...history.Operation) *history.History {
	struck := true
	return &history.History{Faults: []history.FaultLife{{F: fault, End: lasts, Bit: &struck}}, Operations: writes}
}

func writeAt(at time.Duration) history.Operation {
	return history.Operation{F: history.Write, Outcome: history.OK, CallTime: at, ReturnTime: at}
}

// A primary that stalls while a replica is down has not failed over.
func TestLeadership_WrongGuess(t *testing.T) {
	for outcome, timed := range map[history.Kind]bool{history.OK: true, history.Fail: false} {
		before := history.Operation{F: history.Write, Node: "n2", Outcome: outcome}
		h := struckRun("kill", 5*time.Second, before, before, before, writeAt(4*time.Second))
		h.Faults[0].Start = time.Second
		h.Faults[0].Events = []history.Fault{{Targets: map[string][]string{"leader": {"n2"}}}}
		var l leadership
		if said := l.learn(h, false); l.Known != timed {
			t.Errorf("the writes at the struck node were %s: %s", outcome, said)
		}
	}
}

// A lease of 30 s outlasts the kill, but not the cut. Either run can end first.
func TestLeadership_SlowFailover(t *testing.T) {
	const lease = 30 * time.Second
	kill, cut := struckRun("kill", draw.LongestFailover), struckRun("partition", lease, writeAt(lease))
	for name, c := range map[string]struct {
		first, second *history.History
		want          time.Duration
	}{
		"kill first":                {kill, cut, lease},
		"cut first":                 {cut, kill, lease},
		"no failover":               {kill, struckRun("partition", time.Minute), 0},
		"the cut missed the leader": {kill, struckRun("partition", time.Second, writeAt(time.Second)), 0},
	} {
		var l leadership
		l.learn(c.first, false)
		if said := l.learn(c.second, false); !l.Known || !l.Leads || l.Failover != c.want {
			t.Errorf("%s: %+v, want the failover %v: %s", name, l, c.want, said)
		}
	}
}

// Only a first try that waited long enough shows that a new cluster cannot fail over.
func TestLeadership_Settle(t *testing.T) {
	const lease = 30 * time.Second
	early := struckRun("kill", draw.LongestFailover)
	late, cut := struckRun("kill", lease, writeAt(lease)), struckRun("partition", time.Minute)
	for name, c := range map[string]struct {
		runs []*history.History
		want time.Duration
	}{
		"the kill was too short":  {[]*history.History{early, late}, 0},
		"the cut failed too":      {[]*history.History{early, cut, late}, draw.Settling},
		"the cut failed last":     {[]*history.History{early, late, cut}, draw.Settling},
		"no cut deposes a leader": {[]*history.History{late, cut, cut}, 0},
	} {
		var l leadership
		for _, h := range c.runs {
			l.learn(h, false)
		}
		if got := draw.Leadership(l).Settle(); got != c.want || l.Failover != lease {
			t.Errorf("%s: %+v settles for %v, want %v", name, l, got, c.want)
		}
	}
}

// A failover that takes 15 s once may take over 20 s another time, on a cluster of any age.
func TestLeadership_FailoversVary(t *testing.T) {
	for second, want := range map[time.Duration]time.Duration{15 * time.Second: 0, 5 * time.Second: draw.Settling} {
		var l leadership
		l.learn(struckRun("kill", draw.LongestFailover), false)
		l.learn(struckRun("kill", second, writeAt(second)), false)
		if got := draw.Leadership(l).Settle(); got != want {
			t.Errorf("after a failover of %v, new clusters settle for %v, want %v", second, got, want)
		}
	}
}

// A system has a leader if a cut stops its writes, even if a kill does not.
func TestLeadership_InstantFailover(t *testing.T) {
	const instant, slow = 50 * time.Millisecond, 10 * time.Second
	kill := struckRun("kill", instant, writeAt(instant))
	for afterCut, leads := range map[time.Duration]bool{slow: true, instant: false} {
		cut := struckRun("partition", afterCut, writeAt(afterCut))
		for _, runs := range [][]*history.History{{kill, cut}, {cut, kill}} {
			var l leadership
			l.learn(runs[0], false)
			if said := l.learn(runs[1], false); l.Leads != leads || (l.Failover > 0) != leads {
				t.Errorf("writes stop for %v after a cut: %+v: %s", afterCut, l, said)
			}
		}
	}
}

// Followers that have crashed cannot take over.
func TestLeadership_CrashedFollowers(t *testing.T) {
	for exits := range 2 {
		h := struckRun("kill", draw.LongestFailover)
		h.Exits = make([]history.Exit, exits)
		var l leadership
		if said := l.learn(h, false); l.Known != (exits == 0) {
			t.Errorf("with %d exits: %s", exits, said)
		}
	}
}

// pauses is a cluster that reports each pause of a node.
type pauses struct {
	cluster.Cluster
	note func()
}

func (p pauses) PauseNode(ctx context.Context, node string) error {
	p.note()
	return p.Cluster.PauseNode(ctx, node)
}

// The check recovery pauses nodes, which may cost a failover each time. If that is slow, the runs
// that shrink an anomaly from before the pauses leave them out.
func TestHunt_SlowToPause(t *testing.T) {
	for failover, want := range map[time.Duration]bool{time.Second: true, 10 * time.Second: false} {
		h := &hunt{o: options(t, 1), Space: few(t, `
name: store
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [stale-reads]}}
workload: {name: register, clients: 3, rate: 20/s, keys: 1}
timeouts: {failover: 300ms}
`, "partition")}
		var shrinks sync.Map // by the directory of a run
		var paused atomic.Bool
		h.o.Run.Binary = "unused"
		h.o.Run.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			c, err := memory.Start(ctx, on, spec)
			shrinking, _ := shrinks.Load(spec.Dir)
			return pauses{c, func() { paused.CompareAndSwap(false, shrinking == true) }}, err
		}
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			shrinks.Store(dir, on.ends.anomaly != "")
			return h.playWhole(ctx, s, dir, on)
		}
		state := &State{For: time.Hour, Seed: 1, Learned: experience{Leader: leadership{AfterCut: failover}}}
		synctest.Test(t, func(t *testing.T) {
			until(t, h, state, func(s State) bool { return len(s.Findings) > 0 && s.Findings[0].Stage > shrinkingFaults })
		})
		if paused.Load() != want {
			t.Errorf("with a failover of %v, the shrinking has paused nodes: %v", failover, paused.Load())
		}
	}
}
