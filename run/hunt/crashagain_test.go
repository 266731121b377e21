package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/process"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// startCrashing starts a cluster whose followers both crash before any fault.
func startCrashing(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
	c, err := memory.Start(ctx, on, spec)
	if err == nil {
		time.AfterFunc(500*time.Millisecond, func() {
			for i, node := range []string{"n2", "n3"} {
				c.(*memory.Cluster).Exit(node, cluster.Exit{Status: "exit status 2", Words: fmt.Sprint("panic: no peer ", i)})
			}
		})
	}
	return c, err
}

// A crash in every run hides neither the failover nor a loss, and the loss gets its control.
func TestHunt_GoesOnAfterFrequentCrash(t *testing.T) {
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Without: allBut("kill"), Text: []byte(`
name: store
cluster: {runtime: process, system: memory, nodes: 3, options: {defects: [lost-writes]}}
workload: {name: register, mix: {read: 1, write: 1}, clients: 3, rate: 20/s}
`)})
	if err != nil {
		t.Fatal(err)
	}
	h, state := &hunt{Space: in, o: options(t, 2)}, &State{For: 5 * time.Minute, Seed: 1}
	h.play, h.o.Run.Binary, h.o.Run.Start = h.playWhole, "unused", startCrashing
	controlled := func(f *Finding) bool { return f.Control != "" }
	synctest.Test(t, func(t *testing.T) {
		until(t, h, state, func(s State) bool {
			return s.Learned.Leader.Failover > 0 && slices.ContainsFunc(s.Findings, controlled)
		})
	})
	crash, loss := state.Findings[0], state.Findings[slices.IndexFunc(state.Findings, controlled)]
	if crash.Anomalies[0] != checker.CrashedNode || crash.Again == 0 || !slices.Equal(loss.Needs, []string{"kill"}) {
		t.Fatalf("the findings are %v, and %d runs went on after the crash", described(state), crash.Again)
	}
	for f, want := range map[*Finding][]string{crash: nil, loss: {"/panic: no peer/"}} {
		s, err := scenario.Load(h.findings().file(f))
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(s.Expect.Exits, want) || s.Cluster.Supervise != (want != nil) {
			t.Errorf("%s allows %q with supervise %v, want %q", f.Name, s.Expect.Exits, s.Cluster.Supervise, want)
		}
	}
}

// A system that crashes at each start has nothing more to show. One that has started may have.
func TestHunt_NeverStarts(t *testing.T) {
	for good, early := range map[int32]bool{0: true, 1: false} {
		h := &hunt{o: options(t, 1), Space: few(t, `
name: store
cluster: {runtime: process, system: memory, nodes: 3}
workload: {name: register, mix: {read: 1, write: 1}, clients: 3, rate: 20/s}
`, "kill")}
		var starts atomic.Int32
		h.play, h.o.Run.Binary = h.playWhole, "unused"
		h.o.Run.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			if starts.Add(1) <= good {
				return memory.Start(ctx, on, spec)
			}
			time.Sleep(2 * time.Second)
			spec.Report(cluster.Exit{Status: "exit status 2", Words: "panic: no peer"}.Incident("n2"))
			return nil, errors.New("n2 exited during startup")
		}
		state := &State{For: 5 * time.Minute, Seed: 1}
		synctest.Test(t, func(t *testing.T) {
			if err := h.run(t.Context(), state); err != nil {
				t.Fatal(err)
			}
		})
		if len(state.Findings) != 1 || !state.Findings[0].Examined || state.Spent < state.For != early {
			t.Errorf("after %d good starts, the hunt took %v and found %v", good, state.Spent, described(state))
		}
	}
}

func TestAllowedErrors(t *testing.T) {
	const named, vague = "panic: no peer", "panic: runtime error: index out of range"
	for name, c := range map[string]struct {
		words   string
		faults  []string // of each run
		others  int      // runs without the crash
		allowed bool
	}{
		"no fault":      {named, []string{"", "", ""}, 0, true},
		"any fault":     {named, []string{"kill", "pause", "kill"}, 27, true},
		"one fault":     {named, []string{"kill", "kill", "kill"}, 0, false},
		"too few runs":  {named, []string{"", ""}, 0, false},
		"rare":          {named, []string{"", "", ""}, 28, false},
		"a vague error": {vague, []string{"", "", ""}, 0, false},
	} {
		f := &Finding{Anomalies: []string{checker.CrashedNode}, LastWords: []string{c.words}}
		s := &State{Findings: []*Finding{f}, Verdicts: map[string]int{"invalid": len(c.faults), "valid": c.others}}
		for n, fault := range c.faults {
			s.saw(n, &sighting{Has: strings.Fields(fault)})
			f.Runs = append(f.Runs, n)
		}
		if f.Has = s.Seen[0].Has; (s.allowedErrors(f) != nil) != c.allowed {
			t.Errorf("%s: runs allow %q", name, s.allowedErrors(f))
		}
	}
}

// A scenario says with which errors its system exits on purpose.
func TestHunt_KeepsExpectedExits(t *testing.T) {
	in := few(t, "name: store\nexpect: {exits: [n1, /lease lost/], allow: [stale-read]}", "kill")
	one, err := (&hunt{Space: in, o: options(t, 1), state: new(State)}).choose(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(one.Expect.Exits, []string{"/lease lost/"}) || len(one.Expect.Allow) > 0 {
		t.Errorf("a run expects %+v", one.Expect)
	}
}
