package hunt

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// The end of a hunt's time cuts all runs short, except for one whose system seems stuck.
func TestOvertime(t *testing.T) {
	const text = `
name: store
seed: 1
cluster: {runtime: process, system: memory, nodes: 3}
workload: {name: register, clients: 3, rate: 10/s, duration: 1h, stop: after-faults}
timeouts: {failover: 1s, slowest: 20s}
checks: [liveness, recovery]
`
	const faults = `nemesis=[{at: 1s, sequence: [{partition: [n1, rest], for: 1s}, {until: recovered, within: 1m},
		{kill: n3, for: 30m}]}]`
	const untilWritten = `nemesis=[{at: 1s, sequence: [{partition: [n1, rest], meanwhile: [{wait: 1s},
		{until: written, within: 2m}]}, {kill: n3, for: 30m}]}]`
	const limit = 20 * time.Second
	for name, c := range map[string]struct {
		defect, faults  string
		interrupt, most time.Duration
		found           bool
	}{
		"stuck":       {"wedged", faults, time.Hour, limit + longestOvertime, true},
		"outage":      {"wedged", untilWritten, time.Hour, 70 * time.Second, true},
		"healthy":     {"", faults, time.Hour, limit + 5*time.Second, false},
		"no outage":   {"", untilWritten, time.Hour, limit + 5*time.Second, false},
		"slow":        {"deposed-loads", faults, time.Hour, time.Minute, false},
		"interrupted": {"wedged", faults, limit + 5*time.Second, limit + 25*time.Second, false},
	} {
		in := surveyed(t, text)
		synctest.Test(t, func(t *testing.T) {
			s, err := scenario.Parse("", []byte(text), c.faults, "cluster.options.defects=["+c.defect+"]")
			if err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			h := &hunt{Space: in, o: options(t, 1), interrupted: func() bool { return time.Since(began) > c.interrupt }}
			h.o.Run.Binary, h.play = "unused", h.playWhole
			if err := h.load(t.Context(), new(State)); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			on := &reuse{dir: h.path("cluster"), instead: memory.Start}
			_, err = h.search(ctx, 1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "test"}}, on)
			if took := time.Since(began); err != nil || len(h.state.Findings) > 0 != c.found || took > c.most {
				t.Errorf("%s: after %v, the findings are %v; error: %v", name, took, described(h.state), err)
			}
			if err := on.end(t.Context()); err != nil {
				t.Fatal(err)
			}
		})
	}
}

// A run that has only just begun to wait when the hunt ends is not worth reading.
func TestSearch_EndsInRecoveryCheck(t *testing.T) {
	const text = `
name: store
seed: 1
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [wedged]}}
workload: {name: register, clients: 3, rate: 10/s, duration: 3s}
nemesis: [{at: 1s, for: 1s, partition: [n1, rest]}]
checks: [recovery]
`
	for limit, undecided := range map[time.Duration]int{7 * time.Second: 0, 40 * time.Second: 1} {
		in := surveyed(t, text)
		synctest.Test(t, func(t *testing.T) {
			s, err := scenario.Parse("", []byte(text))
			h := &hunt{Space: in, o: options(t, 1)}
			h.o.Run.Binary, h.play = "unused", h.playWhole
			if err := errors.Join(err, h.load(t.Context(), new(State))); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(limit, cancel)
			on := &reuse{dir: h.path("cluster"), instead: memory.Start}
			_, err = h.search(ctx, 1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "test"}}, on)
			if err = errors.Join(err, on.end(t.Context())); err != nil || len(h.state.Undecided) != undecided {
				t.Errorf("after %v, the undecided runs are %v; error: %v", limit, h.state.Undecided, err)
			}
		})
	}
}
