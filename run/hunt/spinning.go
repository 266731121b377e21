package hunt

import (
	"context"
	"slices"
	"time"

	"schism/history"
	"schism/internal/wait"
	"schism/run/internal/health"
)

// A stuck node often loops with a whole processor. A few such clusters would take the machine from
// the search for many minutes, and slow down each other's proof. So only one of them goes on.

// awaitSpinning reports whether the nth run of the search must end for that reason. It returns
// false when ctx ends.
func (h *hunt) awaitSpinning(ctx context.Context, n int, on *setup) bool {
	const poll, enough = 3 * time.Second, 8 * time.Second // of processor time, and more than some starts take
	tail := history.Tail{Path: history.RunDir(h.runDir(n)).History()}
	usage, used := make(health.Usage), time.Duration(0)
	defer h.spinning.CompareAndSwap(int64(n), 0)
	for wait.For(ctx, poll) {
		if on.waits.Load() == 0 {
			clear(usage)
			used = 0
			h.spinning.CompareAndSwap(int64(n), 0)
			continue
		}
		if !h.jobs.overloaded() || h.spinning.Load() == int64(n) || !faultsAreOver(&tail) {
			continue
		}
		_, busiest := usage.Gains(ctx, on.cluster)
		var startup time.Duration
		h.locked(func() { startup = h.state.Learned.Startup })
		if used += busiest; used >= max(enough, 2*startup) && !h.spinning.CompareAndSwap(0, int64(n)) {
			h.o.Say("run %d ends early: its system serves nothing and keeps a processor busy, and run %d already "+
				"waits for such a system", n, h.spinning.Load())
			return true
		}
	}
	return false
}

func faultsAreOver(tail *history.Tail) bool {
	past, err := tail.Load()
	return err == nil && !slices.ContainsFunc(past.Struck(), stillActive)
}
