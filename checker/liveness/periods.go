package liveness

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// mostPeriods limits the periods of a run with very many faults.
const mostPeriods = 60

// periods say for each fault how each side was served while it was in place, and how the cluster
// was served from its healing to the next fault.
func (k *timeline) periods() []checker.Period {
	var all []checker.Period
	for i := range k.h.Faults {
		f := &k.h.Faults[i]
		if f.Active < 0 || f.Resolved().Load != "" || len(all) >= mostPeriods {
			continue
		}
		during := interval{f.Active, healedAt(f, k.h.End)}
		if f.End >= 0 {
			during.to = f.End
		}
		for _, side := range k.sides(f, during.from) {
			all = append(all, k.period(checker.FaultText(f), side, during))
		}
		if f.Healed >= 0 {
			after := interval{f.Healed, k.nextFault(f.Healed)}
			all = append(all, k.period("after "+checker.FaultText(f), side{k.reach.nodes, "all nodes"}, after))
		}
	}
	return all
}

// nextFault is the time of the first fault after t, or just past the end.
func (k *timeline) nextFault(t time.Duration) time.Duration {
	next := k.h.End + 1
	for i := range k.h.Faults {
		if f := &k.h.Faults[i]; f.Start > t && f.Active >= 0 && f.Resolved().Load == "" {
			next = min(next, f.Start)
		}
	}
	return next
}

// side is a group of nodes with its description.
type side struct {
	nodes []string
	words string
}

// sides returns the groups of a partition. For another fault, it returns the nodes that reach a
// majority, and the others that run.
func (k *timeline) sides(f *history.FaultLife, t time.Duration) []side {
	e := k.reach.at(t)
	groups := f.Resolved().Groups
	if len(groups) == 0 {
		var with, without []string
		for _, node := range k.reach.nodes {
			switch {
			case e.hasMajority[node]:
				with = append(with, node)
			case !e.down[node]:
				without = append(without, node)
			}
		}
		groups = [][]string{with, without}
	}
	var all []side
	for _, nodes := range groups {
		// A partition may also name the clients and services.
		nodes = slices.DeleteFunc(slices.Clone(nodes), func(n string) bool {
			return len(k.h.Header.Nodes) > 0 && !slices.Contains(k.reach.nodes, n)
		})
		if len(nodes) > 0 {
			all = append(all, side{nodes, e.words(nodes)})
		}
	}
	return all
}

// words is "n1 n2, no majority".
func (e epoch) words(nodes []string) string {
	what := ", no majority"
	if slices.ContainsFunc(nodes, func(n string) bool { return e.hasMajority[n] }) {
		what = ", with a majority"
	}
	return strings.Join(nodes, " ") + what
}

func (k *timeline) period(what string, s side, w interval) checker.Period {
	service := serviceOf(k.operationsIn(w), k.h.End, func(node string, t time.Duration) time.Duration {
		if slices.Contains(s.nodes, node) {
			return forever
		}
		return t
	})
	p := checker.Period{
		What: what, Side: s.words, From: w.from.Seconds(), To: w.to.Seconds(),
		Asked: service.firstCall(w.to) - service.firstCall(w.from), OK: len(service.servedIn(w)),
		LongestGap: service.longestGap(w).length().Seconds(), FirstOK: -1,
		Leaderless: total(within(k.noLeader, w)).Seconds(),
	}
	if served := service.servedIn(w); len(served) > 0 {
		p.FirstOK = (served[0].at - w.from).Seconds()
	}
	for _, c := range k.changes() {
		if c.after.At >= w.from && c.after.At < w.to {
			p.LeaderChanges++
		}
	}
	return p
}

// operationsIn returns the operations that may have been pending in w. They are in the order of
// their calls, and none took longer than the slowest.
func (k *timeline) operationsIn(w interval) []history.Operation {
	return k.h.Operations[k.firstCall(w.from-k.slowest):k.firstCall(w.to)]
}

// firstCall returns the index of the first operation that was sent at t or later.
func (k *timeline) firstCall(t time.Duration) int {
	i, _ := slices.BinarySearchFunc(k.h.Operations, t,
		func(o history.Operation, t time.Duration) int { return cmp.Compare(o.CallTime, t) })
	return i
}

// slowest is the duration of the longest operation. One without an end lasts until the end of the
// history.
func slowest(h *history.History) (most time.Duration) {
	for i := range h.Operations {
		o := &h.Operations[i]
		end := o.ReturnTime
		if o.Return < 0 {
			end = h.End
		}
		most = max(most, end-o.CallTime)
	}
	return most
}
