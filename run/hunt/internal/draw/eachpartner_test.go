package draw

import (
	"errors"
	"slices"
	"testing"
)

// The leader is cut off with each node in turn, but only if the nodes may have different roles.
func TestEachPartner(t *testing.T) {
	one := byRecipe(t, surveyed(t, store, "cluster.nodes=4"), "each-partner", Lessons{}, 1)
	var pairs []string
	for _, p := range one.Nemesis.Faults(one.Workload.Duration) {
		pairs = append(pairs, p.What.Fault.String())
	}
	if len(pairs) != 4 || len(slices.Compact(pairs)) != 4 {
		t.Errorf("the faults are %q", pairs)
	}
	for _, set := range []string{"cluster.nodes=3", "workload.keys=2"} {
		if _, err := tryRecipe(t, surveyed(t, store, set), "each-partner", Lessons{}, 1); !errors.Is(err, ErrUnfit) {
			t.Errorf("%s: the error is %v", set, err)
		}
	}
}
