package hunt

import (
	"slices"

	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// This file lets the package causes judge the findings of a state.

// sighting is what a run of the search has found.
type sighting causes.Sighting

func (f *Finding) asCause() causes.Finding {
	return causes.Finding{Anomalies: f.Anomalies, Needs: f.Needs, Shows: f.Shows, Aliases: f.Aliases,
		LastWords: f.LastWords, Runs: f.Runs, Stage: f.Stage, Examined: f.Examined}
}

// causes returns the findings as they are now, in the same order.
func (s *State) causes() causes.Findings {
	fs := causes.Findings{Seen: func(n int) *causes.Sighting { return (*causes.Sighting)(s.Seen[n]) }}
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

// Suspects names the findings of which this one may be only another symptom. While its own needs
// are unknown, each of its runs has theirs. Afterwards, they came first and need the same faults.
func (s *State) Suspects(f *Finding) (names []string) {
	for _, i := range s.causes().Suspects(f.asCause(), slices.Index(s.Findings, f)) {
		names = append(names, s.Findings[i].Name)
	}
	return names
}

// traits returns what a cause may need of a scenario: the effects of its faults, and the paths of
// the unusual settings that the hunt chose.
func (h *hunt) traits(s *shrink.Candidate) []string {
	usual := func(path string) bool { return !causes.MayCause(path) || !h.free(path) }
	return append(causes.Effects(faults(s.Scenario)...), slices.DeleteFunc(s.Unusual(), usual)...)
}
