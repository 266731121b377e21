package run

import (
	"path/filepath"
	"slices"
	"testing"

	"schism/checker"
	"schism/cluster/clustertest"
	"schism/internal/testenv"
	"schism/run/runtest"
)

// TestRun_Layout has clients at other nodes than the data.
func TestRun_Layout(t *testing.T) {
	for _, system := range []string{"memory", "plain-memory"} {
		virtually(t, system, func(t *testing.T) {
			s := cutLeader(t, "cluster.system="+system, "cluster.clients-at=[n4, n5]", "cluster.data-at=[n1, n2, n3]",
				"workload.watchers=true", "workload.duration=9s", `nemesis=[{at: 1s, every: 2s, for: 1s, kill: majority},
				{at: 200ms, every: 2s, ask: {f: read, key: x, at: one}}]`)
			outcome, h := mustRun(t.Context(), t, s, inMemory(t))
			wantVerdict(t, outcome.Result, checker.Valid, "")
			for _, o := range h.Operations {
				if o.Node < "n4" {
					t.Fatalf("a client was at %s: %+v", o.Node, o)
				}
			}
			var ofData []string
			for _, o := range h.FinalReads {
				ofData = append(ofData, o.Node)
			}
			for _, e := range h.Roles {
				ofData = append(ofData, e.Node)
			}
			for _, f := range h.Faults {
				if killed := f.Resolved().Nodes; len(killed) != 2 {
					t.Errorf("the majority of three nodes is %v", killed)
				}
				ofData = append(ofData, f.Resolved().Nodes...)
			}
			if last := slices.Max(ofData); last > "n3" {
				t.Errorf("%s was treated like a node with data", last)
			}
			again(t, outcome)
		})
	}
}

// TestRun_ComposeServices cuts a node off from a service of a compose file that is no node.
func TestRun_ComposeServices(t *testing.T) {
	clustertest.Parallel(t)
	testenv.Need(t, "slow", nil)
	runtest.NeedCompose(t)
	s := loadScenario(t, filepath.Join(composeFolder(t, sound), "scenario.yaml"), "require.refused=[]",
		"cluster.clients-at=[db1, db2]", "cluster.data-at=[db1, db2, db3]",
		// Clients do not reach db3, so it must not lead at the end.
		`nemesis=[{at: 1s, sequence: [{for: 3s, partition: [db1, [rest, proxy, clients]]},
			{partition: [db3, rest], meanwhile: [{until: written, within: 1m}]}, {wait: 2s}]}]`)
	outcome, h := mustRun(t.Context(), t, s, options(t, ""))
	if f := h.Faults[0]; f.Bit == nil || !*f.Bit || f.Healed < 0 || len(outcome.Result.Anomalies) > 0 ||
		!slices.Contains(f.Resolved().Cut, [2]string{"db1", "proxy"}) {
		t.Errorf("%v, with the fault %+v", outcome.Result.Why, f)
	}
	again(t, outcome)
}
