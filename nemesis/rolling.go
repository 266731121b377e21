package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"schism/clock"
	"schism/history"
)

// backBound limits how long a restarted node may take to come back before the next one is
// restarted. It also gets twice the time that the cluster needed to start.
const backBound = 15 * time.Second

// hinderedBound is how long a restarted node runs before the next restart, if a fault around the
// restarts keeps it from coming back.
const hinderedBound = time.Second

// RollingRestart restarts nodes one after the other, in the order of the selectors: with
// [followers, leader] the leader comes last. `for` spreads the restarts over a time. They take
// longer if the nodes need longer.
type RollingRestart struct{ OfNodes }

// Aim chooses the nodes, in their order.
func (r *RollingRestart) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	nodes, err := pick.inTurn(ctx, r.Nodes)
	if err != nil {
		return nil, err
	}
	s := &rolling{targets: pick.Targets()}
	for _, node := range nodes {
		s.turns = append(s.turns, &killNodes{victims{nodes: []string{node}}})
	}
	return s, nil
}

// rolling is the strike of RollingRestart: one kill for each node in turn.
type rolling struct {
	targets map[string][]string
	turns   []*killNodes
	began   time.Time
	done    int  // how many nodes went down and came back
	held    bool // the next node is down, or was ordered to go down
	longest time.Duration
	trouble error    // why it stopped early
	apart   []string // why nodes ran again, but could not take part
}

// Describe leaves Nodes empty, because the nodes are not all down during the whole fault.
func (r *rolling) Describe() history.Fault {
	names := make([]string, len(r.turns))
	for i, k := range r.turns {
		names[i] = k.nodes[0]
	}
	return history.Fault{Targets: r.targets, What: strings.Join(names, ", ") + " in turn",
		Effects: history.On(names, history.Restarted)}
}

// Before checks the first node. Each of the others is checked when its turn comes.
func (r *rolling) Before(ctx context.Context, e *Env) error { return r.turns[0].Before(ctx, e) }

// Apply kills the first node.
func (r *rolling) Apply(ctx context.Context, e *Env) error {
	r.began = clock.Now(ctx)
	r.held = true
	return r.turns[0].Apply(ctx, e)
}

// Go brings the first node back, and then restarts the others in turn.
func (r *rolling) Go(ctx context.Context, e *Env, span time.Duration) error {
	r.trouble = r.all(ctx, e, span)
	return r.trouble
}

func (r *rolling) all(ctx context.Context, e *Env, span time.Duration) error {
	slot := span / time.Duration(len(r.turns))
	for i, k := range r.turns {
		if i > 0 {
			if err := r.down(ctx, e, k); err != nil {
				return err
			}
		}
		if err := r.back(ctx, e, k); err != nil {
			return err
		}
		clock.Sleep(ctx, slot*time.Duration(i+1)-clock.Since(ctx, r.began))
		if ctx.Err() != nil && r.done < len(r.turns) {
			return fmt.Errorf("the run ended after %s", k.nodes[0])
		}
	}
	return nil
}

// down kills a node and measures that it is gone.
func (r *rolling) down(ctx context.Context, e *Env, k *killNodes) error {
	if err := k.Before(ctx, e); err != nil {
		return err
	}
	r.held = true
	if err := k.Apply(ctx, e); err != nil {
		return err
	}
	gone, seen, err := k.Bites(ctx, e)
	if err == nil && !gone {
		err = errors.New(seen)
	}
	return err
}

// back starts a node and waits until it takes part again, even if the run ends in the meantime.
func (r *rolling) back(ctx context.Context, e *Env, k *killNodes) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), backBound+2*e.Startup)
	defer cancel()
	began := time.Now()
	r.held = false
	if err := k.Undo(ctx, e); err != nil {
		return err
	}
	if free := e.down.free(k.nodes); len(free) == 0 {
		return fmt.Errorf("another fault keeps %s down", k.nodes[0])
	}
	if up, seen, err := k.Gone(ctx, e); err != nil {
		return err
	} else if !up {
		return errors.New(seen)
	}
	if why, err := e.rejoin(ctx, k.nodes[0], false); err != nil {
		return err
	} else if why != "" {
		r.apart = append(r.apart, why)
	}
	r.done++
	r.longest = max(r.longest, time.Since(began))
	return nil
}

// Bites checks the first node while it is down, and afterwards the result of all restarts.
func (r *rolling) Bites(ctx context.Context, e *Env) (bool, string, error) {
	if r.held && r.trouble == nil {
		return r.turns[r.done].Bites(ctx, e)
	}
	seen := fmt.Sprintf("%d of %d nodes went down and came back", r.done, len(r.turns))
	if r.trouble != nil {
		return false, seen + ": " + r.trouble.Error(), nil
	}
	if len(r.apart) > 0 {
		return r.done == len(r.turns), seen + ", but " + strings.Join(r.apart, ", and "), nil
	}
	return r.done == len(r.turns), fmt.Sprintf("%s, each within %v", seen, r.longest.Round(time.Millisecond)), nil
}

// Undo starts the node that is still down if the restarts stopped early.
func (r *rolling) Undo(ctx context.Context, e *Env) error {
	if !r.held {
		return nil
	}
	r.held = false
	return r.turns[r.done].Undo(ctx, e)
}

// Gone checks that every node runs.
func (r *rolling) Gone(ctx context.Context, e *Env) (bool, string, error) {
	for _, k := range r.turns {
		if gone, seen, err := k.Gone(ctx, e); err != nil || !gone {
			return false, seen, err
		}
	}
	return true, fmt.Sprintf("%d of %d processes running", len(r.turns), len(r.turns)), nil
}
