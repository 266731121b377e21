package draw

import (
	"errors"
	"slices"
	"testing"
)

// The leader is cut off with each node in turn if the nodes may have different roles.
func TestEachPartner(t *testing.T) {
	one := byRecipe(t, surveyed(t, store, "cluster.nodes=4"), "each-partner", Lessons{}, 1)
	var pairs []string
	for _, p := range one.Nemesis.Faults(one.Workload.Duration) {
		pairs = append(pairs, p.What.Fault.String())
	}
	if len(pairs) != 4 || len(slices.Compact(pairs)) != 4 {
		t.Errorf("the faults are %q", pairs)
	}
	one = byRecipe(t, surveyed(t, store), "each-partner", Lessons{}, 1)
	if len(one.Nodes()) != 5 || len(one.Nemesis.Faults(one.Workload.Duration)) != 2 {
		t.Errorf("%d equal nodes get the faults %v", len(one.Nodes()), one.Nemesis)
	}
	_, err := tryRecipe(t, surveyed(t, store, "cluster.nodes=3"), "each-partner", Lessons{}, 1)
	if !errors.Is(err, ErrUnfit) {
		t.Errorf("with three nodes, the error is %v", err)
	}
}
