package hunt

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"schism/run/hunt/internal/draw"
)

// Base is the scenario from which a hunt starts.
//
// Deprecated: No function takes it. State has the same fields.
type Base draw.Base

// choose returns the nth run, or one without a scenario if that run is left out. A recipe may need
// five nodes, disks that can fail, or a leader that the hunt has yet to find. So it is an error
// only if no recipe applies to many runs in a row.
func (h *hunt) choose(ctx context.Context, n int) (draw.Run, error) {
	const mostSkipped = 32 * draw.GroupSize
	one, timing, err := h.drawRun(n)
	if errors.Is(err, draw.ErrUnfit) && timing != nil {
		select {
		case <-timing:
			return h.choose(ctx, n)
		case <-ctx.Done():
		}
	}
	if !errors.Is(err, draw.ErrUnfit) {
		h.skipped.Store(0)
		return one, err
	}
	if h.skipped.Add(1) < mostSkipped {
		return draw.Run{}, nil
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	var reasons []string
	for _, r := range h.Selected() {
		if why := h.state.Learned.Turns[r.Name].Unfit; why != "" && (len(h.Only) == 0 || slices.Contains(h.Only, r.Name)) {
			reasons = append(reasons, fmt.Sprintf("\n  %s: %s", r.Name, why))
		}
	}
	return one, fmt.Errorf("no recipe applies to this system; change --only or --without%s", strings.Join(reasons, ""))
}

// drawRun draws the nth run so that it suits what the hunt has learned. If another run is timing
// failovers, timing closes when that is over.
func (h *hunt) drawRun(n int) (one draw.Run, timing chan struct{}, err error) {
	h.choosing.Lock()
	defer h.choosing.Unlock()
	random := rand.New(rand.NewPCG(h.state.Seed+2, uint64(n)))
	learned, l := &h.state.Learned, draw.Lessons{Turns: make(draw.Turns)}
	var futile []string
	h.locked(func() {
		if random.IntN(seldom) > 0 {
			futile = learned.seldomUsed()
		}
		maps.Copy(l.Turns, learned.Turns)
		l.Startup, l.Slower = learned.Startup, learned.Slower
		l.Leader, l.Moments = draw.Leadership(learned.Leader), learned.Moments.due()
		l.Eased, l.Without = h.eased(learned.Ease), append(h.avoided(random), futile...)
		l.TimeFailovers, timing = h.timing == nil && learned.Leader.open(), h.timing
	})
	one, err = h.Draw(l, h.state.Seed, n)
	if err == nil && slices.Contains(futile, one.Workload.Name) && h.Chooses("workload.name") {
		return draw.Run{}, timing, nil // its recipe keeps its turn
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	learned.Turns = l.Turns
	if err != nil {
		return draw.Run{}, timing, err
	}
	one.Expect.Allow = h.state.Ignore
	learned.Moments.plan(one.Scenario)
	if one.Recipe.Name == draw.Failovers {
		h.timing = make(chan struct{})
	}
	return one, timing, nil
}

// timed notes that the run which times failovers is over.
func (h *hunt) timed() {
	h.mu.Lock()
	defer h.mu.Unlock()
	close(h.timing)
	h.timing = nil
}
