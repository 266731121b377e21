package run

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/internal/testenv"
	"schism/run/internal/memory"
	"schism/run/runtest"
	"schism/scenario"
)

func TestMain(m *testing.M) {
	testenv.MostlyWaiting()
	memory.Register()
	os.Exit(m.Run())
}

// options are those of a run with real nodes.
func options(t *testing.T, runtime string) Options {
	t.Helper()
	return Options{Runtime: runtime, Binary: testenv.Schism(t), Out: filepath.Join(t.TempDir(), "run"),
		Progress: runtest.Log(t)}
}

// inMemory are the options of a run in virtual time.
func inMemory(t *testing.T) Options {
	return Options{Start: memory.Start, Binary: "unused", Out: filepath.Join(t.TempDir(), "run"),
		Progress: runtest.Log(t)}
}

// changeCluster lets a test see the cluster in memory when it has started, and give the run another
// one in its place.
func changeCluster(o *Options, change func(*memory.Cluster, cluster.Spec) cluster.Cluster) {
	o.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
		c, err := memory.Start(ctx, on, spec)
		if err != nil {
			return nil, err
		}
		return change(c.(*memory.Cluster), spec), nil
	}
}

// virtually is t.Run in virtual time.
func virtually(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { synctest.Test(t, test) })
}

// cutLeader returns a scenario for the cluster in memory, in which n1 leads until it is cut off.
func cutLeader(t *testing.T, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("cut-leader.yaml", []byte(`
name: cut-leader
seed: 1
cluster: {runtime: process, system: memory, nodes: 5}
workload: {name: register, clients: 5, rate: 50/s, keys: 3, duration: 3s, timeout: 300ms}
nemesis: [{at: 1s, for: 1s, partition: [leader, rest]}]
`), set...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// loadScenario loads a scenario of the repository.
func loadScenario(t *testing.T, file string, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Load(file, set...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// mustRun runs a scenario, which must have a verdict.
func mustRun(ctx context.Context, t *testing.T, s *scenario.Scenario, o Options) (*Outcome, *history.History) {
	t.Helper()
	outcome, err := Run(ctx, s, o)
	if err != nil {
		t.Fatal(err)
	}
	h, err := history.Load(outcome.Dir.History())
	if err != nil {
		t.Fatal(err)
	}
	return outcome, h
}

// runToVerdict is mustRun on real nodes. Like a suite, it repeats a run once that is undecided and
// has found nothing, as happens if the machine stalls. The log has the reasons.
func runToVerdict(t *testing.T, s *scenario.Scenario, o Options) (*Outcome, *history.History) {
	t.Helper()
	outcome, h := mustRun(t.Context(), t, s, o)
	if r := outcome.Result; r.ExitStatus() != checker.ExitUndecided || len(r.Anomalies) > 0 {
		return outcome, h
	}
	t.Logf("the first run was %v: %v", outcome.Result.Verdict, outcome.Result.Why)
	o.Out += "-again"
	return mustRun(t.Context(), t, s, o)
}

// wantVerdict wants a verdict, and a reason for it that contains why.
func wantVerdict(t *testing.T, r *checker.Result, want checker.Verdict, why string) {
	t.Helper()
	if r.Verdict != want || !strings.Contains(strings.Join(r.Why, "\n"), why) {
		t.Errorf("%v: %q, want %v and %q", r.Verdict, r.Why, want, why)
	}
}

func found(r *checker.Result, anomaly string) bool { return slices.Contains(r.Found(), anomaly) }

// complete checks that the run directory has all its files, and that the history is whole.
func complete(t *testing.T, dir history.RunDir) {
	t.Helper()
	h, err := history.Load(dir.History())
	if err != nil {
		t.Fatal(err)
	}
	files, nodes := []string{dir.Scenario(), dir.History(), dir.Result(), dir.Report(), dir.Log()}, h.Header.Nodes
	for _, node := range nodes {
		files = append(files, dir.NodeLog(node))
	}
	for _, path := range files {
		if info, err := os.Stat(path); err != nil || info.Size() == 0 {
			t.Errorf("%s is missing or empty (%v)", path, err)
		}
	}
	if len(nodes) == 0 || len(h.FinalReads) < len(nodes) || len(h.Roles) < len(nodes) || h.Torn != "" {
		t.Errorf("%d final reads, %d roles, torn %q", len(h.FinalReads), len(h.Roles), h.Torn)
	}
	for i, op := range h.Operations {
		if op.Return < 0 {
			t.Errorf("operation %d of %d was never completed: %+v", i, len(h.Operations), op)
		}
	}
}

// again judges the run again from its files. The result must be the same.
func again(t *testing.T, outcome *Outcome) {
	t.Helper()
	result, err := Check(t.Context(), outcome.Dir)
	if err != nil {
		t.Fatal(err)
	}
	result.Stats.CheckedIn, outcome.Result.Stats.CheckedIn = 0, 0
	for _, r := range []*checker.Result{result, outcome.Result} {
		for i := range r.Checks {
			delete(r.Checks[i].Figures, "seconds")
		}
	}
	first, err := outcome.Result.Encode()
	if err != nil {
		t.Fatal(err)
	}
	second, err := result.Encode()
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(first, second) {
		t.Errorf("Run returned\n%s\nCheck returned\n%s", first, second)
	}
}

// when calls do for each line that contains text.
type when struct {
	t    *testing.T
	text string
	do   func()
}

func (w when) Write(b []byte) (int, error) {
	if strings.Contains(string(b), w.text) {
		w.do()
	}
	return runtest.Log(w.t).Write(b)
}
