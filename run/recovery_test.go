package run

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/history"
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

		failover = "timeouts.failover=300ms"
		idle     = "nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}, {at: 4s, for: 3s, load: 0/s}]"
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
		stopAt string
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
			why: "No recovery: the cluster still does not serve 2m0s after the last fault: all writes fail (n2: "},
		"clients have long asked in vain": {want: checker.Invalid, why: "not serve 2m0s", end: 125 * time.Second,
			set: []string{plain, asked, defects("wedged"), "workload.duration=50s", "workload.rate=5/s"}},
		"writes are refused, and the run gives up": {set: []string{plain, asked, defects("wedged")}, giveUp: time.Second,
			want: checker.Unknown, why: "still does not serve", end: 6 * time.Second},
		"the run looks for another anomaly": {giveUp: 20 * time.Second, stopAt: checker.LostWrite,
			set:  []string{plain, asked, defects("wedged"), "workload.duration=25s", "workload.rate=5/s"},
			want: checker.Unknown, why: "still does not serve", end: 32 * time.Second},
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

		"one key is unreadable": {set: []string{plain, asked, defects("rotten-key"), "workload.keys=3"},
			want: checker.Invalid, why: "after the last fault: no node can read the key x (n1, n2, n3: 3× wrong checksum)"},
		"only a write lets it serve reads": {want: checker.Invalid, why: "no node can read the key x (n1, n2, n3: ",
			set: []string{plain, asked, defects("idle-reads"), "workload.duration=7s", idle}},
		"an unreadable list may be too long": {want: checker.Unknown, why: "the final read of x did not end",
			set: []string{plain, asked, defects("rotten-key"), "workload.keys=3", "workload.name=append",
				"workload.value-size=8000"}},
		"a short list is unreadable": {want: checker.Invalid, why: "no node can read the key x",
			set: []string{plain, asked, defects("rotten-key"), "workload.keys=3", "workload.name=append"}},
		"a queue is unreadable": {want: checker.Invalid, why: "no node can read the key x",
			set: []string{plain, asked, defects("rotten-key"), "workload.keys=3", "workload.name=queue"}},

		"a dead replica forwards": {set: []string{plain, asked, failover, defects("deposed-dead")}, want: checker.Invalid,
			why: "with n3 paused, a write needs n1, and none succeeds (n1, n2: 2× no leader), although one succeeded without"},
		"one of five forwards": {set: []string{plain, asked, failover, defects("deposed-dead"), "cluster.nodes=5"},
			want: checker.Invalid, why: "No recovery: n1 still does not serve"},
		"a dead replica forwards, and the run gives up": {giveUp: time.Second, want: checker.Unknown,
			set: []string{plain, asked, failover, defects("deposed-dead")}, why: "still does not serve", end: 6 * time.Second},
		"writes depend on each node": {set: []string{plain, asked, failover}, want: checker.Valid, end: 4 * time.Second},
		"writes depend on a slow node": {set: []string{plain, asked, failover, defects("deposed-late, leader-only")},
			want: checker.Valid},
		"a key has three replicas among five nodes": {want: checker.Valid,
			set: []string{plain, asked, failover, defects("three-replicas"), "cluster.nodes=5"}},
		"a paused node is evicted": {set: []string{plain, asked, failover, defects("evicts")}, want: checker.Valid,
			end: 20 * time.Second},
		"an evicted node does not show that": {set: []string{plain, asked, failover, defects("evicts, leader-only")},
			want: checker.Valid, end: 30 * time.Second},
		"a dead replica forwards where nodes are evicted": {want: checker.Invalid, why: "a write needs n1",
			set: []string{plain, asked, failover, defects("evicts, deposed-dead")}},
		"each write waits for a paused node": {set: []string{plain, asked, failover, defects("awaits-paused")},
			want: checker.Valid, end: 90 * time.Second},
		"the run gives up during such a write": {set: []string{plain, asked, failover, defects("awaits-paused")},
			giveUp: 72 * time.Second, want: checker.Unknown, why: "interrupted", end: 80 * time.Second},
		"the client gives up such writes": {want: checker.Unknown, why: "now none succeeds with n1 paused either",
			set: []string{plain, asked, failover, defects("awaits-paused, hasty-client")}, end: 3 * time.Minute},
		"writes always need a follower": {set: []string{plain, asked, failover, defects("needs-last")},
			want: checker.Unknown, why: "so each write may need n3", end: 4 * time.Minute},
		"writes always need one node": {set: []string{plain, asked, failover, defects("no-failover")}, want: checker.Valid},
		"a node serves no more": {set: []string{plain, asked, defects("deposed-astray")}, want: checker.Invalid,
			why: "No recovery: n1 still does not serve 2m0s after the last fault: its reads fail (no leader)"},
		"a node follows no leader": {set: []string{defects("deposed-astray, leader-only")}, want: checker.Invalid,
			why: "it follows no leader, although a majority follows n2"},
		"a node has never joined": {want: checker.Invalid, why: "neither named a leader nor served a client",
			set: []string{asked, defects("never-joins, no-positions, leader-only"), "cluster.nodes=5"}, end: 3 * time.Minute},
		"a step has long waited for that node": {want: checker.Invalid, why: "not serve 2m0s", end: 150 * time.Second,
			set: []string{defects("deposed-astray, leader-only"), "workload.duration=55s", "workload.rate=5/s",
				"nemesis=[{at: 1s, sequence: [{for: 1s, partition: [n1, rest]}, {until: recovered, within: 50s}]}]"}},
		"a node hangs": {set: []string{plain}, then: hang("n3"), want: checker.Invalid, why: "n3 still does not serve"},
		"a node hangs on a busy machine": {set: []string{plain}, then: hang("n3"), share: 0.1, want: checker.Unknown,
			why: "very busy"},
		"no node answers": {set: []string{plain}, then: hang("n1", "n2", "n3"), want: checker.Unknown,
			why: "schism may have lost its way"},
		"all nodes have closed their ports": {set: []string{plain}, want: checker.Invalid, why: "connection refused",
			then: func(c *memory.Cluster) error {
				for _, node := range c.Nodes() {
					c.ClosePorts(node)
				}
				return nil
			}},
		"the cut stays": {set: []string{plain, asked}, want: checker.Unknown, why: "links may still be cut",
			then: func(*memory.Cluster) error { return errors.New("no such rule") }},
	} {
		virtually(t, name, func(t *testing.T) {
			always := []string{"a long back-off", "writes are refused", "a dead replica forwards",
				"writes always need one node", "one key is unreadable", "an unreadable list may be too long",
				"only a write lets it serve reads", "all nodes have closed their ports"}
			if c.end == 0 && !slices.Contains(always, name) {
				testenv.Need(t, "slow", nil) // minutes of virtual time cost half a second each
			}
			if c.share > 0 {
				defer machine.Pretend(c.share)()
			}
			o := inMemory(t)
			o.GiveUp, o.StopAt = c.giveUp, c.stopAt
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
			if c.want == checker.Valid && slices.Contains(c.set, failover) && len(h.NotShown) > 0 {
				t.Errorf("no write has needed %v", h.NotShown)
			}
		})
	}
}

