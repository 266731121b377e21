package nodes

import (
	"context"
	"slices"

	"schism/checker"
	"schism/history"
)

// Recovery finds no-recovery: long after the last fault, the cluster or a node still does not do
// what it did before. The run has waited for it and recorded that. If the history has a reason that
// is not a bug, that is an incident instead.
type Recovery struct{}

// Name returns the checker's name in results.
func (Recovery) Name() string { return "recovery" }

// Check returns at most one anomaly, with all that did not recover.
func (c Recovery) Check(_ context.Context, h *history.History) checker.Check {
	failed, excused := notRecovered(h)
	switch {
	case len(failed) > 0:
	case len(excused.Strings()) > 0:
		return checker.Check{Name: c.Name(), Message: "The system did not recover, but it may not be the cause."}
	default:
		return checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No failure to recover was found."}
	}
	what, events := describe(failed)
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Message: "The system did not recover from the faults.",
		Anomalies: []checker.Anomaly{{
			Name: checker.NoRecovery, Ops: []int64{}, Focus: -1, Events: events,
			Message: "No recovery: " + what + "." + earlier(h, failed[0].At),
			Proof: "every fault was proved to be over, none had left damage behind, and the nodes ran. The system had " +
				"twice the time of its start, of its slowest time-out and of the longest fault.",
		}}}
}

// notRecovered separates what did not recover from what has an excuse.
func notRecovered(h *history.History) (failed []history.Exit, excused history.Causes) {
	return blame(h, slices.Concat(h.NotBack, h.NotRecovered), excuseNoService)
}
