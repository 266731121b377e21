package hunt

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// changed is a cluster in memory to which something happens when a fault of links ends.
type changed struct {
	*memory.Cluster
	then func(*memory.Cluster)
}

func (c changed) SetCuts(ctx context.Context, cut []cluster.Link) error {
	if len(cut) == 0 && c.then != nil {
		c.then(c.Cluster)
	}
	return c.Cluster.SetCuts(ctx, cut)
}

// PauseNode has no effect.
func (changed) PauseNode(context.Context, string) error { return nil }

// Bypass says that the nodes go around a cut of a single link.
func (changed) Bypass(links []cluster.Link, _ time.Duration) (bool, string) {
	return len(links) == 1, "n1 talks to n2 directly"
}

// Real runs have the codes by which a hunt decides.
func TestCodes(t *testing.T) {
	const (
		text = `
name: codes
seed: 1
cluster: {runtime: process, system: memory, nodes: 3}
workload: {name: register, clients: 6, keys: 1, rate: 30/s, mix: {read: 1, write: 1}, duration: 1m, stop: after-faults}
`
		cut       = "{partition: [n1, rest], for: 1s}"
		recovered = cut + ", {until: recovered, within: 2s}"
		noLeader  = "{kill: n1, meanwhile: [{wait: 2s}, {pause: leader, for: 1s}]}"
	)
	hang := func(c *memory.Cluster) {
		c.Hang("n3")
		time.AfterFunc(3*time.Second, func() { c.Wake("n3") })
	}
	wasted := func(s *State, cause string) bool { return s.Wasted[cause].Runs == 1 }
	for name, c := range map[string]struct {
		set   []string
		steps string
		then  func(*memory.Cluster)
		want  func(*State) bool
	}{
		"no success": {set: []string{"cluster.options.defects=[leader-only]", "workload.writes-at=n3"}, steps: "{wait: 1s}",
			want: func(s *State) bool { return wasted(s, "a kind of operation did not succeed") }},
		"a fault has no effect": {steps: "{pause: n3, for: 1s}",
			want: func(s *State) bool {
				return s.Learned.InVain["pause"] == 1 && wasted(s, "the fault pause did not work")
			}},
		"a condition does not come, so not all faults strike": {steps: "{until: leader changed, within: 1s}, " + cut,
			want: func(s *State) bool { return wasted(s, "a step waited in vain") && s.Learned.Slower == 0 }},
		"a selector waits": {set: []string{"cluster.options.defects=[no-failover]"}, steps: noLeader,
			want: func(s *State) bool { return wasted(s, "the system stopped serving") }},
		"a late recovery": {set: []string{"cluster.options.defects=[leader-only]"}, steps: recovered, then: hang,
			want: func(s *State) bool { return s.Learned.Slower == 1 && wasted(s, "a step waited in vain") }},
		"a node serves no more": {set: []string{"cluster.system=plain-memory"}, steps: recovered, then: hang,
			want: func(s *State) bool { return s.Learned.Slower == 1 && wasted(s, "a kind of operation did not succeed") }},
		"a bypass": {steps: "{cut: n1->n2, for: 1s}",
			want: func(s *State) bool { return s.Bypassed == "run 1: n1 talks to n2 directly" }},
		"a crash": {steps: cut,
			then: func(c *memory.Cluster) { c.Exit("n3", cluster.Exit{Status: "exit status 2", Words: "panic: no log"}) },
			want: func(s *State) bool {
				return len(s.Findings) == 1 && slices.Equal(s.Findings[0].LastWords, []string{"panic: no log"})
			}},
	} {
		t.Run(name, func(t *testing.T) {
			in := surveyed(t, text)
			s, err := scenario.Parse("", []byte(text), append(c.set, "nemesis=[{at: 1s, sequence: ["+c.steps+"]}]")...)
			if err != nil {
				t.Fatal(err)
			}
			synctest.Test(t, func(t *testing.T) {
				h := &hunt{Space: in, o: options(t, 1)}
				h.o.Run.Binary, h.play = "unused", h.playWhole
				on := &reuse{dir: h.path("cluster")}
				on.instead = func(ctx context.Context, r cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
					started, err := memory.Start(ctx, r, spec)
					return changed{started.(*memory.Cluster), c.then}, err
				}
				defer on.end(t.Context())
				if err := h.load(t.Context(), new(State)); err != nil {
					t.Fatal(err)
				}
				one := draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "test"}}
				if _, err := h.search(t.Context(), 1, one, on); err != nil || !c.want(h.state) {
					t.Errorf("error: %v; the hunt has wasted %v and learned %+v", err, h.state.Wasted, h.state.Learned)
				}
			})
		})
	}
}

// A repetition that gives up its wait for the system counts for a finding of that kind.
func TestCodes_NoService(t *testing.T) {
	s, err := scenario.Parse("", []byte(`
name: wedged
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [wedged]}}
workload: {name: register, clients: 6, rate: 30/s, duration: 3s}
checks: [recovery]
nemesis: [{at: 1s, for: 1s, partition: [n1, rest]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{state: new(State), o: options(t, 1), jobs: newJobs(1)}
		h.o.Run.Binary, h.o.Run.Start = "unused", memory.Start
		on := &setup{ends: shortcuts{giveUp: time.Second}}
		if r, err := h.playWhole(t.Context(), s, h.runDir(1), on); err != nil || !seemsStuck(r) {
			t.Errorf("the run is %+v; error: %v", r, err)
		}
	})
}

// An old hunt has the last words of its nodes only in sentences.
func TestLoadState_OldCrash(t *testing.T) {
	const message = "Crashed node: at 1.0 s, n1 exited unexpectedly, exit status 2: panic: no log; n2 exited " +
		"unexpectedly, exit status 2: panic: no lock. Earlier: kill n1 since 0.5 s."
	crash, dir := map[string]string{"crashed-node": message}, t.TempDir()
	old := &State{Format: format, Seen: map[int]*sighting{1: {Messages: crash}},
		Findings: []*Finding{{Anomalies: []string{"lost-write", "crashed-node"}, Others: crash}}}
	if err := old.save(dir); err != nil {
		t.Fatal(err)
	}
	s, err := LoadState(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, words := range [][]string{s.Findings[0].LastWords, s.Seen[1].LastWords} {
		if strings.Join(words, ", ") != "panic: no log, panic: no lock" {
			t.Errorf("the last words are %q", words)
		}
	}
}

// A run that only guesses does not wait again for a system that its schedule has waited for in
// vain.
func TestGuess_CountsTheWaitOfTheSchedule(t *testing.T) {
	const giveUp = 20 * time.Second
	s, err := scenario.Parse("", []byte(`
name: wedged
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [wedged]}}
workload: {name: register, clients: 6, rate: 30/s, duration: 1m, stop: after-faults}
checks: [recovery]
nemesis: [{at: 1s, sequence: [{partition: [n1, rest], for: 1s}, {until: recovered, within: 20s}]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		h, began := &hunt{state: new(State), o: options(t, 1), jobs: newJobs(1)}, time.Now()
		h.o.Run.Binary, h.o.Run.Start = "unused", memory.Start
		r, err := h.playWhole(t.Context(), s, h.runDir(1), &setup{ends: shortcuts{giveUp: giveUp, guess: true}})
		if took := time.Since(began); err != nil || !seemsStuck(r) || took > giveUp+12*time.Second {
			t.Errorf("after %v, the run is %+v; error: %v", took, r, err)
		}
	})
}
