package hunt

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/process"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
	"schism/run"
	"schism/run/internal/memory"
	"schism/scenario"
)

func TestMain(m *testing.M) {
	memory.Register()
	m.Run()
}

// store is a scenario from which tests start. It decides the number of keys.
const store = `
name: store
cluster: {system: raft-kv, options: {control: true}}
workload: {keys: 7}
vary: {cluster.options.snapshot-entries: [1, 1000]}
`

// few returns the space of the store with only three kinds of fault, so that tests find its bug
// soon.
func few(t *testing.T) *space {
	s := surveyed(t, store)
	s.ofDisks = nil
	s.kinds = slices.DeleteFunc(s.kinds, func(k nemesis.Kind) bool {
		return !slices.Contains([]string{"kill", "partition", "pause"}, k.Name)
	})
	return s
}

func surveyed(t *testing.T, text string, set ...string) *space {
	t.Helper()
	s, err := survey(Base{Path: "store.yaml", Text: []byte(text), Set: set, Runtime: process.Runtime{}})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// play is a system whose bug needs a kill inside a partition, and a snapshot after each entry. The
// faults after such a kill do not strike.
func play(_ context.Context, s *scenario.Scenario, dir string, _ *reuse) (*checker.Result, error) {
	text, err := s.Encode()
	if err != nil {
		return nil, err
	}
	run, err := history.MakeRunDir(dir)
	if err != nil {
		return nil, err
	}
	rec, err := history.Create(run.History(), history.Header{Nodes: s.Nodes()})
	if err != nil {
		return nil, err
	}
	result := &checker.Result{Verdict: checker.Valid}
	faulty := bytes.Contains(text, []byte("snapshot-entries: 1\n"))
	around := make(map[int]string) // by entry: the outer fault
	for i, p := range s.Nemesis.Faults(s.Workload.Duration) {
		kind := p.What.Fault.Kind()
		if p.Depth == 0 {
			around[p.Entry] = kind
		}
		if _, err := rec.Record(history.Event{Process: history.Nemesis, Kind: history.Invoke, F: kind,
			Value: history.Encode(history.Fault{ID: i + 1, Phase: history.FaultStart, Step: p.Place()})}); err != nil {
			return nil, err
		}
		if faulty && kind == "kill" && p.Depth > 0 && around[p.Entry] == "partition" {
			result = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "lost-write",
				Message: "A write is lost."}}}
			break
		}
	}
	return result, errors.Join(rec.Close(), os.WriteFile(run.Scenario(), text, 0o644))
}

func TestHunt_FindsAndShrinks(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	examined := func(f *Finding) bool { return f.Examined }
	o := Options{Dir: t.TempDir(), Jobs: 2, MaxDisk: 1 << 30, Say: t.Logf, Show: func(s State) {
		if slices.ContainsFunc(s.Findings, examined) {
			stop()
		}
	}}
	state := &State{For: 10 * time.Minute, Seed: 1}
	if err := (&hunt{space: few(t), o: o, play: play}).run(ctx, state); err != nil {
		t.Fatal(err)
	}
	if i := slices.IndexFunc(state.Findings, examined); i < 0 {
		t.Fatalf("the hunt found nothing in %v and %d runs", state.Spent, state.Runs)
	}
	f := state.Findings[slices.IndexFunc(state.Findings, examined)]
	if f.Name != "lost-write-1" || f.Failed != lastCheck || f.Of != lastCheck || f.Control == "" {
		t.Errorf("the finding is %+v", f)
	}
	text, err := os.ReadFile(o.Dir + "/lost-write-1.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s", text)
	small, err := scenario.Parse("", text)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(small.Nemesis.Faults(time.Minute)); n != 2 {
		t.Errorf("the smallest scenario has %d faults, want 2", n)
	}
	if small.Cluster.Nodes != 3 || small.Workload.Keys != 1 || small.Workload.Clients != 3 {
		t.Errorf("%d nodes, %d keys, %d clients, want 3, 1 and 3", small.Cluster.Nodes, small.Workload.Keys,
			small.Workload.Clients)
	}
	control, err := scenario.Load(o.Dir + "/lost-write-1-control.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if r, err := play(ctx, control, t.TempDir(), nil); err != nil || r.Verdict != checker.Valid {
		t.Errorf("the control is %v, %v", r.Verdict, err)
	}
	page, err := os.ReadFile(o.Dir + "/index.html")
	if err != nil || !strings.Contains(string(page), "A write is lost.") {
		t.Errorf("the page does not show the finding: %v", err)
	}
	again, err := LoadState(o.Dir)
	if err != nil || again.Runs != state.Runs || len(again.Findings) != len(state.Findings) {
		t.Errorf("the saved state is %+v, %v", again, err)
	}
}

// After an interrupt, a hunt goes on with what it knows.
func TestHunt_Resumes(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	o := Options{Dir: t.TempDir(), Jobs: 2, MaxDisk: 1 << 30, Say: t.Logf, Show: func(s State) {
		if len(s.Findings) > 0 && len(s.Findings[0].Rejected) > 0 {
			stop()
		}
	}}
	h := &hunt{space: few(t), o: o, play: play}
	if err := h.run(ctx, &State{For: 10 * time.Minute, Seed: 1}); err != nil {
		t.Fatal(err)
	}
	state, err := LoadState(o.Dir)
	if err != nil {
		t.Fatal(err)
	}
	if len(state.Findings) == 0 || state.Findings[0].Examined || state.Spent == 0 {
		t.Fatalf("the state after the interrupt is %+v", state)
	}
	ctx, stop = context.WithCancel(t.Context())
	defer stop()
	first, runs := state.Findings[0], state.Runs
	if often := first.Often(); !strings.Contains(often, "5 of 5 runs") {
		t.Errorf("after the interrupt, the finding says: %s", often)
	}
	rejected := first.Rejected[0]
	o.Show = func(State) {
		if len(first.Rejected) > 1 && first.Rejected[0] == first.Rejected[1] {
			t.Errorf("the hunt has tried %+v again", rejected)
		}
		if first.Examined {
			stop()
		}
	}
	o.Say = func(format string, args ...any) {
		if strings.Contains(format, "comes back") {
			t.Errorf("the hunt has counted again: "+format, args...)
		}
	}
	if err := (&hunt{space: few(t), o: o, play: play}).run(ctx, state); err != nil {
		t.Fatal(err)
	}
	if first.Failed != lastCheck || state.Runs != runs {
		t.Errorf("after %d more runs the finding is %+v", state.Runs-runs, first)
	}
}