// The system serves nothing for a minute after the clients have stopped.
func TestRun_LateRecovery(t *testing.T) {
	for name, c := range map[string]struct {
		then    memory.Failure
		slowest string
		want    checker.Verdict
	}{
		"it has all its data":      {"", "1s", checker.Unknown},
		"it has lost its data":     {memory.ForgetsAll, "1s", checker.Invalid},
		"the scenario allows that": {"", "90s", checker.Valid},
	} {
		virtually(t, name, func(t *testing.T) {
			o := inMemory(t)
			var store *memory.Cluster
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { store = m; return m })
			o.Hunt.Played = func() {
				store.Break(memory.StopsServing)
				time.AfterFunc(time.Minute, func() { store.Break(c.then) })
			}
			s := cutLeader(t, "cluster.nodes=3", "cluster.system=plain-memory", "checks=[linearizable, recovery]",
				"timeouts.slowest="+c.slowest, "workload.keys=5", "nemesis=[{at: 1s, for: 1s, kill: n3}]")
			outcome, h := mustRun(t.Context(), t, s, o)
			wantVerdict(t, outcome.Result, c.want, "")
			read := make(map[string]bool)
			for _, op := range h.Operations {
				if op.Outcome == history.OK && op.CallTime > time.Minute {
					read[op.Key] = true
				}
			}
			if len(read) != 5 {
				t.Errorf("of five keys, the run has read %v after the recovery", read)
			}
		})
	}
}

