package nemesis

import (
	"context"
	"fmt"
	"strings"

	"schism/history"
	"schism/internal/nodeset"
)

// Pause freezes nodes as SIGSTOP does. This is different from a partition: the kernel still accepts
// connections and data for a frozen node, and the node reads all of it when it continues.
type Pause struct{ OfNodes }

// Aim chooses the nodes.
func (p *Pause) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, p.Nodes)
	return &pauseNodes{chosen}, err
}

// pauseNodes is the strike of Pause.
type pauseNodes struct{ victims }

func (p *pauseNodes) Describe() history.Fault { return p.struckBy(history.Paused) }

// Before returns an error unless every node runs: a node that is already frozen would seem to prove
// the pause.
func (p *pauseNodes) Before(ctx context.Context, e *Env) error {
	for _, node := range p.nodes {
		there, err := e.running(ctx, node)
		if err != nil {
			return err
		}
		if !there {
			return fmt.Errorf("%s is down", node)
		}
	}
	paused, err := where(ctx, p.nodes, e.frozen, true)
	if err == nil && len(paused) > 0 {
		err = fmt.Errorf("%s is already paused", strings.Join(paused, ", "))
	}
	return err
}

func (p *pauseNodes) Apply(ctx context.Context, e *Env) error {
	return e.paused.change(p.nodes, +1, func(_, changed []string) error {
		return nodeset.Each(changed, func(node string) error { return e.Cluster.PauseNode(ctx, node) })
	})
}

func (p *pauseNodes) Bites(ctx context.Context, e *Env) (bool, string, error) {
	awake, err := where(ctx, p.nodes, e.frozen, false)
	if err != nil {
		return false, "", err
	}
	if len(awake) > 0 {
		return false, strings.Join(awake, ", ") + " not paused", nil
	}
	return true, fmt.Sprintf("%d of %d nodes paused", len(p.nodes), len(p.nodes)), nil
}

// Undo resumes the frozen nodes. It skips a node that was killed in the meantime.
func (p *pauseNodes) Undo(ctx context.Context, e *Env) error {
	return e.paused.change(p.nodes, -1, func(_, changed []string) error {
		return nodeset.Each(changed, func(node string) error {
			if frozen, err := e.frozen(ctx, node); !frozen {
				return err
			}
			return e.Cluster.ResumeNode(ctx, node)
		})
	})
}

func (p *pauseNodes) Gone(ctx context.Context, e *Env) (bool, string, error) {
	free := e.paused.free(p.nodes)
	frozen, err := where(ctx, free, e.frozen, true)
	if err != nil {
		return false, "", err
	}
	if len(frozen) > 0 {
		return false, strings.Join(frozen, ", ") + " still paused", nil
	}
	for _, node := range e.mustRun(free) {
		if there, err := e.running(ctx, node); err != nil || !there {
			return false, node + " is not running", err
		}
	}
	return true, fmt.Sprintf("%d of %d nodes running again", len(free), len(p.nodes)), nil
}
