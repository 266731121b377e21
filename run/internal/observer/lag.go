package observer

import (
	"context"
	"math"
	"slices"
	"time"

	"schism/checker/nodes"
	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/systems"
)

// standstill is a period in which a node applied nothing, although another node had already applied
// more. It relies on the answers of the nodes.
type standstill struct {
	status      systems.Status // the last answer of the node
	behind      bool           // whether another node was ahead at that time
	since, last time.Time
	answers     int
}

// note adds an answer of a node. The caller holds the lock.
func (o *Observer) note(node string, status systems.Status) {
	now, s := time.Now(), o.still[node]
	behind := false
	for _, other := range o.still {
		behind = behind || other.status.Applied > status.Applied
	}
	if !behind || !s.behind || s.status.Applied != status.Applied || o.Bulky && s.status.Term != status.Term {
		s = standstill{since: now}
	}
	s.status, s.behind, s.last, s.answers = status, behind, now, s.answers+1
	o.still[node] = s
}

// ForgetStandstills begins to count again how long each node has applied nothing.
func (o *Observer) ForgetStandstills() {
	o.mu.Lock()
	defer o.mu.Unlock()
	clear(o.still)
}

// Never is an index that no log reaches.
const Never = math.MaxUint64

// Recovery says which nodes have caught up with the leader.
type Recovery struct {
	Leader string
	Commit uint64   // commit index of the leader; a final read must have applied at least this
	Behind []string // nodes that have not applied it, or do not answer
}

// notRecovered describes a cluster without a leader that a majority follows. Its commit index is
// one that no node reaches.
func notRecovered(nodes []string) Recovery { return Recovery{Commit: Never, Behind: nodes} }

// recovery returns how far the cluster has caught up. If some nodes are behind, a majority must be
// in the leader's term. Then no later leader can have acknowledged a write, so the commit index
// covers all acknowledged writes.
func (o *Observer) recovery(seen map[string]sighting) Recovery {
	name := leaderOf(seen)
	leader := seen[name]
	if name == "" || leader.status.CommitUnknown { // after a restart, all nodes may be at index 0, without data
		return notRecovered(o.holding())
	}
	r := Recovery{Leader: name, Commit: leader.committed()}
	var there []string
	for _, node := range o.holding() {
		s, ok := seen[node]
		// In a system without terms, a deposed leader may not know yet that it must follow.
		rival := s.status.Term == 0 && s.status.Role.Role == leads && node != name
		switch {
		case ok && !rival && s.status.Term == leader.status.Term && s.status.Applied >= r.Commit:
			there = append(there, node)
		case ok || !o.Absent(node):
			r.Behind = append(r.Behind, node)
		}
	}
	if len(r.Behind) > 0 && !o.Members().Majority(func(n string) bool { return slices.Contains(there, n) }) {
		return notRecovered(o.holding())
	}
	return r
}

// BulkyStuckFor is how long a node must follow one leader in vain, if values are large.
const BulkyStuckFor = 3 * nodes.StuckFor

// lag returns what is known about a node that is behind.
func (o *Observer) lag(node string, r Recovery) history.Lag {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.still[node]
	follows := s.status.Leader == r.Leader && (!o.Bulky || s.last.Sub(s.since) >= BulkyStuckFor)
	return history.Lag{
		Applied: s.status.Applied, Committed: r.Commit, Leader: r.Leader, Follows: follows,
		Still: s.last.Sub(s.since), Answers: s.answers,
	}
}

// linkWait is the time limit for a message between the leader and a node that is behind.
const linkWait = 5 * time.Second

// WatchLags records the nodes that apply nothing for long, until ctx ends. A later fault may
// restart such a node, so that it is healthy at the end. An error comes from writing the history.
func (o *Observer) WatchLags(ctx context.Context) error {
	recorded := make(map[string]time.Time)
	for !o.Bulky && wait.For(ctx, lagPoll) {
		for _, node := range o.holding() {
			lag, stuck := o.stuck(node)
			if !stuck || time.Since(recorded[node]) < nodes.StuckFor {
				continue
			}
			recorded[node] = time.Now()
			if err := o.recordLag(ctx, node, lag); err != nil {
				return err
			}
		}
	}
	return nil
}

// lagPoll is the interval at which a run looks for nodes that are stuck.
const lagPoll = time.Second

// stuck reports whether the node has applied nothing for so long that it may be broken, although
// it follows a leader and others have applied more.
func (o *Observer) stuck(node string) (history.Lag, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	s, fresh := o.still[node], o.fresh()
	leader := leaderOf(fresh)
	lag := history.Lag{
		Applied: s.status.Applied, Committed: fresh[leader].committed(), Leader: leader, Follows: s.status.Leader == leader,
		Still: s.last.Sub(s.since), Answers: s.answers,
	}
	for _, other := range fresh {
		if other.status.Applied > s.status.Applied {
			lag.Ahead++
		}
	}
	_, answers := fresh[node]
	return lag, answers && leader != "" && s.behind && lag.Follows && lag.Ahead > 0 && lag.Still >= nodes.StuckFor &&
		lag.Answers >= nodes.StuckAnswers
}

// RecordLags records the nodes that have not caught up, with the evidence that separates a broken
// node from a slow one.
func (o *Observer) RecordLags(ctx context.Context, rec Recovery) error {
	for _, node := range rec.Behind {
		if err := o.recordLag(ctx, node, o.lag(node, rec)); err != nil {
			return err
		}
	}
	return nil
}

func (o *Observer) recordLag(ctx context.Context, node string, lag history.Lag) error {
	links := []cluster.Link{{From: lag.Leader, To: node}, {From: node, To: lag.Leader}}
	arrived, err := o.Cluster.Probe(ctx, links, linkWait)
	lag.Reached = err == nil && arrived[links[0]] && arrived[links[1]]
	o.Log.Event("%s has applied nothing for %v: %v", node, lag.Still.Round(time.Second), lag)
	o.mu.Lock()
	record := o.record
	o.mu.Unlock()
	return record(history.Event{
		Process: history.Observer, Kind: history.Info, F: history.Behind, Node: node, Value: history.Encode(lag),
	})
}
