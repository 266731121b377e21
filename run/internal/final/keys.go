package final

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"schism/history"
	"schism/internal/pending"
	"schism/workload"
)

// A read may take a heartbeat or two, and a run may have a thousand keys. So further readers help
// the first one if, after a second, it would still need long for the keys that are left.
const (
	helpAfter   = time.Second
	helpFrom    = 3 * time.Second
	mostClients = 8 // of one node
)

// readKeys reads each key once, and returns how many it has read. It ends at the first that fails.
func (l *keyReader) readKeys(ctx context.Context, keys []string) (read int, missing string, err error) {
	var failed sync.Once
	unread := l.share(ctx, keys, func(ctx context.Context, by *keyReader, key string) bool {
		why, failure := by.read(ctx, key)
		if why != "" || failure != nil {
			failed.Do(func() { missing, err, l.Unread = why, failure, key })
		}
		return why == "" && failure == nil
	})
	read = len(keys) - len(unread)
	l.rest = slices.DeleteFunc(unread, func(key string) bool { return key == l.Unread })
	return read, missing, err
}

// share calls read for each key until it fails, and returns the keys that are left. Helpers take a
// part of the keys if that is slow.
func (l *keyReader) share(
	ctx context.Context, keys []string, read func(ctx context.Context, by *keyReader, key string) bool,
) (unread []string) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var taken, done atomic.Int64
	unread = slices.Clone(keys) // a key that is read becomes empty
	readOn := func(by *keyReader) {
		for ctx.Err() == nil {
			i := int(taken.Add(1)) - 1
			if i >= len(keys) {
				return
			}
			pending.Seen(ctx, fmt.Sprintf("%d of %d keys are read", done.Load(), len(keys)))
			if !read(ctx, by, keys[i]) {
				stop()
			} else if ctx.Err() == nil {
				unread[i] = ""
				done.Add(1)
			}
		}
	}
	var helpers []*keyReader
	var group sync.WaitGroup
	began, before := time.Now(), l.starting
	needsHelp := func() bool {
		reading := time.Since(began) - (l.starting - before) // helpers would only start more clients
		left, each := len(keys)-int(taken.Load()), reading/time.Duration(max(1, done.Load()))
		return reading > helpAfter && time.Duration(left)*each >= helpFrom && left > 0 &&
			1+len(helpers) < min(len(keys), l.maxReaders())
	}
	l.served = func() {
		for needsHelp() {
			helper := l.newKeyReader(l.through)
			helper.timeout, helper.final, helper.clients, helper.reached = l.timeout, l.final, l.clients, l.reached
			helpers = append(helpers, helper)
			helper.skew = len(helpers)
			group.Go(func() { readOn(helper) })
		}
	}
	readOn(l)
	l.served = nil
	group.Wait()
	for _, helper := range helpers {
		l.adopt(helper)
	}
	return slices.DeleteFunc(unread, func(key string) bool { return key == "" })
}

// adopt takes over what a helper has seen.
func (l *keyReader) adopt(helper *keyReader) {
	if helper.progress.After(l.progress) {
		l.progress = helper.progress
	}
	for key, values := range helper.shown {
		for node, v := range values {
			l.noteShown(node, key, v)
		}
	}
	for node, keys := range helper.late {
		l.late[node] = append(l.late[node], keys...)
	}
}

// ReadRest reads the keys that Read has given up. The run stays undecided if nothing is wrong with
// them, but a slow recovery, or one key that is locked, must not hide a loss.
func (r *Reader) ReadRest(ctx context.Context, free history.Process) error {
	if r.stateful() || r.mayLag() || r.Unread == "" {
		return nil
	}
	r.Free = free
	pending.Next(ctx, "the rest of the final reads")
	l := r.newKeyReader(func(context.Context) ([]string, error) { return r.serving(), nil })
	defer l.clients.close()
	_, _, err := l.readKeys(ctx, append(r.rest, r.Unread))
	return err
}

// stateful reports whether the reads depend on earlier ones.
func (r *Reader) stateful() bool {
	_, resumes := r.Generator.(resumer)
	_, delivers := r.Generator.(workload.Deliverer)
	return resumes || delivers || r.Kind.Drains
}

// maxReaders returns how many may read side by side. That is one if later reads depend on theirs.
// A reader uses one node at a time, so it takes one for each client of each node to keep all busy.
func (l *keyReader) maxReaders() int {
	_, consumes := l.Generator.(workload.Consumer) // its reads change nothing in the system
	if !consumes && l.stateful() || l.Eventual || l.Clients == 0 {
		return 1
	}
	return l.perNode() * l.nodes
}

// perNode returns how many clients each node may have.
func (r *Reader) perNode() int { return min(max(r.Clients, 1), mostClients) }

// newProcess returns the number of the next read.
func (r *Reader) newProcess() history.Process {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Free++
	return r.Free - 1
}
