package run

import (
	"context"
	"fmt"
	"time"

	"schism/clients"
	"schism/history"
	"schism/internal/wait"
	"schism/run/internal/final"
	"schism/run/internal/health"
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

// storePadded looks for a node that accepts a plain write, and tries padded ones there.
func (r *run) storePadded(ctx context.Context) error {
	const tries = 3 // the leader may change, and a read may be stale
	nodes := r.s.Writers()
	for i, failed := 0, 0; ; i++ {
		t := paddingTrial{r: r, node: nodes[i%len(nodes)]}
		t.client = r.dial(t.node)
		_, err := t.do(ctx, history.Write, history.Int(1), 0)
		if err == nil {
			err, failed = t.padded(ctx), failed+1
		}
		t.client.Close()
		if err == nil || failed == tries || !wait.For(ctx, 100*time.Millisecond) {
			return err
		}
	}
}

// paddingTrial is one client at one node.
type paddingTrial struct {
	r      *run
	client workload.Client
	node   string
}

// padded wants a value with some padding back. The store may refuse a longer one. But if it takes
// that for several requests, each later answer on the connection belongs to another operation.
func (t paddingTrial) padded(ctx context.Context) error {
	const short, long = 64, 10_000
	if err := t.comesBack(ctx, history.Int(2), short); err != nil {
		return err
	}
	if t.r.s.Workload.Mix.CAS > 0 { // a store that trims what it writes finds a mismatch
		if _, err := t.do(ctx, history.CAS, history.Pair(history.Int(2), history.Int(5)), short); err != nil {
			return err
		}
	}
	if a, _ := t.do(ctx, history.Write, history.Int(3), long); a.Kind == history.Info {
		return nil // a run replaces the client then
	}
	if err := t.comesBack(ctx, history.Int(4), 0); err != nil {
		return fmt.Errorf("after a value of %d bytes: %w", long, err)
	}
	return nil
}

func (t paddingTrial) comesBack(ctx context.Context, value history.Value, size int) error {
	if _, err := t.do(ctx, history.Write, value, size); err != nil {
		return err
	}
	a, err := t.do(ctx, history.Read, nil, max(size, 1))
	if got := history.Text(a.Value); err == nil && got != history.Text(value) {
		return fmt.Errorf("it wrote %s, and read %.40s", value, got)
	}
	return err
}

func (t paddingTrial) do(ctx context.Context, f string, value history.Value, size int) (workload.Answer, error) {
	workload.Prepare(ctx, t.client)
	op := workload.Op{F: f, Key: final.Scratch, Model: t.r.kind().Model, Value: value, Size: size}
	a, err := workload.Do(health.Unrecorded{}, t.client, 0, t.node, op, max(t.r.s.Workload.Timeout, 5*time.Second))
	if err == nil && a.Kind != history.OK {
		err = fmt.Errorf("%s at %s: %s", f, t.node, a.Error)
	}
	return a, err
}