// A stuck node that is ready gets no further readiness checks, for which it might log errors.
func TestRun_ProbesStuckNodeOnce(t *testing.T) {
	virtually(t, "stuck", func(t *testing.T) {
		o := inMemory(t)
		var store *memory.Cluster
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { store = m; return m })
		o.Hunt.Played = func() { store.Probes.Store(0) }
		s := cutLeader(t, "cluster.nodes=3", "cluster.options.defects=[deposed-astray]",
			"nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}]")
		outcome, _ := mustRun(t.Context(), t, s, o)
		wantVerdict(t, outcome.Result, checker.Invalid, "no-recovery was found")
		if got := store.Probes.Load(); got == 0 || got > 3 {
			t.Errorf("three nodes have had %d readiness checks", got)
		}
	})
}

// A valid run names the nodes of which it cannot know that they hold new writes.
func TestRun_NotShown(t *testing.T) {
	for name, c := range map[string]struct{ system, defect, want string }{
		"the nodes report their positions": {"memory", "", ""},
		"a dead replica forwards":          {"plain-memory", "deposed-dead", "Not shown to hold new writes: n1, n2, n3."},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, "cluster.nodes=3", "cluster.system="+c.system, "cluster.options.defects=["+c.defect+"]",
				"nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}]", "checks=[linearizable, recovery]")
			outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
			wantVerdict(t, outcome.Result, checker.Valid, "")
			wantFirstNote(t, outcome.Result, c.want)
			again(t, outcome)
		})
	}
}

// Requests put the election off, so the system recovers as soon as the clients stop.
func TestRun_Outage(t *testing.T) {
	const named = "Outage: no write succeeded for 2"
	for name, c := range map[string]struct {
		set  []string
		want checker.Verdict
		note string
	}{
		"the failover is known":   {[]string{"timeouts.failover=300ms"}, checker.Invalid, ""},
		"it is not":               {nil, checker.Vacuous, named},
		"it is slow":              {[]string{"timeouts.failover=3s"}, checker.Vacuous, named},
		"a time-out is slow":      {[]string{"timeouts={failover: 300ms, slowest: 15s}"}, checker.Vacuous, named},
		"clients ask only a part": {[]string{"timeouts.failover=300ms", "workload.clients=2"}, checker.Vacuous, named},
		"the system is correct":   {[]string{"timeouts.failover=300ms", "cluster.options.defects=[]"}, checker.Valid, ""},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, append([]string{"cluster.nodes=3", "cluster.options.defects=[load-delays]",
				"workload.duration=1m", "workload.rate=20/s", "workload.stop=after-faults",
				"nemesis=[{at: 1s, sequence: [{kill: n1, for: 1s}, {until: written, within: 25s}, {kill: n2, for: 1s}]}]"},
				c.set...)...)
			outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
			r := outcome.Result
			wantVerdict(t, r, c.want, "")
			wantFirstNote(t, r, c.note)
			if page, err := os.ReadFile(outcome.Dir.Report()); err != nil || !strings.Contains(string(page), c.note) {
				t.Errorf("the report lacks the note: %v", err)
			}
			if found(r, checker.Unavailable) != (c.want == checker.Invalid) {
				t.Errorf("found %v", r.Found())
			}
		})
	}
}

// A run of a hunt does not add the proof of no-recovery to that of an outage with large values.
func TestRun_LongOutage(t *testing.T) {
	const large = "workload.largest-value=1000"
	for name, c := range map[string]struct {
		set   []string
		stuck bool
	}{
		"large values":          {[]string{large}, false},
		"small values":          {nil, true},
		"the outage is allowed": {[]string{large, "timeouts.slowest=2m"}, true},
	} {
		virtually(t, name, func(t *testing.T) {
			o := inMemory(t)
			o.Hunt.Hurry = 3 * time.Second
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				time.AfterFunc(5*time.Second, func() { m.Break(memory.StopsServing) })
				return m
			})
			s := cutLeader(t, append([]string{"cluster.nodes=3", "workload.duration=3m", "workload.rate=5/s",
				"timeouts.failover=300ms", "nemesis=[{at: 1s, for: 1s, kill: n3}]"}, c.set...)...)
			outcome, _ := mustRun(t.Context(), t, s, o)
			if r := outcome.Result; r.Verdict != checker.Invalid || found(r, checker.NoRecovery) != c.stuck {
				t.Errorf("the run is %v, and has found %v", r.Verdict, r.Found())
			}
		})
	}
}

