package observer

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"schism/cluster"
	"schism/internal/wait"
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

// Claimants returns the nodes that claim to lead now. It returns none if the system has several
// groups with data, which may each have a leader.
func (o *Observer) Claimants() []string {
	if len(o.Layout.DataAt) > 1 {
		return nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	seen := o.fresh()
	return slices.DeleteFunc(o.holding(), func(node string) bool { return seen[node].status.Role.Role != leads })
}

// ErrGone is why a run does not wait for a node. It waits only while no fault can start nodes.
var ErrGone = errors.New("it has exited, and nothing starts it again")

// Exited reports whether the node has exited, according to the operating system.
func (o *Observer) Exited(ctx context.Context, node string) bool {
	state, err := o.Cluster.State(ctx, node)
	return err == nil && state == cluster.Stopped
}

// WhileUp returns a context that ends when all nodes have exited that the run waits for.
func (o *Observer) WhileUp(ctx context.Context, awaited func() []string) (context.Context, context.CancelFunc) {
	up, gone := context.WithCancelCause(ctx)
	go wait.Once(up, func() bool {
		nodes := awaited()
		return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(node string) bool { return !o.Exited(up, node) })
	}, func() { gone(ErrGone) })
	return up, func() { gone(nil) }
}
