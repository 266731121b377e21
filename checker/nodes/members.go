package nodes

import (
	"context"

	"schism/checker"
	"schism/history"
)

// Lists finds wrong-members: at the end, a member has another list of the members than the system
// itself had proved. The run has waited for it and recorded that. Every history gets this check.
type Lists struct{}

// Name returns the checker's name in results.
func (Lists) Name() string { return "members" }

// Check returns at most one anomaly, with all nodes whose lists are wrong.
func (c Lists) Check(_ context.Context, h *history.History) checker.Check {
	wrong, _ := wrongLists(h)
	if len(wrong) == 0 {
		return checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No wrong list of members was found."}
	}
	what, events := describe(wrong)
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Message: "A node has a wrong list of the members.",
		Anomalies: []checker.Anomaly{{
			Name: checker.WrongMembers, Ops: []int64{}, Focus: -1, Events: events,
			Message: "Wrong members: " + what + "." + earlier(h, wrong[0].At),
			Proof: "the system had acknowledged each change, or the lists of a majority had shown it. All faults were " +
				"over, and the nodes had time to catch up. If its answer only means that a change has begun, set " +
				"cluster.members.async.",
		}}}
}

// wrongLists separates the wrong lists from those that have an excuse.
func wrongLists(h *history.History) (wrong []history.Exit, excused history.Causes) {
	return blame(h, h.WrongMembers, excuseAtEnd)
}
