package hunt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/internal/logtime"
	"schism/internal/testenv"
	"schism/run"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// logging is a runtime that writes into the directory of the run, as compose does.
type logging struct{ cluster.Runtime }

func (logging) Start(_ context.Context, spec cluster.Spec) (cluster.Cluster, error) {
	return nil, os.WriteFile(filepath.Join(spec.Dir, "compose.log"), nil, 0o644)
}

func TestReuse_Directory(t *testing.T) {
	on := &reuse{dir: filepath.Join(t.TempDir(), "cluster")}
	if _, err := on.start(t.Context(), logging{}, cluster.Spec{}); err != nil {
		t.Error(err)
	}
}

// A setup such as `cockroach init` succeeds only once in a cluster.
func TestReuse_Setup(t *testing.T) {
	clustertest.Parallel(t)
	s, err := scenario.Parse("", fmt.Appendf(nil, `
name: set-up-once
cluster:
  runtime: process
  binary: %q
  nodes: 1
  ports: [client, peer]
  command: >-
    node --name {{.Node}} --data {{.Data}} --listen-client {{.Addr "client"}}
    --listen-peer {{.Addr "peer"}} --peers {{list .Nodes "{name}={peer}"}}
  setup: {command: "mkdir {{.Data}}/once"}
  ready: {within: 30s}
client:
  read: {http: POST /v1/op, body: '{"op": "get", "key": {{.Key}}}', value: .value, absent: .value == null}
  write: {http: POST /v1/op, body: '{"op": "put", "key": {{.Key}}, "value": {{.Value}}}', ok: .ok == true}
workload: {clients: 2, rate: 100/s, duration: 1m, stop: after-faults}
nemesis: [{sequence: [{until: written, within: 30s}, {restart: n1}, {until: recovered, within: 30s}]}]
`, testenv.Schism(t)))
	if err != nil {
		t.Fatal(err)
	}
	on := &reuse{dir: filepath.Join(t.TempDir(), "cluster")}
	defer on.end(t.Context())
	for round := range 2 {
		outcome, err := run.Run(t.Context(), s, run.Options{Out: filepath.Join(t.TempDir(), "run"), Start: on.start,
			Stop: on.giveBack, Round: round, Binary: testenv.Schism(t)})
		if err != nil {
			t.Fatalf("run %d: %v", round, err)
		}
		if r := outcome.Result; r.Verdict != checker.Valid {
			t.Errorf("run %d is %v: %v", round, r.Verdict, r.Why)
		}
	}
}

// Runs that use a cluster in turn have keys and logs of their own.
func TestReuse(t *testing.T) {
	clustertest.Parallel(t)
	const text = `
name: in-turn
cluster: {runtime: process, nodes: 3}
workload: {name: register, clients: 3, keys: 2, rate: 100/s, duration: 2s}
nemesis: [{at: 100ms, for: 100ms, %s: n1}]
`
	on := &reuse{dir: filepath.Join(t.TempDir(), "cluster")}
	for round, want := range []struct {
		fault, key string
		started    int // how often node n1 says so in its log
	}{
		{"pause", `"x"`, 1},
		{"restart", `"xr1"`, 1},
		{"pause", `"xr2"`, 0},
	} {
		s, err := scenario.Parse("", fmt.Appendf(nil, text, want.fault))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := run.Run(t.Context(), s, run.Options{Out: filepath.Join(t.TempDir(), "run"), Start: on.start,
			Stop: on.giveBack, Round: round, Binary: testenv.Schism(t)})
		if err != nil {
			t.Fatal(err)
		}
		if r := outcome.Result; r.Verdict != checker.Valid {
			t.Errorf("run %d is %v: %v", round, r.Verdict, r.Why)
		}
		events, err := os.ReadFile(outcome.Dir.History())
		if err != nil {
			t.Fatal(err)
		}
		for _, key := range []string{`"x"`, `"xr1"`, `"xr2"`} {
			if has := bytes.Contains(events, []byte(key)); has != (key == want.key) {
				t.Errorf("run %d: the history has the key %s: %v", round, key, has)
			}
		}
		log, err := os.ReadFile(filepath.Join(string(outcome.Dir), "nodes", "n1", "n1.log"))
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		if n := strings.Count(string(log), "msg=started"); n != want.started {
			t.Errorf("run %d: n1 started %d times, want %d:\n%s", round, n, want.started, log)
		}
		stamps, _ := os.ReadFile(filepath.Join(string(outcome.Dir), logtime.File))
		if len(log) > 0 && !bytes.Contains(stamps, []byte(" n1\n")) {
			t.Errorf("run %d: the lines of n1 have no times, so its report lacks them: %s", round, stamps)
		}
	}
	if err := on.end(t.Context()); err != nil || exists(on.dir) {
		t.Errorf("the cluster was not removed: %v", err)
	}
}

