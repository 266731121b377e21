package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// Require has the conditions that make a run meaningful. If one does not hold, the run is vacuous,
// even if no anomaly was found.
type Require struct {
	// OKRate is the least number of successful operations per second while clients run.
	OKRate float64
	// Retried is the least number of operations that succeeded after a failed attempt.
	Retried int
	During  []During
	// Changes is the least number of additions and removals of members that were proved.
	Changes int
	// Holders is the number of nodes that must have an operation's entry on disk when the schedule
	// counts them, by the operation's name.
	Holders map[string]int
	Fired   []string // failpoints that must have fired
	Refused []string // nodes that must have refused to start from damaged disks; no other node may refuse
	// Answers are the outcomes that operations of the schedule must have, by their names.
	Answers map[string]history.Kind
}

// During is a condition on the time of a fault: from the moment when it is active until schism
// begins to undo it.
type During struct {
	Fault string `yaml:"fault"` // its kind; the first fault of this kind in the run counts
	// only operations sent to this node, or to the node that the fault chose for this selector
	At string `yaml:"at,omitempty"`
	F  string `yaml:"f,omitempty"` // only operations of this kind
	// From and To narrow the time, measured from when the fault is active. To 0: until its end.
	From time.Duration `yaml:"from,omitempty"`
	To   time.Duration `yaml:"to,omitempty"`

	Asked    int  `yaml:"asked,omitempty"`      // at least this many were invoked
	OK       int  `yaml:"ok,omitempty"`         // at least this many were invoked and succeeded within the time
	OKAtMost *int `yaml:"ok-at-most,omitempty"` // at most this many were
}

// Worth checks every condition.
func (r Require) Worth(h *history.History) []checker.Worth {
	var worth []checker.Worth
	if r.OKRate > 0 {
		worth = append(worth, okRate(r.OKRate, h))
	}
	if r.Retried > 0 {
		worth = append(worth, retried(r.Retried, h))
	}
	if r.Changes > 0 {
		worth = append(worth, changed(r.Changes, h))
	}
	for _, d := range r.During {
		worth = append(worth, d.worth(h)...)
	}
	for _, name := range r.Fired {
		worth = append(worth, hasFired(name, h))
	}
	worth = append(worth, refused(r.Refused, h)...)
	for _, name := range slices.Sorted(maps.Keys(r.Holders)) {
		worth = append(worth, holders(name, r.Holders[name], h))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Answers)) {
		worth = append(worth, answered(name, r.Answers[name], h))
	}
	return worth
}

// changed counts how often a node became a member, or stopped being one, for certain.
func changed(least int, h *history.History) checker.Worth {
	n := 0
	for _, node := range h.Header.Nodes {
		in := h.Members(-1).Has(node)
		for _, m := range h.MemberChanges {
			if !slices.Contains(m.Unsure, node) && m.Has(node) != in {
				n, in = n+1, !in
			}
		}
	}
	return checker.Worth{What: "the members changed at least " + checker.ShowCount(least, "time"), Holds: n >= least,
		Seen: fmt.Sprint(n)}
}

func hasFired(name string, h *history.History) checker.Worth {
	var nodes []string
	for _, a := range h.Announced {
		if a.Failpoint == name {
			nodes = append(nodes, a.Node)
		}
	}
	slices.Sort(nodes)
	w := checker.Worth{What: "the failpoint " + name + " fired", Holds: len(nodes) > 0, Seen: "it did not"}
	if w.Holds {
		w.Seen = fmt.Sprintf("%d times, at %s", len(nodes), checker.ShowList(slices.Compact(nodes)))
	}
	return w
}

// refused requires that exactly these nodes refused to start. If another node was missing, the run
// is not the intended one.
func refused(want []string, h *history.History) []checker.Worth {
	reason, from := make(map[string]string), "its damaged disk"
	for _, r := range h.Refusals {
		if r.Upgrade == "" || slices.Contains(want, r.Node) { // else the step allows it
			reason[r.Node] = r.Said
		}
	}
	if len(h.Upgrades) > 0 {
		from = "its disk"
	}
	var worth []checker.Worth
	for _, node := range want {
		w := checker.Worth{What: node + " refused to start from " + from, Holds: reason[node] != "",
			Seen: reason[node]}
		if !w.Holds {
			w.Seen = "it did not"
		}
		worth = append(worth, w)
	}
	for _, node := range slices.Sorted(maps.Keys(reason)) {
		if !slices.Contains(want, node) {
			worth = append(worth, checker.Worth{What: node + " started from its damaged disk",
				Seen: "it refused: " + reason[node]})
		}
	}
	return worth
}

// holders uses the last count, because the schedule counts until the number is right.
func holders(name string, want int, h *history.History) checker.Worth {
	w := checker.Worth{What: fmt.Sprintf("%d nodes held the entry of %s on their disks", want, name),
		Seen: "they were not counted"}
	for _, counted := range h.Holders {
		if counted.Name == name {
			w.Holds = len(counted.Nodes) == want
			w.Seen = strings.TrimSuffix(fmt.Sprintf("%d: %s", len(counted.Nodes), strings.Join(counted.Nodes, " ")), ": ")
		}
	}
	return w
}

