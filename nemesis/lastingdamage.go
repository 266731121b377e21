package nemesis

import (
	"context"
	"fmt"
	"slices"

	"schism/history"
	"schism/internal/nodeset"
)

// lastingDamage is the common part of strikes that damage the disks of stopped nodes. The damage
// stays when the fault ends.
type lastingDamage struct {
	victims
	held bool
}

func (l *lastingDamage) Describe() history.Fault { return l.struckBy(history.Down, history.Damaged) }

// Before returns an error if a node is running. A running node may overwrite the damage, and it has
// already read its files.
func (l *lastingDamage) Before(ctx context.Context, e *Env) error {
	for _, node := range l.nodes {
		if up, err := e.running(ctx, node); err != nil {
			return err
		} else if up {
			return fmt.Errorf("%s is running: only the disk of a stopped node can be damaged", node)
		}
	}
	return nil
}

// strike calls do for all nodes at once, with their positions. It keeps them down from before the
// first read of their disks: otherwise a node could write between the read and the write.
func (l *lastingDamage) strike(ctx context.Context, e *Env, do func(i int, node string) (Record, error)) error {
	if err := l.Before(ctx, e); err != nil {
		return err
	}
	l.held = true
	return e.down.change(l.nodes, +1, func(_, _ []string) error {
		return nodeset.Each(l.nodes, func(node string) error {
			r, err := do(slices.Index(l.nodes, node), node)
			if err == nil {
				e.damaged.add(node, r)
			}
			return err
		})
	})
}

// Undo releases the nodes. Each node that no other fault keeps down is started, and may refuse to
// start.
func (l *lastingDamage) Undo(ctx context.Context, e *Env) error {
	if !l.held {
		return nil
	}
	return e.release(ctx, l.nodes)
}

// Gone checks that all nodes run that can. Nothing repairs the damage.
func (l *lastingDamage) Gone(ctx context.Context, e *Env) (bool, string, error) {
	if !l.held {
		return true, "nothing was damaged", nil
	}
	gone, seen, err := (&killNodes{l.victims}).Gone(ctx, e)
	return gone, "the damage stays; " + seen, err
}

// LeavesDamage reports whether a fault of this kind leaves damage from which a node may refuse to
// start.
func LeavesDamage(kind string) bool {
	return slices.Contains([]string{"corrupt-tail", "damage-files", "restore-disk", "upgrade"}, kind)
}
