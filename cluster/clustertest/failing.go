package clustertest

import (
	"path/filepath"
	"testing"

	"schism/cluster"
)

// startFailing checks that Start fails with a helpful error if a program exits at once, and that it
// leaves nothing behind: a cluster with the same names can start afterwards.
func startFailing(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	good := Spec(t, program)
	good.Nodes = cluster.Names(2)
	bad := good
	bad.Program.Args = func(v cluster.View) []string {
		if v.Node == "n2" {
			return []string{"-exit", "3"}
		}
		return program.Args(v)
	}
	c, err := runtime.Start(t.Context(), bad)
	if err == nil {
		_ = c.Close(t.Context())
		t.Fatal("Start succeeded although n2 exits at once")
	}
	wantMentioned(t, err, "n2", "last words")
	b := startSpec(t, runtime, good)
	b.n1.wantAnswer(t, b.n2)
}

func binaryMissing(t *testing.T, runtime cluster.Runtime, program cluster.Program) {
	program.Binary = filepath.Join(t.TempDir(), "no-such-binary")
	c, err := runtime.Start(t.Context(), Spec(t, program))
	if err == nil {
		_ = c.Close(t.Context())
		t.Fatal("Start succeeded without a binary")
	}
	wantMentioned(t, err, "no-such-binary")
}
