package run

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/internal/memory"
	"schism/scenario"
)

// If nodes exit by themselves and no majority can come back, the run ends early. The result begins
// with the cause.
func TestRun_NodesExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(c *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			for i, node := range []string{"n1", "n2", "n3"} { // the third one is too many
				time.AfterFunc(time.Duration(i+1)*time.Second, func() {
					c.Exit(node, cluster.Exit{Status: "exit status 1", Words: "the disk failed"})
				})
			}
			return c
		})
		outcome, h := mustRun(t.Context(), t, cutLeader(t, "workload.duration=20s", "nemesis.0.at=18s"), o)
		const poll = 250 * time.Millisecond // so often a run counts its nodes
		if len(h.Exits) != 3 || h.Halted == nil || h.Halted.At() != h.Exits[2].At.Truncate(poll)+poll {
			t.Fatalf("the exits were %+v, and the run was ended by %+v", h.Exits, h.Halted)
		}
		result := outcome.Result
		if result.Verdict != checker.Unknown {
			t.Fatalf("the run is %v", result.Verdict)
		}
		if first := result.Why[0]; !strings.Contains(first, "3 times: n") ||
			!strings.Contains(first, "exited unexpectedly, exit status 1: the disk failed") {
			t.Errorf("the result begins with %q", first)
		}
		for _, why := range result.Why {
			if strings.Contains(why, "partition") {
				t.Errorf("a fault that was still to come is listed: %s", why)
			}
		}
	})
}

// A run does not wait for a write from nodes that have crashed at their restart. It can also stop
// at the first crash.
func TestRun_CrashAtRestart(t *testing.T) {
	for name, c := range map[string]struct {
		nodes, expect string
		stop          bool
		why           string // the run ends early
	}{
		"all":         {"all", "{}", false, "too many nodes are down"},
		"one":         {"n3", "{}", false, ""},
		"one, stop":   {"n3", "{}", true, "--stop-on-anomaly"},
		"it may exit": {"n3", "{exits: [n3]}", true, ""},
		"its error":   {"n3", "{exits: [/lease lost/]}", true, ""},
		"other error": {"n3", "{exits: [/disk lost/]}", true, "--stop-on-anomaly"},
		"allowed":     {"n3", "{allow: [crashed-node]}", true, ""},
	} {
		virtually(t, name, func(t *testing.T) {
			o := inMemory(t)
			o.StopOnAnomaly = c.stop
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				return restarting{m, func(m *memory.Cluster, node string) {
					m.Exit(node, cluster.Exit{Status: "exit status 7", Words: "fatal: lease lost"})
				}}
			})
			_, h := mustRun(t.Context(), t, cutLeader(t, "workload.duration=1m", "workload.stop=after-faults",
				"expect="+c.expect, "nemesis=[{at: 1s, sequence: [{until: written, within: 20s}, {kill: "+c.nodes+
					", for: 1s}, {until: written, within: 20s}, {wait: 3s}, {restart: n1}]}]"), o)
			if (h.Halted == nil) != (c.why == "") ||
				h.Halted != nil && (!strings.Contains(h.Halted.Error, c.why) || h.Halted.At() > 4*time.Second) {
				t.Errorf("the run was ended by %+v", h.Halted)
			}
		})
	}
}

func TestSchedule_StartsNodes(t *testing.T) {
	for _, tc := range []struct {
		fault string
		now   time.Duration
		want  bool
	}{
		{"kill: n1", time.Second, true},
		{"kill: n1", 10 * time.Second, true},
		{"kill: n1", 20 * time.Second, false},
		{"rolling-restart: all", time.Second, true},
		{"kill: leader", time.Second, false}, // there will be no leader
		{"pause: n1", time.Second, false},
		{"partition: [n1, rest]", 12 * time.Second, false},
	} {
		s, err := scenario.Parse("x.yaml", []byte("name: x\nworkload: {duration: 30s}\nnemesis: [{at: 10s, for: 5s, "+
			tc.fault+"}]\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Nemesis.StartsNodes(1, s.Workload.Duration, tc.now); got != tc.want {
			t.Errorf("%s at %v: %v", tc.fault, tc.now, got)
		}
	}
}
