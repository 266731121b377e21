package nodes

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/logline"
)

// Exits finds crashed-node: a node that exited by itself. Every history gets this check. If the
// node had a reason that is not a bug, that is an incident instead.
type Exits struct {
	// Allowed has the nodes that may exit, and the errors with which any node may: see ErrorPattern.
	Allowed []string
}

// Name returns the checker's name in results.
func (Exits) Name() string { return "exits" }

// Check returns at most one anomaly, with all nodes that crashed.
func (c Exits) Check(_ context.Context, h *history.History) checker.Check {
	crashed, _ := c.sort(h)
	if len(crashed) == 0 {
		return checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "No node crashed."}
	}
	what, events := describe(crashed)
	first := crashed[0]
	when := "at " + checker.ShowTime(first.At)
	if len(events) > 1 {
		when = "from " + checker.ShowTime(first.At) + " on"
	}
	switch members, restart := h.Members(first.At), lastRestart(h, first); {
	case len(h.Operations) == 0 && len(h.Faults) == 0:
		when = "while the cluster started"
	case slices.Contains(members.Unsure, first.Node):
		when += ", while it was being added or removed"
	case restart != nil:
		when += ", after " + checker.FaultText(restart)
	}
	disk := "its disk and its clock worked"
	if first.Segfault() && (diskFailed(h) || hadFault(h, history.DiskSlow)) {
		disk = "its clock worked, a slow or failing disk does not excuse a wrong memory access"
	}
	return checker.Check{Name: c.Name(), Verdict: checker.Invalid, Message: "A node crashed.",
		Anomalies: []checker.Anomaly{{
			Name: checker.CrashedNode, Ops: []int64{}, Focus: -1, Events: events, LastWords: lastWords(crashed),
			Message: fmt.Sprintf("Crashed node: %s, %s.%s", when, what, earlier(h, first.At)),
			Proof:   "no fault had ordered it or damaged its files, " + disk + ", and no signal came from outside.",
		}}}
}

// lastWords returns the errors with which nodes exited, each once.
func lastWords(crashed []history.Exit) (all []string) {
	for _, x := range crashed {
		if why := x.FullReason(); why != "" && !slices.Contains(all, why) {
			all = append(all, why)
		}
	}
	return all
}

// Incidents returns what happened to the cluster without an order of the schedule and without a
// proof that the system is to blame.
func (c Exits) Incidents(h *history.History) []string {
	lines, _ := c.incidents(h)
	return lines
}

// IncidentKinds returns the kind of each line of Incidents.
func (c Exits) IncidentKinds(h *history.History) []string {
	_, kinds := c.incidents(h)
	return kinds
}

func (c Exits) incidents(h *history.History) (lines, kinds []string) {
	lines, kinds = slices.Clone(h.Incidents), slices.Clone(h.IncidentKinds)
	add := func(kind string, sort func(*history.History) ([]history.Exit, history.Causes)) {
		_, excused := sort(h)
		for _, line := range excused.Strings() {
			lines, kinds = append(lines, line), append(kinds, kind)
		}
	}
	add(history.Exited, c.sort)
	add(history.NoService, notRecovered)
	add(history.WrongMembers, wrongLists)
	add(history.StuckChange, stuckChanges)
	return lines, kinds
}

// sort separates the nodes that crashed from those that have an excuse.
func (c Exits) sort(h *history.History) (crashed []history.Exit, excused history.Causes) {
	return blame(h, slices.DeleteFunc(h.UnexpectedExits(), c.Allows), excuseExit)
}

// Allows reports whether an exit is one of the allowed ones.
func (c Exits) Allows(x history.Exit) bool {
	return slices.ContainsFunc(c.Allowed, func(entry string) bool {
		pattern, _ := ErrorPattern(entry) // a wrong one allows nothing
		why := x.Reason()
		if strings.Contains(entry, logline.After) { // else an earlier error would allow any exit after it
			why = x.FullReason()
		}
		return entry == x.Node || pattern != nil && why != "" && pattern.MatchString(why)
	})
}

// ErrorPattern reads an entry of Exits.Allowed that is a regular expression between slashes. It
// returns nil for the name of a node.
func ErrorPattern(entry string) (*regexp.Regexp, error) {
	if len(entry) < 2 || entry[0] != '/' || entry[len(entry)-1] != '/' {
		return nil, nil
	}
	return regexp.Compile(entry[1 : len(entry)-1])
}

// blame separates the failures of the system from those that have an excuse.
func blame(
	h *history.History, failures []history.Exit, excuse func(*history.History, history.Exit) string,
) (blamed []history.Exit, excused history.Causes) {
	for _, x := range failures {
		if why := excuse(h, x); why != "" {
			excused.Add(history.Event{Node: x.Node, Error: x.Text + "; " + why})
		} else {
			blamed = append(blamed, x)
		}
	}
	return blamed, excused
}

// describe returns one text for several failures, with each cause once, and their events.
func describe(failures []history.Exit) (text string, events []int64) {
	var causes history.Causes
	for _, x := range failures {
		causes.Add(history.Event{Node: x.Node, Error: x.Text})
		events = append(events, x.Event)
	}
	return strings.TrimSuffix(strings.Join(causes.Strings(), "; "), "."), events
}

// earlier returns a sentence with the faults before a failure, or "". It names the last few, and
// the last one of each other kind: the cause may be long over when a node fails.
func earlier(h *history.History, at time.Duration) string {
	const last = 3
	var kinds, parts []string
	left := 0
	for _, f := range slices.Backward(h.Struck()) {
		switch {
		case f.Start > at || f.Resolved().Load != "":
		case len(parts) >= last && slices.Contains(kinds, f.F):
			left++
		case f.ActiveAt(at):
			kinds, parts = append(kinds, f.F), append(parts, checker.FaultText(&f)+" since "+checker.ShowTime(f.Start))
		default:
			kinds, parts = append(kinds, f.F), append(parts, fmt.Sprintf("%s from %s to %s", checker.FaultText(&f),
				checker.ShowTime(f.Start), checker.ShowTime(f.Healed)))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	slices.Reverse(parts)
	if left > 0 {
		parts = append(parts, fmt.Sprintf("%d more of these kinds", left))
	}
	return " Earlier: " + strings.Join(parts, "; ") + "."
}
