package draw

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/nemesis"
)

// The leader is cut off with each node in turn, but only if the nodes may have different roles.
func TestPlainFaults_WithEachNode(t *testing.T) {
	for set, want := range map[string]int{"cluster.nodes=4": 4, "cluster.nodes=3": 0, "workload.keys=2": 0} {
		var pairs []string
		for _, one := range runsOf(t, surveyed(t, store, set), Lessons{Leader: Leadership{Known: true}}, 48) {
			one.Nemesis.Each(func(s *nemesis.Step) {
				if text := fmt.Sprint(s.Fault); one.Recipe.Name == plainFaults && strings.Contains(text, "followers]") {
					pairs = append(pairs, text)
				}
			})
		}
		if len(pairs) != want || len(slices.Compact(pairs)) != want {
			t.Errorf("%s: %q", set, pairs)
		}
	}
}

// Half of the crashes meet a burst, unless the hunt has had to lower the load.
func TestCrashes_InBurst(t *testing.T) {
	for ease, want := range []int{crashRounds / 2, 0} {
		one, bursts := byRecipe(t, surveyed(t, store), "kills", Lessons{Ease: ease}, 1), 0
		one.Nemesis.Each(func(s *nemesis.Step) {
			if load, ok := s.Fault.(*nemesis.Load); ok && load.Rate > one.Workload.Rate &&
				slices.ContainsFunc(s.Meanwhile, func(inner step) bool { return crashes(kindOf(inner)) }) {
				bursts++
			}
		})
		if bursts != want {
			t.Errorf("with the ease %d, %d crashes meet a burst:\n%v", ease, bursts, one.Nemesis)
		}
	}
}
