package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster/process"
	"schism/history"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
	"schism/workload"
)

func inMemory(t *testing.T, text string, kinds ...string) *hunt {
	t.Helper()
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Without: allBut(kinds...),
		Text: []byte("name: store\ncluster: {runtime: process, system: memory, nodes: 3}\n" + text)})
	if err != nil {
		t.Fatal(err)
	}
	h := &hunt{Space: in, o: options(t, 1)}
	h.play, h.o.Run.Binary, h.o.Run.Start = h.playWhole, "unused", memory.Start
	return h
}

// Within a minute, a hunt knows the times of its system, and has struck with each plain fault.
func TestOpening(t *testing.T) {
	h := inMemory(t, "workload: {name: register, clients: 3, watchers: false}", "kill", "partition", "pause", "load")
	state := &State{For: time.Minute, Seed: 1}
	synctest.Test(t, func(t *testing.T) {
		until(t, h, state, func(s State) bool { return s.Verdicts["valid"] == 6 })
	})
	near := func(got, want time.Duration) bool { return want <= got && got < 2*want }
	const election, capacity = 300 * time.Millisecond, 3 * float64(time.Second/memory.Latency)
	if l := state.Learned; !near(l.Leader.Failover, election) || !near(l.Leader.AfterCut, election) ||
		l.Pace.Recovery == 0 || l.Pace.Recovery > 4*time.Second ||
		!near(l.Pace.Latency, memory.Latency) || l.Pace.Capacity < capacity/2 || l.Pace.Capacity > capacity {
		t.Errorf("the hunt has learned %+v and %+v", l.Leader, l.Pace)
	}
	for recipe, want := range map[string]int{draw.Failovers: 2, draw.FullSpeed: 1, "plain-faults": 3} {
		if a := state.Recipes[recipe]; a == nil || a.Runs != want || len(state.Verdicts) > 1 {
			t.Errorf("%s has the account %+v, want %d runs; the hunt has %s", recipe, a, want, state.Counts())
		}
	}
}

// Each workload has one run at full speed, and never two at a time. Other jobs go on meanwhile.
func TestOpening_EachWorkload(t *testing.T) {
	h := inMemory(t, "", "kill", "load")
	h.o.Jobs = 3
	var mu sync.Mutex
	var workloads []string
	bursting, others := 0, 0
	h.play = func(_ context.Context, s *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
		count := func(by int) {
			mu.Lock()
			defer mu.Unlock()
			if draw.LastRecipe(s.Nemesis) != draw.FullSpeed {
				others++
			} else if bursting += by; bursting > 1 {
				t.Error("two runs are at full speed")
			} else if by > 0 {
				workloads = append(workloads, s.Workload.Name)
			}
		}
		count(+1)
		defer count(-1)
		time.Sleep(time.Second)
		return &checker.Result{Verdict: checker.Valid}, nil
	}
	synctest.Test(t, func(t *testing.T) {
		if err := h.run(t.Context(), &State{For: 20 * time.Second, Seed: 1}); err != nil {
			t.Fatal(err)
		}
	})
	supported := slices.DeleteFunc(slices.Sorted(slices.Values(workload.Names())), func(name string) bool {
		_, err := h.Parse("workload.name=" + name)
		return err != nil
	})
	if !slices.Equal(slices.Sorted(slices.Values(workloads)), supported) || workloads[0] != "register" || others < 20 {
		t.Errorf("the workloads at full speed are %v, want %v; beside %d other runs", workloads, supported, others/2)
	}
}

// If no write ever succeeds, a run ends within seconds, and the next one has a longer time-out.
func TestHunt_HopelessRun(t *testing.T) {
	h := inMemory(t, "workload: {name: register, clients: 3, mix: {write: 1}}", "kill")
	h.state, h.jobs = &State{Seed: 1, Verdicts: make(map[string]int)}, newJobs(1)
	h.running, h.state.Learned.Pace = make(map[int]string), pace{Latency: time.Microsecond, FirstWrite: time.Second}
	synctest.Test(t, func(t *testing.T) {
		one, err := h.choose(t.Context(), 1)
		if err != nil {
			t.Fatal(err)
		}
		one.Workload.Timeout = memory.Latency / 2
		on, began := &reuse{dir: h.path("cluster"), instead: memory.Start}, time.Now()
		defer on.end(t.Context())
		r, err := h.search(t.Context(), 1, one, on)
		if err != nil || r.Verdict != checker.Vacuous || time.Since(began) > 15*time.Second {
			t.Fatalf("after %v: %+v, %v", time.Since(began), r, err)
		}
		if l := h.state.Learned; l.Ease != 1 || l.Pace.Latency < one.Workload.Timeout/2 {
			t.Errorf("the ease is %d, and the latency %v", l.Ease, l.Pace.Latency)
		}
	})
}

