package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/nodeset"
)

// HoldElections stops the election timers of nodes, so that they start an election only if the
// schedule orders it. They vote as always. A node that goes down in the meantime comes back with
// its timer stopped.
type HoldElections struct{ OfNodes }

// FromWithin marks a fault that needs Control.
func (h *HoldElections) FromWithin() {}

// Aim chooses the nodes.
func (h *HoldElections) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, h.Nodes)
	return &holdTimers{victims: chosen, leaders: pick.leaders}, err
}

// holdTimers is the strike of HoldElections.
type holdTimers struct {
	victims
	leaders Leadership
}

func (h *holdTimers) Describe() history.Fault {
	return history.Fault{Nodes: h.nodes, Targets: h.targets, What: "of " + strings.Join(h.nodes, " ")}
}

// Before returns an error if one of the timers is already stopped.
func (h *holdTimers) Before(ctx context.Context, e *Env) error {
	held, err := h.filter(ctx, e, h.nodes, true)
	if err == nil && len(held) > 0 {
		err = fmt.Errorf("the election timer of %s is already stopped", strings.Join(held, ", "))
	}
	return err
}

// Apply stops the timers while there is a leader. After a stall of the machine, for example, an
// election may be under way when the last timer stops. If it ended in a split vote, no other
// election would ever begin. So Apply lets that election finish, and then stops the timers again.
func (h *holdTimers) Apply(ctx context.Context, e *Env) error {
	for {
		if err := h.hold(ctx, e); err != nil {
			return err
		}
		if led, err := h.hasLeader(ctx, e); err != nil || led {
			return err
		}
		if err := h.allowElection(ctx, e); err != nil {
			e.heldTimers.add(h.nodes, +1) // Undo decrements it
			return err
		}
	}
}

// allowElection lets the timers run until there is a leader.
func (h *holdTimers) allowElection(ctx context.Context, e *Env) error {
	if err := h.Undo(ctx, e); err != nil {
		return err
	}
	_, err := h.leaders.Leader(ctx)
	clock.Sleep(ctx, conditionPoll)
	if ctx.Err() != nil {
		err = fmt.Errorf("no leader after %v, and there will be none while all election timers are stopped", applyBound)
	}
	return err
}

func (h *holdTimers) hold(ctx context.Context, e *Env) error {
	e.timersUsed.Store(true)
	return e.heldTimers.change(h.nodes, +1, func(_, changed []string) error {
		return h.order(ctx, e, changed, true)
	})
}

// hasLeader reports whether there is a leader with the newest term of all living nodes, or a node
// with a running timer that can still become leader. The terms are read after the timers have
// stopped, so no node begins another one.
func (h *holdTimers) hasLeader(ctx context.Context, e *Env) (bool, error) {
	for _, node := range e.heldTimers.free(e.Cluster.Nodes()) {
		if up, err := e.running(ctx, node); err != nil || up {
			return up, err
		}
	}
	var led, newest uint64 // terms
	for _, node := range e.Cluster.Nodes() {
		var role history.Role
		_, err := e.reach(ctx, node, func() (err error) { role, err = e.Control.Role(ctx, node); return err })
		if err != nil {
			return false, fmt.Errorf("%s: %w", node, err)
		}
		newest = max(newest, role.Term)
		if role.Role == "leader" {
			led = max(led, role.Term)
		}
	}
	return led > 0 && led == newest, nil
}

func (h *holdTimers) Undo(ctx context.Context, e *Env) error {
	return e.heldTimers.change(h.nodes, -1, func(_, changed []string) error {
		return h.order(ctx, e, changed, false)
	})
}

// order stops or starts the timers of the living nodes. The others get the order when they start.
func (h *holdTimers) order(ctx context.Context, e *Env, nodes []string, hold bool) error {
	return nodeset.Each(nodes, func(node string) error {
		_, err := e.reach(ctx, node, func() error { return e.Control.HoldElection(ctx, node, hold) })
		return err
	})
}

func (h *holdTimers) Bites(ctx context.Context, e *Env) (bool, string, error) {
	free, err := h.filter(ctx, e, h.nodes, false)
	if err != nil {
		return false, "", err
	}
	if len(free) > 0 {
		return false, "the timer of " + strings.Join(free, ", ") + " runs", nil
	}
	return true, fmt.Sprintf("%d of %d election timers stopped", len(h.nodes), len(h.nodes)), nil
}

func (h *holdTimers) Gone(ctx context.Context, e *Env) (bool, string, error) {
	free := slices.DeleteFunc(e.heldTimers.free(h.nodes), e.Refused)
	held, err := h.filter(ctx, e, free, true)
	if err != nil {
		return false, "", err
	}
	if len(held) > 0 {
		return false, "the timer of " + strings.Join(held, ", ") + " is still stopped", nil
	}
	return true, fmt.Sprintf("%d of %d election timers running", len(free), len(h.nodes)), nil
}

// filter returns those of the living nodes whose timers are stopped (held is true) or running.
func (h *holdTimers) filter(ctx context.Context, e *Env, nodes []string, held bool) ([]string, error) {
	var found []string
	for _, node := range nodes {
		var is bool
		up, err := e.reach(ctx, node, func() (err error) { is, err = e.Control.ElectionHeld(ctx, node); return err })
		if err != nil {
			return nil, fmt.Errorf("%s: %w", node, err)
		}
		if up && is == held {
			found = append(found, node)
		}
	}
	return found, nil
}

// Elect makes a node start elections until it leads. The fault is over then, and there is nothing
// to undo.
type Elect struct{ OfOne }

func decodeElect(n *yaml.Node, d *strictyaml.Document) Fault {
	return &Elect{OfOne{ofNodes("elect", n, d)}}
}

// FromWithin marks a fault that needs Control.
func (f *Elect) FromWithin() {}

// Aim chooses the node.
func (f *Elect) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	next, err := pick.nextLeader(ctx, f.Nodes)
	return &election{next}, err
}

// election is the strike of Elect.
type election struct{ newLeader }

func (f *election) Describe() history.Fault {
	return history.Fault{Targets: f.targets, What: f.node}
}

// Before returns an error if the node already leads.
func (f *election) Before(ctx context.Context, e *Env) error {
	leading, err := f.isLeader(ctx, e)
	if err == nil && leading {
		err = fmt.Errorf("%s is already the leader", f.node)
	}
	return err
}

func (f *election) Apply(ctx context.Context, e *Env) error {
	return f.become(ctx, e, func() error { return e.Control.Campaign(ctx, f.node) })
}
