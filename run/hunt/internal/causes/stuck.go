package causes

import (
	"slices"
	"strings"

	"schism/checker"
)

// All stuck systems look alike to their clients. The errors in their logs set the causes apart.

// stuckOtherwise reports whether a system has not come back in a run, and repeats other errors
// than in the first run of the finding. Silence differs from any error.
func (fs Findings) stuckOtherwise(f Finding, anomaly string, in *Sighting) bool {
	if anomaly != checker.NoRecovery || in == nil || len(f.Runs) == 0 {
		return false
	}
	first := fs.Seen(f.Runs[0])
	return first != nil && len(first.Repeats)+len(in.Repeats) > 0 && !Overlap(first.Repeats, in.Repeats)
}

// stuckAlike reports whether a system has not come back in a run, and its errors name the cause of
// the finding. "Not the leader" names none, because systems that do come back log that too.
func (fs Findings) stuckAlike(f Finding, anomaly string, in *Sighting) bool {
	if anomaly != checker.NoRecovery || len(fs.Harmless) == 0 || len(f.Runs) == 0 || fs.Seen(f.Runs[0]) == nil {
		return false
	}
	theirs := slices.DeleteFunc(slices.Clone(in.Repeats), func(one string) bool { return hasError(fs.Harmless, one) })
	unlike := func(one string) bool { return !hasError(fs.Seen(f.Runs[0]).Repeats, one) }
	return len(theirs) > 0 && !slices.ContainsFunc(theirs, unlike)
}

// hasError reports whether a list has an error. A caller may have put its own words before one.
func hasError(all []string, one string) bool {
	return slices.ContainsFunc(all, func(other string) bool {
		return other == one || strings.HasSuffix(one, " "+other) || strings.HasSuffix(other, " "+one)
	})
}

// StuckLike returns the first finding before finding i whose system has repeated the same error, or
// -1. Both stay, because they may need different faults.
func (fs Findings) StuckLike(i int) int {
	return slices.IndexFunc(fs.All[:max(0, i)], func(other Finding) bool { return fs.repeatOneError(fs.All[i], other) })
}

// repeatOneError reports whether the first runs of two findings repeat the same error.
func (fs Findings) repeatOneError(f, other Finding) bool {
	if len(f.Runs) == 0 || len(other.Runs) == 0 {
		return false
	}
	a, b := fs.Seen(f.Runs[0]), fs.Seen(other.Runs[0])
	return a != nil && b != nil && Overlap(a.Repeats, b.Repeats)
}
