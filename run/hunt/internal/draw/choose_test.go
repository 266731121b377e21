package draw

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"schism/nemesis"
)

// rotate returns how often each episode has its turn in so many choices.
func rotate(t *testing.T, w *writer, choices int, applies func(*Recipe) bool) map[string]int {
	count := make(map[string]int)
	for range choices {
		r, err := w.choose(Episode, func(r *Recipe) error {
			if !applies(r) {
				return unfit("it is not wanted")
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		count[r.Name]++
	}
	return count
}

func newWriter(t *testing.T, s *Space, seed uint64) *writer {
	d, err := s.newDraft(Lessons{Turns: make(Turns)}, seed, 1)
	if err != nil {
		t.Fatal(err)
	}
	return d.writer()
}

// In one round of the rotation, each recipe has as many turns as its weight says.
func TestChoose_Weights(t *testing.T) {
	s, want, sum := surveyed(t, store), make(map[string]int), 0
	for _, r := range s.recipes {
		if r.Scope == Episode {
			want[r.Name], sum = r.Weight, sum+r.Weight
		}
	}
	for seed := range uint64(5) {
		if got := rotate(t, newWriter(t, s, seed), sum, func(*Recipe) bool { return true }); !maps.Equal(got, want) {
			t.Errorf("seed %d: the turns are %v, want %v", seed, got, want)
		}
	}
}

func TestChoose_SlowRecipesGetFewerTurns(t *testing.T) {
	for seconds, want := range map[float64]int{1: 20, 5: 20, 10: 10, 500: 5} {
		w, others := newWriter(t, surveyed(t, store), 1), 0
		w.lessons.Seconds = map[string]float64{"sleeper": seconds, "nested": 5, "rival": 5, "kills": 90, mixed: 90}
		for _, r := range w.recipes {
			if r.Scope == Episode && r.Name != "sleeper" {
				others += r.Weight
			}
		}
		if got := rotate(t, w, others+want, func(*Recipe) bool { return true })["sleeper"]; got != want {
			t.Errorf("at %v seconds it has %d turns, want %d", seconds, got, want)
		}
	}
}

// A recipe does not make up for the turns in which it did not apply.
func TestChoose_NoBurst(t *testing.T) {
	w := newWriter(t, surveyed(t, store), 1)
	rotate(t, w, 50, func(r *Recipe) bool { return r.Name == "rival" })
	if why := w.lessons.Turns["nested"].Unfit; why != "it is not wanted" {
		t.Errorf("the reason is %q", why)
	}
	if got := rotate(t, w, 30, func(*Recipe) bool { return true }); got["nested"] > 6 {
		t.Errorf("the next turns are %v", got)
	}
}

// Only ErrUnfit passes the turn on.
func TestChoose_Bug(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"nested"}})
	s.recipes[len(s.recipes)-1].write = func(e *episode) steps { return during(e.strike("kil: one")) }
	s.recipes = s.recipes[1:] // the opening
	_, err := s.Draw(Lessons{Turns: make(Turns)}, 1, 1)
	if err == nil || errors.Is(err, ErrUnfit) || !strings.Contains(err.Error(), "the recipe nested: kil: one") {
		t.Errorf("the error is %v", err)
	}
}

// recipesIn returns the recipes of some runs and of their faults.
func recipesIn(runs []Run) string {
	var used []string
	for _, one := range runs {
		used = append(used, one.Recipe.Name)
		for _, p := range one.Nemesis.Faults(one.Workload.Duration) {
			used = append(used, recipeOf(p.What))
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(used))), " ")
}

func TestDraw_OnlyAndWithout(t *testing.T) {
	for _, c := range []struct{ only, without, want string }{
		{"late-heir", "", "episodes late-heir"},
		{"torn-writes", "", "torn-writes"},
		{"kills rival paused-leader", "", "episodes kills paused-leader rival"},
		{"kills rival late-heir", "transfer kills", "episodes rival"},
	} {
		s := surveyOf(t, Base{Text: []byte(store), Only: strings.Fields(c.only), Without: strings.Fields(c.without)})
		runs := firstRuns(t, s, Lessons{}, 4)
		if strings.Contains(c.want, "kills") { // it is rare
			runs = firstRuns(t, s, Lessons{}, 20)
		}
		if got := recipesIn(runs); got != c.want {
			t.Errorf("%+v: the runs have the recipes %s", c, got)
		}
	}
	for _, b := range []Base{{Only: []string{"late-hair"}}, {Without: []string{"late-hair"}}} {
		if _, err := Survey(b); err == nil || !strings.Contains(err.Error(), "late-heir") {
			t.Errorf("%+v: the error is %v", b, err)
		}
	}
}

