package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/cluster"
	"schism/history"
	"schism/internal/nodeset"
)

// PowerLoss kills nodes, all at once, and removes everything from their disks that they did not
// fsync. They start again with the rest when the fault ends.
type PowerLoss struct{ OfNodes }

// OnDisk marks a fault that needs disks that can fail.
func (p *PowerLoss) OnDisk() {}

// Aim chooses the nodes.
func (p *PowerLoss) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, p.Nodes)
	return newCutPower(chosen, cluster.DiskChange{Do: cluster.LosePower}), err
}

// tornPowerLoss is a power loss after which the disks have a random part of what was not fsynced.
type tornPowerLoss struct{ OfNodes }

// OnDisk marks a fault that needs disks that can fail.
func (p *tornPowerLoss) OnDisk() {}

// Aim chooses the nodes, and the seed for what survives.
func (p *tornPowerLoss) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, p.Nodes)
	return newCutPower(chosen, cluster.DiskChange{Do: cluster.LosePowerTorn, Seed: pick.random.Uint64()}), err
}

func newCutPower(chosen victims, change cluster.DiskChange) *cutPower {
	return &cutPower{killNodes{chosen}, change, make([]string, len(chosen.nodes))}
}

// cutPower is the strike of PowerLoss.
type cutPower struct {
	killNodes
	change cluster.DiskChange
	lost   []string // by position in nodes; "": the disk still has everything
}

func (c *cutPower) Describe() history.Fault { return c.struckBy(history.Down, history.PowerLost) }

// Before lets a node be down after a shutdown, or because its disk fails. Its machine still
// has unsynced data to lose.
func (c *cutPower) Before(ctx context.Context, e *Env) error {
	others := c.killNodes
	others.nodes = slices.DeleteFunc(e.shutDown.free(c.nodes), e.BadDisk)
	return others.Before(ctx, e)
}

// Apply touches the disks only when all nodes are dead: nothing that one of them has heard from
// another can then be newer than what the other one lost.
func (c *cutPower) Apply(ctx context.Context, e *Env) error {
	if err := c.killNodes.Apply(ctx, e); err != nil {
		return err
	}
	// The lock keeps other faults from starting the nodes in the meantime.
	return e.down.change(nil, 0, func(_, _ []string) error {
		return nodeset.Each(c.nodes, func(node string) (err error) {
			i, own := slices.Index(c.nodes, node), c.change
			own.Seed += uint64(i)
			c.lost[i], err = e.Cluster.ChangeDisk(ctx, node, own)
			return err
		})
	})
}

// Bites also says what each node has lost. LosePower has proved it.
func (c *cutPower) Bites(ctx context.Context, e *Env) (bool, string, error) {
	dead, seen, err := c.killNodes.Bites(ctx, e)
	if err != nil || !dead {
		return false, seen, err
	}
	var words []string
	for i, node := range c.nodes {
		if c.lost[i] == "" {
			return false, fmt.Sprintf("the disk of %s still has everything", node), nil
		}
		words = append(words, node+" "+c.lost[i])
	}
	return true, seen + "; lost without fsync: " + strings.Join(words, "; "), nil
}

// OnDisk is a fault that needs disks that can fail.
type OnDisk interface {
	Fault
	OnDisk()
}

// OnDisk reports whether a step of the schedule needs disks that can fail.
func (s Schedule) OnDisk() (needs bool) {
	s.Each(func(step *Step) {
		_, disk := step.Fault.(OnDisk)
		needs = needs || disk || step.Until.moment.call() != ""
	})
	return needs
}
