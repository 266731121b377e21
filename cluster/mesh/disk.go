package mesh

import (
	"context"

	"schism/cluster"
	"schism/cluster/netagent"
)

// CopyDisk implements cluster.FaultyDisks.
func (m *Mesh) CopyDisk(ctx context.Context, name string) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.CopyDisk})
}

// SetDiskFault implements cluster.FaultyDisks.
func (m *Mesh) SetDiskFault(ctx context.Context, name string, f cluster.DiskFault) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.FailDisk, DiskFault: f})
}

// TestDisk implements cluster.FaultyDisks.
func (m *Mesh) TestDisk(ctx context.Context, name string) (seen cluster.DiskTest, err error) {
	answer, err := m.ask(ctx, name, netagent.Request{Do: netagent.TestDisk})
	if err == nil {
		seen = *answer.DiskTest
	}
	return seen, err
}

// TrapDiskCall implements cluster.DiskCalls.
func (m *Mesh) TrapDiskCall(ctx context.Context, name string, t cluster.DiskTrap) error {
	return m.order(ctx, name, netagent.Request{Do: netagent.TrapCall, DiskTrap: t})
}

// HeldDiskCall implements cluster.DiskCalls.
func (m *Mesh) HeldDiskCall(ctx context.Context, name string) (cluster.DiskCall, error) {
	answer, err := m.ask(ctx, name, netagent.Request{Do: netagent.HeldCall})
	return answer.DiskCall, err
}

// CountDiskCalls implements cluster.DiskCalls.
func (m *Mesh) CountDiskCalls(ctx context.Context, name string) (map[string]int, error) {
	answer, err := m.ask(ctx, name, netagent.Request{Do: netagent.CountCalls})
	return answer.DiskCalls, err
}
