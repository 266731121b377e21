package observer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/systems"
)

// slowNode is a system that only supports Status. It answers with the given role after the given
// time.
type slowNode struct {
	systems.Leader
	mu   sync.Mutex
	wait time.Duration
	role map[string]history.Role // by name of the node
}

func (s *slowNode) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	s.mu.Lock()
	wait, role := s.wait, s.role[n.Name]
	s.mu.Unlock()
	select {
	case <-time.After(wait):
		return systems.Status{Role: role}, nil
	case <-ctx.Done():
		return systems.Status{}, ctx.Err()
	}
}

func (s *slowNode) set(wait time.Duration, roles map[string]history.Role) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wait, s.role = wait, roles
}

// running is a cluster whose nodes never exit.
type running struct{ cluster.Cluster }

func (running) State(context.Context, string) (cluster.State, error) { return cluster.Running, nil }

func observerOf(system systems.Leader, nodes ...string) *Observer {
	return New(Config{System: system, Cluster: running{}, Nodes: nodes, Stall: 250 * time.Millisecond})
}

// lineCount is a Log that counts its lines.
type lineCount int

func (n *lineCount) Printf(string, ...any) { *n++ }
func (n *lineCount) Event(string, ...any)  { *n++ }

// observed runs an observer of n1 and n2 in virtual time, and returns the events that it recorded.
func observed(t *testing.T, script func(node *slowNode)) (events []history.Event) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		node := &slowNode{}
		o := observerOf(node, "n1", "n2")
		var mu sync.Mutex
		o.RecordTo(func(e history.Event) error {
			mu.Lock()
			defer mu.Unlock()
			events = append(events, e)
			return nil
		})
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- o.Watch(ctx) }()
		script(node)
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return events
}

func ofKind(events []history.Event, f string) []history.Event {
	return slices.DeleteFunc(slices.Clone(events), func(e history.Event) bool { return e.F != f })
}

// If a node answers late, or not at all for a while, a stall is recorded when it answers again.
func TestObserver_Stalls(t *testing.T) {
	for _, c := range []struct {
		name string
		wait time.Duration
		for_ time.Duration
		want time.Duration // 0: no stall
	}{
		{"in time", 100 * time.Millisecond, time.Second, 0},
		{"late", 300 * time.Millisecond, 100 * time.Millisecond, 300 * time.Millisecond},
		{"no answer for some polls", time.Hour, time.Second, 1200 * time.Millisecond}, // three requests time out
	} {
		t.Run(c.name, func(t *testing.T) {
			stalls := ofKind(observed(t, func(node *slowNode) {
				time.Sleep(time.Second)
				node.set(c.wait, nil)
				time.Sleep(c.for_)
				node.set(0, nil)
				time.Sleep(time.Second)
			}), history.StallSeen)
			if c.want == 0 {
				if len(stalls) > 0 {
					t.Errorf("unexpected stalls: %+v", stalls)
				}
				return
			}
			if len(stalls) != 2 || stalls[0].Node == stalls[1].Node {
				t.Fatalf("want one stall of each node, found %+v", stalls)
			}
			for _, e := range stalls {
				var s history.Stall
				if err := json.Unmarshal(e.Value, &s); err != nil || s.For < c.want || s.For > c.want+100*time.Millisecond {
					t.Errorf("%s stood still for %v, want %v: %v", e.Node, s.For, c.want, err)
				}
			}
		})
	}
}

// A time in which the disk of the run directory hung is recorded when it ends, or when the run
// does.
func TestObserver_DiskHangs(t *testing.T) {
	for name, c := range map[string]struct{ hang, run, want time.Duration }{
		"a slow write":          {200 * time.Millisecond, 5 * time.Second, 0},
		"the disk comes back":   {3 * time.Second, 5 * time.Second, 3 * time.Second},
		"it hangs till the end": {time.Hour, 5 * time.Second, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var warnings lineCount
				began := time.Now()
				hang := func() time.Duration {
					if hung := time.Since(began) - time.Second; hung > 0 && hung < c.hang {
						return hung
					}
					return 0
				}
				o := New(Config{Stall: 250 * time.Millisecond, Hang: hang, Log: &warnings})
				var stalls []history.Event
				o.RecordTo(func(e history.Event) error { stalls = append(stalls, e); return nil })
				ctx, stop := context.WithTimeout(t.Context(), c.run)
				defer stop()
				if err := o.Watch(ctx); err != nil {
					t.Fatal(err)
				}
				if c.want == 0 {
					if len(stalls) > 0 || warnings > 0 {
						t.Errorf("%d warnings, and unexpected stalls: %+v", warnings, stalls)
					}
					return
				}
				if len(stalls) != 1 || warnings != 1 || stalls[0].Error != DiskHung {
					t.Fatalf("%d warnings, and the stalls %+v; want one of each, because of the disk", warnings, stalls)
				}
				var s history.Stall
				if err := json.Unmarshal(stalls[0].Value, &s); err != nil || (s.For-c.want).Abs() > 20*time.Millisecond {
					t.Errorf("the disk hung for %v, want %v: %v", s.For, c.want, err)
				}
			})
		})
	}
}

