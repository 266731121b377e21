package commands

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"schism/cluster"
)

// Program makes nodes that start in order wait until the first one leads. Before that it refuses to
// add them, and many stores ask only once.
func (l *led) Program(binary string) cluster.Program {
	p := l.able.Program(binary)
	if !p.InOrder {
		return p
	}
	setup := p.Ready.Setup
	var elected atomic.Bool
	p.Ready.Setup = func(ctx context.Context, n cluster.Node) error {
		if setup != nil {
			if err := setup(ctx, n); err != nil {
				return err
			}
		}
		if elected.Load() {
			return nil
		}
		switch status, err := l.Status(ctx, n); {
		case err != nil:
			return fmt.Errorf("it names no leader: %w", err)
		case status.Leader == "":
			return errors.New("it names no leader")
		}
		elected.Store(true)
		return nil
	}
	return p
}
