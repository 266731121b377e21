package process_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"schism/cluster/clustertest"
)

// The commands start one after the other, so the kill comes while most of them wait for their turn.
func TestExec_DuringKill(t *testing.T) {
	c := startCluster(t, clustertest.Spec(t, clustertest.Program(t)))
	for _, node := range c.Nodes() {
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		defer cancel()
		var commands sync.WaitGroup
		for i := range 40 {
			commands.Go(func() { _, _ = c.Exec(ctx, node, []string{"sleep", "600"}) })
			if i == 30 {
				commands.Go(func() {
					if err := c.KillNode(ctx, node); err != nil {
						t.Error(err)
					}
				})
			}
		}
		if commands.Wait(); ctx.Err() != nil {
			t.Fatalf("a command has outlived the kill of %s", node)
		}
	}
}
