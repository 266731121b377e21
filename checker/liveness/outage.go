package liveness

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/nodes"
	"schism/history"
	"schism/internal/reasons"
)

// An outage is a time in which clients asked a connected, healthy majority in vain. Unlike the
// limits of a scenario, it leaves out all times in which a fault may slow that majority down or
// disturb it. So it needs no knowledge of a system but the length of its failover.

const (
	// notable is the shortest outage that a verdict names.
	notable = 5 * time.Second
	// notableAtEnd is the same for an outage that lasts until the clients stop.
	notableAtEnd = time.Second
)

// Outage returns a sentence about the longest outage of a run, or "" if none is worth naming.
func Outage(h *history.History) string {
	k := &timeline{h: h, reach: newReach(h)}
	ops, what := demand(h)
	s := k.serviceAtMajority(ops, "")
	for _, g := range k.outages(s) {
		ended := len(s.servedIn(interval{g.to, forever})) > 0
		if g.length() >= notable || g.length() >= notableAtEnd && !ended {
			return "Outage: " + describeOutage(g, what, waitingIn(ops, g.interval)) + "."
		}
	}
	return ""
}

// OutageSoFar returns how long an outage has lasted at the end of a history, if it may become an
// anomaly by going on. Otherwise it returns 0.
func OutageSoFar(h *history.History) time.Duration {
	k := &timeline{h: h, reach: newReach(h)}
	ops, _ := demand(h)
	s := k.serviceAtMajority(ops, "")
	for _, g := range k.outages(s) {
		if len(s.servedIn(interval{g.to, forever})) == 0 && len(k.away(g.from)) <= 1 {
			return g.length()
		}
	}
	return 0
}

// outage finds an outage that is longer than Limits.Outage.
func outage(k *timeline) (*checker.Anomaly, string) {
	if k.limits.Outage == 0 {
		return nil, ""
	}
	ops, what := demand(k.h)
	s, doubt := k.serviceAtMajority(ops, ""), ""
	for _, g := range k.outages(s) {
		limit, waiting := max(k.limits.Outage, k.backOff(g.from)), waitingIn(ops, g.interval)
		// A system owes only what it has shown that it can do, and only one node may serve.
		if g.length() <= limit || len(s.servedIn(interval{0, g.from + 1})) == 0 || !k.askedAll(g, waiting) {
			continue
		}
		if len(k.away(g.from)) > 1 { // a failover shows that it can spare one node, and a key may have three replicas
			continue
		}
		text := describeOutage(g, what, waiting)
		if why := k.excuseOutage(g, limit, ops, waiting); why != "" {
			doubt = fmt.Sprintf("Outage: %s. The system may not be to blame: %s.", text, why)
			continue
		}
		if nodes.Lingering(k.h, g.from, nil) != "" {
			text += ". One node has had a disk error and may refuse to write, but the others are a majority without it"
		}
		return &checker.Anomaly{
			Name: checker.Unavailable, Focus: g.waiting, Ops: g.operations(), Faults: k.faultsIn(g.interval),
			Message: "Unavailable: " + text + ".",
			Proof: fmt.Sprintf("the system had served them before, and no fault slowed that majority down. Its time-outs "+
				"and the faults before explain %s at most.", checker.ShowSpan(limit)),
		}, ""
	}
	return nil, doubt
}

// demand returns the writes of a history, or all operations if it has none.
func demand(h *history.History) (ops []history.Operation, what string) {
	if ops = slices.Collect(h.Writes()); len(ops) == 0 {
		return h.Operations, "operation"
	}
	return ops, "write"
}

// outages returns the longest gap of each time with a healthy majority, the longest first.
func (k *timeline) outages(s *service) (all []gap) {
	for _, w := range k.healthy() {
		all = append(all, s.longestGap(w))
	}
	slices.SortStableFunc(all, func(a, b gap) int { return int(b.length() - a.length()) })
	return all
}

// healthy returns the times in which one majority was connected and healthy. They end with each
// fault that takes more nodes or links away, because that may begin another failover.
func (k *timeline) healthy() (all []interval) {
	end := forever
	if exits := k.h.UnexpectedExits(); len(exits) > 0 {
		end = exits[0].At
	}
	for _, e := range k.reach.epochs {
		struck := slices.ContainsFunc(k.h.Faults, func(f history.FaultLife) bool { return f.Start == e.from && !f.Missed() })
		switch n := len(all); {
		case e.from >= end || !e.connected(k.reach.nodes) || k.hampered(e.from):
		case n > 0 && all[n-1].to == e.from && !struck:
			all[n-1].to = min(e.to, end)
		default:
			all = append(all, interval{e.from, min(e.to, end)})
		}
	}
	return all
}

// connected reports whether the nodes with a majority all reach each other, and hear no other node.
// A node that only sends can keep a correct system from electing a leader.
func (e epoch) connected(nodes []string) bool {
	for _, a := range nodes {
		for _, b := range nodes {
			hears := !e.down[b] && !e.cut[[2]string{b, a}]
			if e.hasMajority[a] && hears != e.hasMajority[b] {
				return false
			}
		}
	}
	return e.anyMajority()
}

// hampered reports whether a fault does more at a time than take nodes, links or some load away.
func (k *timeline) hampered(t time.Duration) bool {
	for i := range k.h.Faults {
		f := &k.h.Faults[i]
		if f.Missed() || f.Start > t {
			continue
		}
		all := f.Resolved()
		removes := len(all.Cut)+len(all.Effects.Any(history.Down, history.Paused)) > 0 && len(all.Clients) == 0
		if f.ActiveAt(t) && !removes && !k.eases(all) || len(all.Effects[history.Damaged]) > 0 {
			return true
		}
	}
	return len(k.h.Members(t).Unsure) > 0
}

