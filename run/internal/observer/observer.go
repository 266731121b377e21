// Package observer watches the nodes during a run. It knows who leads, which nodes have caught up,
// and when a node or this machine stood still.
package observer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/clock"
	"schism/cluster"
	"schism/history"
	"schism/internal/pending"
	"schism/systems"
)

// polling has the limits for polling the nodes.
type polling struct {
	every time.Duration // poll interval of each node
	bound time.Duration // time limit of one request
	stale time.Duration // older answers are ignored
}

// pollingOf limits the total to 400 requests per second. At 1,000 per second, 50 nodes would use a
// good part of a processor.
func pollingOf(system systems.Leader, nodes int) polling {
	if costly, ok := system.(systems.Costly); ok {
		every := costly.PollEvery()
		return polling{every: every, bound: 4 * every, stale: 6 * every}
	}
	return polling{
		every: 50 * time.Millisecond * time.Duration(max(1, nodes/10)),
		bound: 400 * time.Millisecond,
		stale: 500 * time.Millisecond,
	}
}

// The roles that this package interprets.
const (
	leads = "leader"
	down  = "down" // the node does not answer
)

// Log receives lines for the user.
type Log interface {
	Printf(format string, args ...any)
	// Event adds the time in the history. It is called only after RecordTo.
	Event(format string, args ...any)
}

// Config says what an Observer watches.
type Config struct {
	System  systems.Leader // nil: the system does not report a leader, and its nodes are not polled
	Program cluster.Program
	Cluster cluster.Cluster
	Nodes   []string
	Layout  history.Layout         // only nodes with data are polled
	Stall   time.Duration          // shortest stall that is recorded
	Absent  func(node string) bool // reports nodes that the run no longer waits for; nil: none
	Members func() history.Members // nil: those of the start
	Hang    func() time.Duration   // how long the disk has been busy with one write; nil: it never hangs
	Log     Log
	// Bulky is true if values are large. A correct node may then apply nothing for long, while it
	// receives a snapshot. Each new leader begins that transfer again.
	Bulky bool
	// Sparing lets nodes rest between the polls, if those are commands: see rests.go.
	Sparing bool
}

// Observer polls every node for its role and records each change. Selectors, log lines and the
// report use its data. No safety checker reads it.
type Observer struct {
	Config
	Clock   clock.Clock // of the run and its faults; Watch runs both clocks
	Pace    clock.Clock // of the clients, which do not wait for the disk
	polling polling

	mu       sync.Mutex
	record   func(history.Event) error // nil: recording has not begun
	recorded map[string]history.Role   // the last recorded role of each node
	seen     map[string]sighting
	led      []string              // nodes that led since recording began, the last one first
	still    map[string]standstill // per node, since the last event of a fault, or since CaughtUp began
	changed  chan struct{}         // closed and replaced after each request
	rests    rests
}

type sighting struct {
	status systems.Status
	err    error
	at     time.Time
	leads  time.Time // when the node began to claim that it leads; zero: it does not
	named  bool      // it has named a leader, now or earlier
	rests  bool      // it has skipped a poll since
}

// New returns an observer that has seen nothing yet.
func New(c Config) *Observer {
	if c.Absent == nil {
		c.Absent = func(string) bool { return false }
	}
	if c.Members == nil {
		c.Members = func() history.Members { return c.Layout.Founders(c.Nodes) }
	}
	if c.Hang == nil {
		c.Hang = func() time.Duration { return 0 }
	}
	return &Observer{
		Config:   c,
		Clock:    clock.Clock{Hang: c.Hang},
		polling:  pollingOf(c.System, len(c.Nodes)),
		recorded: make(map[string]history.Role),
		seen:     make(map[string]sighting),
		still:    make(map[string]standstill),
		changed:  make(chan struct{}),
	}
}

// Present returns the members that the run still waits for.
func (o *Observer) Present() []string { return slices.DeleteFunc(o.Members().Nodes, o.Absent) }

// holding returns the members with data.
func (o *Observer) holding() []string { return o.Members().Holding() }

// Polls reports whether the node is asked for its role.
func (o *Observer) Polls(node string) bool { return o.System != nil && o.Layout.Holds(node) }

// Timeout returns the time limit of one request to a node.
func (o *Observer) Timeout() time.Duration { return o.polling.bound }

