package nodes

import (
	"context"

	"schism/checker"
	"schism/history"
)

// Lists finds wrong-members: at the end, a member has another list of the members than the system
// itself had proved. It also finds a stuck-change. The run has waited for both and recorded them.
// Every history gets this check.
type Lists struct{}

// Name returns the checker's name in results.
func (Lists) Name() string { return "members" }

// Check returns at most one anomaly of each kind, with all nodes whose lists are wrong.
func (c Lists) Check(_ context.Context, h *history.History) checker.Check {
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No wrong list of members was found."}
	add := func(name, title string, found []history.Exit, message, proof string) {
		if len(found) == 0 {
			return
		}
		what, events := describe(found)
		check.Verdict, check.Message = checker.Invalid, message
		check.Anomalies = append(check.Anomalies, checker.Anomaly{Name: name, Ops: []int64{}, Focus: -1, Events: events,
			Message: title + ": " + what + "." + earlier(h, found[0].At), Proof: proof})
	}
	stuck, _ := stuckChanges(h)
	add(checker.StuckChange, "Stuck change", stuck, "The system cannot change its members any more.",
		"the system had removed this follower from as many members before. It served writes, and no other fault or "+
			"change was under way. If it may need that long, raise timeouts.slowest.")
	wrong, _ := wrongLists(h)
	add(checker.WrongMembers, "Wrong members", wrong, "A node has a wrong list of the members.",
		"the system had acknowledged each change, or the lists of a majority had shown it. All faults were over, and "+
			"the nodes had time to catch up. If its answer only means that a change has begun, set cluster.members.async.")
	return check
}

// wrongLists separates the wrong lists from those that have an excuse.
func wrongLists(h *history.History) (wrong []history.Exit, excused history.Causes) {
	return blame(h, h.WrongMembers, excuseAtEnd)
}

// stuckChanges does the same for changes. A system may refuse them while one of its nodes is gone.
func stuckChanges(h *history.History) (stuck []history.Exit, excused history.Causes) {
	return blame(h, h.StuckChanges, excuseAfterFaults)
}
