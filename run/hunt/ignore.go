package hunt

import (
	"context"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/scenario"
)

// ignored counts the runs that have only anomalies which the user knows.
const ignored = "ignored"

func (s *State) ignoresCrashes() bool { return slices.Contains(s.Ignore, checker.CrashedNode) }

// ignoreIn lets a scenario allow the anomalies that the user ignores. If those are crashes, the
// nodes start again. Otherwise the first exit would end the faults of a run.
func (s *State) ignoreIn(run *scenario.Scenario) {
	run.Expect.Allow = s.Ignore
	run.Cluster.Supervise = run.Cluster.Supervise || s.ignoresCrashes()
}

// withIgnoredCrash adds its crash to the result of a run in which a node kept crashing. Such a run
// is undecided, but the user knows the cause. After a crash from which the node came back, the
// verdict stays: it may have another cause.
func (s *State) withIgnoredCrash(ctx context.Context, r *checker.Result, past *history.History) *checker.Result {
	if !s.ignoresCrashes() || r == nil || r.Verdict == checker.Valid || r.Verdict == checker.Invalid {
		return r
	}
	crashes, exits := nodes.Exits{}.Check(ctx, past).Anomalies, past.UnexpectedExits()
	if len(crashes) == 0 || past.Halted == nil && exits[len(exits)-1].At < lastWrite(past) {
		return r
	}
	crashed := *r
	crashed.Verdict, crashed.Anomalies = checker.Invalid, crashes
	return &crashed
}

// lastWrite returns when the last write of a run was sent. Only the final reads follow that.
func lastWrite(past *history.History) (sent time.Duration) {
	for op := range past.Writes() {
		sent = op.CallTime
	}
	return sent
}
