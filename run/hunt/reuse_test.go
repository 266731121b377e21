package hunt

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/cluster/disk"
	"schism/internal/testenv"
	"schism/run"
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

// Runs that use a cluster in turn have keys and logs of their own. A run that needs disks that can
// fail gets a new cluster if the old one has none.
func TestReuse(t *testing.T) {
	clustertest.Parallel(t)
	testenv.Need(t, "fuse", disk.Available())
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
		{"restart", `"x-1"`, 1},
		{"pause", `"x-2"`, 0},
		{"full-disk", `"x-3"`, 2}, // a node ends with an error if its disk is full
	} {
		s, err := scenario.Parse("", fmt.Appendf(nil, text, want.fault))
		if err != nil {
			t.Fatal(err)
		}
		outcome, err := run.Run(t.Context(), s, run.Options{Out: filepath.Join(t.TempDir(), "run"), Start: on.start,
			Round: round, Binary: testenv.Schism(t)})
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
		for _, key := range []string{`"x"`, `"x-1"`, `"x-2"`, `"x-3"`} {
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
	}
	if err := on.end(t.Context()); err != nil || exists(on.dir) {
		t.Errorf("the cluster was not removed: %v", err)
	}
}