// eases reports whether a fault lowers the load, but leaves enough of it to show an outage.
func (k *timeline) eases(f history.Fault) bool {
	const least = 1 // a second
	rate := f.Rate()
	return least <= rate && rate <= k.usualRate()
}

// usualRate returns how many operations a second the clients sent while no fault set the load.
func (k *timeline) usualRate() float64 {
	sent, span := len(k.h.Operations), k.h.End
	for _, t := range checker.LoadChanges(k.h) {
		sent, span = sent-(k.firstCall(t[1])-k.firstCall(t[0])), span-(t[1]-t[0])
	}
	return float64(sent) / max(span, time.Second).Seconds()
}

// backOff returns how long nodes may wait at a time before they try each other again. Most double
// that wait while a fault lasts.
func (k *timeline) backOff(t time.Duration) (longest time.Duration) {
	for i := range k.h.Faults {
		if f := &k.h.Faults[i]; f.Healed >= 0 && f.Healed <= t {
			longest = max(longest, 2*(f.End-f.Start)-(t-f.Healed))
		}
	}
	return longest
}

// waitingIn returns the operations that were sent in w, or were open at its start.
func waitingIn(ops []history.Operation, w interval) (waiting []history.Operation) {
	for i := range ops {
		o := &ops[i]
		during := o.CallTime < w.to && (o.ReturnTime > w.from || o.Return < 0)
		if during && !history.Served(o.Outcome, o.Error) && !withheld(o) {
			waiting = append(waiting, *o)
		}
	}
	return waiting
}

// away returns the members that are outside of the majority at a time.
func (k *timeline) away(t time.Duration) []string {
	members := slices.Clone(k.h.Members(t).Or(k.reach.nodes).Nodes)
	return slices.DeleteFunc(members, func(node string) bool { return k.reach.at(t).hasMajority[node] })
}

// spare returns the members of which the system must be able to spare any one at a time.
func (k *timeline) spare(t time.Duration) []string {
	if away := k.away(t); len(away) > 0 {
		return away
	}
	members, e := k.h.Members(t).Or(k.reach.nodes), k.reach.at(t)
	return slices.DeleteFunc(slices.Clone(members.Nodes), func(spared string) bool {
		linked := func(a, b string) bool { return b != spared && e.linked(a, b) }
		return !slices.ContainsFunc(members.Nodes, func(n string) bool { return n != spared && members.Reaches(n, linked) })
	})
}

// askedAll reports whether clients asked each node of the majority in the second half of a gap.
func (k *timeline) askedAll(g gap, waiting []history.Operation) bool {
	half := g.from + g.length()/2
	return !slices.ContainsFunc(k.h.Header.Layout.Serving(k.reach.nodes), func(node string) bool {
		return k.reach.at(g.from).hasMajority[node] && !slices.ContainsFunc(waiting, func(o history.Operation) bool {
			return o.CallTime >= half && (o.Asked() == node || o.Node == node)
		})
	})
}

// excuseOutage returns why a correct system may have an outage, or "".
func (k *timeline) excuseOutage(g gap, limit time.Duration, ops, waiting []history.Operation) string {
	// Each stall can spoil an election, so many short ones can keep a correct system from serving.
	if g.length()-k.stalledFor(g.interval, k.aftermath()) <= limit {
		still := k.stalledFor(g.interval, 0)
		return fmt.Sprintf("%s for %s of it", k.stoodStill(g.interval), checker.ShowSpan(still))
	}
	answers := refusals(waiting)
	if lacking := nodes.Exhausted(k.h, answers); lacking != "" {
		return fmt.Sprintf("the answers say %q", lacking)
	}
	if strings.Contains(answers, "client program") {
		return "the client program failed"
	}
	if overloaded(ops, waiting, g.interval) {
		return "the last successes took nearly as long as the clients waited"
	}
	return nodes.Lingering(k.h, g.from, k.spare(g.from))
}

// overloaded reports whether the clients may only have given up too early: some still did so in the
// second half of an outage, after about as long as the successes before it took. An operation that
// ends much sooner has met an error, and no time-out.
func overloaded(ops, waiting []history.Operation, outage interval) bool {
	const last = 10
	var served, unanswered []time.Duration
	for _, o := range slices.Backward(ops) {
		if o.Outcome == history.OK && o.ReturnTime <= outage.from && len(served) < last {
			served = append(served, o.ReturnTime-o.CallTime)
		}
	}
	for _, o := range waitingIn(waiting, interval{outage.from + outage.length()/2, outage.to}) {
		if o.Outcome == history.Info && o.Return >= 0 && !strings.HasPrefix(o.Error, history.Unexpected) {
			unanswered = append(unanswered, o.ReturnTime-o.CallTime)
		}
	}
	if len(served) == 0 || len(unanswered) == 0 {
		return false
	}
	slices.Sort(served)
	usual, waited := served[len(served)/2], slices.Max(unanswered)
	return usual/2 <= waited && waited <= 2*usual
}

func refusals(waiting []history.Operation) string {
	var count reasons.Count
	for _, o := range waiting {
		count.Add(o.Asked(), o.Key, o.Error)
	}
	return count.ByNode()
}

func describeOutage(g gap, what string, waiting []history.Operation) string {
	text := fmt.Sprintf("no %s succeeded for %s, from %s to %s, although clients sent %s to a connected, healthy "+
		"majority", what, checker.ShowSpan(g.length()), checker.ShowTime(g.from), checker.ShowTime(g.to),
		checker.ShowCount(g.asked, what))
	if answers := refusals(waiting); answers != "" {
		text += " (" + answers + ")"
	}
	return text
}