// A run that an outage has made invalid waits less for its system.
func TestRun_WaitAfterOutage(t *testing.T) {
	for set, short := range map[string]bool{
		"timeouts.failover=300ms": true, "timeouts.failover=5s": false, "limits.unavailable=1s": false,
	} {
		virtually(t, set, func(t *testing.T) {
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				time.AfterFunc(5*time.Second, func() { m.Break(memory.StopsServing) })
				return m
			})
			s := cutLeader(t, "cluster.nodes=3", "workload.duration=30s", "workload.rate=5/s",
				"checks=[linearizable, liveness, recovery]", set, "nemesis=[{at: 1s, for: 1s, kill: n3}]")
			began := time.Now()
			outcome, _ := mustRun(t.Context(), t, s, o)
			if took := time.Since(began); !found(outcome.Result, checker.NoRecovery) || took < 2*time.Minute != short {
				t.Errorf("after %v, the run has found %v", took, outcome.Result.Found())
			}
		})
	}
}

// wantFirstNote wants the first note of a result to begin with a text, or no note if that is empty.
func wantFirstNote(t *testing.T, r *checker.Result, begin string) {
	t.Helper()
	if (begin == "") != (len(r.Notes) == 0) || begin != "" && !strings.HasPrefix(r.Notes[0].Text, begin) {
		t.Errorf("the notes are %q, want %q", r.Notes, begin)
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
		"a node has never joined":   {"memory", "never-joins, no-positions", "recovered", false, 0},
		"a node names no leader":    {"memory", "names-none, no-positions", "recovered", true, 2 * time.Second},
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

// Only its readiness shows that a follower has started, if it serves no clients and has no status.
func TestRun_UntilRecovered_SlowStart(t *testing.T) {
	virtually(t, "ten seconds", func(t *testing.T) {
		s := cutLeader(t, "cluster.nodes=3", "workload.rate=30/s", "workload.duration=1m", "workload.stop=after-faults",
			"cluster.system=plain-memory", "cluster.options.defects=[leader-only]",
			"nemesis=[{at: 1s, sequence: [{kill: n3, for: 1s}, {until: recovered, within: 50s}, {pause: n2, for: 1s}]}]")
		o := inMemory(t)
		wake := func(c *memory.Cluster, node string) { time.AfterFunc(10*time.Second, func() { c.Wake(node) }) }
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return neverBack{m, wake} })
		_, h := mustRun(t.Context(), t, s, o)
		if struck := h.Struck(); len(struck) != 2 || struck[1].Start.Truncate(time.Second) != 12*time.Second {
			t.Errorf("struck: %+v\nwant the pause after 12s", struck)
		}
	})
}

// spinning is a cluster in which one node uses half of a processor.
type spinning struct {
	healing
	node  string
	since time.Time
}

func (c spinning) ProcessorTime(_ context.Context, node string) (time.Duration, error) {
	if node != c.node {
		return time.Second, nil
	}
	return time.Since(c.since) / 2, nil
}

// A busy machine excuses a silent node only as far as it has kept the processors from that node.
func TestRun_StuckNodeSpins(t *testing.T) {
	defer machine.Pretend(0.1)()
	for node, c := range map[string]struct {
		want checker.Verdict
		why  string
	}{"n3": {checker.Invalid, "n3 still does not serve 5m"}, "n2": {checker.Unknown, "very busy"}} {
		virtually(t, node, func(t *testing.T) {
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				return spinning{healing{m, func(m *memory.Cluster) error { m.Hang("n3"); return nil }}, node, time.Now()}
			})
			s := cutLeader(t, "cluster.nodes=3", "cluster.system=plain-memory", "workload.clients=6",
				"nemesis=[{at: 1s, for: 1s, partition: [n1, rest]}]")
			outcome, _ := mustRun(t.Context(), t, s, o)
			for _, a := range outcome.Result.Anomalies {
				outcome.Result.Why = append(outcome.Result.Why, a.Message)
			}
			wantVerdict(t, outcome.Result, c.want, c.why)
		})
	}
}
