package hunt

import (
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// A run needs minutes to prove that a system does not come back, and shrinking needs dozens of
// runs. So these wait only as long as a recovery usually takes, and then count the system as stuck.
// That proves nothing: only whole runs give a finding its count, its report and its control.
// The same holds for a loss in a system whose reads may lag, which waits as long for its replicas,
// and for an outage with large values.

// stuckCheck is how often the smallest scenario of such a finding runs. On a busy machine, each of
// these runs holds its job for minutes.
const stuckCheck = 2

// stuckProof is about how long a run needs to prove that a system is stuck.
const stuckProof = 3 * time.Minute

// briefOutage is the least time that shrinking waits for a system with large values.
const briefOutage = 20 * time.Second

// proving reports whether the next step of a finding mostly waits for that proof.
func (f *Finding) proving() bool { return f.slow() && f.Stage == counting }

// slow reports whether each run must wait long to prove the finding.
func (f *Finding) slow() bool { return f.stuck() || f.Lags }

// isLoss reports whether a replica that only lags would seem to have an anomaly.
func isLoss(anomaly string) bool { return anomaly == checker.LostWrite || anomaly == checker.Diverged }

// waitedForReplicas reports whether the final reads of a run were repeated for long.
func waitedForReplicas(past *history.History) bool {
	const long = 30 * time.Second
	var written time.Duration
	for _, o := range past.Operations {
		if o.Name() == history.Final {
			return o.CallTime-written >= long
		} else if history.IsWrite(o.F, o.Input) {
			written = o.CallTime
		}
	}
	return false
}

// stuck reports whether the finding is a system or a node that runs, but does not serve again.
func (f *Finding) stuck() bool { return len(f.Anomalies) > 0 && f.Anomalies[0] == checker.NoRecovery }

// seemsStuck reports whether a run gave up its wait for the system.
func seemsStuck(r *checker.Result) bool { return slices.Contains(r.IncidentKinds, history.NoService) }

// seemsToHave reports whether a run that gave up early was on its way to an anomaly.
func seemsToHave(r *checker.Result, anomaly string) bool {
	if anomaly != checker.Unavailable {
		return seemsStuck(r)
	}
	inVain := func(w checker.Worth) bool { return !w.Holds && w.Code == history.CodeWaited }
	return slices.ContainsFunc(r.Worth, inVain) && noteOf(r, checker.NoteOutage) != ""
}

// waitForStuck returns how long a repetition of another anomaly waits for a stuck system; 0: until
// the proof. That is worth it if much of the time would be spent anyway, and the hunt has no proof.
func (s *State) waitForStuck(f *Finding, run *scenario.Scenario) time.Duration {
	usual := s.Learned.usualRecovery(run)
	wait := max(s.patience(f), 5*usual)
	switch lacks := s.needsStuckProof(); {
	case f.slow() || s.patience(f) == 0 || lacks && 2*wait > stuckProof:
		return 0
	case !lacks: // a slow system's usual time has enough room already
		return max(s.patience(f), min(5*usual, usual+briefOutage))
	}
	return wait
}

// needsStuckProof reports whether the hunt has no stuck system, and no run of the search that is
// about to prove one.
func (s *State) needsStuckProof() bool { return s.lacks(checker.NoRecovery) && s.stalled <= 0 }

// countStall counts a run of the search as stalled from the time when its wait for the system
// becomes unusually long, until the wait is over.
func (h *hunt) countStall(s *scenario.Scenario) (over func()) {
	long := time.AfterFunc(h.usualEnd(s), func() { h.locked(func() { h.state.stalled++ }) })
	return func() {
		if !long.Stop() {
			h.locked(func() { h.state.stalled-- })
		}
	}
}

// lacks reports whether an anomaly would make the first finding with its name.
func (s *State) lacks(anomaly string) bool {
	named := func(f *Finding) bool { return f.Anomalies[0] == anomaly }
	return !slices.ContainsFunc(s.Findings, named) && !slices.Contains(s.Ignore, anomaly)
}

// firstStuck reports whether a repetition of another anomaly has given up on its system, and
// the hunt has not reported such a run yet.
func (e *examiner) firstStuck(one trial) bool {
	return e.state.lacks(checker.NoRecovery) && len(e.state.Undecided) == 0 && !one.cut && !e.ends.guess &&
		one.result != nil && one.result.Verdict == checker.Unknown && seemsStuck(one.result)
}

// usualRecovery returns a time in which the system comes back if it is not stuck.
func (l *experience) usualRecovery(s *scenario.Scenario) time.Duration {
	usual := max(3*time.Second, 4*l.Leader.Failover, 6*s.ElectionTimeout(), 2*l.Startup)
	return max(usual<<l.Slower, 2*l.Leader.AfterCut, 2*l.Pace.Recovery).Round(time.Second)
}
