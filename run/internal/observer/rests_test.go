package observer

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/systems"
)

// commanded is a system whose polls are commands. It counts them.
type commanded struct {
	slowNode
	polls atomic.Int64
}

func (*commanded) PollEvery() time.Duration { return time.Second }

func (c *commanded) Status(ctx context.Context, n cluster.Node) (systems.Status, error) {
	c.polls.Add(1)
	return c.slowNode.Status(ctx, n)
}

const commandTakes = 50 * time.Millisecond

// elect lets all nodes follow a leader. Those that are cut off still claim to lead.
func (c *commanded) elect(leader string, cutOff ...string) {
	roles := make(map[string]history.Role)
	for _, node := range five {
		roles[node] = history.Role{Role: "follower", Leader: leader}
	}
	for _, node := range append(cutOff, leader) {
		roles[node] = history.Role{Role: leads, Leader: node}
	}
	c.set(commandTakes, roles)
}

var five = []string{"n1", "n2", "n3", "n4", "n5"}

// afterCalm runs a test in virtual time, after a minute in which n1 has led.
func afterCalm(t *testing.T, sparing bool, test func(*testing.T, *Observer, *commanded)) {
	synctest.Test(t, func(t *testing.T) {
		system := new(commanded)
		system.elect("n1")
		o := observerOf(system, five...)
		o.Sparing = sparing
		o.RecordTo(func(history.Event) error { return nil })
		go o.Watch(t.Context())
		time.Sleep(time.Minute + time.Second/2)
		test(t, o, system)
	})
}

func TestRests_FewerPolls(t *testing.T) {
	for sparing, want := range map[bool]int64{false: 300, true: 90} {
		afterCalm(t, sparing, func(t *testing.T, _ *Observer, system *commanded) {
			system.polls.Store(0)
			time.Sleep(time.Minute)
			if got := system.polls.Load(); got != want {
				t.Errorf("sparing is %v: %d polls in a minute, want %d", sparing, got, want)
			}
		})
	}
}

// A step that aims at the leader does not wait, and one that needs all nodes waits for one command.
func TestRests_Waits(t *testing.T) {
	afterCalm(t, true, func(t *testing.T, o *Observer, _ *commanded) {
		began := time.Now()
		if leader, err := o.Leader(t.Context()); leader != "n1" || time.Since(began) > 0 {
			t.Errorf("after %v, the leader is %q; error: %v", time.Since(began), leader, err)
		}
		if r, err := o.CaughtUp(t.Context()); len(r.Behind) > 0 || time.Since(began) > commandTakes {
			t.Errorf("after %v, %v are behind; error: %v", time.Since(began), r.Behind, err)
		}
	})
}

// The old answer of a node that rests must not hide that it has failed since.
func TestRests_OldAnswers(t *testing.T) {
	afterCalm(t, true, func(t *testing.T, o *Observer, system *commanded) {
		system.set(time.Hour, nil)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second/4)
		defer cancel()
		if r, err := o.CaughtUp(ctx); err == nil {
			t.Errorf("all nodes have caught up with %s, although none answers", r.Leader)
		}
	})
}

// Any follower reveals the next leader, even if nothing waits and the old one still claims to lead.
func TestRests_DeposedLeader(t *testing.T) {
	afterCalm(t, true, func(t *testing.T, o *Observer, system *commanded) {
		system.elect("n4", "n1")
		time.Sleep(2*time.Second + 2*commandTakes)
		if leader, _ := o.CurrentLeader(); leader != "n4" {
			t.Errorf("the leader is %q, want n4", leader)
		}
	})
}
