package nemesis

import (
	"context"
	"fmt"
	"strings"

	"schism/history"
	"schism/internal/nodeset"
)

// Kill ends nodes with SIGKILL, all at once. They start again, with their data, when the fault
// ends.
type Kill struct{ OfNodes }

// Aim chooses the nodes.
func (k *Kill) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimKill(ctx, pick, k.Nodes)
}

func aimKill(ctx context.Context, pick *Picker, g Group) (*killNodes, error) {
	chosen, err := pick.victims(ctx, g)
	return &killNodes{chosen}, err
}

// killNodes is the strike of Kill.
type killNodes struct{ victims }

func (k *killNodes) Describe() history.Fault { return k.struckBy(history.Down) }

// Before returns an error if a node is already down: it would seem to prove the kill. That is
// not so for one that is being added or upgraded, because the kill keeps it down for longer. Nor is
// it for one that another fault keeps down, as long as some of the nodes are left to kill.
func (k *killNodes) Before(ctx context.Context, e *Env) error {
	down, err := where(ctx, k.nodes, e.running, false)
	some := len(down) < len(k.nodes)
	down = e.changing.free(down)
	if some && len(down) > 0 {
		down = e.down.free(down)
	}
	if err == nil && len(down) > 0 {
		err = fmt.Errorf("%s is already down", strings.Join(down, ", "))
	}
	return err
}

// Apply also kills nodes that another fault holds, because a node with an armed failpoint is held
// but alive until it crashes. Killing a node that is down has no effect.
func (k *killNodes) Apply(ctx context.Context, e *Env) error {
	return e.down.change(k.nodes, +1, func(_, _ []string) error {
		return nodeset.Each(k.nodes, func(node string) error { return e.Cluster.KillNode(ctx, node) })
	})
}

func (k *killNodes) Bites(ctx context.Context, e *Env) (bool, string, error) {
	alive, err := where(ctx, k.nodes, e.running, true)
	if err != nil {
		return false, "", err
	}
	if len(alive) > 0 {
		return false, strings.Join(alive, ", ") + " still running", nil
	}
	return true, fmt.Sprintf("%d of %d processes gone", len(k.nodes), len(k.nodes)), nil
}

func (k *killNodes) Undo(ctx context.Context, e *Env) error {
	return e.release(ctx, k.nodes)
}

// Gone checks that all nodes run, except those that another fault or a damaged log keeps down.
func (k *killNodes) Gone(ctx context.Context, e *Env) (bool, string, error) {
	due := e.mustRun(k.nodes)
	down, err := where(ctx, due, e.running, false)
	if err != nil {
		return false, "", err
	}
	if len(down) > 0 {
		if e.exitedAgain(down[0]) {
			err = errExited
		}
		return false, strings.Join(down, ", ") + " not running", err
	}
	return true, fmt.Sprintf("%d of %d processes running again%s", len(due), len(k.nodes), e.refusals(k.nodes)), nil
}

// Restart ends nodes with SIGKILL and starts them again at once.
type Restart struct{ OfNodes }

// Aim chooses the nodes. The strike is a kill, but the step has no length, so it ends at once.
func (r *Restart) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	return aimKill(ctx, pick, r.Nodes)
}
