package causes

import (
	"strings"
	"testing"
)

func TestExplains(t *testing.T) {
	for _, c := range []struct {
		known, needs, anomaly, has string
		want                       bool
	}{
		{"stale-read", "kill", "G-single", "kill delay", true},
		{"stale-read", "kill", "G-single", "partition", false},
		{"stale-read", "kill", "G-single", "", false},
		{"stale-read", "kill", "lost-write", "kill", false},
		{"G1a", "workload.aborts", "dirty-read", "partition workload.aborts", true},
		{"G-single", "", "stale-read", "partition", false},
		{"G1a", "workload.aborts", "dirty-read", "partition", false},
		{"duplicate-apply", "partition workload.retry", "duplicate-apply", "kill workload.retry", true},
		{"duplicate-apply", "partition workload.retry", "duplicate-apply", "partition", false},
		{"duplicate-apply", "cluster.options.reads workload.retry", "duplicate-apply", "workload.retry", true},
		{"stale-read", "partition cluster.options.reads", "stale-read", "kill cluster.options.reads", false},
	} {
		own := []string{c.known}
		f := &Finding{Anomalies: own, Shows: own, Needs: strings.Fields(c.needs), Stage: 1}
		if f.Explains(c.anomaly, nil, strings.Fields(c.has)) != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

// A power loss also shows what a kill shows. That does not make them one cause.
func TestSame(t *testing.T) {
	stale := []string{"stale-read"}
	known := Finding{Anomalies: stale, Shows: stale, Needs: []string{"kill"}, Stage: 1}
	f := Finding{Anomalies: []string{"lost-write"}, Shows: []string{"lost-write", "stale-read"}}
	both := Findings{All: []Finding{known, f}}
	if both.Same(1, Effects("kill")) != 0 {
		t.Error("two anomalies of one kill are two findings")
	}
	if both.Same(1, Effects("power-loss")) >= 0 {
		t.Error("a finding that needs a power loss is part of one that needs a kill")
	}
}
