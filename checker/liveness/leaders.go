package liveness

import (
	"cmp"
	"slices"
	"time"

	"schism/history"
)

// elections returns the first sighting of the leader of each term, in the order of the terms.
//
// Limits count these, and not history.Leadership, which has only what a leader says of itself.
// Followers report their leader too, so this finds a node that led only between two polls. A leader
// that answers again after a silence has won no election. Leaders without a term are left out,
// because their order is unknown.
func elections(seen history.Sightings) history.Sightings {
	var all history.Sightings
	known := make(map[uint64]bool)
	for _, s := range seen {
		if !s.Leads() {
			s.Node = s.Leader
		}
		if s.Node != "" && s.Term > 0 && !known[s.Term] {
			known[s.Term] = true
			all = append(all, s)
		}
	}
	slices.SortStableFunc(all, func(a, b history.Sighting) int { return cmp.Compare(a.Term, b.Term) })
	return all
}

// change is one election after another.
type change struct{ before, after history.Sighting }

func (k *timeline) changes() []change {
	var all []change
	for i := 1; i < len(k.elections); i++ {
		all = append(all, change{k.elections[i-1], k.elections[i]})
	}
	return all
}

// highest returns the first sighting of the highest term of the whole run.
func (k *timeline) highest() (peak history.Sighting) {
	for _, s := range k.seen {
		if s.Term > peak.Term {
			peak = s
		}
	}
	return peak
}

// growth is how far the term of a sighting is above that of the first leader.
func (k *timeline) growth(s history.Sighting) int {
	if len(k.elections) == 0 || s.Term < k.elections[0].Term {
		return 0
	}
	return int(s.Term - k.elections[0].Term)
}

// leaderless returns the times after the first leader in which some nodes reached a majority, and
// none of them reported that it led. The observer asks every 50 ms, so shorter times may be missed.
func (k *timeline) leaderless() []interval {
	if len(k.elections) == 0 {
		return nil
	}
	var out []interval
	leads := make(map[string]bool) // by node
	next := 0
	for _, t := range k.moments() {
		for ; next < len(k.seen) && k.seen[next].At <= t.from; next++ {
			leads[k.seen[next].Node] = k.seen[next].Leads()
		}
		e := k.reach.at(t.from)
		if t.from < k.elections[0].At || !e.anyMajority() || hasLeader(e, leads) {
			continue
		}
		if n := len(out); n > 0 && out[n-1].to == t.from {
			out[n-1].to = t.to
		} else {
			out = append(out, t)
		}
	}
	return out
}

func hasLeader(e epoch, leads map[string]bool) bool {
	for node := range leads {
		if leads[node] && e.hasMajority[node] {
			return true
		}
	}
	return false
}

// moments splits the run at every time at which a role or the reachability may change.
func (k *timeline) moments() []interval {
	var edges []time.Duration
	for _, e := range k.reach.epochs {
		edges = append(edges, e.from, e.to)
	}
	for _, s := range k.seen {
		edges = append(edges, s.At)
	}
	return between(edges)
}

// between returns the intervals from each of some times to the next one.
func between(edges []time.Duration) (out []interval) {
	slices.Sort(edges)
	edges = slices.Compact(edges)
	for i := 1; i < len(edges); i++ {
		out = append(out, interval{edges[i-1], edges[i]})
	}
	return out
}
