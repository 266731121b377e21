package workload

import (
	"context"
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
func (r *Runner) watches(i int) bool {
	if len(r.Readers) > 0 {
		return r.Watch != nil && i < len(r.Readers)
	}
	return r.Watch != nil && i < len(r.Nodes)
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
func (r *Runner) noteWrite(op Op, a Answer) {
	if r.Watch == nil || !history.Changes(op.F, op.Value) {
		return
	}
	if a.Kind == history.OK {
		for _, key := range writtenKeys(op) {
			r.lastWritten = key
		}
	} else if r.lastWritten == "" {
		return
	}
	for _, watcher := range r.written {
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
