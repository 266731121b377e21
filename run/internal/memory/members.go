package memory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/cluster"
	"schism/nemesis"
)

// Renew wipes a node, or gives it the defects of an upgrade. It refuses to wipe a member.
func (c *Cluster) Renew(_ context.Context, name string, r cluster.Renewal) (err error) {
	c.with(func() {
		switch n := c.nodes[name]; {
		case n.state != cluster.Stopped:
			err = errors.New("it runs")
		case r.Wipe && slices.Contains(c.members, name):
			err = errors.New("the disk of a member was to be wiped")
		case r.Wipe:
			n.applied, n.lists = 0, nil
			clear(n.data)
			fallthrough
		default:
			n.crashes = slices.Contains(c.spec.Renewed(r).Args(cluster.View{}), cannotStart)
		}
	})
	return err
}

func (s *system) Membership() nemesis.Membership { return members{s.Defects} }

// joinTime is longer than a run waits for the outcome of an addition.
const joinTime = time.Minute

type members struct{ defects []string }

func (m members) Asynchronous() bool { return slices.Contains(m.defects, beginsChanges) }

func (members) List(ctx context.Context, at cluster.Node) (map[string]bool, error) {
	votes := make(map[string]bool)
	err := ask(ctx, at, func(c *Cluster, n *node) {
		if !n.added.IsZero() && (c.has(staysOut) || c.has(joinsSlowly) && time.Since(n.added) < joinTime) {
			return
		}
		for _, name := range n.lists {
			votes[name] = true
		}
		delete(votes, n.omits)
	})
	return votes, err
}

// Add accepts only a node that runs.
func (members) Add(ctx context.Context, at cluster.Node, name string) (string, error) {
	return "", change(ctx, at, func(c *Cluster) error {
		if !c.nodes[name].works() {
			return fmt.Errorf("%s does not answer", name)
		} else if !slices.Contains(c.members, name) {
			c.members, c.nodes[name].added = append(slices.Clip(c.members), name), time.Now()
		}
		return nil
	})
}

func (members) Remove(ctx context.Context, at cluster.Node, name string) error {
	_ = ask(ctx, at, func(c *Cluster, n *node) { // the next call has the same error
		if c.has(keepsRemoval) && n.leader == at.Name {
			n.omits = name
		} else if c.has(listsEarly) && n.leader == at.Name && slices.Equal(n.lists, c.members) {
			n.lists = slices.DeleteFunc(slices.Clone(n.lists), func(n string) bool { return n == name })
		}
	})
	return change(ctx, at, func(c *Cluster) error {
		if c.has(deposedRefuses) && c.nodes[c.leader].deposed {
			return fmt.Errorf("%w: another change is under way", nemesis.ErrDeclined)
		}
		before := c.members
		c.members = slices.DeleteFunc(slices.Clone(c.members), func(n string) bool { return n == name })
		if c.has(takesBack) && !c.dropped {
			c.dropped, c.committed = true, before
			return errors.New("no answer")
		}
		return nil
	})
}

func change(ctx context.Context, at cluster.Node, do func(*Cluster) error) (failed error) {
	err := ask(ctx, at, func(c *Cluster, _ *node) {
		switch {
		case c.has(declines):
			failed = nemesis.ErrDeclined
		case !c.served(at.Name):
			failed = errors.New("no answer")
		case c.has(beginsChanges) && !c.dropped:
			c.dropped = true
		case !c.has(ignoresChanges):
			failed = do(c)
		}
	})
	return cmp.Or(err, failed)
}
