package hunt

import (
	"slices"

	"schism/checker"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/shrink"
)

// A hunt sees no causes, only what a run had and what it showed. So a finding explains an anomaly
// if it causes one like it, and the run had everything that the finding needs. A second cause with
// the same anomaly shows in a run that lacks one of these needs.

// explains reports whether the finding may be the cause of an anomaly in a run with these traits.
// As long as its needs are unknown, it may be the cause of all anomalies of its run.
func (f *Finding) explains(anomaly string, lastWords, has []string) bool {
	ours := f.Stage == shrinkingFaults && !f.Examined || slices.Contains(f.Shows, anomaly)
	if same, sure := sameCrash(f.LastWords, lastWords); sure && ours && anomaly == checker.CrashedNode {
		return same
	}
	switch {
	case f.Stage > shrinkingFaults:
		// Weak isolation needs nothing, and must not hide the stale reads of a partition for good.
		like := func(own string) bool {
			return own == anomaly || own == symptom(anomaly) || len(f.Needs) > 0 && symptom(own) == symptom(anomaly)
		}
		return slices.ContainsFunc(slices.Concat(f.Shows, f.Aliases), like) && causes.Subset(f.Needs, has) ||
			like(f.Anomalies[0]) && f.ofFeature(has)
	case f.Examined: // it did not come back
		return anomaly == f.Anomalies[0]
	}
	return slices.Contains(f.Anomalies, anomaly)
}

// ofFeature reports whether the finding needs clients that do something special, and a run has such
// clients. Then faults and options of the cluster do not matter: any of them makes a client retry.
func (f *Finding) ofFeature(has []string) bool {
	features := slices.DeleteFunc(slices.Clone(f.Needs), func(need string) bool { return !causes.IsFeature(need) })
	return len(features) > 0 && causes.Subset(features, has)
}

// symptom returns one name for anomalies that differ only in the workload that shows them. A read
// that misses a write is a cycle among transactions, for example.
func symptom(anomaly string) string {
	switch anomaly {
	case checker.GSingle, checker.Resurrected, checker.ReadYourWrites, checker.MonotonicReads:
		return checker.StaleRead
	case checker.G1a:
		return checker.DirtyRead
	case checker.IncompatibleOrder, checker.OffsetConflict:
		return checker.Reordered
	case checker.Diverged:
		return checker.Fractured
	}
	return anomaly
}

// cause returns the finding that explains an anomaly, and that the hunt knows best; or nil.
func (s *State) cause(anomaly string, in *sighting) (best *Finding) {
	for _, f := range s.Findings {
		explains := f.explains(anomaly, in.LastWords, in.Has) && f.mayClaim(anomaly, in)
		if (explains || s.resembles(f, anomaly, in)) && (best == nil || f.Stage > best.Stage) {
			best = f
		}
	}
	return best
}

// mayClaim keeps a finding with unknown needs from the runs that lack its own anomaly. Its first
// run may have met two bugs, and all later runs with the second one would wait for its examination.
func (f *Finding) mayClaim(anomaly string, in *sighting) bool {
	own := func(name string) bool { return symptom(name) == symptom(f.Anomalies[0]) }
	return f.Stage > shrinkingFaults || own(anomaly) || slices.ContainsFunc(in.Anomalies, own)
}

// resembles reports whether a run shows in another workload what a finding with unknown needs
// shows, and has all faults of its run.
func (s *State) resembles(f *Finding, anomaly string, in *sighting) bool {
	own, first := f.Anomalies[0], s.Seen[f.Runs[0]]
	return f.Stage == shrinkingFaults && !f.Examined && own != anomaly && symptom(own) == symptom(anomaly) &&
		first != nil && causes.Subset(causes.OfFaults(causes.Essential(first.Has)), in.Has)
}

// Suspects names the findings of which this one may be only another symptom. While its own needs
// are unknown, each of its runs has theirs. Afterwards, they came first and need the same faults.
func (s *State) Suspects(f *Finding) (names []string) {
	var suspects []*Finding
	for i, known := range s.Findings {
		lacks := func(n int) bool { return s.Seen[n] == nil || !causes.Subset(known.Needs, s.Seen[n].Has) }
		switch {
		case known.Stage == shrinkingFaults:
		case f.Stage == shrinkingFaults && !slices.ContainsFunc(f.Runs, lacks),
			f.Stage > shrinkingFaults && i < slices.Index(s.Findings, f) && sameNeeds(known, f):
			suspects = append(suspects, known)
		}
	}
	for _, one := range suspects { // a power loss says more than the kill that it includes
		closer := func(other *Finding) bool {
			return causes.Subset(one.Needs, other.Needs) && !causes.Subset(other.Needs, one.Needs)
		}
		if !slices.ContainsFunc(suspects, closer) {
			names = append(names, one.Name)
		}
	}
	return names
}

// sameNeeds reports whether two findings need the same faults and features, and at least one.
func sameNeeds(a, b *Finding) bool {
	ours, theirs := causes.WithoutOptions(a.Needs), causes.WithoutOptions(b.Needs)
	return len(ours) > 0 && causes.Subset(ours, theirs) && causes.Subset(theirs, ours)
}

// sameCause returns another finding that explains the smallest scenario of this one, or nil. Any
// of its anomalies is enough if both need the same faults: a cause often has several.
func (s *State) sameCause(f *Finding, has []string) *Finding {
	for _, known := range s.Findings {
		if known == f || known.Stage == shrinkingFaults {
			continue
		}
		explained := func(anomaly string) bool { return known.explains(anomaly, f.LastWords, has) }
		sameFaults := len(known.Needs) > 0 && causes.Subset(causes.OfFaults(has), known.Needs)
		if explained(f.Anomalies[0]) || sameFaults && slices.ContainsFunc(f.Shows, explained) {
			return known
		}
	}
	return nil
}

// traits returns what a cause may need of a scenario: the effects of its faults, and the paths of
// the unusual settings that the hunt chose.
func (h *hunt) traits(s *shrink.Candidate) []string {
	usual := func(path string) bool { return !causes.MayCause(path) || !h.free(path) }
	return append(causes.Effects(faults(s.Scenario)...), slices.DeleteFunc(s.Unusual(), usual)...)
}
