package commands

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"schism/clients/inline"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
)

// Setup is a command that runs once while the cluster starts, on one node or on several. It makes
// the nodes form a cluster, for example, or creates tables.
type Setup struct {
	Command templates.Command `yaml:"command"`
	At      string            `yaml:"at,omitempty"` // a node, all, or others; empty: the first node
}

// The values of Setup.At that are no node.
const (
	atAll    = "all"
	atOthers = "others" // all but the first node
)

// runsAt reports whether the command is for the node with this view.
func (s Setup) runsAt(v cluster.View) bool {
	founders := v.Founders()
	if s.At == "" || slices.Contains(v.Nodes, s.At) {
		return v.Node == cmp.Or(s.At, founders[0])
	}
	return slices.Contains(founders, v.Node) && (s.At == atAll || v.Node != founders[0])
}

// IsZero reports whether there is no such command.
func (s Setup) IsZero() bool { return s.Command.IsZero() && s.At == "" }

func (s *Setup) check(system any, views []cluster.View, d *strictyaml.Document) {
	if s.IsZero() || len(views) == 0 {
		return
	}
	if s.Command.IsZero() {
		d.Errorf("add command: my-database init, or a request such as http: POST /init", []any{s, system},
			"setup has no command")
	}
	CheckAt(&s.At, views, d, s, system)
}

// CheckAt reports the field at of a setup if it names no node.
func CheckAt(at *string, views []cluster.View, d *strictyaml.Document, parents ...any) {
	if *at == "" || len(views) == 0 {
		return
	}
	if known := append(slices.Clone(views[0].Nodes), atAll, atOthers); !slices.Contains(known, *at) {
		d.Errorf(strictyaml.DidYouMean(*at, known), append([]any{at}, parents...), "there is no node %q", *at)
	}
}

// Run returns the setup of one cluster: a part of each node's readiness check that runs the command
// on its nodes until it succeeds there, and then never again. It runs on one node at a time,
// because most clusters accept only one new member at a time. Nil: there is no command.
func (s Setup) Run() func(context.Context, cluster.Node) error {
	if s.IsZero() {
		return nil
	}
	return s.once(func(ctx context.Context, n cluster.Node, _ cluster.View) error {
		if _, err := Run(ctx, n, s.Command); err != nil {
			return fmt.Errorf("the setup command `%s` did not succeed: %w", s.Command, err)
		}
		return nil
	})
}

// setupRequest is Setup.Run for a request. One that is about a node goes to the first node. Any
// other for several nodes leaves out those that lack its port.
func (a *able) setupRequest() func(context.Context, cluster.Node) error {
	setup := a.asks.Setup
	request, several := &setup.Question, setup.At == atAll || setup.At == atOthers
	return Setup{At: setup.At}.once(func(ctx context.Context, n cluster.Node, v cluster.View) error {
		if request.NamesMember() {
			n.Name = v.Founders()[0]
		} else if several && request.Port == "" && len(setup.Serving) > 0 && !slices.Contains(setup.Serving, n.Name) {
			return nil
		}
		if _, err := act(ctx, n, inline.Action{Question: request}, v.Node, ""); err != nil {
			return fmt.Errorf("the setup request to %s did not succeed: %w", n.Name, err)
		}
		return nil
	})
}

func (s Setup) once(do func(context.Context, cluster.Node, cluster.View) error) func(
	context.Context, cluster.Node,
) error {
	var mutex sync.Mutex
	done := make(map[string]bool) // by node
	return func(ctx context.Context, n cluster.Node) error {
		v, err := n.View()
		if err != nil || !s.runsAt(v) {
			return err
		}
		mutex.Lock()
		defer mutex.Unlock()
		if !done[n.Name] {
			err = do(ctx, n, v)
			done[n.Name] = err == nil
		}
		return err
	}
}
