package run

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/internal/memory"
)

// neverBack is a cluster in which a node does not come back after a kill.
type neverBack struct {
	*memory.Cluster
	instead func(c *memory.Cluster, node string)
}

func (c neverBack) StartNode(ctx context.Context, node string) error {
	c.Hang(node)
	c.instead(c.Cluster, node)
	return c.Cluster.StartNode(ctx, node)
}

// A run waits for a node only while it can come back, and until it is interrupted.
func TestRun_NodeNeverBack(t *testing.T) {
	exit := func(c *memory.Cluster, node string) {
		time.AfterFunc(2*time.Second, func() { c.Exit(node, cluster.Exit{Status: "exit status 7"}) })
	}
	for name, c := range map[string]struct {
		instead   func(*memory.Cluster, string)
		interrupt string // at this line
		want      checker.Verdict
		why       string
		end       time.Duration
	}{
		"it exits": {exit, "no such line", checker.Invalid,
			"n3: it has exited, and nothing starts it again", 6 * time.Second},
		"it hangs": {func(*memory.Cluster, string) {}, "waiting until all nodes have recovered", checker.Vacuous,
			"during the last reads", 9 * time.Second},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, "cluster.system=plain-memory", "workload.duration=4s", "nemesis=[{at: 1s, restart: n3}]")
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			o := inMemory(t)
			o.Progress = when{t: t, text: c.interrupt, do: interrupt}
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return neverBack{m, c.instead} })
			outcome, h := mustRun(ctx, t, s, o)
			if h.End.Truncate(time.Second) != c.end {
				t.Errorf("the run ended after %v, want %v", h.End, c.end)
			}
			if log, err := os.ReadFile(outcome.Dir.Log()); err != nil || !strings.Contains(string(log), "n3: ") {
				t.Errorf("the log does not name the node: %s, %v", log, err)
			}
			wantVerdict(t, outcome.Result, c.want, c.why)
		})
	}
}
