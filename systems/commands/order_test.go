package commands

import (
	"testing"

	"schism/cluster"
)

// ordered is a system whose nodes start in order.
type ordered struct{ described }

func (ordered) Program(string) cluster.Program { return cluster.Program{InOrder: true} }

// The first node is ready when it names a leader. The others need not know one.
func TestProgram_AwaitsFirstLeader(t *testing.T) {
	setup := Give(ordered{described{leader: "whoami"}}).Program("").Ready.Setup
	for _, step := range []struct {
		node, leader string
		ready        bool
	}{{"n1", "", false}, {"n1", "n1", true}, {"n2", "", true}} {
		err := setup(t.Context(), cluster.Node{Name: step.node, Cluster: shell{output: step.leader}})
		if (err == nil) != step.ready {
			t.Errorf("%+v: %v", step, err)
		}
	}
}