// Roles are recorded when they change. But while two nodes claim the same term, every answer is
// recorded.
func TestObserver_RivalLeaders(t *testing.T) {
	leader := func(term uint64) history.Role { return history.Role{Role: leads, Term: term} }
	roles := func(first, second uint64) []history.Event {
		return ofKind(observed(t, func(node *slowNode) {
			node.set(0, map[string]history.Role{"n1": leader(first), "n2": leader(second)})
			time.Sleep(time.Second)
		}), history.RoleChange)
	}
	if recorded := roles(5, 6); len(recorded) > 4 { // two changes each: the first role, and the new one
		t.Errorf("two leaders of different terms were recorded %d times: %s", len(recorded), describe(recorded))
	}
	if recorded := roles(5, 5); len(recorded) < 20 {
		t.Errorf("two leaders of the same term were recorded only %d times: %s", len(recorded), describe(recorded))
	}
}

func describe(events []history.Event) string {
	var words []string
	for _, e := range events {
		words = append(words, e.Node+" "+string(e.Value))
	}
	return fmt.Sprint(words)
}

// restarted is a system of two nodes that were both killed. n1 leads the next term, but does not
// know the commit index yet.
type restarted struct {
	systems.Leader
	mu              sync.Mutex
	leader, follows systems.Status
}

func (r *restarted) Status(_ context.Context, n cluster.Node) (systems.Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n.Name == "n1" {
		return r.leader, nil
	}
	return r.follows, nil
}

// After a restart, all nodes are at index 0, even the leader. Final reads must not use that state,
// because it would look like lost writes.
func TestObserver_LeaderWithoutCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		role := func(name string) history.Role { return history.Role{Role: name, Term: 2, Leader: "n1"} }
		node := &restarted{
			leader:  systems.Status{Role: role("leader"), CommitUnknown: true},
			follows: systems.Status{Role: role("follower"), CommitUnknown: true},
		}
		o := observerOf(node, "n1", "n2")
		o.RecordTo(func(history.Event) error { return nil })
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- o.Watch(ctx) }()
		soon, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		if reached, err := o.CaughtUp(soon); err == nil {
			t.Errorf("caught up at %d, with a leader that has committed nothing in its term", reached.Commit)
		}
		node.mu.Lock()
		node.leader.Applied, node.leader.CommitUnknown = 9, false // Commit was read before
		node.mu.Unlock()
		later, cancelled := context.WithTimeout(ctx, 5*time.Second)
		defer cancelled()
		if reached, err := o.CaughtUp(later); err == nil {
			t.Errorf("caught up at %d, with a follower at 0", reached.Commit)
		}
		node.mu.Lock()
		node.follows.Applied, node.follows.CommitUnknown = 9, false
		node.mu.Unlock()
		if reached, err := o.CaughtUp(ctx); err != nil || reached.Commit != 9 {
			t.Errorf("caught up at %d, %v; want 9", reached.Commit, err)
		}
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}

// Without terms, the newest claim to lead counts: an old leader may not know yet that it was
// replaced.
func TestObserver_NewestLeaderWithoutTerms(t *testing.T) {
	node := &slowNode{}
	o := observerOf(node, "n1", "n2")
	for _, c := range []struct{ n1, n2, want string }{
		{"follower", "follower", ""},
		{"leader", "follower", "n1"},
		{"leader", "leader", "n2"},
		{"leader", "leader", "n2"},
		{"follower", "leader", "n2"},
		{"leader", "leader", "n1"},
	} {
		node.set(0, map[string]history.Role{"n1": {Role: c.n1}, "n2": {Role: c.n2}})
		o.pollOnce(t.Context(), "n1")
		o.pollOnce(t.Context(), "n2")
		if got := leaderOf(o.seen); got != c.want {
			t.Errorf("n1 %s, n2 %s: %q leads, want %q", c.n1, c.n2, got, c.want)
		}
	}
}