// sick is a cluster with health checks.
type sick struct{ cluster.Cluster }

func (sick) Healthy(context.Context, string) error { return nil }
func (sick) Close(context.Context) error           { return nil }

func startSick(context.Context, cluster.Runtime, cluster.Spec) (cluster.Cluster, error) {
	return sick{}, nil
}

// The readiness check of a run asks the cluster for its optional interfaces.
func TestReuse_OptionalInterfaces(t *testing.T) {
	on := &reuse{dir: t.TempDir(), instead: startSick}
	c, err := on.start(t.Context(), nil, cluster.Spec{})
	if _, ok := c.(cluster.Healther); err != nil || !ok {
		t.Errorf("the run gets a %T without health checks, and the error %v", c, err)
	}
}

// Each run of a cluster has its own keys, except for those that its schedule names.
func TestNeedsNewCluster_NamedKey(t *testing.T) {
	for ask, want := range map[string]bool{"key: x": true, "every-key: true": false} {
		s, err := scenario.Parse("ask.yaml",
			[]byte("name: ask\nnemesis: [{at: 1s, sequence: [{ask: {f: read, at: n1, "+ask+"}}]}]"))
		if err != nil {
			t.Fatal(err)
		}
		if needsNewCluster(s) != want {
			t.Errorf("with %s, needsNewCluster is %t", ask, !want)
		}
	}
}

// No run gets a cluster that has had a fault of disks or clocks, or whose disks cannot fail as it
// needs. A finding names the runs that had its cluster before, and they stay.
func TestHunt_EarlierRuns(t *testing.T) {
	var past []string // the faults that the cluster has had
	played, nodes := 0, 0
	play := func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		if on.cluster == nil {
			past, nodes = nil, len(s.Nodes())
		} else if len(s.Nodes()) != nodes {
			t.Errorf("%s needs the nodes %v, and gets a cluster of %d", s.Name, s.Nodes(), nodes)
		} else if s.Nemesis.OnDisk() {
			t.Errorf("%s needs disks that can fail, and gets an old cluster", s.Name)
		}
		if i := slices.IndexFunc(past, regexp.MustCompile("disk|power|clock").MatchString); i >= 0 {
			t.Errorf("%s gets a cluster that has had a %s", s.Name, past[i])
		}
		past = append(past, faults(s)...)
		if _, err := on.start(ctx, nil, cluster.Spec{}); err != nil {
			return nil, err
		}
		result := &checker.Result{Verdict: checker.Valid}
		if played++; played > 2*lastRuns && on.runs == 3 {
			result = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "crashed-node"}}}
		}
		return result, os.Mkdir(dir, 0o755)
	}
	o := Options{Run: run.Options{Start: startSick}, Dir: t.TempDir(), Jobs: 1, MaxDisk: 1 << 30, StopOnAnomaly: true,
		Say: t.Logf}
	h, state := &hunt{Space: surveyed(t, store), o: o, play: play}, &State{For: 10 * time.Minute, Seed: 1}
	if err := h.run(t.Context(), state); err != nil || len(state.Findings) != 1 {
		t.Fatalf("findings %v, error %v", state.Findings, err)
	}
	f := state.Findings[0]
	if want := fmt.Sprintf("runs %d and %d.", f.Runs[0]-2, f.Runs[0]-1); !strings.HasSuffix(f.Often(), want) {
		t.Errorf("the finding says %q, want %q", f.Often(), want)
	}
	for n := range lastRuns {
		if err := os.Mkdir(h.runDir(state.Runs+1+n), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.tidy(); err != nil || !exists(h.runDir(f.Runs[0]-2)) {
		t.Errorf("an earlier run of the finding is gone: %v", err)
	}
}

// A group gives its job away after one run, unless its cluster was slow to start.
func TestRunGroup_SlowStart(t *testing.T) {
	for startup, want := range map[time.Duration]int{time.Second: 1, time.Minute: draw.GroupSize} {
		in := surveyOf(t, draw.Base{Text: []byte(store), Only: []string{"kills"}})
		h, runs := &hunt{Space: in, o: options(t, 1)}, 0
		h.o.Run.Start = startSick
		h.play = func(ctx context.Context, _ *scenario.Scenario, _ string, on *setup) (*checker.Result, error) {
			_, err := on.start(ctx, nil, cluster.Spec{})
			runs = on.runs
			return &checker.Result{Verdict: checker.Valid}, err
		}
		err := h.load(t.Context(), &State{Seed: 1, Learned: experience{Startup: startup}})
		if err = errors.Join(err, h.runGroup(t.Context(), func() bool { return true })); err != nil || runs != want {
			t.Errorf("after a start of %v, the cluster has %d runs; error: %v", startup, runs, err)
		}
	}
}