// Only a start shows that an image has no volume. The hunt then goes on with the other faults.
func TestHunt_NoVolume(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	refused, valid := 0, 0
	play := func(_ context.Context, s *scenario.Scenario, _ string, _ *reuse) (*checker.Result, error) {
		if s.Nemesis.OnDisk() {
			refused++
			return nil, cluster.ErrNoVolume
		}
		if valid++; valid == 40 {
			stop()
		}
		return &checker.Result{Verdict: checker.Valid}, nil
	}
	o := Options{Dir: t.TempDir(), Jobs: 1, MaxDisk: 1 << 30, Say: t.Logf}
	h := &hunt{space: surveyed(t, store), o: o, play: play}
	if len(h.ofDisks) == 0 {
		testenv.Need(t, "fuse", errors.New("this machine has no disks that can fail"))
	}
	if err := h.run(ctx, &State{For: time.Hour, Seed: 1}); err != nil || refused != 1 {
		t.Errorf("%d runs were refused, want 1; error: %v", refused, err)
	}
}

// A hunt with whole runs ends with a scenario that `schism run` accepts and that finds the bug.
func TestHunt_Cluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		state := &State{
			File: "memory.yaml", Text: `
name: memory
cluster: {runtime: process, system: memory, nodes: 3, options: {defects: [stale-reads]}}
workload: {name: register, clients: 3, keys: 1, rate: 20/s, watchers: false, mix: {read: 1, write: 1}}
`,
			Without: slices.DeleteFunc(nemesis.KindNames(), func(kind string) bool {
				return slices.Contains([]string{"kill", "partition", "pause"}, kind)
			}),
			For: 30 * time.Minute, Seed: 1,
		}
		o := Options{Run: run.Options{Start: memory.Start, Binary: "unused"}, Dir: t.TempDir(), Jobs: 2, MaxDisk: 1 << 30,
			Say: t.Logf}
		o.Show = func(s State) {
			if slices.ContainsFunc(s.Findings, func(f *Finding) bool { return f.Examined }) {
				stop()
			}
		}
		if err := Run(ctx, state, process.Runtime{}, o); err != nil {
			t.Fatal(err)
		}
		if ctx.Err() == nil {
			t.Fatalf("no finding was examined in %v, after %s", state.Spent, state.Counts())
		}
		f := state.Findings[0]
		if f.Failed == 0 || !slices.Contains(f.Anomalies, "stale-read") || f.Control == "" {
			t.Errorf("the finding is %+v", f)
		}
		if small, err := scenario.Load(filepath.Join(o.Dir, f.Name+".yaml")); err != nil || len(faults(small)) != 1 {
			t.Errorf("the smallest scenario must have one fault: %+v, %v", small, err)
		}
		if !exists(history.RunDir(filepath.Join(o.Dir, f.Name)).Report()) {
			t.Errorf("%s has no report", f.Name)
		}
	})
}

// The values that the scenario has stay, and the settings below vary do vary.
func TestDraw(t *testing.T) {
	s := surveyed(t, store, "workload.name=register")
	snapshots, kinds := make(map[string]bool), make(map[string]bool)
	for n := range 30 {
		one, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		again, err := s.draw(1, n)
		if err != nil {
			t.Fatal(err)
		}
		text, err := one.Encode()
		if err != nil {
			t.Fatal(err)
		}
		if same, err := again.Encode(); err != nil || !bytes.Equal(text, same) {
			t.Fatalf("run %d differs the second time: %v", n, err)
		}
		if one.Workload.Keys != 7 || one.Workload.Name != "register" {
			t.Errorf("run %d has %d keys and the workload %s", n, one.Workload.Keys, one.Workload.Name)
		}
		snapshots[one.Choice["cluster.options.snapshot-entries"]] = true
		for _, kind := range faults(one) {
			kinds[kind] = true
		}
	}
	if len(snapshots) != 2 || len(kinds) < 10 {
		t.Errorf("30 runs have %d snapshot settings and %d kinds of fault, want 2 and at least 10", len(snapshots),
			len(kinds))
	}
}

// A system that does not say who leads gets faults that need no leader.
func TestSurvey_WithoutLeader(t *testing.T) {
	const text = `
name: own
cluster: {binary: /bin/sleep, nodes: 3, ports: [client], command: "sleep 60"}
client: {driver: etcd}
`
	s := surveyed(t, text)
	if s.leads || slices.Contains(s.selectors, nemesis.Leader) {
		t.Errorf("the hunt would use the selectors %v", s.selectors)
	}
	if _, err := s.draw(1, 1); err != nil {
		t.Error(err)
	}
	_, err := survey(Base{Path: "own.yaml", Text: []byte(text), Runtime: process.Runtime{}, Without: []string{"kil"}})
	if err == nil || !strings.Contains(err.Error(), "kill") {
		t.Errorf("--without kil: %v", err)
	}
}
