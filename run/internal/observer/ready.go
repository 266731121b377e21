package observer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"schism/cluster"
	"schism/internal/wait"
	"schism/systems"
)

// Refused returns an error if the command leader fails on every node. Then the run will never find
// a leader.
func (o *Observer) Refused() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, node := range o.holding() {
		if err := o.seen[node].err; !errors.As(err, new(cluster.Failed)) && !errors.Is(err, cluster.ErrNoProgram) {
			return nil
		}
	}
	return fmt.Errorf("the command leader fails on every node: %w", o.seen[o.holding()[0]].err)
}

// AwaitReady waits until every node follows the leader. Nodes that are not polled
// must pass the readiness check. The returned state is a description for the log.
func (o *Observer) AwaitReady(ctx context.Context) (state string, err error) {
	if o.System == nil {
		return "every node is ready", o.allReady(ctx, o.Present())
	}
	leader, err := o.Leader(ctx)
	if err == nil {
		_, err = o.CaughtUp(ctx)
	}
	if err == nil {
		err = o.allReady(ctx, slices.DeleteFunc(o.Present(), o.Polls))
	}
	if regional, ok := o.System.(systems.Regional); ok && regional.HasRegion() && err == nil {
		_, err = o.RegionLeader(ctx)
	}
	return leader + " is the leader", err
}

// ErrGone is why a run does not wait for a node. It waits only while no fault can start nodes.
var ErrGone = errors.New("it has exited, and nothing starts it again")

// Exited reports whether the node has exited, according to the operating system.
func (o *Observer) Exited(ctx context.Context, node string) bool {
	state, err := o.Cluster.State(ctx, node)
	return err == nil && state == cluster.Stopped
}

// whileUp returns a context that ends when all nodes have exited that the run waits for.
func (o *Observer) whileUp(ctx context.Context, awaited func() []string) (context.Context, context.CancelFunc) {
	up, gone := context.WithCancelCause(ctx)
	go wait.Once(up, func() bool {
		nodes := awaited()
		return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(node string) bool { return !o.Exited(up, node) })
	}, func() { gone(ErrGone) })
	return up, func() { gone(nil) }
}

// allReady waits until each of these nodes passes the readiness check. The error names those that
// do not.
func (o *Observer) allReady(ctx context.Context, nodes []string) error {
	var group sync.WaitGroup
	errs := make([]error, len(nodes))
	for i, node := range nodes {
		group.Go(func() {
			up, cancel := o.whileUp(ctx, func() []string { return []string{node} })
			defer cancel()
			err := o.Program.AwaitReady(up, o.Cluster, node, nil)
			if errors.Is(context.Cause(up), ErrGone) {
				err = ErrGone
			}
			if err != nil {
				errs[i] = fmt.Errorf("%s: %w", node, err)
			}
		})
	}
	group.Wait()
	return errors.Join(errs...)
}
