package hunt

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/internal/wait"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// A run proves that its system is stuck, unless a finding has its faults and its error.
func TestStuckAgain(t *testing.T) {
	const text = `
name: wedged
seed: 1
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [wedged]}}
workload: {name: register, clients: 3, rate: 10/s, duration: 1m, stop: after-faults}
checks: [recovery]
`
	const cut, kill = "{partition: [n1, rest], for: 1s}", "{kill: n1, for: 1s}"
	const once = 4500 * time.Millisecond // the node logs a single line, after the fault
	in := surveyed(t, text)
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 1)}
		h.o.Run.Binary, h.play = "unused", h.playWhole
		if err := h.load(t.Context(), new(State)); err != nil {
			t.Fatal(err)
		}
		for n, c := range []struct {
			fault, logs string
			stops       time.Duration // the error
			again       bool
		}{
			{cut, "ERROR no marker", time.Hour, false},
			{cut, "ERROR no marker", time.Hour, true},
			{cut, "ERROR no marker", 3 * time.Second, false},
			{cut, "WARN peer is gone", 3 * time.Second, true}, // both are silent after their faults
			{cut, "ERROR wrong identity", time.Hour, false},
			{kill, "ERROR no marker", time.Hour, false},
			{cut, "ERROR torn journal", once, false},
			{cut, "ERROR torn journal", once, true},
			{cut, "ERROR empty index", once, false},
		} {
			s, err := scenario.Parse("", []byte(text),
				"nemesis=[{at: 1s, sequence: [{until: written, within: 30s}, "+c.fault+", {until: written, within: 10s}]}]")
			if err != nil {
				t.Fatal(err)
			}
			logging, stop := context.WithTimeout(t.Context(), c.stops)
			on := &reuse{dir: h.path("cluster")}
			on.instead = func(ctx context.Context, r cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				every := time.Second
				if c.stops == once {
					every = once - time.Millisecond
				}
				log, err := spec.OpenLog("n2")
				if err != nil {
					return nil, err
				}
				go keepLogging(logging, log, c.logs, every)
				return memory.Start(ctx, r, spec)
			}
			began := time.Now()
			r, err := h.search(t.Context(), n+1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "test"}}, on)
			stop()
			proved := r != nil && proofOf(r, checker.NoRecovery) != nil
			if err != nil || proved == c.again || c.again && time.Since(began) > 30*time.Second {
				t.Errorf("%+v: after %v, the result is %+v; error: %v", c, time.Since(began), r, err)
			}
			if err := on.end(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		if s := h.state; s.Findings[0].Again != 1 || s.Counts() != "6 invalid, 3 "+stuckAgain || len(s.Wasted) > 0 {
			t.Errorf("the hunt has %s, and the findings %v", s.Counts(), described(s))
		}
		last := h.state.Findings[len(h.state.Findings)-1]
		if status := h.state.Status(last); !strings.Contains(status, `the logs say "ERROR empty index".`) {
			t.Errorf("the status lacks the error: %s", status)
		}
	})
}

// keepLogging repeats a line until ctx ends.
func keepLogging(ctx context.Context, log io.WriteCloser, line string, every time.Duration) {
	defer log.Close()
	for wait.For(ctx, every) {
		fmt.Fprintln(log, line)
	}
}
