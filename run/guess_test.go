package run

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
	"schism/run/internal/memory"
)

type withoutTraffic struct{ *memory.Cluster }

func (withoutTraffic) Traffic(context.Context, time.Duration) (map[cluster.Link]uint64, error) {
	return nil, nil
}

func TestRun_GuessLeader(t *testing.T) {
	set := []string{"cluster.system=plain-memory", "cluster.nodes=3", "cluster.guess-leader=true",
		"workload.duration=20s", "workload.stop=after-faults", `nemesis=[{at: 1s, sequence: [
			{partition: [leader, rest], until: leader changed, within: 2s},
			{kill: leader, until: leader changed, within: 2s}, {pause: former-leader, for: 1s}]}]`}
	struck := func(h *history.History) (nodes []string) {
		for _, f := range h.Struck() {
			nodes = slices.Concat(nodes, f.Resolved().Targets["leader"], f.Resolved().Targets["former-leader"])
		}
		return nodes
	}
	withoutMeter := func(c *memory.Cluster, _ cluster.Spec) cluster.Cluster { return struct{ cluster.Cluster }{c} }
	virtually(t, "it follows the leader", func(t *testing.T) {
		outcome, h := mustRun(t.Context(), t, cutLeader(t, set...), inMemory(t))
		again(t, outcome)
		if r := outcome.Result; r.Verdict != checker.Valid || !slices.Equal(struck(h), []string{"n1", "n2", "n2"}) {
			t.Errorf("%v after faults of %v: %v", r.Verdict, struck(h), r.Why)
		}
		if len(h.Roles) > 0 {
			t.Errorf("checks would take the guesses for facts: %v", h.Roles)
		}
	})
	virtually(t, "without the coordinator", func(t *testing.T) {
		s := cutLeader(t, append(set, "cluster.nodes=4", "cluster.data-at=[[n1, n2, n3], [n4]]",
			"nemesis=[{at: 1s, pause: n4, meanwhile: [{pause: leader, for: 100ms}]}]")...)
		_, h := mustRun(t.Context(), t, s, inMemory(t))
		if struck := h.Struck(); len(struck) != 2 || !slices.Equal(struck[1].Resolved().Targets["leader"], []string{"n1"}) {
			t.Errorf("the faults are %+v", struck)
		}
	})
	virtually(t, "the check recovery does not pause it", func(t *testing.T) {
		s := cutLeader(t, append(set, "checks=[linearizable, recovery]", "timeouts.failover=300ms",
			"nemesis=[{at: 1s, sequence: [{kill: n1, for: 1s}, {until: recovered, within: 5s}]}]")...)
		outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
		log, err := os.ReadFile(outcome.Dir.Log())
		if err != nil || !strings.Contains(string(log), "n1 paused") || strings.Contains(string(log), "n2 paused") {
			t.Errorf("n2 leads, and the log is:\n%s%v", log, err)
		}
	})
	virtually(t, "the nodes name no leader while one is away", func(t *testing.T) {
		hides := append(set, "cluster.system=memory", "cluster.options.defects=[names-with-all]")
		outcome, h := mustRun(t.Context(), t, cutLeader(t, hides...), inMemory(t))
		if r := outcome.Result; r.Verdict != checker.Valid || !slices.Equal(struck(h), []string{"n1", "n2", "n2"}) {
			t.Errorf("%v after faults of %v: %v", r.Verdict, struck(h), r.Why)
		}
		outcome, _ = mustRun(t.Context(), t, cutLeader(t, append(hides, "cluster.guess-leader=false")...), inMemory(t))
		wantVerdict(t, outcome.Result, checker.Vacuous, "leader changed")
	})
	virtually(t, "no guess while the nodes name the leader", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, withoutMeter)
		outcome, h := mustRun(t.Context(), t, cutLeader(t, append(set, "cluster.system=memory")...), o)
		if r := outcome.Result; r.Verdict != checker.Valid || !slices.Equal(struck(h), []string{"n1", "n2", "n2"}) {
			t.Errorf("%v after faults of %v: %v", r.Verdict, struck(h), r.Why)
		}
	})
	virtually(t, "the nodes do not talk to each other", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(c *memory.Cluster, _ cluster.Spec) cluster.Cluster { return withoutTraffic{c} })
		outcome, h := mustRun(t.Context(), t, cutLeader(t, set...), o)
		if r, nodes := outcome.Result, struck(h); r.Verdict != checker.Valid || len(nodes) != 3 || nodes[0] == nodes[1] {
			t.Errorf("%v after faults of %v: %v", r.Verdict, nodes, r.Why)
		}
	})
	virtually(t, "no failover", func(t *testing.T) {
		s := cutLeader(t, append(set, "cluster.options.defects=[no-failover]")...)
		outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
		wantVerdict(t, outcome.Result, checker.Vacuous, "leader changed")
	})
	virtually(t, "no meter", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, withoutMeter)
		outcome, _ := mustRun(t.Context(), t, cutLeader(t, set...), o)
		wantVerdict(t, outcome.Result, checker.Vacuous, "does not measure traffic")
	})
}

// A system with slow elections has no leader for long, and the fault must still strike.
func TestRun_WaitsForLeader(t *testing.T) {
	for failover, want := range map[string]checker.Verdict{"1s": checker.Vacuous, "6s": checker.Valid} {
		virtually(t, failover, func(t *testing.T) {
			s := cutLeader(t, "timeouts.failover="+failover, "workload.duration=30s",
				"nemesis=[{at: 1s, kill: all, for: 15s}, {at: 3s, pause: leader, for: 1s}]")
			if outcome, _ := mustRun(t.Context(), t, s, inMemory(t)); outcome.Result.Verdict != want {
				t.Errorf("%v, want %v: %v", outcome.Result.Verdict, want, outcome.Result.Why)
			}
		})
	}
}
