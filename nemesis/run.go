package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/logline"
)

// Run runs a command on a node, such as a promotion or a backup. There is nothing to undo. The
// proof is the success of the command.
type Run struct {
	Command templates.Command `yaml:"command"`
	At      Selector          `yaml:"at"`
	Within  time.Duration     `yaml:"within,omitempty"` // 0: 10s
}

// usualWithin is the default time limit of a command.
const usualWithin = 10 * time.Second

func (r *Run) Kind() string              { return "run" }
func (r *Run) String() string            { return "run: " + inOneLine(r) }
func (r *Run) MarshalYAML() (any, error) { return flowFields(*r) }

// Check reports a missing command, and selectors of several nodes.
func (r *Run) Check(nodes []string, d *strictyaml.Document) {
	const example = "write run: {command: pg_ctl promote -D /data, at: n2}"
	if r.Command.IsZero() || r.At == "" {
		d.Errorf(example, []any{r}, "run needs a command and a node")
		return
	}
	r.At.check(nodes, d, r)
	if r.At.size(len(nodes)) != 1 {
		d.Errorf(example, []any{&r.At, r}, "%s selects several nodes, but a command runs on one", r.At)
	}
}

// CheckCommand executes the templates of the command for these views of the nodes.
func (r *Run) CheckCommand(views []cluster.View, d *strictyaml.Document) {
	for _, v := range views {
		if _, err := r.Command.Args(v); err != nil {
			d.Errorf(templates.Hint(err), []any{&r.Command, r}, "%v", err)
			return
		}
	}
}

// Aim chooses the node.
func (r *Run) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, Group{r.At})
	return &command{victims: chosen, run: r, outcome: errors.New("the command did not run")}, err
}

// command is the strike of Run.
type command struct {
	victims
	nothingToUndo
	run     *Run
	took    time.Duration
	output  string
	outcome error
}

func (c *command) Describe() history.Fault {
	return history.Fault{Targets: c.targets, What: fmt.Sprintf("%s at %s", c.run.Command, c.nodes[0]),
		Effects: history.On(c.nodes, history.Commanded)}
}

// Latent marks it as a fault that is only measured at its end.
func (c *command) Latent() {}

func (c *command) Before(context.Context, *Env) error { return nil }
func (c *command) Apply(context.Context, *Env) error  { return nil }

// Go runs the command and keeps its outcome for Bites.
func (c *command) Go(ctx context.Context, e *Env, _ time.Duration) error {
	node := cluster.Node{Name: c.nodes[0], Cluster: e.Cluster}
	began := clock.Now(ctx)
	v, err := node.View()
	if err == nil {
		var args []string
		if args, err = c.run.Command.Args(v); err == nil {
			within := cmp.Or(c.run.Within, usualWithin)
			limited, cancel := clock.WithTimeout(ctx, within)
			defer cancel()
			c.output, err = node.Exec(limited, args)
			if limited.Err() != nil && ctx.Err() == nil {
				err = fmt.Errorf("not over within %v: %w", within, err)
			}
		}
	}
	c.took, c.outcome = clock.Since(ctx, began), err
	return nil
}

// Bites reports whether the command succeeded.
func (c *command) Bites(context.Context, *Env) (bool, string, error) {
	if c.outcome != nil {
		return false, c.outcome.Error(), nil
	}
	seen := fmt.Sprintf("it succeeded after %v", c.took.Round(time.Millisecond))
	if said := logline.Last(c.output); said != "" {
		seen += ": " + said
	}
	return true, seen, nil
}
