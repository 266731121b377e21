package run

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/run/internal/hooks"
	"schism/run/internal/observer"
	"schism/scenario"
	"schism/systems"
)

// addressed is a cluster of running nodes that only have addresses.
type addressed struct {
	cluster.Cluster
	addresses map[string]string // by node
}

func (a addressed) Address(node, _ string) string { return a.addresses[node] }

func (addressed) State(context.Context, string) (cluster.State, error) { return cluster.Running, nil }

// unready returns a run in which n1 accepts connections and n2 does not.
func unready(t *testing.T) *run {
	t.Helper()
	var addresses []string
	for range 2 {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = l.Close() })
		addresses = append(addresses, l.Addr().String())
		if len(addresses) == 2 {
			_ = l.Close()
		}
	}
	s, err := scenario.Parse("x.yaml", []byte("name: x\ncluster: {nodes: 2}\n"))
	if err != nil {
		t.Fatal(err)
	}
	r := newRun(s, Options{})
	r.dir = history.RunDir(t.TempDir())
	if r.log, err = openLog(r.dir.Log(), nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.log.Close() })
	program := cluster.Program{Ports: []cluster.Port{{Name: cluster.ClientPort}}}
	r.cluster = addressed{addresses: map[string]string{"n1": addresses[0], "n2": addresses[1]}}
	r.watch = observer.New(observer.Config{Program: program, Cluster: r.cluster, Nodes: s.Nodes()})
	r.health = r.newMonitor()
	return r
}

// Virtual time stands still during each real connection, so n1 is never too slow.
func TestRun_NodeNeverReady(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := unready(t)
		r.bounds.ready /= 2 // it must end before the node's own limit
		err := r.ready(t.Context())
		if err == nil || !strings.Contains(err.Error(), "n2: not ready yet: port client accepts no connection") ||
			strings.Contains(err.Error(), "n1") {
			t.Errorf("got %v", err)
		}
	})
}

// In a hunt, the wait follows the time that an earlier cluster has needed.
func TestRun_WaitForSlowStart(t *testing.T) {
	for startup, want := range map[time.Duration]time.Duration{0: time.Minute, time.Minute: 3 * time.Minute} {
		virtually(t, startup.String(), func(t *testing.T) {
			o, began := inMemory(t), time.Now()
			o.Hunt.Startup = startup
			_, err := Run(t.Context(), cutLeader(t, "cluster.options.defects=[never-joins, leads-alone]"), o)
			if took := time.Since(began).Round(time.Minute); err == nil || took != want {
				t.Errorf("the run ends after %v, want %v; error: %v", took, want, err)
			}
		})
	}
}

// joiner is a system that n1 leads, and that n2 joins at a time.
type joiner struct {
	systems.System
	joins time.Time
}

func (j joiner) Status(_ context.Context, n cluster.Node) (systems.Status, error) {
	if n.Name == "n1" {
		return systems.Status{Role: history.Role{Role: "leader", Leader: "n1"}}, nil
	}
	return systems.Status{Role: history.Role{Role: "follower"}, Leaderless: time.Now().Before(j.joins)}, nil
}

func joining(t *testing.T, after time.Duration) *run {
	r := unready(t)
	r.watch = observer.New(observer.Config{System: joiner{joins: time.Now().Add(after)}, Cluster: r.cluster,
		Nodes: r.s.Nodes()})
	r.health = r.newMonitor()
	go r.watch.Watch(t.Context())
	return r
}

// A hunt may refuse a cluster that a node has not joined.
func TestRun_NodeIsLeftOut(t *testing.T) {
	for joins, want := range map[time.Duration]error{3 * time.Second: nil, time.Hour: hooks.ErrLeftOut} {
		synctest.Test(t, func(t *testing.T) {
			r, complete := joining(t, joins), false
			r.o.Hunt.Joined = func(all bool) bool { complete = all; return false }
			if err := r.ready(t.Context()); !errors.Is(err, want) || complete != (want == nil) {
				t.Errorf("n2 joins after %v; all have joined: %v; error: %v", joins, complete, err)
			}
		})
	}
}

// A run waits for a node that joins by itself, but not for long.
func TestRun_NodeJoinsLate(t *testing.T) {
	for joins, want := range map[time.Duration]time.Duration{0: 0, 3 * time.Second: 3, time.Hour: 5} {
		synctest.Test(t, func(t *testing.T) {
			r, began := joining(t, joins), time.Now()
			if err := r.ready(t.Context()); err != nil || time.Since(began)/time.Second != want {
				t.Errorf("n2 joins after %v, and the run begins after %v; error: %v", joins, time.Since(began), err)
			}
		})
	}
}

// Two leaders at the start may be a mistake in the scenario, unless it has worked before.
func TestRun_TwoLeadersAtTheStart(t *testing.T) {
	split := func(t *testing.T) *scenario.Scenario {
		return cutLeader(t, "cluster.options.defects=[never-joins, leads-alone, stale-reads]", "nemesis=[]")
	}
	virtually(t, "first cluster", func(t *testing.T) {
		_, err := Run(t.Context(), split(t), inMemory(t))
		if err == nil || !strings.Contains(err.Error(), "n1 and n5 each claim to lead") {
			t.Errorf("the error is %v", err)
		}
	})
	virtually(t, "later cluster of a hunt", func(t *testing.T) {
		o := inMemory(t)
		o.Hunt.Formed = func() bool { return true }
		if outcome, _ := mustRun(t.Context(), t, split(t), o); !found(outcome.Result, checker.StaleRead) {
			t.Errorf("the run is %v: %q", outcome.Result.Verdict, outcome.Result.Why)
		}
	})
}

// The same holds for wrong answers. A set-up that fails always ends the run.
func TestRun_WrongAnswersAtTheStart(t *testing.T) {
	wrong := &clients.TrialError{What: "wrong answers"}
	for name, c := range map[string]struct {
		answered    bool
		setUp, want error
	}{
		"first cluster":           {false, wrong, wrong},
		"later cluster of a hunt": {true, wrong, nil},
		"no set-up":               {true, clients.ErrUnsupported, clients.ErrUnsupported},
	} {
		virtually(t, name, func(t *testing.T) {
			s, o := cutLeader(t), inMemory(t)
			s.Client.Options, o.Hunt.Answered = lateDriver{s.Client.Options, c.setUp}, c.answered
			if _, err := Run(t.Context(), s, o); !errors.Is(err, c.want) {
				t.Errorf("the error is %v, want %v", err, c.want)
			}
		})
	}
}
