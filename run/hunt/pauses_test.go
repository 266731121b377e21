package hunt

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
)

// frail is a cluster whose nodes do not survive a pause.
type frail struct{ *memory.Cluster }

func (c frail) ResumeNode(ctx context.Context, node string) error {
	c.Hang(node)
	return c.Cluster.ResumeNode(ctx, node)
}

// After two runs that the check recovery has broken, the search does without its pauses.
func TestHunt_LearnsThatPausesHarm(t *testing.T) {
	for harm, want := range map[bool][]bool{false: {true, true, true}, true: {false, false, true}} {
		h := inMemory(t, "workload: {name: register, clients: 3, rate: 20/s}", "kill")
		s, err := h.Parse("seed=1", "cluster.system=plain-memory", "timeouts={failover: 300ms, slowest: 1s}",
			"checks=[linearizable, recovery]", "workload.duration=3s", "nemesis=[{at: 1s, for: 1s, kill: n3}]")
		if err != nil {
			t.Fatal(err)
		}
		if harm {
			h.o.Run.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				c, err := memory.Start(ctx, on, spec)
				return frail{c.(*memory.Cluster)}, err
			}
		}
		synctest.Test(t, func(t *testing.T) {
			if err := h.load(t.Context(), new(State)); err != nil {
				t.Fatal(err)
			}
			var valid []bool
			for n := range want {
				on := &reuse{dir: h.path("cluster"), instead: h.o.Run.Start}
				r, err := h.search(t.Context(), n+1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "own"}}, on)
				if err = errors.Join(err, on.end(t.Context())); err != nil {
					t.Fatal(err)
				}
				valid = append(valid, r != nil && r.Verdict == checker.Valid)
			}
			shown, said := len(h.historyOf(3).NotShown) == 0, strings.Contains(h.state.Doubt(), "paused nodes")
			if !slices.Equal(valid, want) || shown == harm || said != harm {
				t.Errorf("harm: %v; valid: %v; the last run has paused: %v; %s", harm, valid, shown, h.state.Doubt())
			}
		})
	}
}

// Many runs end together. Only two of them may find out that pauses take minutes.
func TestHunt_FirstPausesSideBySide(t *testing.T) {
	h := inMemory(t, "workload: {name: register}", "kill")
	s, err := h.Parse("seed=1")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		h.state = new(State)
		pause := func() (done func()) { return h.pausing(s, new(reuse)) }
		first, second := pause(), pause()
		if first == nil || second == nil || pause() != nil {
			t.Fatal("not exactly two of the first three runs pause nodes")
		}
		first()
		if third, fourth := pause(), pause(); third == nil || fourth == nil {
			t.Error("a run pauses no nodes, although that has been quick")
		}
	})
}

// A cluster that dies after its run costs the next one seconds, and counts against the pauses.
func TestHunt_ReusedClusterHasDied(t *testing.T) {
	h := inMemory(t, "workload: {name: register, clients: 3, rate: 20/s, duration: 3s}", "kill")
	s, err := h.Parse("seed=1", "cluster.system=plain-memory", "timeouts.failover=300ms",
		"checks=[linearizable, recovery]", "nemesis=[{at: 1s, for: 1s, kill: n3}]")
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		if err := h.load(t.Context(), new(State)); err != nil {
			t.Fatal(err)
		}
		on := &reuse{dir: h.path("cluster"), instead: h.o.Run.Start}
		for n, valid := range []bool{true, false, true, true} { // only the first such run stays, with its logs
			began := time.Now()
			r, err := h.search(t.Context(), n+1, draw.Run{Scenario: s, Recipe: &draw.Recipe{Name: "own"}}, on)
			if took := time.Since(began); err != nil || (r != nil) != valid || took > 20*time.Second {
				t.Fatalf("run %d took %v, and has the result %+v and the error %v", n+1, took, r, err)
			}
			if valid {
				on.cluster.(*memory.Cluster).ClosePorts("n2")
			}
			if (!valid || n == 3) && on.end(t.Context()) != nil {
				t.Error("the cluster stays")
			}
		}
		if got := h.state.Learned.InVain[checkPauses]; got != 2 {
			t.Errorf("the pauses were in vain %d times, want 2", got)
		}
	})
}
