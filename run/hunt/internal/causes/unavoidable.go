package causes

import (
	"slices"

	"schism/checker"
)

// Unavoidable returns the anomalies of other findings that any run like those of f, at index i,
// may have, so that no control of it could be valid. These findings need no fault. And a system
// that sends writes again does so under nearly any fault or load.
func (fs Findings) Unavoidable(f Finding, i int) (names []string) {
	for k, other := range fs.All {
		switch {
		case k == i:
		case other.known() && len(OfFaults(other.Needs)) == 0 && Subset(other.Needs, f.Has):
			for _, name := range other.Shows {
				names = append(append(names, name), otherNames[name]...)
			}
		case other.Anomalies[0] == checker.DuplicateApply &&
			!slices.Contains(f.Shows, checker.DuplicateApply) && f.Anomalies[0] != checker.NonLinearizable:
			names = append(names, checker.DuplicateApply)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return f.hasSymptom(name) || !slices.Contains(checker.AnomalyNames(), name) // that names a check
	})
}
