// Package clock measures the time during which this process really runs. When the process is
// stopped, the machine is too busy to schedule it, or its disk hangs, the clock stands still.
// schism uses it for schedules and time limits, so that a stall extends them instead of cutting
// them short.
//
// The context carries the clock, so all code that waits with it agrees on the time.
package clock

import (
	"context"
	"sync"
	"time"

	"schism/internal/wait"
)

const (
	beat = 10 * time.Millisecond
	// most is the longest time between two readings that counts. Run reads the clock every beat, so a
	// longer time without a reading is a stall. So is a longer write to the disk.
	most = 100 * time.Millisecond
)

// Clock stands still while the process does. The zero value is ready to use. Until Run is called,
// it shows the system's time.
type Clock struct {
	// Hang returns how long the disk has been busy with the current write. Nil: the clock does not
	// wait for a disk.
	Hang func() time.Duration

	mu      sync.Mutex
	read    time.Time     // the system's time at the last reading; zero: Run is not active
	stalled time.Duration // sum of all stalls so far
}

type key struct{}

// With returns a context that carries c. Contexts without a clock use the system's time.
func With(ctx context.Context, c *Clock) context.Context { return context.WithValue(ctx, key{}, c) }

// Run keeps the clock up to date until ctx ends. After each beat it calls late with the delay of
// that beat.
func (c *Clock) Run(ctx context.Context, late func(time.Duration) error) error {
	tick := time.NewTimer(wait.Beat(beat))
	defer tick.Stop()
	last := time.Now()
	c.reset(last)
	defer c.reset(time.Time{})
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		tick.Reset(wait.Beat(beat))
		c.now()
		delay := time.Since(last) - beat
		last = time.Now()
		if err := late(delay); err != nil {
			return err
		}
	}
}

func (c *Clock) reset(read time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.read = read
}

// now returns the system's time minus all stalls. It looks for a stall at every reading, not only
// in Run, because any goroutine may be the first to run after a stall.
func (c *Clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if !c.read.IsZero() {
		passed := now.Sub(c.read)
		if c.Hang == nil || c.Hang() < most {
			passed = max(0, passed-most)
		}
		c.stalled += passed
		c.read = now
	}
	return now.Add(-c.stalled)
}

// Now returns the time on the clock of ctx. Compare it only with other times of that clock.
func Now(ctx context.Context) time.Time {
	if c, ok := ctx.Value(key{}).(*Clock); ok {
		return c.now()
	}
	return time.Now()
}

// Since returns the time that has passed since t on the clock of ctx.
func Since(ctx context.Context, t time.Time) time.Duration { return Now(ctx).Sub(t) }

// Stalls returns for how long the clock of ctx has stood still so far.
func Stalls(ctx context.Context) time.Duration {
	c, ok := ctx.Value(key{}).(*Clock)
	if !ok {
		return 0
	}
	c.now()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stalled
}

// Sleep waits for span on the clock of ctx, or until ctx ends.
func Sleep(ctx context.Context, span time.Duration) {
	end := Now(ctx).Add(span)
	for left := span; left > 0; left = end.Sub(Now(ctx)) {
		timer := time.NewTimer(left)
		select {
		case <-ctx.Done():
			timer.Stop()
			return
		case <-timer.C:
		}
	}
}

// WithTimeout returns a context that ends after span on the clock of ctx, with the cause
// context.DeadlineExceeded. It has no Deadline, because a stall moves its end.
func WithTimeout(ctx context.Context, span time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		Sleep(ctx, span)
		cancel(context.DeadlineExceeded)
	}()
	return ctx, func() { cancel(nil) }
}
