// Package commands gives a system that a scenario describes the abilities for which the scenario
// has commands: to say who leads, what a node holds, and whether the nodes agree.
package commands

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"time"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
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
func Give(to Described) systems.System {
	switch set := to.Commands(); {
	case !set.State.IsZero():
		return &readable{led{able: able{to}}}
	case !set.Leader.IsZero():
		return &led{able: able{to}}
	}
	return &able{to}
}

// Without returns the system as it was before Give.
func Without(s systems.System) systems.System {
	if a, ok := s.(interface{ without() Described }); ok {
		return a.without()
	}
	return s
}

// Check reports commands that are missing, and templates that fail for any of the nodes.
func (s Set) Check(system any, views []cluster.View, d *strictyaml.Document) {
	if !s.State.IsZero() && (s.Leader.IsZero() || s.Settled.IsZero()) {
		d.Errorf("add both", []any{s.State, system}, "state needs the commands leader and settled: "+
			"a node that is only late must not look like one that lost writes")
	}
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

// able is a system that may have a command for Settled.
type able struct{ Described }

var _ systems.Settling = (*able)(nil)

func (a *able) without() Described { return a.Described }

// MarshalYAML writes the settings of the system.
func (a *able) MarshalYAML() (any, error) { return a.Described, nil }

// Settled runs the command settled, if there is one.
func (a *able) Settled(ctx context.Context, n cluster.Node) error {
	command := a.Commands().Settled
	if command.IsZero() {
		return nil
	}
	_, err := Run(ctx, n, *command)
	return err
}

// led is a system with a command that prints the leader.
type led struct {
	able
	refusals refusals
}

var (
	_ systems.Costly   = (*led)(nil)
	_ systems.Termless = (*led)(nil)
)

// PollEvery limits the load: each poll starts a process on the node.
func (*led) PollEvery() time.Duration { return time.Second }

// Termless marks it as a system without terms: the command only prints a node.
func (*led) Termless() {}

// Status runs the command on the node.
func (l *led) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	output, err := Run(ctx, n, *l.Commands().Leader)
	var leader string
	if err == nil {
		leader, err = findNode(n, strings.TrimSpace(output))
	}
	role := history.Role{Role: "follower", Leader: leader}
	if leader == n.Name {
		role.Role = "leader"
	}
	if l.refusals.means(n.Name, role, err) {
		err = nil
	}
	return systems.Status{Role: role}, err
}

// findNode returns the node with this name or address, or "" if the text is empty.
func findNode(n cluster.Node, text string) (string, error) {
	if text == "" {
		return "", nil
	}
	v, err := n.View()
	if err != nil {
		return "", err
	}
	hosts := make(map[string][]string)
	for _, name := range v.Nodes {
		if name == text {
			return name, nil
		}
		var host string
		for port, address := range v.Dial[name] {
			if address == text || n.Cluster.Address(name, port) == text {
				return name, nil
			}
			host, _, _ = net.SplitHostPort(address) // a runtime made it
		}
		hosts[host] = append(hosts[host], name)
	}
	if found := hosts[text]; len(found) == 1 {
		return found[0], nil
	}
	return "", fmt.Errorf("the command leader printed %q, which is neither a node nor one of its addresses", text)
}

// readable is a system that also has a command for the state of a node.
type readable struct{ led }

var _ systems.State = (*readable)(nil)

// State reads a JSON object with all keys and their values. Applied stays 0, because schism does
// not know the system's log: the states are only read after Settled has returned nil.
func (r *readable) State(ctx context.Context, n cluster.Node) (s history.FinalState, err error) {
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
	if err != nil && noProgram.MatchString(err.Error()) {
		err = fmt.Errorf("%w (%w: a relative path starts at the scenario; in containers, a binary has only "+
			"the programs of cluster.tools)", err, cluster.ErrNoProgram)
	}
	return output, strictyaml.MaskError(err)
}

// noProgram matches how Go, shells and container engines report a program that they cannot start.
var noProgram = regexp.MustCompile(`(?i)(: exec: "|: fork/exec |: exit status 12[67]: ).*` +
	`(not found|no such file|permission denied|exec format error)`)
