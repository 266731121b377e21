package run

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/internal/testenv"
	"schism/run/internal/machine"
	"schism/run/internal/memory"
)

// healing is a cluster in which something happens when a cut ends.
type healing struct {
	*memory.Cluster
	then func(*memory.Cluster) error
}

func (c healing) SetCuts(ctx context.Context, cut []cluster.Link) error {
	if len(cut) == 0 && c.then != nil {
		if err := c.then(c.Cluster); err != nil {
			return err
		}
	}
	return c.Cluster.SetCuts(ctx, cut)
}

// After the last fault a system must do what it did before, unless it may be slow or have another
// reason. In each run n1 leads until it is cut off.
func TestRun_Recovery(t *testing.T) {
	const (
		plain = "cluster.system=plain-memory"
		asked = "checks=[linearizable, recovery]"
	)
	defects := func(names string) string { return "cluster.options.defects=[" + names + "]" }
	hang := func(nodes ...string) func(*memory.Cluster) error {
		return func(c *memory.Cluster) error {
			for _, node := range nodes {
				c.Hang(node)
			}
			return nil
		}
	}
	for name, c := range map[string]struct {
		set    []string
		then   func(*memory.Cluster) error
		share  float64 // of a processor; 0: all of it
		giveUp time.Duration
		want   checker.Verdict
		why    string
		end    time.Duration // at the latest; 0: any time
	}{
		"all is well": {set: []string{asked}, want: checker.Valid, end: 4 * time.Second},
		"only the leader serves": {set: []string{plain, asked, defects("leader-only")}, want: checker.Valid,
			end: 4 * time.Second},
		"no failover": {set: []string{plain, asked, defects("leader-only, no-failover")}, want: checker.Valid,
			end: 4 * time.Second},
		"a long back-off": {set: []string{plain, asked, defects("deposed-late")}, want: checker.Valid},

		"writes are refused": {set: []string{plain, asked, defects("wedged, leader-only")}, want: checker.Invalid,
			why: "No recovery: the cluster still does not serve 2m1s after the last fault: all writes fail (n2: "},
		"writes are refused, and the run gives up": {set: []string{plain, asked, defects("wedged")}, giveUp: time.Second,
			want: checker.Unknown, why: "still does not serve", end: 6 * time.Second},
		"a node hangs, and the run gives up": {set: []string{plain, asked}, then: hang("n3"), giveUp: time.Second,
			want: checker.Unknown, why: "still does not serve", end: 15 * time.Second},
		"no need to give up": {set: []string{plain, asked}, giveUp: time.Second, want: checker.Valid, end: 4 * time.Second},
		"writes are refused, and no check asks": {set: []string{plain, defects("wedged")}, want: checker.Valid,
			end: 4 * time.Second},
		"writes are refused, and that is allowed": {want: checker.Valid, end: 4 * time.Second,
			set: []string{plain, asked, defects("wedged"), "expect.allow=[no-recovery]"}},
		"writes are refused at once on a busy machine": {set: []string{plain, asked, defects("wedged")}, share: 0.1,
			want: checker.Invalid, why: "not serve 4m"},
		"writes hang on a busy machine, at nodes that give their status": {share: 0.1, want: checker.Invalid,
			set: []string{asked, defects("wedged, writes-hang")}, why: "not serve 4m"},
		"writes hang on a busy machine, at nodes without a status": {share: 0.1, want: checker.Unknown,
			set: []string{plain, asked, defects("wedged, writes-hang")}, why: "very busy"},
		"a slow time-out": {set: []string{plain, asked, defects("wedged"), "timeouts.slowest=3m"}, want: checker.Invalid,
			why: "not serve 6m"},
		"a long fault": {set: []string{plain, asked, defects("wedged"), "workload.duration=95s", "workload.rate=5/s",
			"nemesis.0.for=90s"}, want: checker.Invalid, why: "not serve 3m"},
		"the clients write only at the old leader": {want: checker.Unknown, why: "another node may serve them now",
			set: []string{plain, asked, defects("leader-only"), "workload.writes-at=n1"}},

		"a node serves no more": {set: []string{plain, asked, defects("deposed-astray")}, want: checker.Invalid,
			why: "No recovery: n1 still does not serve 2m0s after the last fault: its reads fail (no leader)"},
		"a node follows no leader": {set: []string{defects("deposed-astray, leader-only")}, want: checker.Invalid,
			why: "it follows no leader, although a majority follows n2"},
		"a node hangs": {set: []string{plain}, then: hang("n3"), want: checker.Invalid, why: "n3 still does not serve"},
		"a node hangs on a busy machine": {set: []string{plain}, then: hang("n3"), share: 0.1, want: checker.Unknown,
			why: "very busy"},
		"no node answers": {set: []string{plain}, then: hang("n1", "n2", "n3"), want: checker.Unknown,
			why: "schism may have lost its way"},
		"the cut stays": {set: []string{plain, asked}, want: checker.Unknown, why: "links may still be cut",
			then: func(*memory.Cluster) error { return errors.New("no such rule") }},
	} {
		virtually(t, name, func(t *testing.T) {
			if c.end == 0 && !slices.Contains([]string{"a long back-off", "writes are refused"}, name) {
				testenv.Need(t, "slow", nil) // minutes of virtual time cost half a second each
			}
			defer func(usual func(*machine.Meter) float64) { processorShare = usual }(processorShare)
			if c.share > 0 {
				processorShare = func(*machine.Meter) float64 { return c.share }
			}
			o := inMemory(t)
			o.GiveUp = c.giveUp
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return healing{m, c.then} })
			s := cutLeader(t, append([]string{"cluster.nodes=3", "workload.clients=6",
				"nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}]"}, c.set...)...)
			outcome, h := mustRun(t.Context(), t, s, o)
			if c.end > 0 && h.End > c.end {
				t.Errorf("the run ended after %v, want %v at most", h.End, c.end)
			}
			r := outcome.Result
			if c.end > 0 && (r.Basis.Unwritten > 0) != slices.Contains(c.set, defects("wedged")) {
				t.Errorf("the verdict rests on: %q", r.Basis.Sentences())
			}
			if c.want == checker.Invalid && (len(r.Anomalies) != 1 || !found(r, checker.NoRecovery)) {
				t.Fatalf("found %v: %v", r.Found(), r.Why)
			} else if c.want == checker.Invalid {
				r.Why = append(r.Why, r.Anomalies[0].Message)
			}
			wantVerdict(t, r, c.want, c.why)
		})
	}
}

