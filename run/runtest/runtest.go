// Package runtest has helpers for tests that start whole clusters.
package runtest

import (
	"io"
	"strings"
	"testing"

	"schism/cluster/clustertest"
	"schism/docker"
	"schism/internal/testenv"
)

// Log returns a writer for the lines of a run. They appear in the log of the test.
func Log(t testing.TB) io.Writer { return log{t} }

type log struct{ t testing.TB }

func (l log) Write(b []byte) (int, error) {
	l.t.Log(strings.TrimRight(string(b), "\n"))
	return len(b), nil
}

// OnEachRuntime runs a test on child processes and on Docker, in parallel as clustertest.Parallel
// does.
func OnEachRuntime(t *testing.T, test func(t *testing.T, runtime string)) {
	clustertest.Parallel(t)
	testenv.Schism(t) // it runs the nodes
	for _, name := range []string{"process", "docker"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "docker" {
				NeedDocker(t)
			}
			test(t, name)
		})
	}
}

// NeedDocker skips the test if no Docker engine answers. If SCHISM_REQUIRE names docker, the test
// fails instead.
func NeedDocker(t *testing.T) {
	t.Helper()
	r, err := docker.New(docker.Options{AgentBinary: "schism"})
	if err == nil {
		_, err = r.Available(t.Context())
	}
	testenv.Need(t, "docker", err)
}

// NeedCompose is NeedDocker for a test that also runs `docker compose`.
func NeedCompose(t *testing.T) {
	t.Helper()
	NeedDocker(t)
	_, err := docker.ComposeVersion(t.Context())
	testenv.Need(t, "docker", err)
}

// Quick is a valid scenario that runs for a second. Its election timeout is long, so that a loaded
// machine starts no election.
const Quick = `name: quick
cluster: {runtime: process, nodes: 3, options: {reads: read-index, election-timeout: 1s}}
workload: {clients: 3, rate: 60/s, duration: 1s, mix: {read: 1, write: 1}}
`
