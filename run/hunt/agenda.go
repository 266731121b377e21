package hunt

import (
	"cmp"
	"slices"
	"time"

	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// This file decides which finding the hunt examines. The examiner asks again after each run and
// each second, so what it learns counts at once.

// ready reports whether only polishing is left: the finding has its fewest faults, and the hunt has
// looked for its control.
func (f *Finding) ready() bool { return f.Ready || f.Examined }

// shrinkable reports whether a finding is not ready, and has come back or may still do so. Each
// further run in which the search meets it makes up for a miss.
func (f *Finding) shrinkable() bool {
	return !f.ready() && (f.Share > 0 || f.Missed < lastCheck+len(f.Runs)-1)
}

// rare reports whether a finding has not come back, although its scenario has run several times.
func (f *Finding) rare() bool { return f.Share == 0 && f.Missed >= confirm }

// next returns the free finding that the hunt can finish soonest. Urgent ones come first, and
// polishing waits until no other finding can gain. It is nil if all are examined, or if it is too
// early or too late to polish one.
func (s *State) next() *Finding {
	const waves = 4 // of runs, for a smaller scenario and its control
	open := slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool {
		return !s.urgent(f) && (f.Examined || s.postponed(f) || f.Ready && !s.lasts(waves*s.took(f)))
	})
	prefer := func(first func(*Finding) bool) {
		if slices.ContainsFunc(open, first) {
			open = slices.DeleteFunc(open, func(f *Finding) bool { return !first(f) })
		}
	}
	prefer(func(f *Finding) bool { return s.urgent(f) || f.shrinkable() && s.lasts(waves*s.took(f)) })
	open = slices.DeleteFunc(open, func(f *Finding) bool { return f.doing != "" })
	prefer(s.urgent)
	if len(open) == 0 {
		return nil
	}
	return slices.MinFunc(open, func(a, b *Finding) int { return cmp.Compare(s.cost(a), s.cost(b)) })
}

// firstSearch is about how long the search needs to try all kinds of faults.
const firstSearch = 10 * time.Minute

// postponed reports whether a finding leaves its jobs to the first search. Polishing takes dozens
// of runs, which on a slow system are as many as all recipes need. So does a stuck system, and that
// adds little if an earlier finding has its error.
func (s *State) postponed(f *Finding) bool {
	const slowRun = 10 * time.Second
	if f.Known != "" || s.Spent >= firstSearch || s.Spent >= 2*s.For/3 && !s.Learned.Turns.Waiting() {
		return false
	}
	return f.Ready && f.Split && s.took(f) >= slowRun || s.stuckLike(f) != nil
}

// underway counts the steps that go on, without those that mostly wait.
func (s *State) underway() (steps int) {
	for _, f := range s.Findings {
		if f.doing != "" && !f.proving() {
			steps++
		}
	}
	return steps
}

// ahead counts the steps that go on, and whose findings the hunt can finish sooner than this one.
// If they shared too few jobs with it, none would be finished.
func (s *State) ahead(f *Finding) (steps int) {
	for _, other := range s.Findings {
		if other.doing != "" && !other.proving() && !f.proving() && s.urgent(other) && s.cost(other) < s.cost(f) {
			steps++
		}
	}
	return steps
}

// outranked reports whether a free finding is worth ending the repetitions of this one.
func (s *State) outranked(f *Finding) bool {
	if f.proving() { // it keeps no other finding waiting
		return false
	}
	other := s.next()
	if other == nil || s.urgent(other) != s.urgent(f) {
		return other != nil && s.urgent(other)
	}
	return 2*s.cost(other) < s.cost(f)
}

// urgent reports whether a finding is not ready, but has a chance to become so in this hunt. So is
// one that may hide another cause in a run, if the time is enough to test that.
func (s *State) urgent(f *Finding) bool {
	const atOnce = 4 // runs, at best
	if s.nextDoubt(f) > 0 {
		return s.lasts(s.left(f) / atOnce)
	}
	if f.slow() && f.Stage <= counting && !s.lasts(stuckProof) {
		return false
	}
	return f.shrinkable() && !s.postponed(f) && s.lasts(s.left(f)/atOnce)
}

// urgency is 1 if urgent findings are left in the last third of the hunt: what the search finds
// then seldom gets ready. The same holds once the search has tried all kinds of faults, and
// findings pile up. It is -1, so that the search has most jobs, if all findings are ready or seem
// to be rare. The search may well show a rare one in a better run.
func (s *State) urgency() int {
	const pile = 3
	urgent := len(slices.DeleteFunc(slices.Clone(s.Findings), func(f *Finding) bool { return !s.urgent(f) }))
	promising := func(f *Finding) bool { return s.urgent(f) && !f.rare() }
	switch {
	case urgent > 0 && !s.lasts(s.For/3), urgent >= pile && s.Spent > firstSearch:
		return 1
	case slices.ContainsFunc(s.Findings, promising):
		return 0
	}
	return -1
}

// lasts reports whether the hunt goes on for so long.
func (s *State) lasts(d time.Duration) bool { return s.For == 0 || s.For-s.Spent >= d }

// cost is what a new cause costs if the hunt examines this finding. A part of the time that it has
// had counts too, so a wrong estimate cannot keep the others waiting. All of it would undo its
// progress, and two findings would take turns until neither is finished.
func (s *State) cost(f *Finding) time.Duration {
	return s.left(f)*time.Duration(s.causes().Odds(slices.Index(s.Findings, f))) + f.Spent/4
}

// left estimates the sum of the runs until a finding is ready. If it is, they are those for its
// next doubtful run, or else those until it is examined.
func (s *State) left(f *Finding) time.Duration {
	const ofEpisode = 4 // kinds of faults
	if n := s.nextDoubt(f); n > 0 {
		return 2 * confirm * (s.Seen[n].Took + s.Learned.Startup)
	}
	runs := []int{shrinkingFaults: 10, shrinkingSettings: 8, counting: 5, controlling: 5}[f.Stage]
	took, kinds := s.took(f), len(causes.OfFaults(f.Has))
	if f.Share == 0 && f.Missed == 0 && kinds > ofEpisode { // one of its episodes is often enough
		took, kinds = took*ofEpisode/time.Duration(kinds), ofEpisode
	} else if f.Share == 0 && f.Missed > confirm { // it seems to be a race
		took *= time.Duration(shrink.Rounds(took))
	}
	switch {
	case f.proving():
		return stuckProof
	case f.Stage == shrinkingFaults:
		runs += 2 * max(0, 1+kinds-len(f.Rejected))
	case f.Ready && f.Stage == shrinkingSettings:
		runs += lastCheck
	}
	share := f.Share
	if share == 0 { // what few runs have shown may need many attempts to come back
		runs, share = runs+confirm, min(2.0/3, float64(1+len(f.Runs))/float64(3+f.Missed))
	}
	if first := s.Seen[f.Runs[0]]; f.slow() && first != nil { // only its count waits for the proof
		took = min(took, first.Took+s.Learned.Startup)
	}
	left := time.Duration(float64(max(took, time.Second)) * float64(runs) / share)
	if f.slow() && f.Stage < counting {
		left += stuckProof
	}
	return left
}
