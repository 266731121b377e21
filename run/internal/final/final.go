// Package final makes the last reads of a run, when all faults are over. They show what the system
// has kept.
package final

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"schism/checker/nodes"
	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/internal/trialkey"
	"schism/internal/wait"
	"schism/run/internal/health"
	"schism/run/internal/observer"
	"schism/systems"
	"schism/workload"
)

// settledPoll is the interval at which a node is asked whether the nodes agree.
const settledPoll = 500 * time.Millisecond

// finalPoll is the interval at which final reads are repeated until the states of the nodes can be
// compared.
const finalPoll = 100 * time.Millisecond

// Reader makes the last reads of one run.
type Reader struct {
	System   systems.System // it may be a systems.State, and a systems.Settling
	Observer *observer.Observer
	Health   *health.Monitor
	Recorder workload.Recorder
	Log      observer.Log
	Report   func(cluster.Incident)
	// QuorumLost reports whether so many nodes have exited that no majority is left.
	QuorumLost func(context.Context) bool

	Recover time.Duration // limit for the nodes to catch up
	Limit   time.Duration // for states that can be compared; also for reads that bring nothing new
	Lag     time.Duration // replaces the usual wait for missing writes, unless it is 0

	Kind      workload.Kind
	Generator workload.Generator
	Keys      []string // that clients have used
	Reused    bool     // the cluster also holds the keys of earlier runs
	Dial      func(node string) workload.Client
	Clients   int           // that each node has had at once, so it takes as many now
	Timeout   time.Duration // of one operation
	ValueSize int
	Eventual  bool // the system only promises that its nodes agree at the end
	// Complete reports whether the answer to a read of a key has every acknowledged write. It is nil
	// if the system promises that of every read, so that there is nothing to wait for.
	Complete func(key string, answer history.Value) bool

	Lists

	health.Reads            // what Read has shown about the nodes
	rest         []string   // the other keys that Read gave up with Unread
	mu           sync.Mutex // guards Free, Served, the Generator and keyReader.reached
}

// Scratch is a key for what a run tries out before its history begins. No check knows it.
const Scratch = "schism-try"

// notReady records why the last reads prove nothing.
func (r *Reader) notReady(node, what string) {
	r.Troubled = true
	r.Report(cluster.Incident{Node: node, Kind: health.NotReady, What: what})
}

func (r *Reader) node(name string) cluster.Node {
	return cluster.Node{Name: name, Cluster: cmp.Or(r.Rostered, r.Observer.Cluster)}
}

// serving are the nodes for clients that the run still waits for, and holding those with data.
func (r *Reader) serving() []string { return r.Observer.Layout.Serving(r.Observer.Present()) }
func (r *Reader) holding() []string { return r.Observer.Layout.Holding(r.Observer.Present()) }

// Read waits for the nodes to catch up. Then it reads each node's own state, if the system shows
// it, and each key once more; process is the first number that is free. If the system does not
// recover, that is recorded and is not an error: the checkers decide what they still can. If ctx
// ends, so do the waits and the reads. An error comes from writing the history.
func (r *Reader) Read(ctx context.Context, process history.Process) error {
	r.Free, r.Began = process, clock.Now(ctx)
	alive, cancel := context.WithCancelCause(ctx) // ends when the majority is lost
	defer cancel(nil)
	go wait.Once(alive, func() bool { return r.QuorumLost(alive) }, func() { cancel(errTooFewLeft) })
	pending.Next(ctx, "the nodes to recover")
	limit := time.Now().Add(r.Recover)
	left := func() time.Duration { return max(time.Until(limit), r.Limit) }
	system, shows := r.System.(systems.State)
	if !shows {
		r.readyAgain(alive)
		if r.Troubled {
			r.Complete = nil // the nodes that have the writes may be those that are missing
		}
		if !r.settled(alive, left()) {
			return nil
		}
		return r.readThroughAll(alive, process)
	}
	reached, err := r.recovered(alive)
	if err != nil || !r.settled(alive, left()) || cutShort(alive) {
		return err
	}
	pending.Next(ctx, "the final state of each node")
	if process, err = r.finalStates(ctx, system, process, reached); err != nil {
		return err
	}
	if alive.Err() != nil {
		return nil // there will be no leader to ask
	}
	_, missing, err := r.finalReads(alive, process, func(ctx context.Context) ([]string, error) {
		leader, err := r.Observer.Leader(ctx)
		if err != nil {
			return nil, err
		}
		if r.Eventual || r.Complete != nil && !r.Troubled || !r.Observer.Layout.Serves(leader) {
			return r.serving(), nil
		}
		return []string{leader}, nil
	})
	if r.Kind.Drains || !r.Troubled { // the states show neither lost messages nor that clients are served
		r.reportUnread(missing)
	}
	return err
}

