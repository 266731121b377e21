package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/clock"
	"schism/history"
)

// Change adds members, removes them, or replaces them: it removes each one, wipes its disk and adds
// it again. The change stays. Steps in its meanwhile strike while it is under way.
type Change struct{ OfNodes }

// The kinds of Change.
const (
	kindAdd     = "add"
	kindRemove  = "remove"
	kindReplace = "replace"
)

// ChangesMembers reports whether a step adds or removes members.
func (s Schedule) ChangesMembers() bool { return s.has[*Change]() }

func (s Schedule) has[F Fault]() (found bool) {
	s.Each(func(step *Step) {
		_, is := step.Fault.(F)
		found = found || is
	})
	return found
}

// Aim chooses the nodes.
func (c *Change) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	chosen, err := pick.victims(ctx, c.Nodes)
	return &changeMembers{victims: chosen, kind: c.kind, leaders: pick.leaders, nests: pick.nests}, err
}

// changeMembers is the strike of Change.
type changeMembers struct {
	victims
	outcome
	kind    string
	leaders Leadership
	nests   bool // it has steps inside, whose faults it may meet
}

func (c *changeMembers) Describe() history.Fault {
	return c.struckBy(map[string][]history.Effect{
		kindAdd: {history.Joined}, kindRemove: {history.Left}, kindReplace: {history.Left, history.Joined},
	}[c.kind]...)
}

// changeBound limits one addition or removal. It also gets twice the time that the cluster needed
// to start.
const changeBound = 20 * time.Second

// insideBound takes its place inside another fault, which may forbid the change and waits for it.
func (e *Env) insideBound() time.Duration { return max(2*time.Second, 6*e.Election) }

// work changes one node after the other. It stops at a change that does not happen.
func (c *changeMembers) work(ctx context.Context, e *Env) {
	defer e.changing.hold(c.nodes)()
	limit := changeBound
	if inside(ctx) {
		limit = e.insideBound()
	}
	for _, node := range c.nodes {
		for _, adds := range map[string][]bool{kindAdd: {true}, kindRemove: {false}, kindReplace: {false, true}}[c.kind] {
			began := clock.Now(ctx)
			m := &mover{Env: e, leaders: c.leaders, node: node, limit: limit + 2*e.Startup}
			seen, err := m.demand(ctx, adds)
			if err == nil {
				if c.nests || e.busy.since(began) {
					e.Roster.update(node, func(s *seat) { s.doubted = true })
				}
				c.seen = append(c.seen, seen)
				continue
			}
			c.seen = append(c.seen, err.Error())
			c.failed = ctx.Err() != nil || !isRefusal(err) && !(errors.Is(err, errNoProof) && e.busy.since(began))
			return
		}
	}
}

// Settle brings the changes to an end that have no outcome yet, as an operator would. Call it when
// all faults are over. The error says which nodes may still be members or not, and has
// ErrUndone if the system has lost a change.
func (e *Env) Settle(ctx context.Context, leaders Leadership, say func(format string, args ...any)) (err error) {
	for _, node := range e.roster().with(joining, leaving) {
		m := &mover{Env: e, leaders: leaders, node: node, limit: changeBound + 2*e.Startup}
		seen, failed := m.finish(ctx)
		if failed == nil {
			say("%s", seen)
		} else if slices.Contains(e.Roster.with(joining, leaving), node) {
			err = errors.Join(err, cmp.Or(m.undone(ctx), failed))
		}
	}
	return err
}

// admitLate records the additions that have taken effect after their steps gave up. Clients avoid
// such a node until then, so no write may succeed while it leads.
func (e *Env) admitLate(ctx context.Context) (err error) {
	if e.Members == nil {
		return nil
	}
	for _, node := range e.roster().with(joining) {
		m, added := &mover{Env: e, node: node, limit: 2 * time.Second}, e.Roster.seat(node).added
		if proved, seen := m.listed(ctx, true); !proved || !m.knowsItself(ctx, &seen) {
			continue
		}
		err = errors.Join(err, e.changing.change(nil, 0, func(held, _ []string) error {
			if s := e.Roster.seat(node); slices.Contains(held, node) || s.standing != joining || s.added != added {
				return nil // another step has taken the node over
			}
			e.Roster.update(node, func(s *seat) { s.doubted = true })
			return e.stand(node, member)
		}))
	}
	return err
}

// outcome is the common part of strikes that do their work beside the steps inside them, and leave
// nothing to undo.
type outcome struct {
	seen   []string
	failed bool
}

// Latent marks a fault that is only measured at its end.
func (*outcome) Latent() {}

func (*outcome) Before(context.Context, *Env) error { return nil }
func (*outcome) Apply(context.Context, *Env) error  { return nil }
func (*outcome) Undo(context.Context, *Env) error   { return nil }

func (o *outcome) Bites(context.Context, *Env) (bool, string, error) {
	return !o.failed, strings.ReplaceAll(strings.Join(o.seen, "; "), "\n", "; "), nil
}

func (*outcome) Gone(_ context.Context, e *Env) (bool, string, error) {
	m := e.roster().Members()
	seen := "the members are " + strings.Join(m.Nodes, " ")
	if len(m.Unsure) > 0 {
		seen += fmt.Sprintf(", and perhaps %s", strings.Join(m.Unsure, " "))
	}
	return true, seen, nil
}