// The next fault waits until every node is back. If one never is, it does not strike.
func TestRun_UntilRecovered(t *testing.T) {
	for name, c := range map[string]struct {
		system, defect, until string
		strikes               bool
		after                 time.Duration
	}{
		"all is well":               {"memory", "", "recovered", true, 2 * time.Second},
		"a node loads":              {"memory", "deposed-loads", "recovered", true, 45 * time.Second},
		"a node applies nothing":    {"memory", "deposed-stuck", "recovered", false, 0},
		"a write does not show it":  {"memory", "deposed-stuck", "written", true, 2 * time.Second},
		"a node serves no more":     {"plain-memory", "deposed-astray", "recovered", false, 0},
		"only the leader ever does": {"plain-memory", "leader-only", "recovered", true, 2 * time.Second},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, "cluster.nodes=3", "workload.clients=6", "workload.rate=30/s", "workload.duration=2m",
				"workload.stop=after-faults", "cluster.system="+c.system, "cluster.options.defects=["+c.defect+"]",
				"nemesis=[{at: 1s, sequence: [{partition: [n1, rest], for: 1s}, {until: "+c.until+", within: 50s}, "+
					"{kill: n1, for: 100ms}]}]")
			_, h := mustRun(t.Context(), t, s, inMemory(t))
			struck := h.Struck()
			if len(struck) == 2 != c.strikes || c.strikes && struck[1].Start < c.after {
				t.Errorf("struck: %+v\nwant the kill: %t, after %v", struck, c.strikes, c.after)
			}
		})
	}
}