// errTooFewLeft ends the waits for a cluster that has lost its majority for good.
var errTooFewLeft = errors.New("too many nodes are down")

// cutShort reports whether an interrupt has ended a wait, which then proves nothing.
func cutShort(ctx context.Context) bool {
	return ctx.Err() != nil && !errors.Is(context.Cause(ctx), errTooFewLeft)
}

// readyAgain waits until the cluster is as ready as it was when the run began.
func (r *Reader) readyAgain(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, r.Recover)
	defer cancel()
	state, err := r.Health.AwaitReady(bounded)
	if cutShort(ctx) {
		if err != nil {
			r.Log.Printf("! not every node had recovered: %v", err)
		}
		return
	}
	if err != nil {
		r.notReady("", "the cluster did not become ready again after the last fault: "+err.Error())
		return
	}
	r.Log.Event("after the last fault %s", state)
}

// settled waits until the nodes agree again, if the system can report that. If it returns false,
// the states of the nodes prove nothing: they are not read, and the run cannot be valid.
func (r *Reader) settled(ctx context.Context, within time.Duration) bool {
	system, knows := r.System.(systems.Settling)
	if described, may := system.(interface{ Settles() bool }); may {
		knows = described.Settles()
	}
	r.Agreed = knows || r.Observer.HasPositions()
	if !knows {
		return true
	}
	bounded, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for _, node := range r.holding() {
		pending.Next(ctx, node+" to agree with the other nodes")
		missing := errors.New("no answer in time")
		for {
			err := system.Settled(bounded, r.node(node))
			if err == nil {
				break
			}
			if bounded.Err() == nil {
				missing = err
				pending.Seen(ctx, err)
			}
			exited := r.Observer.Exited(bounded, node)
			if !exited && wait.For(bounded, settledPoll) {
				continue
			}
			if cutShort(ctx) {
				return false
			}
			what := fmt.Sprintf("the nodes did not agree within %v after the last fault: %v", r.Recover, missing)
			if exited {
				what = "cannot agree with the other nodes: " + observer.ErrGone.Error()
			}
			r.notReady(node, what)
			return false
		}
	}
	return true
}

// readThroughAll reads every key through every node, and records how many keys it read. A run ends
// with it if the system does not show the state of a node.
func (r *Reader) readThroughAll(ctx context.Context, process history.Process) error {
	nodes := slices.DeleteFunc(r.serving(), func(node string) bool { return r.Observer.Exited(ctx, node) })
	read, missing, err := r.finalReads(ctx, process, func(context.Context) ([]string, error) { return nodes, nil })
	if err != nil {
		return err
	}
	r.reportUnread(missing)
	_, err = r.Recorder.Record(history.Event{
		Process: history.Observer, Kind: history.Info, F: history.FinalLooks, Value: history.Encode(read),
	})
	return err
}

// recovered waits until the nodes have caught up, and records those that have not. An error comes
// from writing the history.
func (r *Reader) recovered(ctx context.Context) (observer.Recovery, error) {
	bounded, cancel := context.WithTimeout(ctx, r.Recover)
	defer cancel()
	began := time.Now()
	reached, err := r.Observer.CaughtUp(bounded)
	r.Troubled = err != nil
	switch {
	case err == nil:
		r.Log.Event("all nodes have caught up after %v", time.Since(began).Round(time.Millisecond))
		return reached, nil
	case cutShort(ctx):
		return reached, nil
	case ctx.Err() != nil:
		r.Log.Event("the cluster cannot recover: too many nodes are down")
		return reached, nil
	case reached.Leader == "":
		r.Log.Printf("the cluster did not recover within %v: %v", r.Recover, err)
		return reached, nil
	}
	r.Behind = reached.Behind
	return reached, r.Observer.RecordLags(ctx, reached)
}

