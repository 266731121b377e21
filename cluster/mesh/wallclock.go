package mesh

import (
	"context"

	"schism/cluster"
	"schism/cluster/netagent"
)

// SetWallClock implements cluster.WallClocks.
func (m *Mesh) SetWallClock(ctx context.Context, name string, s cluster.ClockShift) error {
	return m.at(name, func(n *Node) error {
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.SetClock, Clock: s})
		return err
	})
}

// ReadWallClock implements cluster.WallClocks.
func (m *Mesh) ReadWallClock(ctx context.Context, name string) (seen []cluster.ClockReading, err error) {
	err = m.at(name, func(n *Node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.ReadClock})
		seen = answer.Clock
		return err
	})
	return seen, err
}
