// Package commands gives a system that a scenario describes the abilities for which the scenario
// has commands or requests: to say who leads, what a node holds, and whether the nodes agree.
package commands

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"gopkg.in/yaml.v3"

	"schism/clients/inline"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
	"schism/systems"
)

// Set is what a scenario knows of its system: commands that run on a node. Each may be missing.
type Set struct {
	Leader  *templates.Command // prints who leads
	State   *templates.Command // prints what the node holds, as JSON
	Settled *templates.Command // succeeds when the nodes agree again
	Setup   *Setup             // runs once on its nodes, while the cluster starts
}

// Described is a system that a scenario describes.
type Described interface {
	systems.System
	Name() string
	Commands() Set
}

// Give returns the system with the abilities for which it has commands.
func Give(to Described) systems.System { return GiveWith(to, inline.Questions{}) }

// GiveWith is Give for a scenario that has requests in place of some commands.
func GiveWith(to Described, q inline.Questions) systems.System {
	switch set, a := to.Commands(), (able{to, q}); {
	case !set.State.IsZero() || q.State != nil:
		return &readable{led{able: a}}
	case !set.Leader.IsZero() || q.Leader != nil:
		return &led{able: a}
	default:
		return &a
	}
}

// Without returns the system as it was before Give.
func Without(s systems.System) systems.System {
	if a, ok := s.(interface{ without() Described }); ok {
		return a.without()
	}
	return s
}

// As reports whether a system was a T before Give, and returns that.
func As[T any](s systems.System) (T, bool) {
	system, ok := Without(s).(T)
	return system, ok
}

// Check reports a wrong setup, and templates that fail for any of the nodes.
func (s Set) Check(system any, views []cluster.View, d *strictyaml.Document) {
	s.Setup.check(system, views, d)
	for _, c := range []*templates.Command{s.Leader, s.State, s.Settled, &s.Setup.Command} {
		for _, v := range views {
			if _, err := c.Args(v); err != nil {
				d.Errorf(templates.Hint(err), []any{c, system}, "%v", err)
				break
			}
		}
	}
}

// able is a system that may have a command or a request for Settled.
type able struct {
	Described
	asks inline.Questions
}

var _ systems.Settling = (*able)(nil)

func (a *able) without() Described { return a.Described }

// MarshalYAML writes the settings of the system.
func (a *able) MarshalYAML() (any, error) {
	var all, requests yaml.Node
	err := errors.Join(all.Encode(a.Described), requests.Encode(a.asks))
	all.Content = append(all.Content, requests.Content...)
	return &all, err
}

// Program adds the request for the setup. It also adds the ports of the requests to a compose file
// or to pods, which list no ports.
func (a *able) Program(binary string) cluster.Program {
	p := a.Described.Program(binary)
	if a.asks.Setup != nil {
		p.Ready.Setup = a.setupRequest()
	}
	for _, name := range a.asks.Ports() {
		number, err := strconv.Atoi(name)
		known := slices.ContainsFunc(p.Ports, func(p cluster.Port) bool { return p.Name == name || p.Number == number })
		if err == nil && !known && (p.Compose != nil || p.Running) {
			p.Ports = append(p.Ports, cluster.Port{Name: name, Number: number})
		}
	}
	return p
}

// Settled uses the request or the command settled, if there is one.
func (a *able) Settled(ctx context.Context, n cluster.Node) error {
	if a.asks.Settled != nil {
		return a.asks.Settled.Ask(ctx, n)
	}
	command := a.Commands().Settled
	if command.IsZero() {
		return nil
	}
	_, err := Run(ctx, n, *command)
	return err
}

// Settles reports whether Settled asks anything.
func (a *able) Settles() bool { return a.asks.Settled != nil || !a.Commands().Settled.IsZero() }

// led is a system with a command that prints the leader.
type led struct {
	able
	refusals refusals
	named    atomic.Bool // a follower has named the leader
}

