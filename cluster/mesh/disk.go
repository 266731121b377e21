package mesh

import (
	"context"

	"schism/cluster"
	"schism/cluster/netagent"
)

// CopyDisk implements cluster.FaultyDisks.
func (m *Mesh) CopyDisk(ctx context.Context, name string) error {
	return m.at(name, func(n *Node) error {
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.CopyDisk})
		return err
	})
}

// SetDiskFault implements cluster.FaultyDisks.
func (m *Mesh) SetDiskFault(ctx context.Context, name string, f cluster.DiskFault) error {
	return m.at(name, func(n *Node) error {
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.FailDisk, DiskFault: f})
		return err
	})
}

// TestDisk implements cluster.FaultyDisks.
func (m *Mesh) TestDisk(ctx context.Context, name string) (seen cluster.DiskTest, err error) {
	err = m.at(name, func(n *Node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.TestDisk})
		if err == nil {
			seen = *answer.DiskTest
		}
		return err
	})
	return seen, err
}

// TrapDiskCall implements cluster.DiskCalls.
func (m *Mesh) TrapDiskCall(ctx context.Context, name string, t cluster.DiskTrap) error {
	return m.at(name, func(n *Node) error {
		_, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.TrapCall, DiskTrap: t})
		return err
	})
}

// HeldDiskCall implements cluster.DiskCalls.
func (m *Mesh) HeldDiskCall(ctx context.Context, name string) (call cluster.DiskCall, err error) {
	err = m.at(name, func(n *Node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.HeldCall})
		call = answer.DiskCall
		return err
	})
	return call, err
}

// CountDiskCalls implements cluster.DiskCalls.
func (m *Mesh) CountDiskCalls(ctx context.Context, name string) (counts map[string]int, err error) {
	err = m.at(name, func(n *Node) error {
		answer, err := n.Agent.Ask(ctx, netagent.Request{Do: netagent.CountCalls})
		counts = answer.DiskCalls
		return err
	})
	return counts, err
}
