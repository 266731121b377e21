package hunt

import (
	"context"
	"time"

	"schism/internal/wait"
)

// A run that begins before the pace is known may send more than the system takes, and then proves
// nothing. And nodes in Java or Python may need all processors for seconds to start. Four such
// clusters at once starve each other, and all later waits would follow from their times.

// measureAlone keeps the other jobs back until the first run has measured the pace. It returns
// early if the cluster has started quickly, or if the machine has long been idle.
func (h *hunt) measureAlone(ctx context.Context, least int) {
	const tick, quick, patience = time.Second / 4, 2 * time.Second, 10 * time.Second
	var busy, idle time.Duration // of all processors
	for over := false; !over && wait.For(ctx, tick); {
		unused := time.Duration(h.room() * float64(tick))
		busy, idle = busy+tick-unused, idle+unused
		h.locked(func() {
			start := h.state.Learned.Startup
			over = h.hasPlayed.Load() || 0 < start && start <= quick || idle >= max(patience, busy)
		})
	}
	h.jobs.change(func() {
		if h.jobs.size = h.o.Jobs; busy > max(quick, idle) {
			h.jobs.size = least
		}
	})
}
