package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/liveness"
	"schism/history"
	"schism/internal/reasons"
)

// notes returns what a reader must know beside the verdict of a run, the worst first.
func notes(h *history.History, verdict checker.Verdict) (all []checker.Note) {
	add := func(kind, text string) {
		if text != "" {
			all = append(all, checker.Note{Kind: kind, Text: text})
		}
	}
	if verdict != checker.Invalid {
		add(checker.NoteOutage, liveness.Outage(h))
	}
	add(checker.NoteNotUnderstood, notUnderstood(h))
	add(checker.NoteExits, expectedExits(h))
	if verdict == checker.Valid && len(h.NotShown) > 0 {
		add(checker.NoteNotShown, fmt.Sprintf("Not shown to hold new writes: %s. A dead replica may still forward or "+
			"redirect. With the check recovery and timeouts.failover, a run makes writes depend on each node.",
			strings.Join(h.NotShown, ", ")))
	}
	return all
}

// notUnderstood describes the kinds of operations of which many had an answer that the scenario
// does not describe. It returns "" if there are none.
func notUnderstood(h *history.History) string {
	const fewest, oneIn = 3, 10
	sent, unexpected := make(map[string]int), make(map[string]int)
	var answers reasons.Count
	for i := range h.Operations {
		o := &h.Operations[i]
		sent[o.F]++
		answer, is := strings.CutPrefix(o.Error, history.Unexpected)
		if is && !slices.ContainsFunc(h.Faults, metBadDisk(o)) {
			unexpected[o.F]++
			answers.Add(o.Node, o.Key, answer)
		}
	}
	var parts []string
	for _, f := range slices.Sorted(maps.Keys(unexpected)) {
		if n := unexpected[f]; n >= fewest && oneIn*n >= sent[f] {
			parts = append(parts, fmt.Sprintf("%d of %d of the kind %s", n, sent[f], f))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return fmt.Sprintf("Answers not understood: %s (%s). These operations test little. Describe the answers under "+
		"client, with fail, follow or ok.", checker.ShowList(parts), answers.ByNode())
}

// metBadDisk returns the test for a failing disk during an operation. Its error leaves the outcome
// unknown, so a user who described that answer as a refusal would get false alarms.
func metBadDisk(o *history.Operation) func(history.FaultLife) bool {
	return func(f history.FaultLife) bool {
		return f.ActiveBetween(o.CallTime, o.ReturnTime) &&
			len(f.Resolved().Effects.Any(history.DiskFailed, history.DiskError)) > 0
	}
}

// expectedExits describes the exits that do not change the verdict, or returns "".
func expectedExits(h *history.History) string {
	var exits history.Causes
	for _, x := range h.Exits {
		if x.Expected != "" {
			exits.Add(history.Event{Node: x.Node, Error: x.Text})
		}
	}
	if lines := exits.Strings(); len(lines) > 0 {
		return "Exits that a fault explains: " + strings.TrimSuffix(strings.Join(lines, "; "), ".") + "."
	}
	return ""
}
