package liveness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// Limits are what a scenario allows. More than that is an anomaly. A field without a value has no
// limit.
type Limits struct {
	// Unavailable is the longest time without any success while clients wait at nodes that reach a
	// majority.
	Unavailable time.Duration `yaml:"unavailable,omitempty"`
	// Service has limits on a part of the service. Only a success of that kind and at that node
	// counts.
	Service []Service `yaml:"service,omitempty,flow"`
	// LeaderChanges is how many leaders may follow the first one in the whole run. A new term is a
	// change, even if the same node wins it.
	LeaderChanges *int `yaml:"leader-changes,omitempty"`
	// TermGrowth is how far the term of any node may rise above that of the first leader.
	TermGrowth *int `yaml:"term-growth,omitempty"`
	// Stall is the shortest stall of the machine or a node that matters. The run proves nothing about
	// the time right after such a stall. 0 means UsualStall.
	Stall time.Duration `yaml:"stall,omitempty"`
	// Outage is the longest time in which a connected, healthy majority may serve no write. It follows
	// from the time-outs of a scenario.
	Outage time.Duration `yaml:"-"`
}

// Service is how long clients may wait for a success of one kind, or at one node.
type Service struct {
	F string `yaml:"f,omitempty"` // only operations of this kind
	// only this node, or Each; if empty, all nodes that reach a majority
	At          string        `yaml:"at,omitempty"`
	Unavailable time.Duration `yaml:"unavailable"`
}

// Each stands for every node by itself.
const Each = "each"

// UsualStall is the default of Limits.Stall.
const UsualStall = 250 * time.Millisecond

// Checker measures the service and compares it with Limits.
type Checker struct{ Limits Limits }

// Name is the checker's name in results.
func (Checker) Name() string { return "liveness" }

// Check returns unknown if a limit was exceeded right after a stall of the machine, because then
// the system may not be the cause.
func (c Checker) Check(_ context.Context, h *history.History) checker.Check {
	c.Limits.Stall = cmp.Or(c.Limits.Stall, UsualStall)
	k := newCourse(h, c.Limits)
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid, Figures: k.figures(), Periods: k.periods()}
	var undecided []string
	for _, judge := range findings {
		found, doubt := judge(k)
		if found != nil {
			check.Anomalies = append(check.Anomalies, *found)
		}
		if doubt != "" {
			undecided = append(undecided, doubt)
		}
	}
	switch {
	case len(check.Anomalies) > 0:
		check.Verdict, check.Message = checker.Invalid, "More than the scenario allows. "+k.summary()
	case len(undecided) > 0:
		check.Verdict, check.Message = checker.Unknown, strings.Join(undecided, " ")
	default:
		check.Message = k.summary()
	}
	return check
}

// findings lists the rules, worst first. To add one, write a file and add a line here. Each rule
// returns an anomaly, or a sentence that says why it cannot decide, or neither.
var findings = []func(*timeline) (found *checker.Anomaly, doubt string){unavailable, outage, disruption, termInflation}

// timeline is what happened to the cluster, in the order of time.
type timeline struct {
	h         *history.History
	limits    Limits
	reach     reach
	seen      history.Sightings
	elections history.Sightings
	stalls    []stall
	gap       gap        // the longest gap at nodes with a majority
	byF       []kindGap  // the same for each kind of operation
	noLeader  []interval // the times without a leader

	slowest time.Duration // of all operations
}

func newCourse(h *history.History, l Limits) *timeline {
	k := &timeline{h: h, limits: l, reach: newReach(h)}
	k.seen = h.Sightings()
	k.elections = elections(k.seen)
	k.stalls = k.stallsOf(h)
	k.gap, k.slowest = k.longestGap(k.majority("", ""), ""), slowest(h)
	for _, f := range kindsOf(h) {
		k.byF = append(k.byF, kindGap{f, k.longestGap(k.majority(f, ""), "")})
	}
	k.noLeader = k.leaderless()
	return k
}

// figures are reported for every run, whatever its limits.
func (k *timeline) figures() map[string]float64 {
	highest := k.highest()
	f := map[string]float64{
		"longest_without_ok_s": k.gap.length().Seconds(),
		"leader_changes":       float64(len(k.changes())),
		"term_growth":          float64(k.growth(highest)),
		"leaderless_s":         total(k.noLeader).Seconds(),
		"longest_leaderless_s": longest(k.noLeader).length().Seconds(),
		"stalls":               float64(len(k.stalls)),
	}
	for _, of := range k.byF {
		f["longest_without_"+of.f+"_s"] = of.gap.length().Seconds()
	}
	if len(k.elections) > 0 {
		f["first_term"], f["highest_term"] = float64(k.elections[0].Term), float64(highest.Term)
	}
	return f
}

// summary is the figures in words.
func (k *timeline) summary() string {
	text := "Clients never waited for a success at nodes with a majority"
	if k.gap.length() > 0 {
		text = fmt.Sprintf("At nodes with a majority clients waited %s at most for a success%s",
			checker.ShowSpan(k.gap.length()), k.slowestKind())
	}
	if len(k.elections) == 0 {
		return text + "; no leader of a term was seen."
	}
	text += fmt.Sprintf("; %s, the term rose from %d to %d",
		times(len(k.changes()), "change of leader", "changes of leader"), k.elections[0].Term, k.highest().Term)
	if t := total(k.noLeader); t > 0 {
		text += "; " + checker.ShowSpan(t) + " without a leader in all"
	}
	return text + "."
}

// kindGap is the longest gap in operations of one kind.
type kindGap struct {
	f   string
	gap gap
}

func kindsOf(h *history.History) []string {
	var kinds []string
	for i := range h.Operations {
		if f := h.Operations[i].F; !slices.Contains(kinds, f) {
			kinds = append(kinds, f)
		}
	}
	slices.Sort(kinds)
	return kinds
}

// slowestKind names the kind of operation that clients waited for longest, if that was longer than
// the wait for any success: reads may go on while no write succeeds.
func (k *timeline) slowestKind() string {
	worst := kindGap{gap: k.gap}
	for _, of := range k.byF {
		if of.gap.length() > worst.gap.length() {
			worst = of
		}
	}
	if worst.f == "" {
		return ""
	}
	return fmt.Sprintf(", and %s for a %s", checker.ShowSpan(worst.gap.length()), worst.f)
}

func times(n int, one, many string) string {
	switch n {
	case 0:
		return "no " + one
	case 1:
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// interval is a part of the run.
type interval struct{ from, to time.Duration }

func (i interval) length() time.Duration { return max(0, i.to-i.from) }

func total(all []interval) (sum time.Duration) {
	for _, i := range all {
		sum += i.length()
	}
	return sum
}

func longest(all []interval) (best interval) {
	for _, i := range all {
		if i.length() > best.length() {
			best = i
		}
	}
	return best
}

// within returns the parts of all that lie in w.
func within(all []interval, w interval) []interval {
	var out []interval
	for _, i := range all {
		if part := (interval{max(i.from, w.from), min(i.to, w.to)}); part.length() > 0 {
			out = append(out, part)
		}
	}
	return out
}
