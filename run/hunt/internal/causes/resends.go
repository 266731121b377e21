package causes

import (
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// Many systems send a write again when they get no answer from another node, and then it takes
// effect twice. Nearly any fault can delay that answer, so other faults do not mean another bug.

// IsResend reports whether an anomaly comes from a write that hung, and that its client sent only
// once. A quick write that takes effect twice has another cause, such as a log that is replayed.
// But it is too early for a replay while the write is still open, as a mere suspect always is.
func IsResend(h *history.History, a *checker.Anomaly) bool {
	const hung = 500 * time.Millisecond
	if a == nil {
		return false
	}
	calls := a.Suspects
	if len(calls) == 0 && a.Name == checker.DuplicateApply {
		calls = slices.DeleteFunc(slices.Clone(a.Ops), func(call int64) bool { return call == a.Focus })
	}
	if len(calls) != 1 {
		return false
	}
	o := h.Operation(calls[0])
	if o == nil || history.TraitsOf(o.F).Shows || o.Attempts() > 1 {
		return false
	}
	open := o.Outcome == history.Info || a.Focus < o.Return || a.Name == checker.NonLinearizable
	return open || o.ReturnTime-o.CallTime >= hung
}

// SameResend reports whether an anomaly of a run and the first one of a finding both come from a
// resend. A finding that has proved the second effect also gets the runs that only suggest one.
func (fs Findings) SameResend(f Finding, anomaly string, in *Sighting) bool {
	if in == nil || !slices.Contains(in.Resends, anomaly) {
		return false
	}
	first, own := fs.Seen(f.Runs[0]), f.Anomalies[0]
	proved := own == checker.DuplicateApply && (f.known() || !f.Examined)
	return first != nil && slices.Contains(first.Resends, own) && (anomaly == own || proved)
}
