package hunt

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster/process"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
)

// The first run shows how the system fails over, and later runs use that. An election of the store
// in memory takes 300 ms.
func TestHunt_TimesFailovers(t *testing.T) {
	for name, c := range map[string]struct {
		system, defects string
		failsOver       bool
	}{
		"it says who leads":      {"memory", "", true},
		"followers forward":      {"plain-memory", "", true},
		"only the leader serves": {"plain-memory", "leader-only", true},
		"no failover":            {"plain-memory", "no-failover", false},
	} {
		t.Run(name, func(t *testing.T) {
			in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Text: fmt.Appendf(nil, `
name: store
cluster: {runtime: process, system: %s, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {write: 1}, clients: 3, rate: 40/s}
`, c.system, c.defects),
				Without: allBut("kill")})
			if err != nil {
				t.Fatal(err)
			}
			h, state := &hunt{Space: in, o: options(t, 1)}, &State{For: time.Minute, Seed: 1}
			h.play, h.o.Run.Binary, h.o.Run.Start = h.playWhole, "unused", memory.Start
			synctest.Test(t, func(t *testing.T) { until(t, h, state, func(s State) bool { return s.Learned.Leader.Known }) })
			got := state.Learned.Leader
			timed := 300*time.Millisecond <= got.Failover && got.Failover < 600*time.Millisecond
			if !got.Leads || timed != c.failsOver || got.Forwards != (c.defects == "") || len(state.Findings) > 0 {
				t.Fatalf("the hunt has learned %+v from %s", got, state.Counts())
			}
			var later string
			for n := range 10 {
				s, err := h.choose(t.Context(), 2+n)
				if err != nil || s.Recipe.Name == draw.Failovers {
					t.Fatalf("run %d times failovers again, or has the error %v", 2+n, err)
				}
				s.Nemesis.Each(func(step *nemesis.Step) { later += step.String() + "\n" })
			}
			if !strings.Contains(later, "kill: leader") || strings.Contains(later, "leader changed") != c.failsOver {
				t.Errorf("later runs have the steps\n%s", later)
			}
		})
	}
}

// A lease of 30 s outlasts the kill, but not the cut. Either run can end first.
func TestLeadership_SlowFailover(t *testing.T) {
	const lease = 30 * time.Second
	struck := true
	run := func(fault string, lasts time.Duration, writes ...history.Operation) *history.History {
		return &history.History{Faults: []history.FaultLife{{F: fault, End: lasts, Bit: &struck}}, Operations: writes}
	}
	write := func(at time.Duration) history.Operation {
		return history.Operation{F: history.Write, Outcome: history.OK, CallTime: at, ReturnTime: at}
	}
	kill, cut := run("kill", draw.LongestFailover), run("partition", lease, write(lease))
	for name, c := range map[string]struct {
		first, second *history.History
		want          time.Duration
	}{
		"kill first":                {kill, cut, lease},
		"cut first":                 {cut, kill, lease},
		"no failover":               {kill, run("partition", time.Minute), 0},
		"the cut missed the leader": {kill, run("partition", time.Second, write(time.Second)), 0},
	} {
		var l leadership
		l.learn(c.first, false)
		if said := l.learn(c.second, false); !l.Known || !l.Leads || l.Failover != c.want {
			t.Errorf("%s: %+v, want the failover %v: %s", name, l, c.want, said)
		}
	}
}
