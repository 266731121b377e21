package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/clock"
	"schism/internal/pending"
)

var errEnded = errors.New("the run ended before it struck")

// round is one pass through the steps of an entry.
type round struct {
	n     *Nemesis
	entry Entry
	place Planned // position of its first step
	known knownLeaders
	unmet error // a step that did not go as planned; the steps after it would not test what was intended

	moment *watch // the wait of the previous step for a moment; nil if it had none
	// watching is called when such a wait has begun. It may be nil.
	watching func()

	around     map[string]*life // the faults with steps inside, by their names
	mark       int              // end of the board when the round began
	background errgroup.Group   // operations that run in the background

	ahead map[int]connection // for the asks that have yet to be sent, by their numbers
}

// play carries out the round, and waits for its background operations.
func (r *round) play(ctx context.Context) error {
	if r.n.Env.Board != nil {
		r.mark = r.n.Env.Board.mark()
	}
	if r.unmet == nil {
		r.noteLeaders(ctx)
	}
	err := r.list(ctx, r.entry.Steps, 0)
	return errors.Join(err, r.background.Wait())
}

// noteLeaders asks for the current leader if a condition needs to know whether it changes. If there
// is none now, the next leader counts as a change.
func (r *round) noteLeaders(ctx context.Context) {
	leader, region := false, false
	each(r.entry.Steps, func(s *Step) {
		leader = leader || s.Until == Condition{test: changed}
		region = region || s.Until == Condition{region: true, test: changed}
	})
	ctx, cancel := context.WithTimeout(ctx, r.n.Env.aimBound())
	defer cancel()
	if leader {
		r.known.leader, _ = r.n.Leaders.Leader(ctx)
	}
	if region {
		r.known.region, _ = r.n.Leaders.RegionLeader(ctx)
	}
}

// list carries out steps in turn. number is the number of the first one in the entry. When the
// steps are over, their context ends, and with it the operations that are repeated in the
// background.
func (r *round) list(ctx context.Context, steps []Step, number int) error {
	ctx, over := context.WithCancel(ctx)
	defer over()
	defer func() { r.takeMoment().end(ctx) }()
	for _, s := range steps {
		if err := r.step(ctx, s, number); err != nil {
			return err
		}
		number += 1 + size(s.Meanwhile)
	}
	return nil
}

// takeMoment returns the moment of the last step. The caller must end it.
func (r *round) takeMoment() (w *watch) {
	w, r.moment = r.moment, nil
	return w
}

func (r *round) step(ctx context.Context, step Step, number int) error {
	moment := r.takeMoment()
	if step.Fault != nil {
		defer moment.end(ctx)
		return r.fault(ctx, step, number, moment)
	}
	moment.end(ctx)
	switch {
	case r.unmet != nil:
		return nil
	case step.Until.moment != nil:
		return r.conditionEnded(step, r.known, r.awaitMoment(ctx, step, r.random(number)))
	case step.End != "":
		l := r.around[step.End]
		return errors.Join(l.ending.Wait(), l.endEarly(ctx))
	case step.Ask != nil:
		return r.ask(ctx, step, number)
	case step.Until == (Condition{}):
		clock.Sleep(ctx, step.For)
		return nil
	}
	known, unmet := r.await(ctx, step.Until, step.For, r.known)
	return r.conditionEnded(step, known, unmet)
}

// random returns the random source of a step.
func (r *round) random(number int) *rand.Rand {
	return stream(r.n.Seed, r.place.Entry, r.place.Round, number)
}

func (r *round) fault(ctx context.Context, step Step, number int, moment *watch) error {
	l := r.n.newLife(step)
	l.place = Planned{Entry: r.place.Entry, Round: r.place.Round, Step: number}.Place()
	defer r.n.played.Store(l.place, true)
	l.random, l.known, l.await, l.moment = r.random(number), r.known, r.await, moment
	if step.Until.moment != nil {
		l.await = func(ctx context.Context, _ Condition, _ time.Duration, known knownLeaders) (knownLeaders, error) {
			defer func() { r.takeMoment().end(ctx) }()
			return known, r.awaitMoment(ctx, step, l.random)
		}
	}
	if step.AtOnce && !moment.came() { // a moment cannot wait
		l.aimed = func() { r.connectAhead(ctx, step.Meanwhile, number+1) }
		defer r.hangUp()
	}
	played := len(step.Meanwhile) == 0
	if !played {
		l.meanwhile = func(ctx context.Context) error {
			played, r.around[step.Name] = true, l
			r.known, r.watching = l.known, l.beginWork
			err := r.list(context.WithValue(ctx, insideKey{}, true), step.Meanwhile, number+1)
			err = errors.Join(err, l.ending.Wait())
			l.known = r.known
			return err
		}
	}
	var err error
	if r.unmet != nil {
		l.skipped = true
		err = l.missed(r.unmet)
	} else if err = l.run(ctx); err == nil {
		err = r.conditionEnded(step, l.known, l.unmet)
	}
	if err != nil || played {
		return err
	}
	if r.unmet == nil && ctx.Err() != nil {
		r.unmet = errEnded
	} else if r.unmet == nil {
		r.unmet = fmt.Errorf("%s did not strike", step.Fault)
	}
	return r.list(ctx, step.Meanwhile, number+1) // each is recorded as a fault that did not strike
}

// conditionEnded handles the result of a condition. If the condition did not become true, it is
// recorded as a fault that did not strike, so that the run does not pass for the one that was
// intended.
func (r *round) conditionEnded(step Step, known knownLeaders, unmet error) error {
	r.known = known
	if unmet == nil {
		return nil
	}
	r.unmet = fmt.Errorf("until %s: %w", step.Until, unmet)
	l := r.n.newLife(Step{Until: step.Until, For: step.For})
	l.code = r.n.whyUnmet(step.Until, unmet)
	return l.missed(unmet)
}

// newLife creates the life of a fault, or of a condition or operation without a fault.
func (n *Nemesis) newLife(step Step) *life {
	l := &life{n: n, step: step, id: int(n.lastID.Add(1)), kind: "until", text: step.String()}
	if step.Ask != nil {
		l.kind = "ask"
	} else if step.Fault != nil {
		l.kind, l.text = step.Fault.Kind(), step.Fault.String()
	}
	return l
}

// await waits for a condition and returns who leads then. If the condition does not become true, it
// returns known unchanged.
func (r *round) await(
	ctx context.Context, c Condition, within time.Duration, known knownLeaders,
) (knownLeaders, error) {
	ctx, done := pending.For(ctx, fmt.Sprintf("`until: %s`, %v at most", c, within.Round(time.Second)))
	defer done()
	if c.ofLeaders() || c == UntilWritten || c == UntilRecovered {
		r.n.blocked.Store(r.place.Entry, r.place.Round)
		defer r.n.blocked.Delete(r.place.Entry)
	}
	if !c.ofLeaders() {
		err := r.n.awaitCondition(ctx, c, within, r.mark)
		if err == nil {
			r.n.announce("▌ until %s: done", c)
		}
		return known, err
	}
	leader, err := c.await(ctx, within, r.n.Leaders, *known.of(c))
	if err != nil {
		return known, err
	}
	*known.of(c) = leader
	r.n.announce("▌ until %s: %s leads", c, leader)
	return known, nil
}
