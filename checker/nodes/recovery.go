package nodes

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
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
	var causes history.Causes
	a := checker.Anomaly{Name: checker.NoRecovery, Ops: []int64{}, Focus: -1,
		Proof: "every fault was proved to be over, none had left damage behind, and the nodes ran. The system had " +
			"twice the time of its start, of its slowest time-out and of the longest fault."}
	for _, x := range failed {
		causes.Add(history.Event{Node: x.Node, Error: x.Text})
		a.Events = append(a.Events, x.Event)
	}
	a.Message = "No recovery: " + strings.Join(causes.Strings(), "; ") + "."
	if struck := h.Struck(); len(struck) > 0 {
		last := slices.MaxFunc(struck, func(a, b history.FaultLife) int { return int(a.Healed - b.Healed) })
		a.Message += fmt.Sprintf(" The last fault, %s, was over at %s.", checker.FaultText(&last),
			checker.ShowTime(last.Healed))
	}
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Anomalies: []checker.Anomaly{a},
		Message: "The system did not recover from the faults."}
}

// notRecovered separates what did not recover from what has an excuse.
func notRecovered(h *history.History) (failed []history.Exit, excused history.Causes) {
	again := slices.DeleteFunc(slices.Clone(h.NotBack), func(x history.Exit) bool { return !servedAgain(h, x) })
	for _, x := range append(again, h.NotRecovered...) {
		if why := excuseNotRecovered(h, x); why != "" {
			excused.Add(history.Event{Node: x.Node, Error: x.Text + "; " + why})
		} else {
			failed = append(failed, x)
		}
	}
	return failed, excused
}

// exhausted matches the refusals of a system that the workload has filled.
var exhausted = lazy.Regexp(`(?i)\b(full|quota|oom|maxmemory|no ?space|space exceeded|too (large|big|long))\b`)

func excuseNotRecovered(h *history.History, x history.Exit) string {
	answers, _, _ := strings.Cut(x.Text, history.LastLine)
	if found := exhausted().FindString(answers) + scarce().FindString(answers); found != "" {
		return fmt.Sprintf("the workload or the machine may be the cause: %q", found)
	}
	// A monotonic clock that has its rate again has left nothing behind, unlike a wall clock.
	others := *h
	others.Faults = slices.DeleteFunc(slices.Clone(h.Faults), func(f history.FaultLife) bool {
		return f.F == "clock" && !f.ActiveAt(x.At)
	})
	return excuseNoService(&others, x)
}
