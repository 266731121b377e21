package commands

import (
	"cmp"
	"context"
	"strings"

	"schism/clients/inline"
	"schism/cluster"
	"schism/nemesis"
	"schism/systems"
)

var _ systems.Changeable = (*able)(nil)

// Membership uses the commands or requests under cluster.members, if there are any.
func (a *able) Membership() nemesis.Membership {
	if a.asks.Members == nil {
		return nil
	}
	return members{a.asks.Members}
}

type members struct{ of *inline.Members }

func (m members) List(ctx context.Context, at cluster.Node) (map[string]bool, error) {
	output, err := m.ListText(ctx, at)
	if err != nil {
		return nil, err
	}
	return m.of.Listed(at, output)
}

// ListText returns the answer in which List looks for the nodes.
func (m members) ListText(ctx context.Context, at cluster.Node) (string, error) {
	return act(ctx, at, m.of.List, "", "")
}

func (m members) Add(ctx context.Context, at cluster.Node, node string) (string, error) {
	answer, err := act(ctx, at, m.of.Add, node, "")
	return strings.TrimSpace(answer), err
}

// JoinsByItself reports whether the scenario has no request for an addition.
func (m members) JoinsByItself() bool { return m.of.Add.IsZero() }

// Asynchronous reports whether a success only means that the change has begun.
func (m members) Asynchronous() bool { return m.of.Async }

func (m members) Remove(ctx context.Context, at cluster.Node, node string) error {
	_, err := act(ctx, at, m.of.Remove, node, "")
	return err
}

func act(ctx context.Context, at cluster.Node, a inline.Action, member, answer string) (string, error) {
	at.Cluster = about{at.Cluster, member, answer}
	if a.Question != nil {
		return a.Question.Send(ctx, at)
	}
	return Run(ctx, at, a.Command)
}

// about is a cluster whose views name the member that a command is about, and the answer to
// its lookup.
type about struct {
	cluster.Cluster
	member, answer string
}

func (c about) View(node string) (cluster.View, error) {
	v, err := c.Cluster.View(node)
	changes := cluster.Changes{Members: v.Members()}
	if v.Changes != nil {
		changes = *v.Changes
	}
	changes.Member, changes.Answer, v.Changes = c.member, cmp.Or(c.answer, changes.Answer), &changes
	return v, err
}
