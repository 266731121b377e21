package nemesis

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// Upgrade restarts nodes on their data with another program or other settings, which they keep.
// Steps in its meanwhile strike while it is under way.
type Upgrade struct {
	At Group  `yaml:"at,omitempty"` // in this order; empty: all
	To string `yaml:"to"`           // a name in cluster.upgrades, or Original
	// AtOnce stops all nodes before the first one starts. Else each one is back before the next stops.
	AtOnce bool `yaml:"at-once,omitempty"`
	// MayRefuse allows a node to exit at its start. The upgrade ends there.
	MayRefuse bool `yaml:"may-refuse,omitempty"`
}

// Original names the program with which the cluster has started.
const Original = "original"

func (u *Upgrade) Kind() string              { return "upgrade" }
func (u *Upgrade) String() string            { return "upgrade: " + inOneLine(u) }
func (u *Upgrade) MarshalYAML() (any, error) { return flowFields(*u) }

// Upgrades reports whether a step upgrades nodes.
func (s Schedule) Upgrades() bool { return s.has[*Upgrade]() }

// Check reports nodes that do not exist. The scenario knows the upgrades.
func (u *Upgrade) Check(nodes []string, d *strictyaml.Document) { u.At.check(nodes, d) }

// Aim chooses the nodes, in their order.
func (u *Upgrade) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	at := u.At
	if len(at) == 0 {
		at = Group{All}
	}
	nodes, err := pick.inTurn(ctx, at)
	return &upgradeNodes{victims: victims{nodes, pick.Targets()}, Upgrade: u}, err
}

// upgradeNodes is the strike of Upgrade.
type upgradeNodes struct {
	victims
	outcome
	Upgrade *Upgrade
}

func (u *upgradeNodes) Describe() history.Fault {
	f := history.Fault{Targets: u.targets, What: strings.Join(u.nodes, ", ") + " in turn to " + u.Upgrade.To,
		Effects: history.On(u.nodes, history.Restarted)}
	if u.Upgrade.AtOnce || len(u.nodes) == 1 {
		f = u.struckBy(history.Down, history.Restarted)
		f.What += " to " + u.Upgrade.To
	}
	return f
}

func (u *upgradeNodes) work(ctx context.Context, e *Env) {
	size := 1
	if u.Upgrade.AtOnce {
		size = len(u.nodes)
	}
	for turn := range slices.Chunk(u.nodes, size) {
		if ctx.Err() != nil {
			u.seen, u.failed = append(u.seen, "the run ended before "+turn[0]), true
			return
		}
		if err := u.turn(ctx, e, turn); err != nil {
			u.seen, u.failed = append(u.seen, err.Error()), true
			return
		}
		if slices.ContainsFunc(turn, e.Refused) {
			return
		}
	}
}

// turn upgrades some nodes together, and waits until they take part again.
func (u *upgradeNodes) turn(ctx context.Context, e *Env, nodes []string) error {
	defer e.changing.hold(nodes)()
	logged := make(map[string]int64)
	stopping := e.down.change(nodes, +1, func(_, _ []string) error {
		err := nodeset.Each(nodes, func(node string) error { return u.install(ctx, e, node) })
		for _, node := range nodes {
			logged[node] = logSize(e.Cluster, node)
		}
		return err
	})
	err := errors.Join(stopping, e.release(ctx, nodes))
	for _, node := range nodes {
		apart := ""
		if err == nil && !e.Refused(node) {
			apart, err = e.rejoin(ctx, node, true)
		}
		if stopping == nil {
			err = errors.Join(err, u.record(ctx, e, node, logged[node], apart))
		}
	}
	return err
}

// install stops a node, and gives it the program.
func (u *upgradeNodes) install(ctx context.Context, e *Env, node string) error {
	ctx, cancel := forUndo(ctx)
	defer cancel()
	if err := e.Cluster.KillNode(ctx, node); err != nil {
		return err
	}
	e.roster().update(node, func(s *seat) {
		e.Roster.upgrade = u.name()
		s.renewal.Upgrade, s.stale = u.name(), true
	})
	if hurt, _ := e.damaged.find(node); hurt.upgrade != "" {
		e.damaged.forget(node)
	}
	if u.Upgrade.MayRefuse {
		e.damaged.allow(node, u.Upgrade.To)
	}
	_, err := e.prepare(ctx, node)
	return err
}

// name is that of the program in cluster.Spec.
func (u *upgradeNodes) name() string {
	if u.Upgrade.To == Original {
		return ""
	}
	return u.Upgrade.To
}

// record records what a node runs now, by its binary or image and by what it has logged.
func (u *upgradeNodes) record(ctx context.Context, e *Env, node string, logged int64, apart string) error {
	ctx, cancel := forUndo(ctx)
	defer cancel()
	t := history.Tested{Nodes: []string{node}}
	if e.Runs != nil {
		t = e.Runs(ctx, node, u.name(), logged)
	}
	t.Upgrade = u.name()
	seen := node + " restarted"
	if t.Version != "" {
		seen += " as " + t.Version
	}
	if apart != "" {
		seen += ", but " + apart
	}
	u.seen = append(u.seen, seen+e.refusals([]string{node}))
	_, err := e.Recorder.Record(history.Event{Process: history.Nemesis, Kind: history.Info, F: history.Upgraded,
		Node: node, Value: history.Encode(t)})
	return err
}

func logSize(c cluster.Cluster, node string) int64 {
	if logs, ok := c.(cluster.Logs); ok {
		if about, err := os.Stat(logs.LogFile(node)); err == nil {
			return about.Size()
		}
	}
	return 0
}
