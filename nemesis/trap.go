package nemesis

import (
	"context"
	"errors"
	"fmt"

	"schism/cluster"
)

// trap waits for a call to the disk of a node. A disk has only one at a time.
type trap struct {
	e     *Env
	disks cluster.DiskCalls
	node  string
}

func (e *Env) setTrap(ctx context.Context, node string, what cluster.DiskTrap) (*trap, error) {
	disks, ok := e.Cluster.(cluster.DiskCalls)
	if !ok {
		return nil, errors.New("this runtime cannot hold calls to disks, or make them fail")
	}
	if _, taken := e.trapped.LoadOrStore(node, true); taken {
		return nil, fmt.Errorf("another step is waiting for a call of %s", node)
	}
	t := &trap{e, disks, node}
	if err := disks.TrapDiskCall(ctx, node, what); err != nil {
		return nil, errors.Join(err, t.close(ctx))
	}
	return t, nil
}

func (t *trap) caught(ctx context.Context) (cluster.DiskCall, error) {
	return t.disks.HeldDiskCall(ctx, t.node)
}

// close lets the calls go on, even if the run has ended.
func (t *trap) close(ctx context.Context) error {
	ctx, cancel := forUndo(ctx)
	defer cancel()
	defer t.e.trapped.Delete(t.node)
	return t.disks.TrapDiskCall(ctx, t.node, cluster.DiskTrap{})
}
