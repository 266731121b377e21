package nemesis

import (
	"context"
	"slices"
	"time"

	"schism/clock"
)

// Supervise starts the nodes again that exit by themselves, as systemd would. It returns "" when
// ctx ends, and the name of a node as soon as that has failed several starts in a row.
func (n *Nemesis) Supervise(ctx context.Context) (hopeless string) {
	const poll, mostInRow, stable = 500 * time.Millisecond, 5, 10 * time.Second
	e, inRow, started := n.Env, make(map[string]int), make(map[string]time.Time)
	for ; ctx.Err() == nil; clock.Sleep(ctx, poll) {
		for _, node := range e.Cluster.Nodes() {
			switch _, exited := e.exited.Load(node); {
			case !exited && clock.Since(ctx, started[node]) >= stable:
				inRow[node] = 0
			case exited && inRow[node] == mostInRow:
				return node
			case exited && e.revive(ctx, node):
				n.announce("▌ %s starts again after its exit", node)
				inRow[node], started[node] = inRow[node]+1, clock.Now(ctx)
			}
		}
	}
	return ""
}

// revive starts a node, unless a fault holds it or it may have left the cluster. It reports whether
// it tried. If the node exits at its start, the runtime reports that like any other exit.
func (e *Env) revive(ctx context.Context, node string) (tried bool) {
	_ = e.down.change(nil, 0, func(held, _ []string) error {
		_, exited := e.exited.Load(node) // the end of a fault may have just started it
		if !exited || slices.Contains(held, node) || e.Roster.MayExit(node) {
			return nil
		}
		if up, _ := e.running(ctx, node); up { // the end of the run has started it
			return nil
		}
		tried = true
		return e.start(ctx, node)
	})
	return tried
}
