package run

import (
	"slices"
	"testing"

	"schism/checker"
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
