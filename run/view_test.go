package run

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster/clustertest"
	"schism/history"
	"schism/run/internal/memory"
	"schism/run/runtest"
	"schism/scenario"
	"schism/systems/raftkv"
)

// screen keeps what it receives.
type screen struct {
	io.Writer
	mu      sync.Mutex
	moments []Moment
	lines   strings.Builder
}

func (s *screen) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lines.Write(b)
	return s.Writer.Write(b)
}

func (s *screen) Show(m Moment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moments = append(s.moments, m)
}

// A viewer sees every phase of a run, its faults, rates and leaders. It gets no line per second.
func TestView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := inMemory(t)
		view := &screen{Writer: o.Progress}
		o.Progress = view
		// After the kill the run has to wait for a leader, so that its end takes time.
		mustRun(t.Context(), t, cutLeader(t,
			"nemesis=[{at: 1s, for: 1s, partition: [leader, rest]}, {at: 2500ms, for: 500ms, kill: all}]"), o)
		var phases []Phase
		var faults, leaders []string
		rates := false
		for _, m := range view.moments {
			if m.Scenario != "cut-leader" || m.Length != 3*time.Second {
				t.Fatalf("shown: %+v", m)
			}
			if m.Phase != Checking { // it takes no virtual time
				phases = append(phases, m.Phase)
			}
			faults, leaders = append(faults, strings.Join(m.Faults, ", ")), append(leaders, m.Leaders)
			rates = rates || m.Rates.OK > 0 && m.Rates.P50 == memory.Latency && m.Rates.P99 == memory.Latency
		}
		if phases = slices.Compact(phases); !slices.Equal(phases, []Phase{Starting, Running, Reading}) {
			t.Errorf("the phases were %q", phases)
		}
		want := []string{"", "partition n1 | n2 n3 n4 n5", "", "kill n1 n2 n3 n4 n5", ""}
		if faults = slices.Compact(faults); !slices.Equal(faults, want) {
			t.Errorf("the faults were %q, want %q", faults, want)
		}
		if !rates || !slices.Contains(leaders, "n1 t1") || !slices.Contains(leaders, "n1 t1, n2 t2") {
			t.Errorf("rates were shown: %v; the leaders were %q", rates, slices.Compact(leaders))
		}
		if text := view.lines.String(); strings.Contains(text, "p99") || !strings.Contains(text, "links silent") {
			t.Errorf("a viewer got these lines:\n%s", text)
		}
	})
}

// A fault that did not strike is never shown as active.
func TestView_FaultWithoutEffect(t *testing.T) {
	var s viewState
	for _, f := range []history.Fault{
		{ID: 1, Phase: history.FaultStart, Text: "kill: leader"},
		{ID: 1, Phase: history.FaultProof},
		{ID: 2, Phase: history.FaultStart, What: "n2"},
		{ID: 2, Phase: history.FaultActive},
	} {
		s.addFault(history.Event{Process: history.Nemesis, F: "kill", Value: history.Encode(f)})
	}
	if on := s.now().Faults; len(on) != 1 || on[0] != "kill n2" {
		t.Errorf("shown: %q", on)
	}
}

// A kept cluster continues to serve after its run, without a fault. It is gone once it is closed.
func TestKeep(t *testing.T) {
	runtest.OnEachRuntime(t, func(t *testing.T, runtime string) {
		nodes := map[string]int{"process": 3, "docker": 1}[runtime] // each container takes seconds
		s, err := scenario.Parse("x.yaml", []byte("name: x\nworkload: {duration: 1s, rate: 50/s}\n"),
			fmt.Sprint("cluster.nodes=", nodes))
		if err != nil {
			t.Fatal(err)
		}
		o := options(t, runtime)
		o.Keep = true
		outcome, err := Run(t.Context(), s, o)
		if err != nil {
			t.Fatal(err)
		}
		k := outcome.Kept
		if k == nil || len(k.Nodes) != nodes || k.Run == "" ||
			k.Alone != (runtime == "docker") || k.Nodes[0].Hint == "" {
			t.Fatalf("kept: %+v", k)
		}
		target := raftkv.New()
		for _, n := range k.Nodes {
			if _, err := target.Status(t.Context(), clustertest.Server(n.Address)); err != nil {
				t.Errorf("%s of the kept cluster does not answer: %v", n.Name, err)
			}
		}
		if err := k.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		if _, err := target.Status(t.Context(), clustertest.Server(k.Nodes[0].Address)); err == nil {
			t.Error("the cluster still answers after Close")
		}
	})
}
