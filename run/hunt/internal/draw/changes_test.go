package draw

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/run/internal/census"
)

// A hunt uses each change that its scenario allows, also inside failures and around them.
func TestDraw_Changes(t *testing.T) {
	for set, wantBack := range map[string]bool{"{options: {reads: lease}}": false,
		"{options: {reads: lease}, reversible: true}": true} {
		s := surveyed(t, store, "cluster.upgrades={next: "+set+"}")
		var seen []string
		for n := 1; n <= 25; n++ {
			one := byRecipe(t, s, "changes", Lessons{}, n)
			one.Nemesis.Each(func(step *nemesis.Step) {
				for _, inner := range step.Meanwhile {
					if _, is := inner.Fault.(*nemesis.Change); is {
						seen = append(seen, "inside")
					}
				}
				switch f := step.Fault.(type) {
				case *nemesis.Change:
					seen = append(seen, f.Kind(), map[bool]string{true: "around"}[len(step.Meanwhile) > 0])
				case *nemesis.Upgrade:
					seen = append(seen, f.To)
				}
			})
		}
		for _, want := range []string{"add", "remove", "replace", "next", "inside", "around"} {
			if !slices.Contains(seen, want) {
				t.Errorf("%s: no run has %q", set, want)
			}
		}
		if slices.Contains(seen, nemesis.Original) != wantBack {
			t.Errorf("%s: a run goes back: %v", set, !wantBack)
		}
	}
}

// Changes of the members must not take all the runs that strike at moments.
func TestChanges_LeaveMoments(t *testing.T) {
	due := []Moment{{Line: "elected", Causes: []census.Cause{{}}}}
	got := recipesIn(firstRuns(t, surveyed(t, store, "cluster.spares=2"), Lessons{Moments: due}, 2*GroupSize))
	if !strings.Contains(got, "at-moments") || !strings.Contains(got, "changes") {
		t.Errorf("the first groups have the recipes %s", got)
	}
}

// Two members cannot elect a leader if one fails, and a single one has no links.
func TestChanges_TwoMembers(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Set: []string{"cluster.nodes=3"}, Without: []string{"add", "replace"}})
	for n := 1; n <= 10; n++ {
		text, _ := byRecipe(t, s, "changes", Lessons{}, n).Encode()
		removals := strings.Count(string(text), "remove:") - strings.Count(string(text), "remove: nodes of")
		if removals != 1 || strings.Contains(string(text), "leader changed") {
			t.Fatalf("want one removal, and no wait for another leader:\n%s", text)
		}
	}
}

// A change of the members stays, and needs the changes before it.
func TestProvokers_Changes(t *testing.T) {
	if got := Provokers([]census.Cause{{Fault: "remove: one"}}); len(got) != 1 || got[0].Fault != "" {
		t.Errorf("a run would repeat %v", got)
	}
}

// On slow links, failures meet a change after various numbers of hops. A step then completes it.
func TestChanges_BetweenStages(t *testing.T) {
	s, gaps := surveyed(t, store, "cluster.spares=1"), make(map[time.Duration]bool)
	for n := 1; n <= 15; n++ {
		all := byRecipe(t, s, "changes", Lessons{}, n).Nemesis[0].Steps
		for i, slow := range all {
			if !strings.Contains(slow.String(), "<->rest") || len(slow.Meanwhile) != 1 {
				continue
			}
			if change := slow.Meanwhile[0]; kindOf(change).Form.Class == nemesis.Changes && kindOf(slow).Name == "delay" {
				gaps[change.Meanwhile[0].For] = true
				if next := all[i+2]; !next.Names(nodesOf(change)) {
					t.Errorf("after %s comes %s", change, next)
				}
			}
		}
	}
	if len(gaps) < 4 {
		t.Errorf("failures come only after %v", gaps)
	}
}

// If the system takes no removed node back, the members still change.
func TestDraw_ChangesWithoutRejoins(t *testing.T) {
	s, seen := surveyed(t, store), make(map[string]bool)
	for n := 1; n <= 12; n++ {
		removed := false
		byRecipe(t, s, "changes", Lessons{Without: []string{Rejoins}}, n).Nemesis.Each(func(step *nemesis.Step) {
			kind := kindOf(*step).Name
			if kind == "replace" || kind == "add" && removed {
				t.Errorf("run %d may add a removed node: %s", n, step.Fault)
			}
			seen[kind], removed = true, removed || kind == "remove"
		})
	}
	if !seen["add"] || !seen["remove"] {
		t.Errorf("the runs have only %v", seen)
	}
}
