package run

import (
	"context"
	"errors"
	"fmt"
	"time"

	"schism/cluster"
	"schism/internal/pending"
	"schism/internal/wait"
)

// ready waits until the run can begin.
func (r *run) ready(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.bounds.ready)
	defer cancel()
	began := time.Now()
	pending.Next(ctx, "the cluster to become ready")
	go wait.Once(ctx, func() bool {
		refused := r.watch.Refused()
		hopeless := refused != nil && (time.Since(began) > refusalTime || errors.Is(refused, cluster.ErrNoProgram))
		return hopeless || r.journal.exited.crashedEarly()
	}, cancel)
	state, err := r.health.AwaitReady(ctx)
	if refused := r.watch.Refused(); err != nil && refused != nil {
		return fmt.Errorf("%w; it must print who leads, or nothing: try it on a node", refused)
	}
	if err != nil {
		return fmt.Errorf("the cluster did not become ready: %w; the nodes' logs are in %s/nodes", err, r.dir)
	}
	took := time.Since(r.began).Round(time.Millisecond)
	r.log.Printf("%s, %v after the start of the cluster", state, took)
	if r.o.Started != nil {
		took = r.o.Started(took)
	}
	r.bounds.startup, r.bounds.recover = took, max(r.bounds.recover, 2*took) // a restart may be as slow
	return nil
}

// refusalTime is how long the command that prints the leader may fail on all nodes when they have
// just started.
const refusalTime = 30 * time.Second
