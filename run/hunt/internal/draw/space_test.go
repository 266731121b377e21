package draw

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/cluster/process"
	"schism/kubernetes/remote"
	"schism/nemesis"
	"schism/scenario"
)

// A mix and the values of a variant are the user's, too. Reads would break a promise that such a
// system may not make.
func TestDraw_KeepsMixAndVariant(t *testing.T) {
	const text = `
name: store
workload: {name: set, mix: {append: 1}}
variants: {few: {workload: {keys: 2}}}
`
	s, err := Survey(Base{Path: "store.yaml", Text: []byte(text), Variant: "few", Runtime: process.Runtime{}})
	if err != nil {
		t.Fatal(err)
	}
	for n, one := range firstRuns(t, s, Lessons{}, 10) {
		if w := one.Workload; w.Mix != (scenario.Mix{Append: 1}) || w.Watchers || w.Keys != 2 {
			t.Errorf("run %d has the workload %+v", n, w)
		}
	}
}

// A setting that only some values below vary have is open in the others.
func TestDraw_PartlyVaried(t *testing.T) {
	s := surveyed(t, "name: store\nvary: {workload: [{retry: none}, {retry: same-identity, keys: 7}]}")
	open := make(map[int]bool)
	for n, one := range firstRuns(t, s, Lessons{}, 16) {
		if w := one.Workload; w.Retry == "none" {
			open[w.Keys] = true
		} else if w.Keys != 7 {
			t.Errorf("run %d has %d keys, want 7", n, w.Keys)
		}
	}
	if len(open) < 2 {
		t.Errorf("the runs without a retry have the numbers of keys %v, want several", open)
	}
}

// Clocks are as wrong as the system tolerates, and never more.
func TestDraw_Clocks(t *testing.T) {
	for tolerated, want := range map[string][]float64{"0.01": nil, "0.25": {0.75, 1.25}} {
		s := surveyOf(t, Base{Text: []byte(store), Set: []string{"cluster.options.clock-error=" + tolerated},
			Without: allBut("clock", "partition"), Only: []string{"nested", "slow-clock"}})
		var rates []float64
		for _, one := range firstRuns(t, s, Lessons{}, 10) {
			one.Nemesis.Each(func(step *nemesis.Step) {
				if clock, ok := step.Fault.(*nemesis.Clock); ok {
					rates = append(rates, clock.Rate)
				}
			})
		}
		if rates = slices.Compact(slices.Sorted(slices.Values(rates))); !slices.Equal(rates, want) {
			t.Errorf("clock-error: %s has the rates %v, want %v", tolerated, rates, want)
		}
	}
}

// A slow system has time for one episode in a run, but some of its runs must have many crashes.
func TestDraw_Crashes(t *testing.T) {
	for _, without := range [][]string{nil, {"kill"}} {
		s, err := Survey(Base{Path: "store.yaml", Runtime: process.Runtime{}, Without: without,
			Text: []byte("name: store\ncluster: {options: {election-timeout: 4s}}")})
		if err != nil {
			t.Fatal(err)
		}
		most := 0
		for _, one := range firstRuns(t, s, Lessons{}, 20) {
			kills := 0
			one.Nemesis.Each(func(step *nemesis.Step) {
				if _, ok := step.Fault.(*nemesis.Kill); ok {
					kills++
				}
			})
			most = max(most, kills)
		}
		if without == nil && most < crashRounds || without != nil && most > 0 {
			t.Errorf("without %v, a run has up to %d kills", without, most)
		}
	}
}

// Runs side by side would write the same keys there, and strike each other's nodes.
func TestSurvey_PodsThatAlreadyRun(t *testing.T) {
	const text = `
name: shop
cluster: {kubernetes: {context: staging, namespace: shop, pods: [db-0]}}
client: {driver: postgres, port: 5432}
`
	_, err := Survey(Base{Path: "shop.yaml", Text: []byte(text), Runtime: remote.Runtime{}})
	if err == nil || !strings.Contains(err.Error(), "cluster.kubernetes.manifests") {
		t.Errorf("the error is %v, want one that names manifests", err)
	}
}

func TestSurvey_CorruptOnRequest(t *testing.T) {
	for _, with := range [][]string{nil, {"corrupt"}, {"kill"}} {
		s, err := Survey(Base{Path: "store.yaml", Text: []byte("name: store"), Runtime: process.Runtime{}, With: with})
		if refused := slices.Contains(with, "kill"); refused != (err != nil) {
			t.Errorf("with %v: %v", with, err)
		} else if !refused {
			used := slices.ContainsFunc(s.kinds, func(k nemesis.Kind) bool { return k.Name == "corrupt" })
			if used != (with != nil) {
				t.Errorf("with %v, the hunt uses corrupt: %v", with, used)
			}
		}
	}
}

// A hunt leaves out what it has learned to avoid, and keeps to the load that the system takes.
func TestDraw_Lessons(t *testing.T) {
	s := surveyed(t, store)
	l := Lessons{Ease: 1, Pace: Pace{Capacity: 8000}, Without: []string{"kill"}}
	for n, one := range firstRuns(t, s, l, 2*GroupSize) {
		if slices.Contains(faults(one.Scenario), "kill") || one.Workload.Rate > 40 && one.Recipe.Scope != Theme {
			t.Errorf("run %d has %v at %v", n, faults(one.Scenario), one.Workload.Rate)
		}
	}
}

