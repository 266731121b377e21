package run

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/disk"
	"schism/internal/testenv"
	"schism/run/internal/machine"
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
		"it hangs": {func(*memory.Cluster, string) {}, "waiting for n3 to become ready (", checker.Vacuous,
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

// restarting is a cluster in which something happens to a node when a fault starts it again.
type restarting struct {
	*memory.Cluster
	then func(c *memory.Cluster, node string)
}

func (c restarting) StartNode(ctx context.Context, node string) error {
	err := c.Cluster.StartNode(ctx, node)
	c.then(c.Cluster, node)
	return err
}

func (restarting) ChangeDisk(context.Context, string, cluster.DiskChange) (string, error) {
	return "nothing", nil
}

// A node that does not come back is a finding, unless it may be slow or have another reason.
func TestRun_CrashedAfterRestart(t *testing.T) {
	testenv.Need(t, "fuse", disk.Available()) // without it, a run refuses power losses
	exit := func(c *memory.Cluster, node string) { c.Exit(node, cluster.Exit{Status: "exit status 7"}) }
	hang := (*memory.Cluster).Hang
	refuse := (*memory.Cluster).Refuse
	slow := func(span time.Duration) func(*memory.Cluster, string) {
		return func(c *memory.Cluster, node string) {
			c.Hang(node)
			time.AfterFunc(span, func() { c.Wake(node) })
		}
	}
	const plain, early = "cluster.system=plain-memory", "nemesis=[{at: 1s, for: 1s, kill: n3}]"
	for name, c := range map[string]struct {
		then  func(*memory.Cluster, string)
		set   []string
		share float64
		want  checker.Verdict
		why   string
	}{
		"it exits after a power loss": {exit, []string{"nemesis=[{at: 1s, for: 1s, power-loss: n3}]"}, 1,
			checker.Invalid, "after power-loss n3, 2 times: n3 exited"},
		"it hangs": {hang, []string{early}, 1, checker.Invalid, "No recovery: n3 still does not serve"},
		"it hangs at the end": {hang, []string{plain, "nemesis=[{at: 2s, for: 1s, power-loss: n3}]"}, 1,
			checker.Invalid, "n3 still does not serve"},
		"all hang": {hang, []string{plain, "nemesis=[{at: 1s, restart: all}]"}, 1,
			checker.Invalid, "n1, n2, n3 still does not serve"},
		"it refuses": {refuse, []string{plain, early}, 1, checker.Invalid, "reads fail"},
		"it refuses, and may never have served": {refuse, []string{plain, early, "workload.clients=1"}, 1,
			checker.Valid, ""},
		"it is slow": {slow(100 * time.Second), []string{plain, early}, 1,
			checker.Unknown, "not become ready"},
		"it is slow on a busy machine": {slow(200 * time.Second), []string{plain, early}, 0.5,
			checker.Unknown, "not become ready"},
		"it hangs on a very busy machine": {hang, []string{plain, early}, 0.1, checker.Unknown, "very busy"},
		"another node hangs with it": {func(c *memory.Cluster, node string) { c.Hang(node); c.Hang("n2") },
			[]string{plain, early}, 1, checker.Invalid, "n2 fails too"}, // n2 itself has not recovered
		"it hangs after it has served": {func(c *memory.Cluster, node string) {
			time.AfterFunc(900*time.Millisecond, func() { c.Hang(node) })
		}, []string{plain, early}, 1, checker.Invalid, "No recovery: n3 still does not serve"},
	} {
		virtually(t, name, func(t *testing.T) {
			defer machine.Pretend(c.share)()
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return restarting{m, c.then} })
			outcome, h := mustRun(t.Context(), t, cutLeader(t, append(c.set, "cluster.nodes=3")...), o)
			if len(h.Exits) > 0 && h.End > 10*time.Second {
				t.Errorf("the run waited until %v for a node that had exited", h.End)
			}
			r := outcome.Result
			if len(r.Anomalies) > 0 {
				r.Why = append(r.Why, r.Anomalies[0].Message)
			}
			wantVerdict(t, r, c.want, c.why)
		})
	}
}

// A node that crashes while a step waits for the recovery ends that wait.
func TestRun_CrashDuringRecovery(t *testing.T) {
	virtually(t, "crash", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			return neverBack{m, func(c *memory.Cluster, node string) {
				time.AfterFunc(2*time.Second, func() { c.Exit(node, cluster.Exit{Status: "exit status 7"}) })
			}}
		})
		outcome, h := mustRun(t.Context(), t, cutLeader(t, "workload.duration=5m", "workload.stop=after-faults",
			"nemesis=[{at: 1s, sequence: [{kill: one-follower, for: 1s}, {until: recovered, within: 2m}]}]"), o)
		if h.End > 15*time.Second {
			t.Errorf("the run waited until %v for a node that had exited", h.End)
		}
		wantVerdict(t, outcome.Result, checker.Invalid, "has exited")
	})
}
