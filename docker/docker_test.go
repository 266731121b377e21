//go:build linux

package docker

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/internal/testenv"
)

var _ interface {
	cluster.Runtime
	cluster.Cleaner
	cluster.RunCleaner
} = (*Runtime)(nil)

var _ cluster.Cluster = (*Cluster)(nil)

// The programs that go into containers. They have shared libraries if there is a C compiler.
const (
	agentProgram = "schism/docker/testdata/agent"
	nodeProgram  = "schism/cluster/clustertest/testnode"
)

// TestMain runs three tests at a time, unless -parallel says otherwise. They mostly wait, but an
// engine that removes dozens of containers at once can lock up for good (Docker 20.10).
func TestMain(m *testing.M) {
	if run := os.Getenv(envController); run != "" {
		control(run)
		return
	}
	if err := flag.Set("test.parallel", "3"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}

// newRuntime marks the test with clustertest.Parallel, and returns a runtime. The test needs an
// engine that answers, and runs only on request.
func newRuntime(t *testing.T) *Runtime {
	t.Helper()
	clustertest.Parallel(t)
	testenv.Need(t, "slow", nil)
	return needEngine(t)
}

func needEngine(t testing.TB) *Runtime {
	t.Helper()
	r, err := New(Options{AgentBinary: testenv.Build(t, agentProgram), AgentArgs: []string{}})
	if err != nil {
		t.Fatal(err)
	}
	engine, err := r.Available(t.Context())
	testenv.Need(t, "docker", err)
	t.Log(engine)
	return r
}

// newIsolatedRuntime returns a runtime with its own label. Otherwise, another run on this engine
// could remove the containers of a killed controller while the test still examines them.
func newIsolatedRuntime(t *testing.T) *Runtime {
	t.Helper()
	r := newRuntime(t)
	r.label = fmt.Sprintf("schism.test-%x", time.Now().UnixNano())
	return r
}

// testProgram describes the node of the conformance suite. It needs no testing.T, because a
// controller process uses it too.
func testProgram(binary string) cluster.Program {
	return cluster.Program{
		Binary: binary,
		Ports:  []cluster.Port{{Name: "peer", Peer: true}, {Name: "client"}},
		Args: func(v cluster.View) []string {
			view, err := json.Marshal(v)
			if err != nil {
				panic(err) // a View consists of strings, so this cannot fail
			}
			return []string{"-view", string(view)}
		},
	}
}

// testSpec describes a cluster of test nodes. The channel receives its incidents.
func testSpec(t *testing.T, nodes int) (cluster.Spec, <-chan cluster.Incident) {
	t.Helper()
	spec := clustertest.Spec(t, testProgram(testenv.Build(t, nodeProgram)))
	spec.Nodes = cluster.Names(nodes)
	incidents := make(chan cluster.Incident, 100)
	spec.Report = func(i cluster.Incident) { incidents <- i }
	return spec, incidents
}

// startCluster starts a cluster, and closes it after the test.
func startCluster(t *testing.T, r cluster.Runtime, spec cluster.Spec) *Cluster {
	t.Helper()
	started, err := r.Start(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeCluster(t, started) })
	return started.(*Cluster)
}

func closeCluster(t *testing.T, c cluster.Cluster) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := c.Close(ctx); err != nil {
		t.Error(err)
	}
}

func TestConformance(t *testing.T) { clustertest.Run(t, newRuntime(t)) }

func BenchmarkFaults(b *testing.B) { clustertest.Benchmark(b, needEngine(b)) }