// Watch polls the nodes until ctx ends. An error comes from writing the history.
func (o *Observer) Watch(ctx context.Context) error {
	errs := make([]error, len(o.Nodes)+2)
	var watchers sync.WaitGroup
	for i, node := range o.Nodes {
		if o.Polls(node) {
			watchers.Go(func() { errs[i] = o.watchNode(ctx, node) })
		}
	}
	// If schism was not scheduled, the nodes on this machine may not have been either.
	watchers.Go(func() {
		errs[len(o.Nodes)] = o.Pace.Run(ctx, func(late time.Duration) error { return o.recordStall("", late, "") })
	})
	watchers.Go(func() { errs[len(o.Nodes)+1] = o.watchDisk(ctx) })
	watchers.Wait()
	return errors.Join(errs...)
}

// longHang is how long the disk must hang until the user hears of it.
const longHang = time.Second

// DiskHung is the reason of a stall.
const DiskHung = "the disk of the run directory hung"

// watchDisk runs the clock that waits for the disk, and records each time in which the disk hung.
// The nodes may have hung with it: their logs, and perhaps their data, are on the same disk.
func (o *Observer) watchDisk(ctx context.Context) error {
	var hung time.Duration // until now
	err := o.Clock.Run(ctx, func(time.Duration) error {
		before := hung
		hung = o.Hang()
		if before < longHang && hung >= longHang {
			o.Log.Printf("! the disk of the run directory hangs; clients continue, and the faults and the run last longer")
		}
		if hung >= before {
			return nil
		}
		return o.recordStall("", before, DiskHung)
	})
	return errors.Join(err, o.recordStall("", hung, DiskHung))
}

// recordStall records a stall that has just ended, if it was long enough. why is empty if schism or
// the node itself stood still.
func (o *Observer) recordStall(node string, span time.Duration, why string) error {
	o.mu.Lock()
	record := o.record
	o.mu.Unlock()
	if record == nil || span < o.Stall {
		return nil
	}
	return record(history.Event{
		Process: history.Observer, Kind: history.Info, F: history.StallSeen, Node: node,
		Value: history.Encode(history.Stall{For: span}), Error: why,
	})
}

func (o *Observer) watchNode(ctx context.Context, node string) error {
	tick := time.NewTicker(o.polling.every)
	defer tick.Stop()
	_, costly := o.System.(systems.Costly) // its answers are slow on an idle machine, too
	asked := time.Now()                    // start of the time without an answer
	for {
		role := o.pollOnce(ctx, node)
		if ctx.Err() != nil {
			return nil
		}
		if role.Role != down && !costly {
			if err := o.recordStall(node, time.Since(asked), ""); err != nil {
				return err
			}
		}
		if err := o.recordRole(node, role); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if o.rest(ctx, node) {
			tick.Reset(o.polling.every)
		}
		if role.Role != down || !o.Members().Has(node) {
			asked = time.Now()
		}
	}
}

// RecordTo starts recording: first the current roles, then each change.
func (o *Observer) RecordTo(record func(history.Event) error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.record, o.led = record, nil
	o.noteLeader()
}

// noteLeader adds the current leader to those that led. The caller holds the lock.
func (o *Observer) noteLeader() {
	if leader := leaderOf(o.fresh()); leader != "" && (len(o.led) == 0 || o.led[0] != leader) {
		o.led = slices.DeleteFunc(o.led, func(node string) bool { return node == leader })
		o.led = slices.Insert(o.led, 0, leader)
	}
}

func (o *Observer) recordRole(node string, role history.Role) error {
	o.mu.Lock()
	record := o.record
	news := record != nil && (role != o.recorded[node] || o.rivalled(node, role))
	if news {
		o.recorded[node] = role
		o.want()
	}
	o.mu.Unlock()
	if !news {
		return nil
	}
	return record(history.Event{
		Process: history.Observer, Kind: history.Info, F: history.RoleChange, Node: node, Value: history.Encode(role),
	})
}

// rivalled reports whether another node was last recorded as the leader of the same term. If so,
// every answer of both nodes is recorded. The proof of a split brain needs them: it shows that a
// node led all the time between two of its answers.
func (o *Observer) rivalled(node string, role history.Role) bool {
	if role.Role != leads || role.Term == 0 {
		return false
	}
	for other, r := range o.recorded {
		if other != node && r.Role == leads && r.Term == role.Term {
			return true
		}
	}
	return false
}