var (
	_ systems.Costly   = (*led)(nil)
	_ systems.Termless = (*led)(nil)
)

// PollEvery limits the load: a command starts a process on the node, and the cost of a request is
// unknown.
func (l *led) PollEvery() time.Duration {
	if l.asks.Leader != nil {
		return time.Second / 2
	}
	return time.Second
}

// Termless marks it as a system without terms: the command only prints a node.
func (*led) Termless() {}

// Status asks the node who leads.
func (l *led) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	leader, err := l.leader(ctx, n)
	role := history.Role{Role: "follower", Leader: leader}
	if leader == n.Name {
		role.Role = "leader"
	} else if leader != "" {
		l.named.Store(true)
	}
	names := l.named.Load() || l.asks.Leader != nil && l.asks.Leader.Leads == nil
	status := systems.Status{Role: role, Leaderless: names && err == nil && leader == ""}
	if l.refusals.means(n.Name, role, err) {
		err = nil
	}
	return status, err
}

// leader returns the leader as the node sees it, or "".
func (l *led) leader(ctx context.Context, n cluster.Node) (string, error) {
	if l.asks.Leader != nil {
		return l.asks.Leader.Ask(ctx, n)
	}
	output, err := Run(ctx, n, *l.Commands().Leader)
	output = strings.TrimSpace(output)
	if err != nil || output == "" {
		return "", err
	}
	leader, err := inline.FindNode(n, output)
	if err == nil && leader == "" {
		err = fmt.Errorf("the command leader printed %q, which is neither a node nor one of its addresses", output)
	}
	return leader, err
}

// readable is a system that also has a command for the state of a node.
type readable struct{ led }

var _ systems.State = (*readable)(nil)

// Check also reports a state without the other two.
func (r *readable) Check(d *strictyaml.Document) {
	r.Described.Check(d)
	if s := r.Commands(); s.Leader.IsZero() && r.asks.Leader == nil || s.Settled.IsZero() && r.asks.Settled == nil {
		d.Errorf("add both", []any{s.State, r.asks.State, r.Described}, "state needs the commands leader and settled: "+
			"a node that is only late must not look like one that lost writes")
	}
}

// State reads a JSON object with all keys and their values. Applied stays 0, because schism does
// not know the system's log: the states are only read after Settled has returned nil.
func (r *readable) State(ctx context.Context, n cluster.Node) (s history.FinalState, err error) {
	if r.asks.State != nil {
		s.State, err = r.asks.State.Ask(ctx, n)
		return s, err
	}
	output, err := Run(ctx, n, *r.Commands().State)
	if err != nil {
		return s, err
	}
	// This is not a malformed answer of the system: the command may have failed to reach it.
	if err := json.Unmarshal([]byte(output), &s.State); err != nil {
		return s, fmt.Errorf("the command state printed no JSON object: %w", err)
	}
	if s.State == nil {
		return s, errors.New("the command state printed null instead of a JSON object")
	}
	return s, nil
}

// Run runs a command of the scenario on a node.
func Run(ctx context.Context, n cluster.Node, c templates.Command) (output string, err error) {
	v, err := n.View()
	if err != nil {
		return "", err
	}
	args, err := c.Args(v)
	if err != nil {
		return "", err
	}
	if len(args) == 0 {
		return "", nil // its template has no command for this node
	}
	output, err = n.Exec(ctx, args)
	if err != nil && noProgram().MatchString(err.Error()) {
		err = fmt.Errorf("%w (%w: a relative path starts at the scenario; in containers, a binary has only "+
			"the programs of cluster.tools)", err, cluster.ErrNoProgram)
	}
	return output, strictyaml.MaskError(err)
}

// noProgram matches how Go, shells and container engines report a program that they cannot start.
var noProgram = lazy.Regexp(`(?i)(: exec: "|: fork/exec |: exit status 12[67]: ).*` +
	`(not found|no such file|permission denied|exec format error)`)
