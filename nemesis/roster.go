package nemesis

import (
	"context"
	"errors"
	"slices"
	"sync"

	"schism/cluster"
	"schism/history"
)

// Roster knows which nodes belong to the cluster during a run, and what each one runs.
type Roster struct {
	nodes  []string
	layout history.Layout

	mu      sync.Mutex
	seats   map[string]seat
	upgrade string // the name of the latest upgrade; new members run it
}

// standing is the relation of a node to the cluster. A node goes through these in a circle.
type standing int

const (
	spare   standing = iota // it does not run, and gets an empty disk
	joining                 // it may be a member already
	member
	leaving // it may be a member still
	removed // it has its data, and may run
)

// seat is what the roster knows about one node.
type seat struct {
	standing
	renewal  cluster.Renewal
	stale    bool   // the cluster does not have the renewal yet
	starts   bool   // it is joining, and may run
	accepted bool   // it is joining or leaving, and the system has agreed
	answer   string // the system's reply to that request
	added    int    // how often it got an empty disk
	doubted  bool   // its last change was refused or disturbed, so a step may ask for it again
	// startsBefore is how often faults had started any node when its removal was last requested.
	startsBefore int64
}

// NewRoster returns the roster of a cluster that has just started.
func NewRoster(nodes []string, l history.Layout) *Roster {
	r := &Roster{nodes: nodes, layout: l, seats: make(map[string]seat)}
	for _, node := range l.Founders(nodes).Nodes {
		r.seats[node] = seat{standing: member}
	}
	return r
}

// Members returns who belongs to the cluster now.
func (r *Roster) Members() history.Members {
	return history.Members{Nodes: r.with(member), Unsure: r.with(joining, leaving), Removed: r.with(removed),
		Layout: r.layout}
}

// MayExit reports whether a node has a reason to exit. Many systems end a node that is no member.
func (r *Roster) MayExit(node string) bool {
	return slices.Contains(r.nodes, node) && r.seat(node).standing != member
}

// Closed reports whether clients must stay away from a node. Before it is a member, a wrong command
// may have made it a cluster of its own, whose answers prove nothing about the system.
func (r *Roster) Closed(node string) bool { return r.seat(node).standing < member }

// Cluster returns a cluster whose views show the members of now.
func (r *Roster) Cluster(c cluster.Cluster) cluster.Cluster { return rostered{c, r} }

type rostered struct {
	cluster.Cluster
	roster *Roster
}

func (c rostered) Nodes() []string { return c.roster.with(member, leaving) }

func (c rostered) View(node string) (cluster.View, error) {
	v, err := c.Cluster.View(node)
	v.Changes = c.roster.changes(node)
	return v, err
}

func (r *Roster) with(standings ...standing) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(r.nodes), func(n string) bool {
		return !slices.Contains(standings, r.seats[n].standing)
	})
}

func (r *Roster) seat(node string) seat {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.seats[node]
}

func (r *Roster) update(node string, change func(*seat)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.seats[node]
	change(&s)
	r.seats[node] = s
}

// changes returns the cluster as a node is to see it.
func (r *Roster) changes(of string) *cluster.Changes {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := &cluster.Changes{Added: make(map[string]int), Answer: r.seats[of].answer}
	for _, node := range r.nodes {
		s := r.seats[node]
		c.Added[node] = s.added
		if node == of || s.standing == member || s.standing == leaving || s.accepted {
			c.Members = append(c.Members, node)
		}
	}
	return c
}

func (e *Env) roster() *Roster {
	e.rostering.Do(func() {
		if e.Roster == nil {
			e.Roster = NewRoster(e.Cluster.Nodes(), e.Layout)
		}
	})
	return e.Roster
}

// stand gives a node a standing, and records the members.
func (e *Env) stand(node string, now standing) error {
	e.standing.Lock()
	defer e.standing.Unlock()
	e.roster().update(node, func(s *seat) {
		if now == joining && s.standing == spare {
			s.added, s.renewal = s.added+1, cluster.Renewal{Upgrade: e.Roster.upgrade, Wipe: true}
		}
		s.stale = s.stale || s.standing == joining
		s.standing, s.starts, s.accepted = now, false, false
	})
	_, err := e.Recorder.Record(history.Event{Process: history.Nemesis, Kind: history.Info, F: history.MembersChanged,
		Node: node, Value: history.Encode(e.Roster.Members())})
	return err
}

// prepare gives a stopped node what it is to run. It returns false if the node must not start.
func (e *Env) prepare(ctx context.Context, node string) (starts bool, err error) {
	s := e.roster().seat(node)
	if s.standing == spare || s.standing == joining && !s.starts {
		return false, nil
	}
	s.renewal.Joining = s.standing == joining
	if s.renewal.Joining {
		s.renewal.Changes = e.Roster.changes(node)
	} else if !s.stale {
		return true, nil
	}
	renewer, can := e.Cluster.(cluster.Renewer)
	if !can {
		return false, errors.New("the runtime cannot change what a node runs")
	}
	if err := renewer.Renew(ctx, node, s.renewal); err != nil {
		return false, err
	}
	e.Roster.update(node, func(now *seat) {
		now.renewal.Changes, now.renewal.Wipe, now.stale = s.renewal.Changes, false, false
	})
	return true, nil
}