// The former leader is the last other node that led since the history began.
func TestObserver_LastLeaders(t *testing.T) {
	node := &slowNode{}
	o := observerOf(node, "n1", "n2", "n3")
	for i, c := range []struct{ leads, want string }{
		{"n3", ""}, // before the history
		{"n1", ""},
		{"n2", "n2 after n1"},
		{"", ""},
		{"n2", "n2 after n1"},
		{"n1", "n1 after n2"},
		{"n3", "n3 after n1"},
	} {
		roles := map[string]history.Role{"n1": {Role: "follower"}, "n2": {Role: "follower"}, "n3": {Role: "follower"}}
		if c.leads != "" {
			roles[c.leads] = history.Role{Role: leads}
		}
		node.set(0, roles)
		for _, n := range o.Nodes {
			o.pollOnce(t.Context(), n)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		leader, former, err := o.LastLeaders(ctx)
		cancel()
		if got := leader + " after " + former; (err != nil) != (c.want == "") || err == nil && got != c.want {
			t.Errorf("step %d, %q leads: %q, %v; want %q", i, c.leads, got, err, c.want)
		}
		if i == 0 {
			node.set(0, map[string]history.Role{})
			o.pollOnce(t.Context(), "n3")
			o.RecordTo(func(history.Event) error { return nil })
		}
	}
}

// gone is a system whose node n2 never answers.
type gone struct{ systems.Leader }

func (gone) Status(_ context.Context, n cluster.Node) (systems.Status, error) {
	if n.Name == "n2" {
		return systems.Status{}, errors.New("connection refused")
	}
	return systems.Status{Role: history.Role{Role: "leader", Term: 2, Leader: "n1"}, Commit: 9, Applied: 9}, nil
}

// The run does not wait for a node that has refused to start. It does wait for a node that is down
// for another reason.
func TestObserver_RefusedNode(t *testing.T) {
	for _, absent := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			o := observerOf(gone{}, "n1", "n2")
			o.Absent = func(node string) bool { return absent && node == "n2" }
			ctx, stop := context.WithCancel(t.Context())
			done := make(chan error, 1)
			go func() { done <- o.Watch(ctx) }()
			bound, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			if reached, err := o.CaughtUp(bound); (err == nil) != absent || absent && reached.Commit != 9 {
				t.Errorf("n2 absent %v: caught up at %d, %v", absent, reached.Commit, err)
			}
			if !o.Answered("n1", time.Now().Add(-time.Second)) || o.Answered("n2", time.Now().Add(-time.Second)) ||
				o.Answered("n1", time.Now()) {
				t.Error("n1 answers, and n2 does not")
			}
			stop()
			if err := <-done; err != nil {
				t.Error(err)
			}
		})
	}
}

// A node without anything to apply does not count as standing still, however long that lasts.
func TestObserver_Standstill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := observerOf(nil, "n1", "n2")
		answer := func(node string, applied uint64) {
			time.Sleep(time.Second)
			o.note(node, systems.Status{Applied: applied})
		}
		for range 9 {
			answer("n1", 7)
			answer("n2", 7)
		}
		answer("n1", 8)
		answer("n2", 7)
		if lag := o.lag("n2", Recovery{}); lag.Still != 0 {
			t.Errorf("n2 stood still for %v before there was anything to apply", lag.Still)
		}
		answer("n1", 9)
		answer("n2", 7)
		if lag := o.lag("n2", Recovery{}); lag.Still != 2*time.Second || lag.Answers != 2 {
			t.Errorf("n2 stood still for %v by %d answers, want 2s by 2", lag.Still, lag.Answers)
		}
		answer("n2", 8)
		if lag := o.lag("n2", Recovery{}); lag.Still != 0 {
			t.Errorf("n2 has applied something, and stood still for %v", lag.Still)
		}
	})
}
