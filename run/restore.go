package run

import (
	"context"
	"errors"
	"sync"
	"time"

	"schism/cluster"
	"schism/internal/wait"
	"schism/systems"
)

// leftOn is the incident of a fault that was still on when all faults should have been over. Either
// its undo failed, or the measurement that proved its end was wrong.
const leftOn cluster.IncidentKind = "fault-left-on"

// restorer is a safety net. The nemesis has already undone its faults; a restorer ends those whose
// undo failed or was interrupted, and records each of them as an incident.
type restorer struct {
	*base
	journal *journal
	clocks  cluster.WallClocks
}

// restore heals all links and these nodes. If ctx ends, it waits for no node any more.
func (r restorer) restore(ctx context.Context, present []string) {
	healing, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.bounds.remove)
	defer cancel()
	if err := r.cluster.SetCuts(healing, nil); err != nil {
		r.reportLeftOn("", "links may still be cut: "+err.Error())
	}
	if err := r.cluster.Impair(healing, nil); err != nil {
		r.reportLeftOn("", "links may still be impaired: "+err.Error())
	}
	waiting, cancel := context.WithTimeout(ctx, r.bounds.remove)
	defer cancel()
	var nodes sync.WaitGroup // in parallel: a node that does not answer must not delay the others
	for _, node := range present {
		nodes.Go(func() {
			err := r.restoreNode(healing, waiting, node)
			switch {
			case err == nil || ctx.Err() != nil:
			case errors.Is(err, errExitedAgain):
				r.reportLeftOn(node, "stays down: "+err.Error())
			default:
				r.reportLeftOn(node, "is in doubt, because not every fault could be undone: "+err.Error())
			}
		})
	}
	nodes.Wait()
}

func (r restorer) reportLeftOn(node, what string) {
	r.journal.incident(cluster.Incident{Node: node, Kind: leftOn, What: what})
}

var errExitedAgain = errors.New("it was started again, and exited again")

// restoreNode makes a node run, and undoes what was set inside it. Meanwhile an armed failpoint may
// end the node. It is started only once: if it stops again, that is an error. When waiting ends, it
// does not try again.
func (r restorer) restoreNode(ctx, waiting context.Context, node string) error {
	started := false
	for {
		was, err := r.cluster.State(ctx, node)
		switch {
		case err != nil:
		case was == cluster.Stopped && started:
			return errExitedAgain
		default:
			started = started || was == cluster.Stopped
			err = r.startOrResume(ctx, node, was)
		}
		if err == nil {
			err = r.clocks.SetWallClock(ctx, node, cluster.ClockShift{})
		}
		if err == nil {
			err = r.release(ctx, node)
		}
		if err == nil || !wait.For(waiting, startPoll) {
			return err
		}
	}
}

// startPoll is the poll interval while a node starts or exits.
const startPoll = 10 * time.Millisecond

// startOrResume starts a node that is down, and resumes one that is paused.
func (r restorer) startOrResume(ctx context.Context, node string, was cluster.State) error {
	switch was {
	case cluster.Stopped:
		if !r.journal.exited.has(node) { // already recorded as an incident
			r.reportLeftOn(node, "had to be started after the last fault")
		}
		return r.cluster.StartNode(ctx, node)
	case cluster.Paused:
		r.reportLeftOn(node, "had to be resumed after the last fault")
		return r.cluster.ResumeNode(ctx, node)
	}
	return nil
}

// release undoes what was set inside a node through its control port, if it has one.
func (r restorer) release(ctx context.Context, node string) error {
	target, can := r.s.Cluster.Options.(systems.Controllable)
	if !can || !target.Controlled() {
		return nil
	}
	left, err := target.Release(ctx, r.node(node))
	for _, what := range left {
		r.reportLeftOn(node, what)
	}
	return err
}
