package run

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster/clustertest"
	"schism/nemesis"
	"schism/run/internal/wait"
	"schism/scenario"
	"schism/systems/raftkv"
)

// If nodes exit by themselves and no majority can come back, the run ends early. The result begins
// with the cause.
func TestRun_NodesExit(t *testing.T) {
	clustertest.Parallel(t)
	s, err := scenario.Parse("exit.yaml", []byte(`
name: exit
cluster: {nodes: 3, options: {control: true}}
workload: {name: register, clients: 3, rate: 50/s, duration: 10m}
nemesis: [{at: 9m, for: 1s, partition: [leader, rest]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	o := options(t, "process")
	failed := make(chan error, 1)
	go func() { failed <- failDisks(t.Context(), o.Out, s.Nodes()) }()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	outcome, err := Run(ctx, s, o)
	if err = errors.Join(err, <-failed); err != nil {
		t.Fatal(err)
	}
	if ctx.Err() != nil {
		t.Fatal("the run went on without a majority")
	}
	result := outcome.Result
	if result.Verdict != checker.Unknown {
		t.Errorf("the run is %v", result.Verdict)
	}
	if first := result.Why[0]; !strings.Contains(first, "times: n") ||
		!strings.Contains(first, "exited unexpectedly, exit status") || !strings.Contains(first, "disk") {
		t.Errorf("the result begins with %q", first)
	}
	for _, why := range result.Why {
		if strings.Contains(why, "partition") {
			t.Errorf("a fault that was still to come is listed: %s", why)
		}
	}
}

// failDisks makes the next disk write of each node fail, as soon as the clients get answers.
func failDisks(ctx context.Context, dir string, nodes []string) error {
	for {
		if h, err := os.ReadFile(filepath.Join(dir, "history.jsonl")); err == nil && strings.Contains(string(h), `"ok"`) {
			break
		}
		if !wait.For(ctx, startPoll) {
			return ctx.Err()
		}
	}
	for _, node := range nodes {
		addr, err := controlOf(dir, node)
		if err != nil {
			return err
		}
		within := raftkv.New().Within(clustertest.Server(addr).Cluster)
		if err := within.Arm(ctx, node, nemesis.Trap{Name: "append.before-fsync", Action: nemesis.ActionError}); err != nil {
			return err
		}
	}
	return nil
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
