package hunt

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/process"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(1000) // each run has large buffers, but the heap is small
	memory.Register()
	room = func() func() float64 { return nil }
	m.Run()
}

// store is a scenario from which tests start. It decides the number of keys.
const store = `
name: store
cluster: {system: raft-kv, options: {control: true}}
workload: {keys: 7}
vary: {cluster.options.snapshot-entries: [1, 1000]}
`

// few returns the space of a scenario with only a few kinds of fault, so that tests find its bug
// soon.
func few(t *testing.T, text string, kinds ...string) *draw.Space {
	return surveyOf(t, draw.Base{Text: []byte(text), Without: allBut(kinds...)})
}

func allBut(kinds ...string) []string {
	return slices.DeleteFunc(nemesis.KindNames(), func(kind string) bool { return slices.Contains(kinds, kind) })
}

func surveyed(t *testing.T, text string) *draw.Space {
	return surveyOf(t, draw.Base{Text: []byte(text)})
}

func surveyOf(t *testing.T, b draw.Base) *draw.Space {
	t.Helper()
	b.Path, b.Runtime = "store.yaml", process.Runtime{}
	b.Without = append(b.Without, draw.Failovers, draw.FullSpeed, "plain-faults") // opening_test.go has them
	s, err := draw.Survey(b)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// bug returns the anomaly that a fault causes inside another one, or "". around is empty if there
// is no other one.
type bug func(s *scenario.Scenario, kind, around string) string

// buggy returns a system with bugs. The faults after the first anomaly do not strike.
func buggy(bugs ...bug) player {
	return func(_ context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
		run, err := history.MakeRunDir(dir)
		if err != nil {
			return nil, err
		}
		rec, err := history.Create(run.History(), history.Header{Nodes: s.Nodes()})
		if err != nil {
			return nil, err
		}
		r := &checker.Result{Verdict: checker.Valid}
		around := make(map[int]string) // by entry: the outer fault
		for i, p := range s.Nemesis.Faults(s.Workload.Duration) {
			kind := p.What.Fault.Kind()
			if _, err := rec.Record(history.Event{Process: history.Nemesis, Kind: history.Invoke, F: kind,
				Value: history.Encode(history.Fault{ID: i + 1, Phase: history.FaultStart, Step: p.Place()})}); err != nil {
				return nil, err
			}
			if p.Depth == 0 {
				around[p.Entry] = ""
			}
			for _, bug := range bugs {
				if name := bug(s, kind, around[p.Entry]); name != "" {
					r.Verdict = checker.Invalid
					r.Anomalies = append(r.Anomalies, checker.Anomaly{Name: name, Message: "There is a " + name + "."})
				}
			}
			if around[p.Entry] = cmp.Or(around[p.Entry], kind); r.Verdict == checker.Invalid {
				break
			}
		}
		text, errText := s.Encode()
		result, errResult := r.Encode()
		return r, errors.Join(errText, errResult, rec.Close(), os.WriteFile(run.Scenario(), text, 0o644),
			os.WriteFile(run.Result(), result, 0o644))
	}
}

// play is a system whose bug needs a kill inside a partition, and a snapshot after each entry.
var play = buggy(func(s *scenario.Scenario, kind, around string) string {
	if kind != "kill" || around != "partition" {
		return ""
	}
	if options, _ := yaml.Marshal(s.Cluster.Options); !bytes.Contains(options, []byte("snapshot-entries: 1\n")) {
		return ""
	}
	return "lost-write"
})

// until goes on with a hunt until its state meets a condition.
func until(t *testing.T, h *hunt, state *State, done func(State) bool) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	h.o.Show = func(s State) {
		if ctx.Err() == nil && done(s) {
			stop()
		}
	}
	if err := h.run(ctx, state); err != nil {
		t.Fatal(err)
	} else if ctx.Err() == nil {
		t.Fatalf("after %v, the hunt has only %s, and the findings %v", state.Spent, state.Counts(), described(state))
	}
}

func described(s *State) (all []string) {
	for _, f := range s.Findings {
		all = append(all, fmt.Sprint(f.Name, f.Anomalies, f.Needs))
	}
	slices.Sort(all)
	return all
}

// lasting lets the runs of a system take virtual time.
func lasting(d time.Duration, play player) player {
	return func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		time.Sleep(d)
		return play(ctx, s, dir, on)
	}
}

func options(t *testing.T, jobs int) Options {
	return Options{Dir: t.TempDir(), Jobs: jobs, MaxDisk: 1 << 30, Say: t.Logf}
}

