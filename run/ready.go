package run

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"schism/cluster"
	"schism/internal/pending"
	"schism/internal/wait"
	"schism/run/internal/hooks"
)

// ready waits until the run can begin.
func (r *run) ready(ctx context.Context) error {
	limit, reused := r.bounds.ready, r.o.Round > 0 && r.o.Hunt.Startup > 0
	if reused { // it has just served
		limit = min(limit, max(10*time.Second, 2*r.o.Hunt.Startup))
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	began := time.Now()
	pending.Next(ctx, "the cluster to become ready")
	go wait.Once(ctx, func() bool {
		refused := r.watch.Refused()
		hopeless := refused != nil && (time.Since(began) > refusalTime || errors.Is(refused, cluster.ErrNoProgram))
		return hopeless || r.journal.exited.crashedEarly()
	}, cancel)
	state, err := r.health.AwaitReady(ctx)
	if refused := r.watch.Refused(); err != nil && refused != nil {
		return fmt.Errorf("%w; it must print who leads, or nothing: try it on a node", refused)
	}
	if leaders := r.watch.Claimants(); err != nil && len(leaders) > 1 && ctx.Err() == context.DeadlineExceeded {
		split := strings.Join(leaders, " and ") + " each claim to lead"
		if r.o.Hunt.Formed != nil && r.o.Hunt.Formed() {
			r.log.Printf("! %s; the clients begin anyway, and may prove a split brain", split)
			return nil
		}
		err = fmt.Errorf("%s, which is a split brain unless their addresses or cluster.leader are wrong: %w", split, err)
	}
	if err != nil && reused {
		return fmt.Errorf("%w: it served at the end of the run before, and is no longer ready: %w", hooks.ErrStart, err)
	} else if err != nil {
		return fmt.Errorf("the cluster did not become ready: %w; the nodes' logs are in %s/nodes", err, r.dir)
	}
	if err := r.awaitJoins(ctx); err != nil {
		return err
	}
	r.log.Printf("%s, %v after the start of the cluster", state, time.Since(r.began).Round(time.Millisecond))
	return nil
}

// awaitJoins gives nodes that join by themselves the time for their next attempt. The first node
// serves without them, but a fault would strike a cluster that cannot fail over yet.
func (r *run) awaitJoins(ctx context.Context) error {
	const limit = 5 * time.Second
	joining, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := r.watch.AwaitJoined(joining)
	if ctx.Err() != nil {
		return nil
	}
	goOn := r.o.Hunt.Joined == nil || r.o.Hunt.Joined(err == nil)
	if err != nil && !goOn {
		return fmt.Errorf("%w: %w", hooks.ErrLeftOut, err)
	} else if err != nil {
		r.log.Printf("! %v; the clients begin anyway", err)
	}
	return nil
}

// connect prepares the system and its clients, and notes how long the system needed to start. That
// includes the set-up: many systems open their ports long before they serve.
func (r *run) connect(ctx context.Context) error {
	if err := r.clients.setUp(ctx); err != nil {
		return err
	}
	took := time.Since(r.began).Round(time.Millisecond)
	err := r.clients.connect(ctx)
	if r.warnOfStrayFiles(); err != nil { // they may explain wrong answers
		return err
	}
	if r.o.Started != nil {
		took = r.o.Started(took)
	}
	r.bounds.startup, r.bounds.recover = took, max(r.bounds.recover, 2*took) // a restart may be as slow
	return nil
}

// refusalTime is how long the command that prints the leader may fail on all nodes when they have
// just started.
const refusalTime = 30 * time.Second
