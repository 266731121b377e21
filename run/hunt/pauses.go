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

// pauseTests is what this start of the hunt knows about those tests. Many runs may end before the
// first test counts as in vain, and each would then wait for minutes.
type pauseTests struct {
	underway int
	quick    bool // one has ended in time
}

func (t pauseTests) full() bool { return !t.quick && t.underway >= 2 }

// pausing is hooks.Hunt.Pausing for a run of the search, or for a repetition of an anomaly from
// before the pauses. Only ordinary runs of the search pause nodes if the system fails over slowly.
// They count the test as in vain once it takes long, because their verdict comes minutes later.
func (h *hunt) pausing(s *scenario.Scenario, on *reuse) (done func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	l, searches := &h.state.Learned, on != nil
	ordinary := searches && !slices.Contains([]string{draw.Failovers, draw.FullSpeed}, draw.LastRecipe(s.Nemesis))
	switch {
	case !ordinary && draw.Leadership(l.Leader).SlowToPause(), l.futile(checkPauses) && s.Seed%seldom > 0:
		return nil
	case !searches:
		return func() {}
	case h.pauses.full():
		return nil
	}
	h.pauses.underway++
	countOne(&l.Used, checkPauses)
	on.paused = on.runs
	late := time.AfterFunc(max(lastReads, l.usualRecovery(s)), h.pausedInVain)
	return func() {
		inTime := late.Stop()
		h.locked(func() { h.pauses = pauseTests{h.pauses.underway - 1, h.pauses.quick || inTime} })
	}
}

func (h *hunt) pausedInVain() { h.locked(func() { countOne(&h.state.Learned.InVain, checkPauses) }) }
