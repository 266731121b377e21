package draw

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"
	"testing/synctest"

	"schism/checker"
	"schism/cluster/process"
	"schism/history"
	"schism/nemesis"
	"schism/run"
	"schism/run/internal/memory"
	"schism/scenario"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // each run has large buffers, but the heap is small
	memory.Register()
	m.Run()
}

// capable is a runtime with every fault, so that no test depends on its machine.
type capable struct{ process.Runtime }

func (capable) Lacks(string) error { return nil }

// store is a scenario from which tests start. It decides the number of keys.
const store = `
name: store
cluster: {system: raft-kv, options: {control: true}}
workload: {keys: 7}
vary: {cluster.options.snapshot-entries: [1, 1000]}
`

func surveyed(t *testing.T, text string, set ...string) *Space {
	t.Helper()
	return surveyOf(t, Base{Text: []byte(text), Set: set})
}

func surveyOf(t *testing.T, b Base) *Space {
	t.Helper()
	b.Path, b.Runtime = "store.yaml", capable{}
	s, err := Survey(b)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// firstRuns returns the first runs after the opening, of a hunt that learns nothing more.
func firstRuns(t *testing.T, s *Space, l Lessons, count int) []Run {
	t.Helper()
	all := s.recipes
	defer func() { s.recipes = all }()
	s.recipes = filter(all, func(r *Recipe) bool { return r.Scope != Opening })
	return runsOf(t, s, l, count)
}

func runsOf(t *testing.T, s *Space, l Lessons, count int) (runs []Run) {
	t.Helper()
	l.Turns = make(Turns)
	for n := 1; n <= count; n++ {
		one, err := s.Draw(l, 1, n)
		if err != nil {
			t.Fatalf("run %d: %v; the turns are %v", n, err, l.Turns)
		}
		runs = append(runs, one)
	}
	return runs
}

// tryRecipe returns the nth run as one recipe writes it, in a group with disks. An episode may have
// the faults during which a node exits.
func tryRecipe(t *testing.T, s *Space, name string, l Lessons, n int) (*scenario.Scenario, error) {
	t.Helper()
	l.Turns = make(Turns)
	d, err := s.newDraft(l, 1, n)
	i := slices.Index(names(s.recipes), name)
	if err != nil || i < 0 {
		t.Fatalf("the recipe %s is number %d; error: %v", name, i, err)
	}
	d.withDisks = true
	var one *scenario.Scenario
	err = redraw(s.recipes[i], func(r *Recipe) (err error) {
		if r.Scope != Episode {
			one, err = d.wholeRun(r)
			return err
		}
		w := d.writer()
		written, err := w.episode(r, rand.New(rand.NewPCG(d.random.Uint64(), 0)))
		if err == nil {
			one, err = w.accept(join(written, w.recovery(1)))
		}
		return err
	})
	if err != nil && !errors.Is(err, ErrUnfit) {
		t.Fatal(err)
	}
	return one, err
}

// byRecipe is tryRecipe for a recipe that must apply.
func byRecipe(t *testing.T, s *Space, name string, l Lessons, n int) *scenario.Scenario {
	t.Helper()
	one, err := tryRecipe(t, s, name, l, n)
	if err != nil {
		t.Fatalf("%s in run %d: %v", name, n, err)
	}
	return one
}

func faults(s *scenario.Scenario) (kinds []string) {
	for _, p := range s.Nemesis.Faults(s.Workload.Duration) {
		kinds = append(kinds, p.What.Fault.Kind())
	}
	return kinds
}

// allBut returns all kinds of faults but these.
func allBut(kinds ...string) []string {
	return filter(nemesis.KindNames(), func(name string) bool { return !slices.Contains(kinds, name) })
}

// inMemory returns the space of a store in memory, which has only get and put.
func inMemory(t *testing.T, system, defects string, set ...string) *Space {
	t.Helper()
	return surveyOf(t, Base{Set: set, Without: allBut("kill", "partition", "pause", "rolling-restart"),
		Text: fmt.Appendf(nil, `
name: store
cluster: {system: %s, nodes: 3, options: {defects: [%s]}}
workload: {name: register, mix: {read: 1, write: 1}, clients: 6, rate: 20/s, timeout: 1s}
`, system, defects)})
}

func runInMemory(t *testing.T, s *scenario.Scenario) (r *checker.Result, h *history.History) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		o := run.Options{Runtime: "process", Start: memory.Start, Binary: "unused", Out: filepath.Join(t.TempDir(), "run")}
		outcome, err := run.Run(t.Context(), s, o)
		if err == nil {
			r = outcome.Result
			h, err = history.Load(outcome.Dir.History())
		}
		if err != nil {
			t.Fatal(err)
		}
	})
	return r, h
}
