package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// waste counts the runs that proved nothing for one cause.
type waste struct {
	Runs   int    `json:"runs"`
	Advice string `json:"advice"` // what to change
	// Example is the last of the runs, whose directory stays. Why is its reason.
	Example int    `json:"example"`
	Why     string `json:"why"`
}

// noVerdict counts the runs that ended with an error.
const noVerdict = "without a verdict"

// These causes of waste may be bugs: on a correct system, no recipe waits in vain.
const (
	stoppedServing = "the system stopped serving"
	waitedInVain   = "a step waited in vain"
	changeInVain   = "a change of the members had no outcome"
)

// doubtOfWaits names a run in which the system kept a step waiting, although no check could blame
// it. whyWasted does so if many runs proved nothing.
func (s *State) doubtOfWaits() string {
	if wasted, all := s.wastedRuns(); 3*wasted > all {
		return ""
	}
	for _, cause := range []string{stoppedServing, waitedInVain, changeInVain} {
		if w := s.Wasted[cause]; w.Runs > 0 {
			return fmt.Sprintf("In %s, %s. That may hide a bug: read runs/%d/schism.log and the logs of its nodes.",
				checker.ShowCount(w.Runs, "vacuous run"), cause, w.Example)
		}
	}
	return ""
}

// noteWaste counts a run of the search, if it proved nothing. r is nil after the error failure.
func (s *State) noteWaste(n int, one *scenario.Scenario, r *checker.Result, failure error) {
	if r != nil && (r.Verdict == checker.Valid || r.Verdict == checker.Invalid) {
		return
	}
	cause, why, advice := explainWaste(one, r, failure)
	if s.Wasted == nil {
		s.Wasted = make(map[string]waste)
	}
	s.Wasted[cause] = waste{Runs: s.Wasted[cause].Runs + 1, Advice: advice, Example: n, Why: why}
}

// explainWaste returns the kind of cause for which a run proved nothing, the reason of this run,
// and what to change.
func explainWaste(s *scenario.Scenario, r *checker.Result, failure error) (cause, why, advice string) {
	if r == nil {
		return "the run ended with an error", firstLine(failure), "Run its scenario.yaml to see the whole error. If " +
			"the cluster is only slow to start, raise cluster.ready.within or lower --jobs."
	}
	if r.Verdict == checker.Unknown {
		cause = "a check could not decide"
		if len(r.Incidents) > 0 {
			cause = "the run was disturbed, or the system came back late"
		}
		return cause, whyUnknown(r), "Read the logs of its nodes: this may be a bug. If the machine was busy, lower " +
			"--jobs. If the system is only slow, raise timeouts.slowest. docs/verdicts.md explains each reason."
	}
	why = whyVacuous(r)
	starved, culprit := blame(s, r)
	switch outage, misread := noteOf(r, checker.NoteOutage), noteOf(r, checker.NoteNotUnderstood); {
	case starved && misread != "":
		return "the scenario does not describe the answers", misread, "Try the requests with `schism client check`."
	case outage != "" && waitsInVain(r):
		return stoppedServing, outage, "If it should have served, set timeouts.failover, which makes a " +
			"long outage a finding. If it is only slow, raise timeouts.slowest and workload.timeout."
	case starved:
		return "a kind of operation did not succeed", why, "Raise workload.timeout, lower workload.rate or --jobs, or " +
			"remove from the workload what the system does not support."
	case waitsInVain(r):
		return waitedInVain, why, "Name the time-outs of the system under timeouts, check the leader command, " +
			"or lower --jobs."
	case slices.Contains(memberChanges, culprit):
		return changeInVain, why, "Try the change in a run without other faults. If it works there, the system may " +
			"be stuck in an earlier change."
	case culprit != "":
		return "the fault " + culprit + " did not work", why, "Run `schism doctor`, or add --without " + culprit + "."
	}
	return "the clients did not meet the faults, or a fault was missing", why, "Add clients or client.spares, or " +
		"lower --jobs. docs/verdicts.md explains each reason."
}

var memberChanges = []string{"add", "remove", "replace"}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return strings.TrimSuffix(line, ":")
}

// waitsInVain reports whether a condition or a selector has waited for the system in vain.
func waitsInVain(r *checker.Result) bool {
	unmet := firstUnmet(r)
	waits := []history.Code{history.CodeWaited, history.CodeLateRecovery, history.CodeNotServed}
	return unmet != nil && slices.Contains(waits, unmet.Code)
}

func noteOf(r *checker.Result, kind string) string {
	if i := slices.IndexFunc(r.Notes, func(n checker.Note) bool { return n.Kind == kind }); i >= 0 {
		return r.Notes[i].Text
	}
	return ""
}

// wastedRuns returns how many of all runs proved nothing.
func (s *State) wastedRuns() (wasted, all int) {
	for _, n := range s.Verdicts {
		all += n
	}
	return s.Verdicts[checker.Vacuous.String()] + s.Verdicts[checker.Unknown.String()] + s.Verdicts[noVerdict], all
}

// TestedLittle reports whether a hunt without a finding says little about the system: more than a
// third of its runs proved nothing, none was valid, the nodes went around its faults, or shards
// lack.
func (s *State) TestedLittle() bool {
	wasted, all := s.wastedRuns()
	return 3*wasted > all || s.Verdicts[checker.Valid.String()] == 0 || s.Bypassed != "" || len(s.Gaps) > 0
}

// whyWasted names the most frequent cause of the runs that proved nothing, and what to change.
func (s *State) whyWasted() string {
	wasted, all := s.wastedRuns()
	text := fmt.Sprintf("%d of %s proved nothing, so the hunt has tested little.", wasted, checker.ShowCount(all, "run"))
	causes := slices.SortedFunc(maps.Keys(s.Wasted), func(a, b string) int {
		return cmp.Or(s.Wasted[b].Runs-s.Wasted[a].Runs, cmp.Compare(a, b))
	})
	if len(causes) == 0 { // an earlier version has made these runs
		return text + " The last vacuous one: " + cmp.Or(s.Vacuous, "none") + "."
	}
	most := s.Wasted[causes[0]]
	text += fmt.Sprintf(" The most frequent cause, in %s: %s. In runs/%d: %s.", checker.ShowCount(most.Runs, "run"),
		causes[0], most.Example, strings.TrimSuffix(most.Why, "."))
	for _, cause := range causes[1:] {
		text += fmt.Sprintf(" In %d more, as in runs/%d, %s.", s.Wasted[cause].Runs, s.Wasted[cause].Example, cause)
	}
	return text + " What to change: " + most.Advice
}
