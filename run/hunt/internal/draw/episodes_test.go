package draw

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// everything lets the bundled store have every recipe.
var everything = []string{"cluster.nodes=5", "cluster.options.clock-error=0.25", "workload.retry=same-identity",
	"workload.name=register", "workload.timeout=500ms", "workload.rate=100/s"}

// writes reports whether a recipe writes steps that match a pattern, in one of 100 runs.
func writes(t *testing.T, s *Space, recipe string, l Lessons, pattern string) bool {
	t.Helper()
	for n := 1; n <= 100; n++ {
		if regexp.MustCompile(pattern).MatchString(inLine(byRecipe(t, s, recipe, l, n).Nemesis[0].Steps...)) {
			return true
		}
	}
	return false
}

func TestEpisodes(t *testing.T) {
	s := surveyed(t, store, everything...)
	for _, c := range [][2]string{
		{"slow-clock", `clock: \{at: leader, rate: 0.75\}, name: slow-clock-1 \(partition: .nodes of slow-clock-1`},
		{"comeback", `one-follower.*end: comeback-1, until: .after: rename, at: nodes of comeback-1.*: nodes of comeback-1`},
		{"late-heir", `delay: .*one-follower.*transfer: nodes of late-heir-1`},
		{"blackout", `torn-power-loss: all`},
		{"slow-successor", `slow-disk: \{at: followers.*partition: \[leader, rest\]`},
		{"succession", `delay: .*all->all.*leader changed.*end: succession-2.*leader changed.*end: succession-3`},
		{"rival-and-restart", `cut: leader<->one-follower.*partition: \[leader, rest\].*kill: one-follower`},
		{"unanswered", `one-way: .from: rest, to: leader.*kill: nodes of unanswered-1`},
		{"nested", `links: rest->[a-z-]+\}, name: nested-1 \(one-way: .from: \S+ of nested-1, to: rest`},
	} {
		if !writes(t, s, c[0], Lessons{}, c[1]) {
			t.Errorf("%s writes nothing like %s", c[0], c[1])
		}
	}
	s = surveyOf(t, Base{Text: []byte(store), Set: []string{"cluster.nodes=3"}, Without: []string{"transfer"}})
	if !writes(t, s, "comeback", Lessons{}, `comeback-1, rest\], one-follower.*until: written.*kill: leader`) {
		t.Error("without a transfer, no victim of a comeback has to lead")
	}
	if _, err := tryRecipe(t, s, "late-requests", Lessons{}, 1); err == nil {
		t.Error("clients that never retry get late requests")
	}
}

// Each recipe applies to a system that has everything, names its faults, and leaves out the faults
// that the user or the hunt has excluded. The scenario refuses none of them for good.
func TestRecipes_All(t *testing.T) {
	bundled, etcd := surveyed(t, store, everything...), surveyed(t, "name: etcd\ncluster: {system: etcd}")
	for _, r := range bundled.recipes {
		s := bundled
		if slices.Contains(r.Needs, "maintenance") {
			s = etcd
		} else if slices.Contains([]string{"halfway", "strangers", "lone-additions", "half-joined"}, r.Name) {
			s = surveyed(t, store, "cluster.nodes=3", "timeouts.failover=1s")
		} else if r.Name == "even-halves" {
			s = surveyed(t, store)
		}
		if !strings.Contains(r.About, ". ") || !strings.HasSuffix(r.About, ".") {
			t.Errorf("%s must say what happens, and which bugs that shows: %q", r.Name, r.About)
		}
		one := byRecipe(t, s, r.Name, Lessons{Moments: someCalls()}, 1)
		for _, p := range one.Nemesis.Faults(one.Workload.Duration) {
			if name := recipeOf(p.What); name != r.Name && (r.Scope == Episode || !slices.Contains(names(s.recipes), name)) {
				t.Errorf("%s has written the step %s", r.Name, p.What)
			}
		}
		for _, without := range [][]string{{"kill", "clock", "load"}, {"power-loss", "transfer", "one-way", "delay"}} {
			one, err := tryRecipe(t, s, r.Name, Lessons{Without: without, Moments: someCalls()}, 2)
			if err != nil && strings.Contains(err.Error(), errRefused.Error()) {
				t.Errorf("%s without %v: %v", r.Name, without, err)
			}
			if err == nil && slices.ContainsFunc(faults(one), func(kind string) bool {
				return slices.Contains(without, strings.TrimPrefix(kind, "torn-"))
			}) {
				t.Errorf("%s without %v has the faults %v", r.Name, without, faults(one))
			}
		}
	}
}

func TestSparingClients(t *testing.T) {
	s := surveyed(t, store, "workload.clients=6", "workload.timeout=2s", "workload.watchers=false")
	for _, forwards := range []bool{false, true} {
		one := byRecipe(t, s, "late-answers", Lessons{Leader: Leadership{Forwards: forwards}}, 1)
		if text := inLine(one.Nemesis[0].Steps...); strings.Contains(text, "load: 8/s") != forwards {
			t.Errorf("forwards is %v, and the episode is %s", forwards, text)
		}
	}
}

// Times in beats must stay within the limits of the faults and the clients, however quick or slow
// the system is. Otherwise a hunt never uses that recipe there.
func TestRecipes_AnyElectionTimeout(t *testing.T) {
	spaces := make(map[string]*Space)
	for _, election := range []string{"50ms", "250ms", "1s", "4s"} {
		spaces[election] = surveyed(t, "name: etcd\ncluster: {system: etcd, nodes: 3}", "timeouts.election="+election)
	}
	applies := func(r *Recipe, s *Space) (err error) {
		l := Lessons{Pace: Pace{Latency: time.Millisecond}, Moments: someCalls()}
		for n := 1; n < 8*GroupSize; n += GroupSize {
			if _, err = tryRecipe(t, s, r.Name, l, n); err == nil || errors.Is(err, errRefused) {
				break
			}
		}
		return err
	}
	for _, r := range spaces["1s"].recipes {
		usual := applies(r, spaces["1s"])
		for election, s := range spaces {
			if err := applies(r, s); err != nil && usual == nil || errors.Is(err, errRefused) {
				t.Errorf("with elections after %s, %s %v", election, r.Name, err)
			}
		}
	}
}
