package suite

import (
	"testing"

	"schism/run"
	"schism/run/internal/memory"
	"schism/run/runtest"
	"schism/scenario"
)

func TestMain(m *testing.M) {
	memory.Register()
	m.Run()
}

// options are those of runs in virtual time.
func options(t *testing.T) run.Options {
	return run.Options{Start: memory.Start, Binary: "unused", Store: t.TempDir(), Progress: runtest.Log(t)}
}

// inMemory moves runtest.Quick to the cluster in memory.
const inMemory = "cluster={runtime: process, system: memory, nodes: 3}"

// quick returns a valid scenario of one second, with these changes.
func quick(t *testing.T, set ...string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse("quick.yaml", []byte(runtest.Quick), append([]string{inMemory, "seed=1"}, set...)...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}
