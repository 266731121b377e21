// Package wait has waits that end with their context. They use the system's time, and not the
// clock of the run, which stands still during a stall.
package wait

import (
	"context"
	"time"
)

// For waits for span. It returns false if ctx ends first.
func For(ctx context.Context, span time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(span):
		return true
	}
}

// BackOff is For between two rounds of attempts, given when the first and the last one began. The
// pause grows with the wait, and with the cost of a round: each attempt may start a client program.
func BackOff(ctx context.Context, first, last time.Time) bool {
	const least, usual, most = 100 * time.Millisecond, time.Second, 2 * time.Second
	return For(ctx, max(least, min(time.Since(first)/4, usual), min(4*time.Since(last), most)))
}

// Beat returns the time until the next multiple of period. Loops that wait for it wake together, in
// all runs of this process, and waking the process costs more than most of their work.
func Beat(period time.Duration) time.Duration {
	return period - time.Duration(time.Now().UnixNano())%period
}

// Once calls act when cond holds, which it checks four times a second. It gives up when ctx ends.
func Once(ctx context.Context, cond func() bool, act func()) {
	for For(ctx, 250*time.Millisecond) {
		if cond() && ctx.Err() == nil {
			act()
			return
		}
	}
}

// Over reports, without waiting, whether done is closed.
func Over(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
