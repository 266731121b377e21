package hunt

import (
	"slices"
	"time"

	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// The check recovery ends a run by pausing nodes. That mostly takes milliseconds. But some systems
// wait long for a paused node, and some do not survive a pause, so that each run would end stuck.

// checkPauses stands for that test in experience.Used and InVain.
const checkPauses = "the pauses of the check recovery"

// pausing is hooks.Hunt.Pausing for a run of the search, or for a repetition of an anomaly from
// before the pauses. Only ordinary runs of the search pause nodes if the system fails over slowly.
// They count the test as in vain as soon as it takes long, because their verdict comes minutes later.
func (h *hunt) pausing(s *scenario.Scenario, searches bool) (done func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	l := &h.state.Learned
	ordinary := searches && !slices.Contains([]string{draw.Failovers, draw.FullSpeed}, draw.LastRecipe(s.Nemesis))
	switch {
	case !ordinary && draw.Leadership(l.Leader).SlowToPause(), l.futile(checkPauses) && s.Seed%seldom > 0:
		return nil
	case !searches:
		return func() {}
	}
	countOne(&l.Used, checkPauses)
	late := time.AfterFunc(max(lastReads, l.usualRecovery(s)), func() {
		h.locked(func() { countOne(&l.InVain, checkPauses) })
	})
	return func() { late.Stop() }
}
