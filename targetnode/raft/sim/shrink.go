package sim

import (
	"maps"
)

// shrinkRuns limits the number of schedules that the search for a shorter one plays.
const shrinkRuns = 3000

// Shrink searches for a schedule that violates the same invariant with fewer disturbances. It
// returns the schedule unchanged if it violates nothing, or only liveness, because liveness depends
// on everything that happens.
func (sc Schedule) Shrink() (Schedule, Result) {
	first := sc.quietly().Run()
	if first.Violation == nil || first.Violation.Invariant == Liveness {
		return sc.quietly(), first
	}
	return sc.ShrinkWhile(func(r *Result) bool {
		return r.Violation != nil && r.Violation.Invariant == first.Violation.Invariant
	})
}

func (sc Schedule) quietly() Schedule {
	sc.Transcript = nil
	return sc
}

// ShrinkWhile searches for a shorter schedule that still fails. It ends the schedule earlier, and
// leaves out faults, lost messages and client requests, first many at a time and then one by one.
// It keeps a change if the schedule still fails and takes no longer (delta debugging, Zeller and
// Hildebrandt 2002).
func (sc Schedule) ShrinkWhile(fails func(*Result) bool) (Schedule, Result) {
	sc = sc.quietly().withFewestSteps(fails)
	best, happened := sc.runAndRecord()
	budget := shrinkRuns
	for size := (len(happened) + 1) / 2; size > 0 && budget > 0; {
		shorter := false
		for at := 0; at < len(happened) && budget > 0; budget-- {
			trial := sc
			trial.without = with(sc.without, happened[at:min(at+size, len(happened))])
			r, now := trial.runAndRecord()
			if len(now) < len(happened) && r.Stats.Steps <= best.Stats.Steps && fails(&r) {
				sc, best, happened, shorter = trial, r, now, true
				continue // the next disturbances have moved to this position
			}
			at += size
		}
		if !shorter || size > 1 {
			size /= 2
		}
	}
	return sc, best
}

// withFewestSteps returns the schedule with as few steps as it needs to fail.
func (sc Schedule) withFewestSteps(fails func(*Result) bool) Schedule {
	for less := sc.Steps / 2; less > 0; less /= 2 {
		trial := sc
		trial.Steps -= less
		if r := trial.Run(); fails(&r) {
			sc = trial
		}
	}
	return sc
}

// runAndRecord runs the schedule and returns the disturbances that took place.
func (sc Schedule) runAndRecord() (Result, []disturbance) {
	var happened []disturbance
	sc.record = &happened
	return sc.Run(), happened
}

func with(known map[disturbance]bool, more []disturbance) map[disturbance]bool {
	all := make(map[disturbance]bool, len(known)+len(more))
	maps.Copy(all, known)
	for _, d := range more {
		all[d] = true
	}
	return all
}
