package mesh

import (
	"context"

	"schism/cluster"
	"schism/cluster/netagent"
)

// SetWallClock implements cluster.WallClocks.
func (m *Mesh) SetWallClock(ctx context.Context, name string, s cluster.ClockShift) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.SetClock, Clock: s})
}

// ReadWallClock implements cluster.WallClocks.
func (m *Mesh) ReadWallClock(ctx context.Context, name string) ([]cluster.ClockReading, error) {
	answer, err := m.ask(ctx, name, netagent.Request{Do: netagent.ReadClock})
	return answer.Clock, err
}
