package nemesis

import (
	"context"
	"slices"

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
	case !e.Layout.Reaches(nodes, node, linked):
		return "another fault keeps " + node + " from a majority"
	}
	return ""
}

// holds reports whether a fault holds the thing.
func (l *ledger[T]) holds(thing T) bool { return len(l.free([]T{thing})) == 0 }
