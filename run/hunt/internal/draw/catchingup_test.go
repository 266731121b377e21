package draw

import (
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"
)

func TestLargeValues_ShorterAtLowCapacity(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"large-values"}})
	faults := func(capacity float64) int {
		return len(RecipesOf(firstRuns(t, s, Lessons{Pace: Pace{Capacity: capacity}}, 1)[0].Nemesis))
	}
	if low, high := faults(100), faults(10_000); low == 0 || 3*low > 2*high {
		t.Errorf("a run has %d faults at a low capacity, and %d at a high one", low, high)
	}
}

// Any fault of the leader would begin the transfer anew.
func TestLargeValues_BrokenTransfer(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"large-values"}})
	var all string
	firstRuns(t, s, Lessons{Pace: Pace{Capacity: 100}}, 1)[0].Nemesis.Each(func(s *step) { all += s.String() + "; " })
	const sweep = `^until[^;]*; kill: one-follower.*load: 0/s[^;]*; delay[^;]*; end[^;]*; ` +
		`(wait[^;]*; kill: nodes of[^;]*; ){10}`
	if !regexp.MustCompile(sweep).MatchString(all) {
		t.Errorf("the steps are %s", all)
	}
}

// A restart of the follower would remove what a broken transfer has left in it.
func TestLargeValues_ChangingSender(t *testing.T) {
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second}}
	var all string
	byRecipe(t, surveyed(t, store, "cluster.nodes=3"), "large-values", l, 1).Nemesis.Each(func(s *step) {
		all += s.String() + "; "
	})
	const sweep = `^until[^;]*; kill: one-follower[^;]*; ([^k][^;]*; )*delay[^;]*; end[^;]*; ` +
		`(ask[^;]*; wait[^;]*; kill: leader[^;]*; ){4}([^k][^;]*; )*partition[^;]*; until: written`
	if !regexp.MustCompile(sweep).MatchString(all) {
		t.Errorf("the steps are %s", all)
	}
}

// The node must miss as many bytes if most clients are at followers that refuse them.
func TestLargeValues_FollowersRefuse(t *testing.T) {
	s := surveyed(t, store, "cluster.nodes=5", "workload.retry=none")
	for forwards, want := range map[bool]float64{true: 16, false: 80} {
		l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second, Forwards: forwards}}
		if w := byRecipe(t, s, "large-values", l, 1).Workload; float64(w.Rate) != want || w.LargestValue != 1<<20 {
			t.Errorf("if forwards is %v, the rate is %v, and the largest value %d", forwards, w.Rate, w.LargestValue)
		}
	}
}

// Only a list shows a write that a node applies again after a snapshot.
func TestCatchingUp_Lists(t *testing.T) {
	l := Lessons{Leader: Leadership{Known: true, Leads: true, Failover: time.Second}}
	s := surveyed(t, "name: store\ncluster: {nodes: 3}")
	for recipe, want := range map[string][]string{
		"many-writes": {"append"}, "steady-leader": {"append", "register"}, "recoveries": {"append", "register"},
	} {
		seen := make(map[string]bool)
		for n := 1; n <= 8; n++ {
			w := byRecipe(t, s, recipe, l, n).Workload
			if seen[w.Name] = true; w.Name == "append" && w.Keys < 100 {
				t.Errorf("%s appends to only %d keys", recipe, w.Keys)
			}
		}
		if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
			t.Errorf("%s has the workloads %v, want %v", recipe, got, want)
		}
	}
	l.Failing = []string{"append"}
	if name := byRecipe(t, s, "many-writes", l, 1).Workload.Name; name != "register" {
		t.Errorf("the workload is %s, although appends fail without any fault", name)
	}
}
