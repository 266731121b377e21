package draw

import (
	"slices"
	"testing"

	"schism/nemesis"
)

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