// A hunt finds a bug and shrinks its scenario. After an interrupt, it goes on with what it knows.
func TestHunt_FindsAndShrinks(t *testing.T) {
	in := few(t, store, "kill", "partition")
	synctest.Test(t, func(t *testing.T) {
		o, play := options(t, 2), lasting(time.Second, play)
		slowSearch := func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if on.reuse != nil {
				time.Sleep(time.Minute)
			}
			return play(ctx, s, dir, on)
		}
		until(t, &hunt{Space: in, o: o, play: slowSearch}, &State{For: 10 * time.Hour, Seed: 1}, func(s State) bool {
			return len(s.Findings) > 0 && len(s.Findings[0].Rejected) > 0
		})
		state, err := LoadState(o.Dir)
		if err != nil {
			t.Fatal(err)
		}
		f := state.Findings[0]
		if f.Examined || state.Spent == 0 || !strings.Contains(f.Often(), "3 of 3 runs") {
			t.Fatalf("after the interrupt, the finding is %+v: %s", f, f.Often())
		}
		o.Say = func(format string, args ...any) {
			if t.Logf(format, args...); strings.Contains(format, "comes back") {
				t.Error("the hunt has counted again")
			}
		}
		until(t, &hunt{Space: in, o: o, play: slowSearch}, state, func(State) bool {
			if len(f.Rejected) > 1 && f.Rejected[0] == f.Rejected[1] {
				t.Errorf("the hunt has tried %+v again", f.Rejected[0])
			}
			return f.Examined
		})
		if f.Name != "lost-write-1" || f.Failed != lastCheck || f.Of != lastCheck || f.Control == "" {
			t.Errorf("the finding is %+v", f)
		}
		checkSmallest(t, o.Dir)
		again, err := LoadState(o.Dir)
		if err != nil || again.Runs != state.Runs || len(again.Findings) != len(state.Findings) {
			t.Errorf("the saved state is %+v, %v", again, err)
		}
	})
}

// If the smallest scenario fails no more, the hunt hands back the first one.
func TestHunt_ShrunkTooFar(t *testing.T) {
	in := few(t, store, "kill", "partition", "pause")
	synctest.Test(t, func(t *testing.T) {
		state := &State{For: 10 * time.Hour, Seed: 1}
		h := &hunt{Space: in, o: options(t, 2)}
		h.play = lasting(time.Second, buggy(func(s *scenario.Scenario, kind, _ string) (anomaly string) {
			h.locked(func() { // a busy machine helps until the count begins
				busy := len(state.Findings) == 0 || state.Findings[0].Stage < counting
				if kind == "kill" && (busy || s.Workload.Keys > 1) {
					anomaly = "lost-write"
				}
			})
			return anomaly
		}))
		until(t, h, state, func(s State) bool { return len(s.Findings) > 0 && s.Findings[0].Examined })
		f := state.Findings[0]
		got, err := h.findings().read(f)
		if err != nil {
			t.Fatal(err)
		}
		if !f.Unshrunk || f.Failed != lastCheck || got.Scenario.Workload.Keys != 7 || f.Control == "" {
			t.Errorf("the finding is %+v, with the scenario\n%s", f, got.Text)
		}
	})
}

func checkSmallest(t *testing.T, dir string) {
	text, err := os.ReadFile(dir + "/lost-write-1.yaml")
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s", text)
	small, err := scenario.Parse("", text)
	if err != nil {
		t.Fatal(err)
	}
	if n := len(faults(small)); n != 2 || !bytes.Contains(text, []byte("10 of 10 runs of this file found lost-write")) {
		t.Errorf("the smallest scenario has %d faults, want 2, and a count of its runs", n)
	}
	if w := small.Workload; small.Cluster.Nodes != 3 || w.Keys != 1 || w.Clients != 3 || w.Rate > 50 ||
		w.Duration > 10*time.Minute { // the sum of its waits, which depends on the run that came first
		t.Errorf("%d nodes and %+v, want 3 nodes, 1 key, 3 clients, at most 50/s, and a short time", small.Cluster.Nodes, w)
	}
	control, err := scenario.Load(dir + "/lost-write-1-control.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if r, err := play(t.Context(), control, t.TempDir(), nil); err != nil || r.Verdict != checker.Valid {
		t.Errorf("the control is %v, %v", r.Verdict, err)
	}
	page, err := os.ReadFile(dir + "/index.html")
	if err != nil || !strings.Contains(string(page), "There is a lost-write.") {
		t.Errorf("the page does not show the finding: %v", err)
	}
}

// Only a start shows that an image has no volume. The hunt then goes on with the other faults.
func TestHunt_NoVolume(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	refused, valid := 0, 0
	play := func(_ context.Context, s *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
		if s.Nemesis.OnDisk() {
			refused++
			return nil, cluster.ErrNoVolume
		}
		if valid++; valid == 12 {
			stop()
		}
		return &checker.Result{Verdict: checker.Valid}, nil
	}
	o := Options{Dir: t.TempDir(), Jobs: 1, MaxDisk: 1 << 30, Say: t.Logf}
	h := &hunt{Space: surveyed(t, store), o: o, play: play}
	testenv.Need(t, "fuse", h.Runtime.Lacks("power-loss"))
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
workload: {name: register, clients: 3, keys: 1, rate: 40/s, watchers: false, mix: {read: 1, write: 1}}
`,
			Without: allBut("partition"),
			For:     30 * time.Minute, Seed: 1,
		}
		o, found := options(t, 2), new(atomic.Bool)
		o.Run.Binary = "unused"
		o.Run.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			if found.Load() && !strings.Contains(spec.Dir, trials) { // the search would double the cost of the test
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return memory.Start(ctx, on, spec)
		}
		o.Show = func(s State) {
			if found.Store(len(s.Findings) > 0); found.Load() && s.Findings[0].Examined {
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
		small, err := scenario.Load(filepath.Join(o.Dir, f.Name+".yaml"))
		if err != nil || len(small.Nemesis) != 1 || len(faults(small)) != max(1, small.Nemesis[0].Times) {
			text, _ := os.ReadFile(filepath.Join(o.Dir, f.Name+".yaml"))
			t.Errorf("the smallest scenario must have one fault in each round; error: %v\n%s", err, text)
		}
		if !exists(history.RunDir(filepath.Join(o.Dir, f.Name)).Report()) {
			t.Errorf("%s has no report", f.Name)
		}
	})
}
