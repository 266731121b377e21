package run

import (
	"context"
	"fmt"
	"io"
	"time"

	"schism/internal/pending"
	"schism/internal/wait"
)

// watchWaits reports what the work in the returned context is waiting for, until stop is called. If
// progress is shown, it pauses the caller's own watcher, such as that of a suite.
func watchWaits(
	ctx context.Context, name, what string, progress io.Writer, say func(line string),
) (_ context.Context, stop func()) {
	resume := func() {}
	if progress != nil && progress != io.Discard {
		resume = pending.Pause(ctx)
	}
	ctx, end := pending.Watch(ctx, name, what, say)
	return ctx, func() { end(); resume() }
}

// showWaits is watchWaits for work that has no log.
func showWaits(ctx context.Context, name, what string, progress io.Writer) (_ context.Context, stop func()) {
	return watchWaits(ctx, name, what, progress, func(line string) {
		if progress != nil {
			fmt.Fprintln(progress, line)
		}
	})
}

// logWaits is watchWaits for a run with a log. Each line of the log ends a silence.
func (r *run) logWaits(ctx context.Context) (_ context.Context, stop func()) {
	ctx, stop = watchWaits(ctx, r.s.Name, "the cluster to start", r.o.Progress,
		func(line string) { r.log.Printf("%s", line) })
	r.log.onLine(func() { pending.Heard(ctx) })
	return ctx, stop
}

// restWhileWaiting calls Options.Finishing whenever the run can only wait, until ctx ends. A step
// may wait minutes for a cluster or a node that is dead.
func (r *run) restWhileWaiting(ctx context.Context) {
	for r.o.Finishing != nil && wait.For(ctx, time.Second) {
		if r.health.Waits() {
			done := r.o.Finishing()
			for r.health.Waits() && wait.For(ctx, time.Second) {
			}
			done()
		}
	}
}
