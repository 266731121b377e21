package hunt

import (
	"context"
	"errors"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/liveness"
	"schism/history"
	"schism/internal/wait"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// A run needs minutes to prove that its system is stuck. If the end of the hunt cut that short, a
// short hunt would report no finding although all its clusters are dead.

// longestOvertime is how long such a run may go on after the hunt's time is up.
const longestOvertime = stuckProof + time.Minute

// overtime returns when the nth run must end, now that the search has ended. That is at once,
// unless the time is up and the run may prove the first stuck system or outage of the hunt.
func (h *hunt) overtime(search, run context.Context, n int, s *scenario.Scenario, on *setup) {
	if !errors.Is(context.Cause(search), context.DeadlineExceeded) || on.waits.Load() == 0 {
		return
	}
	past := h.historyOf(n)
	faults, waited := len(past.Struck()), max(past.End-past.LastFault(), time.Since(time.Unix(0, on.since.Load())))
	anomaly, longest := checker.NoRecovery, longestOvertime
	if slices.ContainsFunc(past.Struck(), stillActive) { // such a fault often lasts until a write succeeds
		anomaly, waited = checker.Unavailable, liveness.OutageSoFar(past)
		longest = min(longest, s.LivenessLimits().Outage*5/4-waited)
	}
	wanted := func() (yes bool) {
		h.locked(func() { yes = h.state.lacks(anomaly) })
		return yes
	}
	if faults == 0 || waited < h.usualEnd(s) || !wanted() {
		return
	}
	run, cancel := context.WithTimeout(run, longest)
	defer cancel()
	for began := time.Now(); wait.For(run, time.Second) && !h.interrupted() && wanted(); {
		if on.waits.Load() == 0 && len(h.historyOf(n).Struck()) > faults { // the system is back
			return
		}
		if time.Since(began) >= lastReads {
			h.saysOvertime.Do(func() {
				h.o.Say("the time is up, but the system of run %d seems stuck; the hunt waits up to %v for the proof, "+
					"unless you interrupt it", n, longest.Round(time.Second))
			})
		}
	}
}

// lastReads is how long even a healthy and quick system may need at the end of a run.
const lastReads = 10 * time.Second

// usualEnd returns how long after its last fault a healthy run may still wait for its system.
func (h *hunt) usualEnd(s *scenario.Scenario) (usual time.Duration) {
	h.locked(func() { usual = max(lastReads, h.state.Learned.usualRecovery(s)) })
	return usual
}

// onlyCutShort reports whether the nth run says nothing new, although the end of the hunt has found
// it waiting for its system: it had not waited long, or the hunt has a stuck system already.
func (h *hunt) onlyCutShort(n int, s *scenario.Scenario, r *checker.Result) bool {
	if r.Verdict == checker.Invalid || !seemsStuck(r) {
		return false
	}
	past := h.historyOf(n)
	return h.knowsStuck() ||
		causes.Subset(r.IncidentKinds, []string{history.NoService}) && past.End-past.LastFault() < h.usualEnd(s)
}

// knowsStuck reports whether the hunt has found a stuck system.
func (h *hunt) knowsStuck() (knows bool) {
	h.locked(func() { knows = slices.ContainsFunc(h.state.Findings, (*Finding).stuck) })
	return knows
}

func stillActive(f history.FaultLife) bool { return f.Active >= 0 && f.End < 0 }
