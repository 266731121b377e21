package hunt

import (
	"slices"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// A frequent crash ends most runs before they reach another bug. If it needs a fault, the search
// leaves that out: see avoided. Otherwise later scenarios allow exits with its very error, and
// start the node again. Any other error is still an anomaly.

// crashedAgain counts the runs that prove nothing after such an exit, among the verdicts.
const crashedAgain = "crashed as in a finding"

// allowedErrors returns the entries of expect.exits for a finding, if it is such a crash.
func (s *State) allowedErrors(f *Finding) []string {
	const fewestRuns, oneIn = 3, 10
	_, all := s.wastedRuns()
	runs := len(f.Runs) + f.Again
	if len(f.LastWords) == 0 || f.Anomalies[0] != checker.CrashedNode || runs < fewestRuns || oneIn*runs < all ||
		len(s.causes().CommonFaults(slices.Index(s.Findings, f))) > 0 {
		return nil
	}
	return causes.ErrorPatterns(f.LastWords)
}

// allowCrashes lets a scenario allow the frequent crashes. That of a finding must still show its
// own; for a run of the search, own is nil.
func (s *State) allowCrashes(run *scenario.Scenario, own *Finding) {
	for _, f := range s.Findings {
		if own != nil && own.asCause().SameError(own.Anomalies[0], f.LastWords) {
			continue
		}
		if patterns := s.allowedErrors(f); patterns != nil {
			run.Expect.Exits, run.Cluster.Supervise = union(run.Expect.Exits, patterns), true
		}
	}
}

// countCrashes counts a run for each finding whose crash it has allowed and met. It reports whether
// there is one.
func (s *State) countCrashes(run *scenario.Scenario, past *history.History) (met bool) {
	var words []string
	for _, x := range past.UnexpectedExits() {
		if (nodes.Exits{Allowed: run.Expect.Exits}).Allows(x) {
			words = append(words, x.FullReason())
		}
	}
	for _, f := range s.Findings {
		if f.asCause().SameError(f.Anomalies[0], words) {
			f.Again, met = f.Again+1, true
		}
	}
	return met
}

// crashedEarly reports whether a crash has kept a run from testing anything. The next run may allow
// that crash.
func (s *State) crashedEarly(one draw.Run, r *checker.Result, past *history.History) bool {
	if causes.ErrorPatterns(causes.LastWords(r)) == nil {
		return false
	}
	faults := past.Struck()
	early := func(x history.Exit) bool {
		return slices.Contains(causes.LastWords(r), x.FullReason()) && (len(faults) == 0 || x.At < faults[0].Start)
	}
	return one.Recipe.Name == draw.Failovers && !s.Learned.Leader.Known || slices.ContainsFunc(past.Exits, early)
}
