package causes

import (
	"slices"

	"schism/checker"
	"schism/history"
)

// Many systems show a write before it is safe. If a fault then drops it, the anomaly is a loss, a
// stale read or a reordering, as the workload has it. But no acknowledged write is missing, so that
// is another bug than a loss of those.

// EarlyReads returns the anomalies of a run in all of whose proofs a client has seen a write that
// got no answer, and a later read misses it.
func EarlyReads(h *history.History, r *checker.Result) []string {
	return always(r, func(a checker.Anomaly) bool { return isEarlyRead(h, a) })
}

// always returns the names of the anomalies of a run for all of whose proofs something holds.
func always(r *checker.Result, holds func(checker.Anomaly) bool) []string {
	var names, others []string
	for _, a := range r.Anomalies {
		if !holds(a) {
			others = append(others, a.Name)
		} else if !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return slices.Contains(others, name) })
}

func isEarlyRead(h *history.History, a checker.Anomaly) bool {
	var seen, unanswered, acknowledged bool
	for _, call := range a.Ops {
		switch o := h.Operation(call); {
		case o == nil || call == a.Focus:
		case !history.Changes(o.F, o.Input):
			seen = true
		case o.Outcome == history.OK:
			acknowledged = true
		case o.Outcome == history.Info:
			unanswered = true
		}
	}
	missed := a.Name == checker.LostWrite || a.Name == checker.StaleRead
	return seen && unanswered && (missed && !acknowledged || a.Name == checker.Reordered) // that has the older write too
}

// sameEarlyRead reports whether a finding and an anomaly of a run with its faults are early reads.
// Files and settings only decide whether a fault meets such a write, and so does a harsher fault.
func (f Finding) sameEarlyRead(anomaly string, in *Sighting) bool {
	return f.Early && slices.Contains(in.Early, anomaly) && f.Fits(in.Until(anomaly)) && (f.known() || !f.Examined)
}

// losesMore reports whether a finding is an early read, and a run has lost an acknowledged write.
func (f Finding) losesMore(anomaly string, in *Sighting) bool {
	return anomaly == checker.LostWrite && in != nil && !slices.Contains(in.Early, anomaly) && f.Early
}

// BeyondEarlyReads reports whether a finding loses acknowledged writes in a system that also has
// early reads. Those must not count as its anomaly, or it would shrink to them.
func (fs Findings) BeyondEarlyReads(f Finding) bool {
	return f.Anomalies[0] == checker.LostWrite && !f.Early &&
		slices.ContainsFunc(fs.All, func(other Finding) bool { return other.Early })
}
