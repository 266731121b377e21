package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"schism/clock"
	"schism/cluster"
)

// A transfer and a rolling restart need a cluster that works. If another fault keeps them from
// their goal, they have still struck: the system must cope with maintenance that fails.

// insideKey marks the context of a step in the meanwhile of a fault. Such a step cannot wait for
// the end of that fault, because the fault waits for the step.
type insideKey struct{}

func inside(ctx context.Context) bool { return ctx.Value(insideKey{}) != nil }

// hindrance says how faults keep a node from taking part: "n2 is cut off from the majority". It is
// empty if they do not.
func (e *Env) hindrance(ctx context.Context, node string) string {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), applyBound)
	defer cancel()
	nodes := e.Cluster.Nodes()
	stopped := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool {
		if !e.down.holds(n) && !e.paused.holds(n) {
			return true
		}
		state, err := e.Cluster.State(ctx, n) // a node with an armed failpoint is held, but runs
		return err != nil || state == cluster.Running
	})
	linked := func(a, b string) bool {
		return !slices.Contains(stopped, b) && !e.cuts.holds(cluster.Link{From: a, To: b}) &&
			!e.cuts.holds(cluster.Link{From: b, To: a})
	}
	switch {
	case slices.Contains(stopped, node):
		return "another fault has stopped " + node
	case !e.roster().Members().Reaches(node, linked):
		return "another fault keeps " + node + " from a majority"
	}
	return ""
}

// rejoin waits until a restarted node takes part again. If another fault prevents that, apart names
// the obstacle, and there is no error. With ready, the node must also pass its readiness check.
func (e *Env) rejoin(ctx context.Context, node string, ready bool) (apart string, err error) {
	if e.Health == nil || e.roster().MayExit(node) {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backBound+2*e.Startup)
	defer cancel()
	if inside(ctx) {
		if apart := e.hindrance(ctx, node); apart != "" {
			clock.Sleep(ctx, hinderedBound)
			return apart, nil
		}
	}
	go func() {
		for ; ctx.Err() == nil; clock.Sleep(ctx, gonePoll) {
			if e.exitedAgain(node) {
				cancel()
			}
		}
	}()
	if err = e.Health.Back(ctx, node); err == nil && ready && e.Ready != nil {
		err = e.Ready(ctx, node)
	}
	if err == nil {
		return "", nil
	}
	if apart := e.hindrance(ctx, node); apart != "" {
		return apart, nil
	}
	return "", fmt.Errorf("%s %w: %w", node, errNotBack, err)
}

var errNotBack = errors.New("did not come back")

// activity knows when faults were active.
type activity struct {
	mu     sync.Mutex
	faults int
	ended  time.Time // on the clock of the run
}

func (a *activity) add(ctx context.Context, by int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.faults += by
	if by < 0 {
		a.ended = clock.Now(ctx)
	}
}

// since reports whether another fault than that of the caller was active after a time.
func (a *activity) since(t time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.faults > 1 || a.ended.After(t)
}