// pollOnce asks one node for its role.
func (o *Observer) pollOnce(ctx context.Context, node string) history.Role {
	ctx, cancel := context.WithTimeout(ctx, o.polling.bound)
	defer cancel()
	s, err := o.System.Status(ctx, cluster.Node{Name: node, Cluster: o.Cluster})
	if err != nil {
		s.Role = history.Role{Role: down}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	claim := o.seen[node].leads // kept while the node does not answer
	switch {
	case err != nil:
	case s.Role.Role != leads:
		claim = time.Time{}
	case claim.IsZero():
		claim = now
	}
	o.seen[node] = sighting{status: s, err: err, at: now, leads: claim, named: o.seen[node].named || s.Leader != ""}
	if err == nil {
		o.note(node, s)
	}
	o.noteLeader()
	close(o.changed)
	o.changed = make(chan struct{})
	return s.Role
}

// await waits until cond holds for the recent answers. Its error says what it waited for, and the
// last answer of each node.
func (o *Observer) await(ctx context.Context, what string, cond func(map[string]sighting) bool) error {
	ctx, done := pending.For(ctx, what)
	defer done()
	pending.Seen(ctx, lastSeen{o})
	for {
		o.mu.Lock()
		o.want()
		fresh := o.fresh()
		holds, changed := cond(fresh), o.changed
		o.mu.Unlock()
		if holds {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("waited for %s; last seen: %s", what, lastSeen{o})
		}
	}
}

// fresh returns the successful answers that are recent enough to describe the present. It leaves
// out nodes that are certainly no members.
func (o *Observer) fresh() map[string]sighting {
	fresh, members := make(map[string]sighting), o.Members()
	for node, s := range o.seen {
		if s.err == nil && !s.rests && time.Since(s.at) < o.polling.stale && members.MayHave(node) {
			fresh[node] = s
		}
	}
	return fresh
}

// lastSeen prints as the last answer of each node.
type lastSeen struct{ *Observer }

func (o lastSeen) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	var words []string
	for _, node := range o.holding() {
		s, ok := o.seen[node]
		switch {
		case !ok:
			words = append(words, node+" never answered")
		case s.err != nil:
			words = append(words, fmt.Sprintf("%s: %v", node, s.err))
		default:
			words = append(words, node+" "+s.String())
		}
	}
	return strings.Join(words, "; ")
}

// String leaves out the numbers that a system does not report.
func (s sighting) String() string {
	text := s.status.Role.Role
	if s.status.Term > 0 {
		text += fmt.Sprintf(" of term %d", s.status.Term)
	}
	if s.committed() > 0 {
		text += fmt.Sprintf(", applied %d of %d", s.status.Applied, s.status.Commit)
	}
	return text
}

// Leader waits for a node that claims to lead. If several do, the newest claim counts.
func (o *Observer) Leader(ctx context.Context) (leader string, err error) {
	err = o.await(ctx, "a leader", func(seen map[string]sighting) bool {
		leader = leaderOf(seen)
		return leader != ""
	})
	return leader, err
}

// CurrentLeader returns the node that claims to lead now, or "". replaced is true if several nodes
// have led since the history began.
func (o *Observer) CurrentLeader() (leader string, replaced bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return leaderOf(o.fresh()), len(o.led) > 1
}

// LastLeaders waits until a node leads, and another one led before it.
func (o *Observer) LastLeaders(ctx context.Context) (leader, former string, err error) {
	err = o.await(ctx, "a leader and a former leader", func(seen map[string]sighting) bool {
		leader = leaderOf(seen)
		i := slices.IndexFunc(o.led, func(node string) bool { return node != leader })
		if i >= 0 {
			former = o.led[i]
		}
		return leader != "" && i >= 0
	})
	return leader, former, err
}

// leaderOf returns the node with the newest claim to lead: the highest term, then the latest start.
func leaderOf(seen map[string]sighting) (leader string) {
	for node, s := range seen {
		best := seen[leader]
		newer := cmp.Or(cmp.Compare(s.status.Term, best.status.Term), s.leads.Compare(best.leads)) > 0
		if s.status.Role.Role == leads && (leader == "" || newer) {
			leader = node
		}
	}
	return leader
}

// RegionLeader waits for a node that claims to hold the region lease. If several do, the highest
// epoch counts.
func (o *Observer) RegionLeader(ctx context.Context) (holder string, err error) {
	err = o.await(ctx, "a region leader", func(seen map[string]sighting) bool {
		holder = ""
		var epoch uint64
		for node, s := range seen {
			if r := s.status.Region; r.Holds && r.Epoch > epoch {
				holder, epoch = node, r.Epoch
			}
		}
		return holder != ""
	})
	return holder, err
}

// Leaders returns the current leaders for the progress line, such as "n1 t2". It is empty if the
// system does not report a leader.
func (o *Observer) Leaders() string {
	if o.System == nil {
		return ""
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	var words []string
	for node, s := range o.fresh() {
		if s.status.Role.Role == leads {
			word := node
			if s.status.Term > 0 {
				word += fmt.Sprintf(" t%d", s.status.Term)
			}
			words = append(words, word)
		}
	}
	if len(words) == 0 {
		return "none"
	}
	slices.Sort(words)
	return strings.Join(words, ", ")
}
