package process_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/cluster/wallclock"
	"schism/internal/testenv"
)

// A node that is not in Go is traced while its clock is wrong. Its stops for the tracer are neither
// exits nor pauses.
func TestWallClock_TracedNode(t *testing.T) {
	clustertest.Parallel(t)
	testenv.Need(t, "wall-clocks", wallclock.Available())
	program := clustertest.Program(t)
	script := filepath.Join(t.TempDir(), "node.sh")
	text := "#!/bin/sh\n" + program.Binary + ` "$@" & while :; do sleep 0.2; done`
	if err := os.WriteFile(script, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	program.Binary = script
	c, ctx := startCluster(t, clustertest.Spec(t, program)), t.Context()
	expect := func(err error, want cluster.State) {
		t.Helper()
		if got, failed := c.State(ctx, "n1"); err != nil || failed != nil || got != want {
			t.Fatalf("the node is %s, want %s; %v, %v", got, want, err, failed)
		}
	}
	expect(c.SetWallClock(ctx, "n1", cluster.ClockShift{Offset: time.Hour}), cluster.Running)
	_, err := c.Exec(ctx, "n1", []string{"sleep", "0.3"})
	expect(err, cluster.Running)
	expect(c.PauseNode(ctx, "n1"), cluster.Paused)
	expect(c.ResumeNode(ctx, "n1"), cluster.Running)
	expect(c.KillNode(ctx, "n1"), cluster.Stopped)
}