func answered(name string, want history.Kind, h *history.History) checker.Worth {
	w := checker.Worth{What: fmt.Sprintf("the answer to %s was %s", name, want), Seen: "it was never called"}
	if op := named(h, name); op != nil {
		w.Holds, w.Seen = op.Outcome == want, strings.TrimSpace(string(op.Outcome)+" "+op.Error)
	}
	return w
}

func retried(want int, h *history.History) checker.Worth {
	n := 0
	for i := range h.Operations {
		if o := &h.Operations[i]; o.Attempts() > 1 && o.Outcome == history.OK {
			n++
		}
	}
	return checker.Worth{What: fmt.Sprintf("at least %d operations succeeded after a failed attempt", want),
		Holds: n >= want, Seen: fmt.Sprint(n)}
}

// okRate leaves out the time in which the schedule changed the load.
func okRate(want float64, h *history.History) checker.Worth {
	var ok int
	var from, to time.Duration = -1, 0
	changed := checker.LoadChanges(h)
	for _, op := range h.Operations {
		within := func(t [2]time.Duration) bool { return t[0] <= op.CallTime && op.CallTime <= t[1] }
		if slices.ContainsFunc(changed, within) {
			continue
		}
		if from < 0 {
			from = op.CallTime
		}
		to = max(to, op.CallTime)
		if op.Outcome == history.OK {
			ok++
		}
	}
	w := checker.Worth{What: fmt.Sprintf("at least %g successful operations a second", want)}
	span := to - from
	for _, t := range changed {
		span -= max(0, min(t[1], to)-max(t[0], from))
	}
	if from < 0 || span <= 0 {
		w.Seen = fmt.Sprintf("%d in all", ok)
		return w
	}
	rate := float64(ok) / span.Seconds()
	w.Holds, w.Seen = rate >= want, fmt.Sprintf("%.1f", rate)
	if !w.Holds {
		w.Seen += failures(h, func(*history.Operation) bool { return true })
	}
	return w
}

func (d During) worth(h *history.History) []checker.Worth {
	at := slices.IndexFunc(h.Faults, func(f history.FaultLife) bool { return f.F == d.Fault })
	if at < 0 || h.Faults[at].Active < 0 {
		return []checker.Worth{{What: d.describe("operations"), Seen: "no such fault was active"}}
	}
	life := &h.Faults[at]
	from, to, node := life.Active+d.From, endOf(h, life), ""
	if d.To > 0 {
		to = min(to, life.Active+d.To)
	}
	if targets := life.Resolved().Targets[d.At]; len(targets) == 1 {
		node = targets[0]
	}
	if d.At != "" && node == "" {
		return []checker.Worth{{What: d.describe("operations"),
			Seen: fmt.Sprintf("the fault chose no single node as %s", d.At)}}
	}
	chosen := func(op *history.Operation) bool {
		return from <= op.CallTime && op.CallTime <= to && (node == "" || op.Node == node) && (d.F == "" || op.F == d.F)
	}
	asked, ok := count(h, chosen, to)
	var worth []checker.Worth
	if d.Asked > 0 {
		worth = append(worth, checker.Worth{What: fmt.Sprintf("at least %d %s", d.Asked, d.describe("asked")),
			Holds: asked >= d.Asked, Seen: fmt.Sprint(asked)})
	}
	if d.OK > 0 {
		worth = append(worth, checker.Worth{What: fmt.Sprintf("at least %d %s", d.OK, d.describe("ok")), Holds: ok >= d.OK,
			Seen: fmt.Sprint(ok)})
		if ok < d.OK {
			worth[len(worth)-1].Seen += failures(h, chosen)
		}
	}
	if d.OKAtMost != nil {
		worth = append(worth, checker.Worth{What: fmt.Sprintf("at most %d %s", *d.OKAtMost, d.describe("ok")),
			Holds: ok <= *d.OKAtMost, Seen: fmt.Sprint(ok)})
	}
	if stalled := h.Stalled(from, to); stalled > 0 {
		for i := range worth {
			if !worth[i].Holds {
				worth[i].Seen += fmt.Sprintf("; schism or its disk stood still for %s of that time", checker.ShowSpan(stalled))
			}
		}
	}
	return worth
}

// count returns the number of the chosen operations, and of those that succeeded until to.
func count(h *history.History, chosen func(*history.Operation) bool, to time.Duration) (asked, ok int) {
	for i := range h.Operations {
		op := &h.Operations[i]
		if !chosen(op) {
			continue
		}
		asked++
		if op.Outcome == history.OK && op.ReturnTime <= to {
			ok++
		}
	}
	return asked, ok
}

// describe returns "reads ok at the leader during the partition, from 600ms after its start".
func (d During) describe(noun string) string {
	var b strings.Builder
	if d.F != "" {
		b.WriteString(d.F + "s ")
	}
	b.WriteString(noun)
	if d.At != "" {
		b.WriteString(" at " + d.At)
	}
	b.WriteString(" during the " + d.Fault)
	if d.From > 0 {
		fmt.Fprintf(&b, ", from %v after its start", d.From)
	}
	if d.To > 0 {
		fmt.Fprintf(&b, ", up to %v after its start", d.To)
	}
	return b.String()
}