// A single node has no links, so their faults would only make runs vacuous.
func TestSurvey_OneNode(t *testing.T) {
	for text, want := range map[string]bool{"name: a\ncluster: {nodes: 1}": false, "name: a\ncluster: {nodes: 2}": true} {
		if got := slices.ContainsFunc(surveyed(t, text).kinds, func(k nemesis.Kind) bool {
			return k.Name == "delay"
		}); got != want {
			t.Errorf("%q: the hunt has delays: %t", text, got)
		}
	}
}

func TestDraw_OneNodeHasNoFollowers(t *testing.T) {
	for n, run := range runsOf(t, surveyed(t, "name: a\ncluster: {nodes: 1}"), Lessons{}, 100) {
		run.Nemesis.Each(func(s *nemesis.Step) {
			if s.Fault != nil && s.Names(nemesis.Followers, nemesis.OneFollower, nemesis.Minority) {
				t.Errorf("run %d has the step %s: %v", n+1, s.Name, s)
			}
		})
	}
}

// A few groups meet nearly every pair of values, and no combination comes twice before all have
// come.
func TestCombination(t *testing.T) {
	s := surveyed(t, `
name: store
vary:
  cluster.options.pre-vote: [true, false]
  cluster.options.reads: [lease, read-index]
  cluster.options.snapshot-entries: [2, 50, 1000]
  workload.keys: [1, 2, 3]
`)
	for seed := range uint64(20) {
		used, pairs := make(map[int]bool), make(map[[4]string]bool)
		for group := range len(s.combinations) {
			c := s.combination(seed, group)
			used[c] = true
			for a, x := range s.combinations[c] {
				for b, y := range s.combinations[c] {
					if a < b && group < 12 {
						pairs[[4]string{a, x, b, y}] = true
					}
				}
			}
		}
		if len(used) != 36 || len(pairs) < 35 {
			t.Errorf("seed %d: %d of 36 combinations, and %d of 37 pairs in 12 groups", seed, len(used), len(pairs))
		}
	}
}

// Most runs must be able to blame a node that exits.
func TestDraw_FewExcuses(t *testing.T) {
	s, excused := surveyed(t, store), 0
	for _, one := range firstRuns(t, s, Lessons{}, 60) {
		if slices.ContainsFunc(faults(one.Scenario), func(name string) bool {
			kind, _ := nemesis.Find(name)
			return kind.Traits.MayExit
		}) {
			excused++
		}
	}
	if excused == 0 || excused > 20 {
		t.Errorf("%d of 60 runs have a fault during which a node may exit", excused)
	}
}

// A value that has more settings than the others has its turns too.
func TestCombination_Uneven(t *testing.T) {
	s := surveyed(t, `
name: store
vary:
  cluster.options.snapshot-entries: [2, 50, 1000]
  cluster.options: [{reads: read-index}, {reads: lease}, {reads: lease, clock-error: 0.5}]
  workload: [{retry: none}, {retry: same-identity, clients: 20, once: 10}]
`)
	for seed := range uint64(20) {
		n := 0
		for group := range 6 {
			if s.combinations[s.combination(seed, group)]["cluster.options.clock-error"] != "" {
				n++
			}
		}
		if n != 2 {
			t.Errorf("seed %d: %d of 6 groups have the third of three values", seed, n)
		}
	}
}

// A client may have a cas that cannot create a key.
func TestDrawMix_KeepsWrites(t *testing.T) {
	s, err := surveyed(t, store, "workload.name=register").Parse()
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(30) {
		if mix := drawMix(rand.New(rand.NewPCG(seed, 0)), &draft{base: s}); strings.Contains(mix, "write: 0") {
			t.Fatal(mix)
		}
	}
}

// The values that the scenario has stay, and the settings below vary do vary. The same seed gives
// the same runs.
func TestDraw(t *testing.T) {
	s := surveyed(t, store, "workload.name=register")
	snapshots, kinds, again := make(map[string]bool), make(map[string]bool), firstRuns(t, s, Lessons{}, 4)
	for n, one := range firstRuns(t, s, Lessons{}, 20) {
		if n < len(again) && describe(one.Scenario) != describe(again[n].Scenario) {
			t.Fatalf("run %d differs the second time", n)
		}
		if one.Workload.Keys != 7 || one.Workload.Name != "register" {
			t.Errorf("run %d has %d keys and the workload %s", n, one.Workload.Keys, one.Workload.Name)
		}
		snapshots[one.Choice["cluster.options.snapshot-entries"]] = true
		for _, kind := range faults(one.Scenario) {
			kinds[kind] = true
		}
	}
	if len(snapshots) != 2 || len(kinds) < 10 {
		t.Errorf("20 runs have %d snapshot settings and %d kinds of fault, want 2 and at least 10", len(snapshots),
			len(kinds))
	}
}

// A system that does not say who leads gets faults that need no leader.
func TestSurvey_WithoutLeader(t *testing.T) {
	s := surveyed(t, `
name: own
cluster: {binary: /bin/sleep, nodes: 3, ports: [client], command: "sleep 60"}
client: {driver: etcd}
`)
	if s.Leads || slices.Contains(s.selectors, nemesis.Leader) {
		t.Errorf("the hunt would use the selectors %v", s.selectors)
	}
}

// A workload that the client lacks is never drawn, so it cannot fall back to registers.
func TestDrawWorkload_OnlySupported(t *testing.T) {
	s := surveyed(t, `
name: store
cluster: {binary: sh, ports: [client]}
client: {exec: sh, operations: [read, write, send, poll]}
`)
	d, err := s.newDraft(Lessons{}, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	drawn := make(map[string]int)
	for range 600 {
		drawn[drawWorkload(d.random, d)]++
	}
	if len(drawn) != 2 || drawn["log"] < 60 || drawn["register"] < drawn["log"] {
		t.Errorf("drawn: %v", drawn)
	}
}