// The slower a system is, the longer are the time-outs of its clients, and the lower is their rate.
func TestPace(t *testing.T) {
	for latency, want := range map[time.Duration]string{
		time.Millisecond: "500ms 400/s", 400 * time.Millisecond: "3.2s 100/s",
	} {
		h := &hunt{Space: few(t, "name: store", "kill"), o: options(t, 1), state: &State{Seed: 1}}
		past := &history.History{End: time.Minute, Faults: []history.FaultLife{{Start: time.Second, End: 2 * time.Second}}}
		for at := time.Duration(0); at < 2*time.Second; at += latency / 10 {
			past.Operations = append(past.Operations,
				history.Operation{F: history.Write, Outcome: history.OK, CallTime: at, ReturnTime: at + latency})
		}
		h.state.Learned.Pace.learnLatency(past)
		said := h.state.Learned.Pace.learnCapacity(past)
		shortest, highest := time.Hour, workload.Rate(0)
		for n := 1; n <= 20; n++ {
			if one, err := h.choose(t.Context(), n); err != nil {
				t.Fatal(err)
			} else if one.Recipe.Scope == draw.Quick {
				shortest, highest = min(shortest, one.Workload.Timeout), max(highest, one.Workload.Rate)
			}
		}
		if got := fmt.Sprint(shortest, highest); got != want || !strings.Contains(said, "a write takes "+latency.String()) {
			t.Errorf("the shortest time-out and the highest rate are %s, want %s; the hunt says: %s", got, want, said)
		}
	}
}

// If operations queue at full speed, no later run sends more than a part of what was served then.
func TestPace_Saturated(t *testing.T) {
	h := &hunt{Space: few(t, "name: store", "kill"), o: options(t, 1), state: &State{Seed: 1}}
	past := &history.History{End: time.Minute, Faults: []history.FaultLife{{Start: time.Second, End: 2 * time.Second}}}
	write := func(at, took time.Duration) {
		past.Operations = append(past.Operations,
			history.Operation{F: history.Write, Outcome: history.OK, CallTime: at, ReturnTime: at + took})
	}
	const each = 50 * time.Millisecond
	write(0, each)
	for took := each; took <= time.Second; took += each {
		write(time.Second, took)
	}
	h.state.Learned.Pace.learnLatency(past)
	h.state.Learned.Pace.learnCapacity(past)
	for n := 1; n <= 20; n++ {
		if one, err := h.choose(t.Context(), n); err != nil {
			t.Fatal(err)
		} else if one.Recipe.Scope == draw.Quick && one.Workload.Rate != 5 {
			t.Errorf("run %d has the rate %v, after %+v", n, one.Workload.Rate, h.state.Learned.Pace)
		}
	}
}

// A workload that fails by itself would end the first turns of the recipes before their faults.
func TestOpening_FailingWorkload(t *testing.T) {
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Text: []byte("name: store")})
	if err != nil {
		t.Fatal(err)
	}
	h, lists := &hunt{Space: in, o: options(t, 1), state: &State{Seed: 1}}, 0
	h.state.Learned.Leader.Known = true
	for n := 1; n <= 30; n++ {
		one, err := h.choose(t.Context(), n)
		if err != nil {
			t.Fatal(err)
		}
		clear(h.openings)
		if strings.HasSuffix(one.Workload.Name, "append") {
			lists++
			h.learn(one.Scenario, &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "G2"}}}, 0)
		}
	}
	if lists != 2 {
		t.Errorf("%d runs have lists, want only those at full speed; failing: %v", lists, h.state.Learned.Failing)
	}
}

// A known stale read does not cost a run its later faults. A new one ends it.
func TestHunt_GoesOnAfterKnownAnomaly(t *testing.T) {
	h := inMemory(t, "workload: {name: register, clients: 6, rate: 50/s, timeout: 300ms}", "partition", "kill")
	s, err := h.Parse("cluster.options.defects=[stale-reads]",
		"nemesis=[{at: 1s, sequence: [{partition: [leader, rest], for: 20s}, {kill: one, for: 1s}]}]")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		if err := h.load(t.Context(), new(State)); err != nil {
			t.Fatal(err)
		}
		for n, faults := range []int{1, 2} {
			on := &reuse{dir: h.path("cluster"), instead: h.o.Run.Start}
			_, err := h.search(t.Context(), n+1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "own"}}, on)
			if err = errors.Join(err, on.end(t.Context())); err != nil {
				t.Fatal(err)
			}
			struck, seen := h.historyOf(n+1).Struck(), h.state.Seen[n+1]
			if len(struck) != faults || seen == nil || seen.Took > 10*time.Second || len(h.state.Findings) != 1 {
				t.Errorf("run %d had %d faults, and has shown %+v", n+1, len(struck), seen)
			}
		}
	})
}
