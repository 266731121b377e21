package nemesis

import (
	"context"
	"fmt"

	"gopkg.in/yaml.v3"

	"schism/clock"
	"schism/configs/strictyaml"
	"schism/history"
)

// Transfer makes the leader hand its leadership to a node. The fault is over when that node leads,
// and there is nothing to undo. If another fault keeps the node from leading, it is enough that the
// leader has tried.
type Transfer struct{ OfOne }

func decodeTransfer(n *yaml.Node, d *strictyaml.Document) Fault {
	return &Transfer{OfOne{ofNodes("transfer", n, d)}}
}

// FromWithin marks a fault that needs Control, unless the system has Offers.Transfer.
func (t *Transfer) FromWithin() {}

// Aim chooses the node.
func (t *Transfer) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	next, err := pick.nextLeader(ctx, t.Nodes)
	if pick.offers.Transfer != nil {
		return &offeredTransfer{node: next.node, targets: next.targets, leaders: next.leaders,
			stepsDown: pick.offers.StepsDown, anyNode: t.Nodes[0] == One || t.Nodes[0] == OneFollower}, err
	}
	return &handOver{newLeader: next}, err
}

// handOver is the strike of Transfer with Control.
type handOver struct {
	newLeader
	from     string // the last leader that took the order
	hindered string // why the node cannot lead; empty: it can
}

func (h *handOver) Describe() history.Fault {
	return history.Fault{Targets: h.targets, What: "to " + h.node}
}

// Before has nothing to measure: if the node already leads, that is what the schedule wants.
func (h *handOver) Before(context.Context, *Env) error { return nil }

// Apply asks the current leader to hand over, and repeats this until the node leads, because the
// leader may change and a transfer may fail. A node that received the leadership but got too few
// votes has still unseated the old leader. If the election timers are stopped, no node would then
// start an election, so Apply makes the node start one.
func (h *handOver) Apply(ctx context.Context, e *Env) error {
	if inside(ctx) && e.hindrance(ctx, h.node) != "" {
		return h.inVain(ctx, e)
	}
	err := h.become(ctx, e, func() error {
		within, cancel := context.WithTimeout(ctx, attemptPolls*conditionPoll)
		defer cancel()
		leader, err := h.leaders.Leader(within)
		switch {
		case err != nil && h.from != "":
			return e.Control.Campaign(ctx, h.node)
		case err != nil || leader == h.node:
			return err
		}
		return h.order(ctx, e, leader)
	})
	if err != nil && h.from != "" {
		h.hindered = e.hindrance(ctx, h.node)
		if h.hindered != "" {
			return nil
		}
	}
	return err
}

func (h *handOver) order(ctx context.Context, e *Env, leader string) error {
	err := e.Control.Transfer(ctx, leader, h.node)
	if err == nil {
		h.from = leader
	}
	return err
}

// inVain orders one transfer to a node that cannot lead. It does not ask the node, which may hang.
func (h *handOver) inVain(ctx context.Context, e *Env) error {
	h.hindered = e.hindrance(ctx, h.node)
	for {
		leader, err := h.leaders.Leader(ctx)
		switch {
		case err != nil:
		case leader == h.node:
			err = fmt.Errorf("%s still claims to lead", leader)
		default:
			if err = h.order(ctx, e, leader); err != nil && e.roster().MayExit(h.node) { // a leader may refuse that
				h.hindered = fmt.Sprintf("%s may be no member, and the order to %s failed: %v", h.node, leader, err)
				return nil
			}
		}
		if err == nil {
			return nil
		}
		clock.Sleep(ctx, conditionPoll)
		if ctx.Err() != nil {
			return fmt.Errorf("%s, and no other leader took the order: %w", h.hindered, err)
		}
	}
}

// Bites checks that the node leads, unless it cannot.
func (h *handOver) Bites(ctx context.Context, e *Env) (bool, string, error) {
	if h.hindered != "" && h.from == "" {
		return true, h.hindered, nil
	} else if h.hindered != "" {
		return true, fmt.Sprintf("%s began to hand over, but %s", h.from, h.hindered), nil
	}
	return h.newLeader.Bites(ctx, e)
}

// Gone has nothing to wait for if the node could not lead.
func (h *handOver) Gone(ctx context.Context, e *Env) (bool, string, error) {
	if h.hindered != "" {
		return true, "nothing to undo", nil
	}
	return h.newLeader.Gone(ctx, e)
}

// newLeader is the common part of strikes that make a node the leader.
type newLeader struct {
	node    string
	targets map[string][]string
	leaders Leadership
	term    uint64
}

// nextLeader chooses the node that is to become leader.
func (p *Picker) nextLeader(ctx context.Context, g Group) (newLeader, error) {
	nodes, err := p.Nodes(ctx, g)
	if err != nil {
		return newLeader{}, err
	}
	return newLeader{node: nodes[0], targets: p.Targets(), leaders: p.leaders}, nil
}

// become repeats attempt until the node leads.
func (l *newLeader) become(ctx context.Context, e *Env, attempt func() error) error {
	for {
		if leads, err := l.isLeader(ctx, e); err == nil && leads {
			return nil
		}
		failed := attempt()
		for range attemptPolls {
			if leads, err := l.isLeader(ctx, e); err == nil && leads {
				return nil
			}
			clock.Sleep(ctx, conditionPoll)
			if ctx.Err() != nil {
				if failed != nil {
					return fmt.Errorf("%s is not the leader: %w", l.node, failed)
				}
				return fmt.Errorf("%s is not the leader after %v", l.node, applyBound)
			}
		}
	}
}

// attemptPolls is how often the node is asked whether it leads, before another attempt.
const attemptPolls = 15

func (l *newLeader) isLeader(ctx context.Context, e *Env) (bool, error) {
	role, err := e.Control.Role(ctx, l.node)
	l.term = role.Term
	return role.Role == "leader", err
}

// Bites checks that the node leads.
func (l *newLeader) Bites(ctx context.Context, e *Env) (bool, string, error) {
	leading, err := l.isLeader(ctx, e)
	if err != nil {
		return false, "", err
	}
	if !leading {
		return false, l.node + " does not lead", nil
	}
	return true, fmt.Sprintf("%s leads in term %d", l.node, l.term), nil
}

func (l *newLeader) Undo(context.Context, *Env) error { return nil }

// Gone waits until the observers of the cluster also see the new leader, or until the node no
// longer leads. Otherwise the next step of the sequence could still act on the old leader.
func (l *newLeader) Gone(ctx context.Context, e *Env) (bool, string, error) {
	now, cancel := context.WithTimeout(ctx, gonePoll) // without a leader, Leader would wait for one
	defer cancel()
	seen, err := l.leaders.Leader(now)
	if err == nil && seen == l.node {
		return true, "nothing to undo", nil
	}
	leading, err := l.isLeader(ctx, e)
	if err != nil || !leading {
		return true, l.node + " does not lead", nil
	}
	return false, fmt.Sprintf("%s leads, but the cluster has not noticed it yet", l.node), nil
}
