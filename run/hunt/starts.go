package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"schism/checker"
	"schism/history"
	"schism/internal/logline"
	"schism/run/internal/hooks"
	"schism/scenario"
)

// Some systems have a race in their first start. Each lost start would cost a recipe its turn, and
// count as a run in which a finding has not come back.

// playUntilStarted plays a scenario again if its cluster does not start, although one like it has.
// That may be a bug too, so the first run of the search with each error stays, without a verdict.
func (h *hunt) playUntilStarted(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (
	*checker.Result, error,
) {
	const mostStarts = 4
	type (
		like    string // a cluster that has started
		failure string // the error of a run that stays
	)
	cluster := like(fmt.Sprint(shapeOf(s), s.Nemesis.OnDisk()))
	for try := 1; ; try++ {
		on.lastStart = try == mostStarts
		r, err := h.play(ctx, s, dir, on)
		h.leftOut.ended(on, r)
		if errors.Is(err, hooks.ErrLeftOut) && !ended(ctx) && on.reuse.end(ctx) == nil && os.RemoveAll(dir) == nil {
			h.saysLeftOut.Do(func() {
				h.o.Say("a node does not always join its cluster; one run tests whether it ever does, and the others get " +
					"a new cluster")
			})
			continue
		}
		if !errors.Is(err, hooks.ErrStart) {
			h.starts.Store(cluster, true)
			return r, err
		}
		_, again := h.starts.Load(cluster)
		if on.reuse != nil {
			// The last line is that of the node's log, if it has one.
			kind := failure(logline.Kind(logline.Last(cmp.Or(errors.Unwrap(err), err).Error())))
			_, seen := h.starts.LoadOrStore(kind, true)
			again = again && seen && on.reuse.end(ctx) == nil
		}
		if !again || on.lastStart || ended(ctx) || os.RemoveAll(dir) != nil {
			return r, err
		}
		h.saysStarts.Do(func() { h.o.Say("the cluster does not always start; the hunt then starts a new one") })
	}
}

// firstStart knows whether the system has ever come so far that a client could test it.
type firstStart struct {
	worked  atomic.Bool
	crashes atomic.Int32
}

func (s *firstStart) note(past *history.History) {
	if len(past.Operations) > 0 {
		s.worked.Store(true)
	} else if len(past.Exits) > 0 {
		s.crashes.Add(1)
	}
}

// hopeless reports whether so many runs have crashed that other sizes and settings will not help.
func (s *firstStart) hopeless() bool { return !s.worked.Load() && s.crashes.Load() >= 30 }

// shapeOf names the cluster of a run. A scenario may suit only some clusters.
func shapeOf(s *scenario.Scenario) string { return fmt.Sprint(s.Nodes(), s.Layout().Spares, s.Choice) }
