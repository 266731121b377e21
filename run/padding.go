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
func (p *clientPool) tryPadding(ctx context.Context) error {
	size, mixed := p.s.Workload.Size()
	p.size = size
	if size == 0 {
		return nil
	}
	if _, doubtful := p.s.Client.Options.(clients.UserSizer); !doubtful {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, p.bounds.ready)
	defer cancel()
	before := p.unfit.Load()
	err := p.storePadded(ctx)
	p.unfit.Store(before) // the padding may have confused a program
	switch {
	case err == nil:
		return nil
	case !mixed:
		return fmt.Errorf("the client cannot store padded values: %w; leave out value-size, or let the client store "+
			"each value as it is", err)
	}
	p.log.Printf("! all values stay small, because the client cannot store padded ones: %v", err)
	p.size = 0
	return nil
}

// storePadded looks for a node that accepts a plain write, and tries padded ones there.
func (p *clientPool) storePadded(ctx context.Context) error {
	const tries = 3 // the leader may change, and a read may be stale
	nodes := p.s.Writers()
	for i, failed := 0, 0; ; i++ {
		t := paddingTrial{pool: p, node: nodes[i%len(nodes)]}
		t.client = p.dial(t.node)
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
	pool   *clientPool
	client workload.Client
	node   string
}

// padded checks that a short padded value comes back unchanged. The store may refuse a long one.
// But it must not split that into several requests: then each later answer on the connection would
// belong to another operation.
func (t paddingTrial) padded(ctx context.Context) error {
	const short, long = 64, 10_000
	if err := t.comesBack(ctx, history.Int(2), short); err != nil {
		return err
	}
	if t.pool.s.Workload.Mix.CAS > 0 { // a store that trims what it writes finds a mismatch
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
	op := workload.Op{F: f, Key: final.Scratch, Model: t.pool.kind().Model, Value: value, Size: size}
	a, err := workload.Do(health.Unrecorded{}, t.client, 0, t.node, op, max(t.pool.s.Workload.Timeout, 5*time.Second))
	if err == nil && a.Kind != history.OK {
		err = fmt.Errorf("%s at %s: %s", f, t.node, a.Error)
	}
	return a, err
}
