package hunt

import (
	"context"
	"time"

	"schism/internal/wait"
)

// Nodes in Java or Python may need all processors for seconds to start. Four such clusters at once
// starve each other. Their runs would prove nothing, and all later waits would follow from the
// times that they have measured.

// measureAlone keeps the other jobs back while the first run measures such a system. It returns
// early if the cluster has started cheaply, or if the machine has mostly waited for it.
func (h *hunt) measureAlone(ctx context.Context, least int) {
	const tick = time.Second / 4
	const cheap, patience = 4.0, 2.0 // seconds of all processors
	var busy, idle float64
	for over := false; !over && wait.For(ctx, tick); {
		room := h.room()
		busy, idle = busy+(1-room)*tick.Seconds(), idle+room*tick.Seconds()
		h.locked(func() {
			over = h.hasPlayed.Load() || h.state.Learned.Startup > 0 && busy < cheap || idle >= max(patience, busy)
		})
	}
	h.jobs.change(func() {
		if h.jobs.size = h.o.Jobs; busy >= cheap {
			h.jobs.size = least
		}
	})
}
