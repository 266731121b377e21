package workload

import (
	"cmp"
	"context"
	"math/rand/v2"
	"time"

	"schism/clock"
	"schism/history"
)

// watchPause is the least time between two reads of a watcher.
const watchPause = 25 * time.Millisecond

// watches reports whether client i is a watcher: the first client of a node, which stays there and
// reads a key as soon as a write of it is acknowledged.
//
// A leader that is cut off answers no write. So after a few operations all its other clients wait,
// and none of them would see the stale value that it serves before it steps down.
func (r *Runner) watches(i int) bool { return r.Watch != nil && i < len(r.watched()) }

// watched returns the node of each watcher.
func (r *Runner) watched() []string {
	if len(r.Readers) > 0 {
		return r.Readers
	}
	return r.Nodes
}

// watchTurns lets the watchers of nodes that keep serving writes take turns. Such a node is seldom
// stale, and a read of each write at each node would be most of the load.
type watchTurns struct {
	inRow  map[string]int // the writes that each node has served since its last failure, or an outage
	served time.Time      // when a node last served one
}

func (w *watchTurns) note(node string, served bool) {
	const outage = 150 * time.Millisecond // few elections are shorter
	if time.Since(w.served) > outage {
		w.inRow = make(map[string]int)
	}
	if served {
		w.inRow[node]++
		w.served = time.Now()
	} else {
		w.inRow[node] = 0
	}
}

// next returns the watchers that read the next write.
func (w *watchTurns) next(nodes []string) (due []int) {
	const enough = 3 // writes in a row
	var steady []int
	for i, node := range nodes {
		if w.inRow[node] >= enough {
			steady = append(steady, i)
		} else {
			due = append(due, i)
		}
	}
	if len(steady) > 0 { // a fixed order could always meet the node that has served the write
		due = append(due, steady[rand.N(len(steady))])
	}
	return due
}

// nextWatch waits for a write that watcher i has not read, and returns the read.
func (r *Runner) nextWatch(ctx context.Context, i int, s seat) (op Op, ok bool) {
	Prepare(ctx, s.reads.Client)
	clock.Sleep(ctx, watchPause)
	select {
	case key := <-r.written[i]:
		op = r.Watch(key)
		op.Model, op.Size = r.Model, r.Size
	case <-ctx.Done():
	}
	return op, ctx.Err() == nil
}

// noteWrite gives the watchers the key of the last acknowledged write, in place of an older one.
// They also read it again when a write fails. So they meet a node in the moment in which it begins
// to serve, after an election or a restart. The caller holds the lock.
func (r *Runner) noteWrite(node string, op Op, a Answer) {
	if r.Watch == nil || !history.Changes(op.F, op.Value) {
		return
	}
	r.turns.note(cmp.Or(a.Node, node), history.Served(a.Kind, a.Error))
	if a.Kind == history.OK {
		for _, key := range writtenKeys(op) {
			r.lastWritten = key
		}
	} else if r.lastWritten == "" {
		return
	}
	for _, i := range r.turns.next(r.watched()) {
		watcher := r.written[i]
		select {
		case <-watcher:
		default:
		}
		watcher <- r.lastWritten
	}
}

// writtenKeys returns the keys that an operation changes, in order.
func writtenKeys(op Op) (keys []string) {
	if op.F != history.Txn && history.Changes(op.F, op.Value) {
		return []string{op.Key}
	}
	if op.F == history.Txn {
		parts, _ := history.SplitTxn(op.Value) // the generator has joined them
		for _, part := range parts {
			if part.Kind != history.Reads {
				keys = append(keys, part.Register)
			}
		}
	}
	return keys
}
