package draw

import (
	"maps"
	"slices"
	"testing"
	"time"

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

// The first run of a crash must show what it has lost, unless the scenario names the workload.
func TestCrashes_ShowLosses(t *testing.T) {
	s, covering := surveyed(t, store), []string{"multi-register", "mutex"}
	for n := 1; n <= 30; n++ {
		for _, name := range []string{"kills", "shutdowns"} {
			w := byRecipe(t, s, name, Lessons{}, n).Workload
			if slices.Contains(covering, w.Name) || w.Name == "register" && w.WriteOnce == 0 {
				t.Errorf("run %d of %s has the workload %s, and no key that is written once", n, name, w.Name)
			}
		}
	}
	if w := byRecipe(t, surveyed(t, store, "workload.name=mutex"), "kills", Lessons{}, 1).Workload; w.Name != "mutex" {
		t.Errorf("%s has replaced the workload of the scenario", w.Name)
	}
}

// On a system that starts slowly, the same kinds of faults need fewer clusters.
func TestPlainFaults_SlowStart(t *testing.T) {
	s := surveyed(t, store)
	open := func(startup time.Duration) (runs int, kinds map[string]bool) {
		l, kinds := Lessons{Startup: startup, Turns: make(Turns), Leader: Leadership{Known: true}}, map[string]bool{}
		for n := 1; ; n++ {
			one, err := s.Draw(l, 1, n)
			if err != nil {
				t.Fatal(err)
			} else if one.Recipe.Scope != Opening {
				return runs, kinds
			} else if one.Recipe.Name == plainFaults {
				runs++
				one.Nemesis.Each(func(s *step) { kinds[kindOf(*s).Name] = true })
			}
		}
	}
	many, want := open(time.Second)
	if few, got := open(time.Minute); 3*few > 2*many || !maps.Equal(got, want) {
		t.Errorf("%d runs have %v; with quick starts, %d have %v", few, got, many, want)
	}
}
