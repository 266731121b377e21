package hunt

import (
	"slices"

	"schism/run/hunt/internal/causes"
)

// This file lets the package causes judge the findings of a state.

// sighting is what a run of the search has found.
type sighting causes.Sighting

func (f *Finding) asCause() causes.Finding {
	return causes.Finding{Anomalies: f.Anomalies, Has: f.Has, Needs: f.Needs, Shows: f.Shows, Aliases: f.Aliases,
		LastWords: f.LastWords, Runs: f.Runs, Stage: f.Stage, Examined: f.Examined, Early: f.Early}
}

// causes returns the findings as they are now, in the same order.
func (s *State) causes() causes.Findings {
	fs := causes.Findings{Seen: func(n int) *causes.Sighting { return (*causes.Sighting)(s.Seen[n]) }}
	if len(s.Harmless) <= mostHarmless { // else it lacks some
		fs.Harmless = s.Harmless
	}
	for _, f := range s.Findings {
		fs.All = append(fs.All, f.asCause())
	}
	return fs
}

// cause returns the finding that explains an anomaly, and that the hunt knows best; or nil.
func (s *State) cause(anomaly string, in *sighting) *Finding {
	if i := s.causes().Cause(anomaly, (*causes.Sighting)(in)); i >= 0 {
		return s.Findings[i]
	}
	return nil
}

// explaining returns the finding with known needs that explains the first run of a finding which
// has not come back yet; or nil.
func (s *State) explaining(f *Finding) *Finding {
	if seen := s.Seen[f.Runs[0]]; f.Share == 0 && seen != nil {
		if known := s.cause(f.Anomalies[0], seen); known != nil && known != f && known.Stage > shrinkingFaults {
			return known
		}
	}
	return nil
}

// Suspects names the findings of which this one may be only another symptom. While its own needs
// are unknown, each of its runs has theirs. Afterwards, they came first and need the same faults.
// If an earlier stuck system has repeated its error, that says more than faults do.
func (s *State) Suspects(f *Finding) (names []string) {
	if like := s.stuckLike(f); like != nil {
		return []string{like.Name}
	}
	for _, i := range s.causes().Suspects(f.asCause(), slices.Index(s.Findings, f)) {
		names = append(names, s.Findings[i].Name)
	}
	return names
}

// stuckLike returns an earlier finding whose stuck system has repeated the same error, or nil.
func (s *State) stuckLike(f *Finding) *Finding {
	if !f.stuck() {
		return nil
	}
	if i := s.causes().StuckLike(slices.Index(s.Findings, f)); i >= 0 {
		return s.Findings[i]
	}
	return nil
}

// sameReason reports whether a run shows the anomaly of a finding for the same reason, whatever its
// other faults are: both have a resend, or a crash with one error.
func (s *State) sameReason(f *Finding, n int) bool {
	ours, seen := f.asCause(), (*causes.Sighting)(s.Seen[n])
	return s.causes().SameResend(ours, f.Anomalies[0], seen) ||
		ours.SameError(f.Anomalies[0], seen.LastWords) && !ours.NeedsOtherDamage(seen.Until(f.Anomalies[0]))
}

func (s *sighting) until(anomaly string) []string { return (*causes.Sighting)(s).Until(anomaly) }

// size orders runs by how much there is to shrink. Changes of the load count last: the recipes with
// the best aim have them. A hunt of an earlier version has no sightings.
func (s *sighting) size() []int64 {
	if s == nil {
		return nil
	}
	parts := len(causes.OfFaults(causes.Essential(s.Has))) + len(s.Anomalies) + min(len(s.Earlier), 1)
	return []int64{int64(parts), int64(s.Took), int64(len(s.Has))}
}

func (s *State) saw(n int, seen *sighting) {
	if s.Seen == nil {
		s.Seen = make(map[int]*sighting)
	}
	s.Seen[n] = seen
}