// finalStates reads the nodes until all that have caught up answer at the same applied index,
// because only then can their states be compared. It gives up after Limit.
func (r *Reader) finalStates(
	ctx context.Context, system systems.State, process history.Process, reached observer.Recovery,
) (history.Process, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Limit)
	defer cancel()
	for {
		applied := make(map[uint64]bool)
		missing := 0
		nodes := r.holding()
		for _, node := range nodes {
			state, ok, err := r.finalState(ctx, system, process, node, reached.Commit)
			if err != nil {
				return process, err
			}
			process++
			if ok {
				applied[state.Applied] = true
			} else if !slices.Contains(reached.Behind, node) {
				missing++
			}
		}
		comparable := missing == 0 && len(applied) == 1
		if comparable || reached.Commit == observer.Never { // more reads would not help nodes that cannot catch up
			return process, nil
		}
		if !wait.For(ctx, finalPoll) {
			r.Log.Printf("final reads: %d of %d nodes did not answer, the others at %d different indexes", missing, len(nodes),
				len(applied))
			return process, nil
		}
	}
}

// finalState reads the state of one node. The read is ok only if the node has applied the log up to
// commit: a node that lags holds old values, although it has not lost any.
func (r *Reader) finalState(
	ctx context.Context, system systems.State, p history.Process, node string, commit uint64,
) (history.FinalState, bool, error) {
	e := history.Event{Process: p, Kind: history.Invoke, F: history.FinalRead, Node: node}
	if _, err := r.Recorder.Record(e); err != nil {
		return history.FinalState{}, false, err
	}
	ctx, cancel := context.WithTimeout(ctx, max(r.Timeout, r.Observer.Timeout()))
	defer cancel()
	state, err := system.State(ctx, r.node(node))
	maps.DeleteFunc(state.State, func(key string, _ history.Value) bool { return key == Scratch || trialkey.Is(key) })
	if r.ValueSize > 0 {
		for key, value := range state.State {
			state.State[key] = workload.Unpadded(value)
		}
	}
	if r.Reused && nodes.KeepsKeys(r.Kind.Model) { // the other keys are those of earlier runs
		own := r.Generator.Keys()
		maps.DeleteFunc(state.State, func(key string, _ history.Value) bool { return !slices.Contains(own, key) })
	}
	switch {
	case err != nil:
		e.Kind, e.Error = history.Fail, err.Error()
	case r.foreign(state):
		e.Kind, e.Error = history.Fail, fmt.Sprintf("the state has keys such as %q, but none that clients used",
			slices.Min(slices.Collect(maps.Keys(state.State))))
	case state.Applied < commit:
		e.Kind, e.Error = history.Fail, fmt.Sprintf("the node has not caught up: it has applied the log up to %d",
			state.Applied)
	default:
		e.Kind, e.Value = history.OK, history.Encode(state)
	}
	if e.Kind != history.OK {
		pending.Seen(ctx, node+": "+e.Error)
	}
	r.note(p, node, e.Kind)
	_, err = r.Recorder.Record(e)
	return state, e.Kind == history.OK, err
}

// foreign reports whether a state has only keys that no client used. Then the scenario asks for
// something else, or the keys have a prefix, and all writes would seem lost.
func (r *Reader) foreign(s history.FinalState) bool {
	held := func(key string) bool { _, ok := s.State[key]; return ok }
	return nodes.KeepsKeys(r.Kind.Model) && len(s.State) > 0 && len(r.Keys) > 0 && !slices.ContainsFunc(r.Keys, held)
}

// note notes the outcome of one of the last reads.
func (r *Reader) note(p history.Process, node string, outcome history.Kind) {
	if r.Served == nil {
		r.Served = make(map[string]bool)
	}
	r.Free, r.Served[node] = max(r.Free, p+1), r.Served[node] || outcome == history.OK
}

// reportUnread records why the final reads are incomplete. It does nothing if missing is empty.
func (r *Reader) reportUnread(missing string) {
	if missing != "" {
		r.notReady("", missing)
	}
}
