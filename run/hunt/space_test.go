package hunt

import (
	"math/rand/v2"
	"regexp"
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
	s, err := survey(Base{Path: "store.yaml", Text: []byte(text), Variant: "few", Runtime: process.Runtime{}})
	if err != nil {
		t.Fatal(err)
	}
	for n := range 10 {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		if w := one.Workload; w.Mix != (scenario.Mix{Append: 1}) || w.Watchers || w.Keys != 2 {
			t.Errorf("run %d has the workload %+v", n, w)
		}
	}
}

// A setting that only some values below vary have is open in the others.
func TestDraw_PartlyVaried(t *testing.T) {
	s := surveyed(t, "name: store\nvary: {workload: [{retry: none}, {retry: same-identity, keys: 7}]}")
	open := make(map[int]bool)
	for n := range 40 {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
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
		s := surveyed(t, store, "cluster.options.clock-error="+tolerated)
		var rates []float64
		for n := range 200 {
			one, err := s.draw(1, n)
			if err != nil {
				t.Fatal(err)
			}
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
		s, err := survey(Base{Path: "store.yaml", Runtime: process.Runtime{}, Without: without,
			Text: []byte("name: store\ncluster: {options: {election-timeout: 4s}}")})
		if err != nil {
			t.Fatal(err)
		}
		most := 0
		for n := range 20 {
			one, err := s.draw(1, n)
			if err != nil {
				t.Fatal(err)
			}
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
	_, err := survey(Base{Path: "shop.yaml", Text: []byte(text), Runtime: remote.Runtime{}})
	if err == nil || !strings.Contains(err.Error(), "cluster.kubernetes.manifests") {
		t.Errorf("the error is %v, want one that names manifests", err)
	}
}

// Two leaders in a row are cut off, and the first one returns while the second is still away. A
// flat hunt has no fault inside another one.
func TestDraw_Succession(t *testing.T) {
	cut := `(partition: \[leader, rest\]|one-way: \{from: leader, to: rest\}), name: `
	succession := regexp.MustCompile(cut + `(\w1), meanwhile: \[\{until: leader changed[^[]*` + cut +
		`\w2, meanwhile: \[\{end: \w1\}`)
	s := surveyed(t, store)
	calm, err := s.parse(0)
	if err != nil {
		t.Fatal(err)
	}
	count := func(in *regexp.Regexp) (runs int) {
		for n := range uint64(200) {
			if in.MatchString((&draft{space: s, random: rand.New(rand.NewPCG(1, n)), calm: calm}).schedule(s.kinds)) {
				runs++
			}
		}
		return runs
	}
	if runs := count(succession); runs < 20 {
		t.Errorf("%d of 200 runs cut off two leaders in a row, want at least 20", runs)
	}
	s.base.Flat = true
	if runs := count(regexp.MustCompile("meanwhile")); runs > 0 {
		t.Errorf("%d of 200 flat runs have a fault inside another one", runs)
	}
}

func TestSurvey_CorruptOnRequest(t *testing.T) {
	for _, with := range [][]string{nil, {"corrupt"}, {"kill"}} {
		s, err := survey(Base{Path: "store.yaml", Text: []byte("name: store"), Runtime: process.Runtime{}, With: with})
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
	l := lessons{set: []string{"workload.rate=40/s"}, without: []string{"kill"}}
	for n := range 2 * groupSize {
		one, err := s.drawWith(l, 1, n)
		if err != nil {
			t.Fatal(err)
		}
		if slices.Contains(faults(one), "kill") || one.Workload.Rate != 40 {
			t.Errorf("run %d has %v at %v", n, faults(one), one.Workload.Rate)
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
	for n := range 100 {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		if slices.ContainsFunc(faults(one), excuses) {
			excused++
		}
	}
	if excused == 0 || excused > 33 {
		t.Errorf("%d of 100 runs have a fault during which a node may exit", excused)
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
	s, err := surveyed(t, store, "workload.name=register").parse(0)
	if err != nil {
		t.Fatal(err)
	}
	for seed := range uint64(30) {
		if mix := drawMix(rand.New(rand.NewPCG(seed, 0)), s); strings.Contains(mix, "write: 0") {
			t.Fatal(mix)
		}
	}
}