func TestDraw_NoneApplies(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"late-heir"}, Without: []string{"transfer"}})
	s.recipes = s.recipes[1:] // the opening
	l := Lessons{Turns: make(Turns)}
	_, err := s.Draw(l, 1, 1)
	if !errors.Is(err, ErrUnfit) || l.Turns["late-heir"].Unfit != "it needs the fault transfer" {
		t.Errorf("the error is %v, and the turns are %v", err, l.Turns)
	}
}

func TestDraw_Flat(t *testing.T) {
	for _, one := range firstRuns(t, surveyOf(t, Base{Text: []byte(store), Flat: true}), Lessons{}, 8) {
		one.Nemesis.Each(func(step *nemesis.Step) {
			if len(step.Meanwhile) > 0 || len(one.Nemesis) > 1 {
				t.Errorf("%s has a fault during another one: %v", one.Recipe.Name, one.Nemesis)
			}
		})
	}
}

// A recipe that does not apply to the first runs has its turn in the first one that suits it.
func TestChoose_KeepsFirstTurn(t *testing.T) {
	w := newWriter(t, surveyed(t, store), 1)
	rotate(t, w, 100, func(r *Recipe) bool { return r.Name != "rival" })
	all := func(*Recipe) bool { return true }
	if first, later := rotate(t, w, 1, all), rotate(t, w, 50, all); first["rival"] != 1 || later["rival"] > 0 {
		t.Errorf("the next turn is %v, and the later ones are %v", first, later)
	}
}

// The first turn of a theme may be its only one. It has three nodes and a workload that shows
// losses. Later runs have the other sizes and workloads too.
func TestDraw_FirstTurns(t *testing.T) {
	needMoreNodes := []string{"each-partner", "even-halves"}
	had, hidden, large := make(map[string]bool), false, false
	for _, one := range firstRuns(t, surveyed(t, store), Lessons{}, 160) {
		hides := one.Workload.Name == "mutex" || one.Workload.Name == "multi-register"
		big := one.Recipe.Scope == Theme && !slices.Contains(needMoreNodes, one.Recipe.Name) &&
			len(one.Layout().Founders(one.Nodes()).Nodes) > FewestNodes
		if !had[one.Recipe.Name] && one.Recipe.Scope == Theme && (hides || big) {
			t.Errorf("%s begins with %s on %v", one.Recipe.Name, one.Workload.Name, one.Nodes())
		}
		had[one.Recipe.Name], hidden, large = true, hidden || hides, large || big
	}
	if !hidden || !large {
		t.Errorf("a later run has such a workload: %t; a later theme has more nodes: %t", hidden, large)
	}
}

// Findings that need common faults must not keep the themes from their first turns. Those without
// such faults come first, and no later turn has them.
func TestDraw_AvoidedFaults(t *testing.T) {
	s, avoided := surveyed(t, store), []string{"partition", "one-way", "cut", "delay"}
	themes := func(l Lessons) (first, later []Run) {
		for _, one := range firstRuns(t, s, l, 140) {
			if slices.ContainsFunc(first, func(r Run) bool { return r.Recipe == one.Recipe }) {
				later = append(later, one)
			} else if one.Recipe.Scope == Theme {
				first = append(first, one)
			}
		}
		return first, later
	}
	meets := func(r Run) bool {
		return slices.ContainsFunc(r.Nemesis.Faults(0), func(p nemesis.Planned) bool {
			return slices.Contains(avoided, p.What.Fault.Kind())
		})
	}
	usual, _ := themes(Lessons{})
	first, later := themes(Lessons{Avoided: avoided})
	if len(first) < len(usual) {
		t.Errorf("%d themes have had a turn, instead of %d", len(first), len(usual))
	}
	if i := slices.IndexFunc(first, meets); i < 10 {
		t.Errorf("the first theme with such a fault has the place %d", i)
	}
	if len(later) == 0 || len(filter(later, meets)) > 1 { // one run finds that no theme waits any more
		t.Errorf("%d of %d later turns have such a fault", len(filter(later, meets)), len(later))
	}
}
