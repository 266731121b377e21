package run

import (
	"context"
	"fmt"
	"time"

	"schism/clients"
	"schism/history"
	"schism/run/internal/final"
	"schism/run/internal/wait"
	"schism/workload"
)

// tryPadding finds out whether the user's client can store padded values. One that expects numbers
// might store something else, and the system would be blamed for that. Values of mixed sizes then
// all stay small.
func (r *run) tryPadding(ctx context.Context) error {
	size, mixed := r.s.Workload.Size()
	if r.size = size; size == 0 {
		return nil
	}
	if _, doubtful := r.s.Client.Options.(clients.UserSizer); !doubtful {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.bounds.ready)
	defer cancel()
	before := r.unfit.Load()
	err := r.storePadded(ctx)
	r.unfit.Store(before) // the padding may have confused a program
	switch {
	case err == nil:
		return nil
	case !mixed:
		return fmt.Errorf("the client cannot store padded values: %w; leave out value-size, or let the client store "+
			"each value as it is", err)
	}
	r.log.Printf("! all values stay small, because the client cannot store padded ones: %v", err)
	r.size = 0
	return nil
}

// storePadded writes a plain value to find a node that serves, then a padded one, and reads and
// compares that.
func (r *run) storePadded(ctx context.Context) error {
	const (
		padded = 64
		tries  = 3 // the leader may change, and a read may be stale
	)
	var node string
	do := func(f string, value history.Value, size int) (workload.Answer, error) {
		client := r.dial(node)
		defer client.Close()
		workload.Prepare(ctx, client)
		op := workload.Op{F: f, Key: final.Scratch, Model: r.kind().Model, Value: value, Size: size}
		a, err := workload.Do(final.Unrecorded{}, client, 0, node, op, max(r.s.Workload.Timeout, 5*time.Second))
		if err == nil && a.Kind != history.OK {
			err = fmt.Errorf("%s at %s: %s", f, node, a.Error)
		}
		return a, err
	}
	for i, failed := 0, 0; ; i++ {
		node = r.s.Writers()[i%len(r.s.Writers())]
		_, err := do(history.Write, history.Int(1), 0)
		if err == nil {
			var a workload.Answer
			if _, err = do(history.Write, history.Int(2), padded); err == nil {
				a, err = do(history.Read, nil, padded)
			}
			if got := history.Text(a.Value); err == nil && got != "2" {
				err = fmt.Errorf("it wrote 2 with spaces after it, and read %.40s", got)
			}
			if err == nil && r.s.Workload.Mix.CAS > 0 { // a store that trims what it writes finds a mismatch
				_, err = do(history.CAS, history.Pair(history.Int(2), history.Int(3)), padded)
			}
			failed++
		}
		if err == nil || failed == tries || !wait.For(ctx, 100*time.Millisecond) {
			return err
		}
	}
}
