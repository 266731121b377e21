package run

import (
	"context"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/run/internal/memory"
)

// While n3 is killed, nodes exit as those do that have lost their lease.
func TestRun_Supervise(t *testing.T) {
	const supervise, allow = "cluster.supervise=true", "expect.allow=[crashed-node]"
	for name, c := range map[string]struct {
		set    []string
		exit   []string
		want   checker.Verdict
		struck int
	}{
		"without it, the schedule ends": {[]string{allow}, []string{"n2"}, checker.Vacuous, 1},
		"the schedule goes on":          {[]string{allow, supervise}, []string{"n2"}, checker.Valid, 2},
		"no node is left":               {[]string{allow, supervise}, []string{"n1", "n2"}, checker.Valid, 2},
		"it excuses no exit":            {[]string{supervise}, []string{"n2"}, checker.Invalid, 2},
		"a killed node stays down":      {[]string{allow, supervise}, []string{"n3"}, checker.Valid, 2},
	} {
		virtually(t, name, func(t *testing.T) {
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				time.AfterFunc(1700*time.Millisecond, func() {
					for _, node := range c.exit {
						m.Exit(node, cluster.Exit{Status: "exit status 1", Words: "the lease has expired"})
					}
				})
				return m
			})
			s := cutLeader(t, append(c.set, "cluster.nodes=3", "workload.duration=30s", "workload.stop=after-faults",
				`nemesis=[{at: 1s, sequence: [{kill: n3, for: 3s}, {until: recovered, within: 5s},
					{partition: [n1, rest], for: 1s}, {until: recovered, within: 5s}]}]`)...)
			outcome, h := mustRun(t.Context(), t, s, o)
			wantVerdict(t, outcome.Result, c.want, "")
			struck := h.Struck()
			if len(struck) != c.struck {
				t.Fatalf("%d faults have struck, want %d", len(struck), c.struck)
			}
			for _, op := range h.Operations {
				if op.Node == "n3" && op.Outcome == history.OK && struck[0].Active < op.CallTime && op.ReturnTime < struck[0].End {
					t.Fatalf("n3 has served a client at %v, during its kill", op.CallTime)
				}
			}
		})
	}
}

// Nodes exit when the faults are over, right before the last reads.
func TestRun_SuperviseToEnd(t *testing.T) {
	for supervise, want := range map[string]checker.Verdict{"true": checker.Valid, "false": checker.Unknown} {
		virtually(t, supervise, func(t *testing.T) {
			o, nodes := inMemory(t), new(memory.Cluster)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { nodes = m; return m })
			o.Progress = when{t: t, text: "after the last fault every node is ready", do: func() {
				time.AfterFunc(time.Microsecond, func() {
					for _, node := range []string{"n1", "n2"} {
						nodes.Exit(node, cluster.Exit{Status: "exit status 1", Words: "the lease has expired"})
					}
				})
			}}
			s := cutLeader(t, "cluster.nodes=3", "cluster.system=plain-memory", "cluster.supervise="+supervise,
				"checks=[linearizable, recovery]", "nemesis=[{at: 1s, restart: n3}]", "expect.exits=[/lease/]")
			outcome, h := mustRun(t.Context(), t, s, o)
			wantVerdict(t, outcome.Result, want, "")
			if len(h.Exits) != 2 {
				t.Errorf("%d nodes have exited, want 2", len(h.Exits))
			}
		})
	}
}

func TestRun_SuperviseGivesUp(t *testing.T) {
	virtually(t, "", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			exit := func() { m.Exit("n2", cluster.Exit{Status: "exit status 1"}) }
			time.AfterFunc(700*time.Millisecond, exit)
			return &exitsAtStart{m, exit}
		})
		s := cutLeader(t, "cluster.supervise=true", "cluster.nodes=3", "workload.duration=90s", "workload.stop=after-faults",
			"expect.allow=[crashed-node]", "nemesis=[{at: 1s, sequence: [{until: recovered, within: 60s}]}]")
		outcome, h := mustRun(t.Context(), t, s, o)
		if outcome.Result.Verdict == checker.Valid || len(h.Exits) < 6 || len(h.Exits) > 8 || h.End > 10*time.Second {
			t.Errorf("the run is %v after %d exits and %v", outcome.Result.Verdict, len(h.Exits), h.End)
		}
	})
}

type exitsAtStart struct {
	*memory.Cluster
	exit func()
}

func (c *exitsAtStart) StartNode(ctx context.Context, node string) error {
	c.Hang(node) // or a poll at the same instant would see it back
	defer c.exit()
	return c.Cluster.StartNode(ctx, node)
}
