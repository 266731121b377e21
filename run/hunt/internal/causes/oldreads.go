package causes

import (
	"bytes"
	"slices"

	"schism/checker"
	"schism/history"
)

// A node that was cut off, and still answers reads, has stale reads. But if the newer write has had
// no answer, and only another read shows it, the anomaly has another name.

// OldReads returns those anomalies of a run that are stale reads but for their names. In all their
// proofs, the node that has missed a value was cut off or paused, and the one that has shown it was
// not. It is the other way round if a node shows a write too early, and then loses it. Or else one
// of their nodes has a stale read in the same run.
func OldReads(h *history.History, r *checker.Result) []string {
	stale := make(map[string]bool)
	for _, a := range r.Anomalies {
		if o := h.Operation(a.Focus); o != nil && a.Name == checker.StaleRead {
			stale[o.Node] = true
		}
	}
	return missedReads(h, r, func(missed, witness *history.Operation) bool {
		return wasApart(h, missed, witness.Node) || (stale[missed.Node] || stale[witness.Node]) && !isList(witness)
	})
}

// LaggingReads returns those anomalies of a run that any node can cause if it lags behind.
func LaggingReads(h *history.History, r *checker.Result) []string {
	return missedReads(h, r, func(_, witness *history.Operation) bool { return !isList(witness) })
}

// isList reports whether a read has returned a list. Two lists may differ in more than their age.
func isList(read *history.Operation) bool { return bytes.HasPrefix(read.Output, []byte("[")) }

// missedReads returns the anomalies in all of whose proofs a read misses what other reads have
// shown, and something holds for each of those.
func missedReads(h *history.History, r *checker.Result, holds func(missed, witness *history.Operation) bool) []string {
	return always(r, func(a checker.Anomaly) bool {
		missed := h.Operation(a.Focus)
		if !slices.Contains(otherNames[checker.StaleRead], a.Name) || missed == nil || missed.F != history.Read {
			return false
		}
		witnesses := 0
		for _, call := range a.Ops {
			if o := h.Operation(call); o != nil && call != a.Focus && o.F == history.Read {
				if witnesses++; !holds(missed, o) {
					return false
				}
			}
		}
		return witnesses > 0
	})
}

// asStaleRead returns the finding that explains an anomaly as a stale read, or -1.
func (fs Findings) asStaleRead(anomaly string, in *Sighting) int {
	old := slices.Contains(in.Old, anomaly)
	if !old && !slices.Contains(in.Lagging, anomaly) {
		return -1
	}
	stale := *in
	stale.Has, stale.Before = in.Until(anomaly), nil
	i := fs.Cause(checker.StaleRead, &stale)
	if i < 0 || old || fs.All[i].known() && len(OfFaults(fs.All[i].Needs)) == 0 {
		return i
	}
	return -1
}

// wasApart reports whether the node of an operation was cut off or paused, and another one was not.
// The last fault decides that has hit one of them before the operation.
func wasApart(h *history.History, o *history.Operation, other string) bool {
	for _, f := range slices.Backward(h.Struck()) {
		fault := f.Resolved()
		cuts := func(node string) int {
			spared := func(link [2]string) bool { return link[0] != node && link[1] != node }
			return len(slices.DeleteFunc(slices.Clone(fault.Cut), spared))
		}
		own, others := slices.Contains(fault.Nodes, o.Node), slices.Contains(fault.Nodes, other)
		switch {
		case f.Start > o.ReturnTime:
		case cuts(o.Node)+cuts(other) > 0:
			return cuts(o.Node) > cuts(other)
		case own || others:
			return !others && f.F == "pause"
		}
	}
	return false
}
