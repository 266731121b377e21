package run

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/clients"
	"schism/cluster"
	"schism/cluster/clustertest"
	"schism/history"
	"schism/run/internal/memory"
	"schism/run/runtest"
	"schism/systems/raftkv"
)

// The main purpose of schism, on real nodes: the defect is found and named, and the same run
// without the defect is valid. CI runs all scenarios as a suite.
func TestScenarios(t *testing.T) {
	runtest.OnEachRuntime(t, func(t *testing.T, runtime string) {
		for _, name := range []string{"stale-read-local", "stale-read-read-index"} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				s := loadScenario(t, "../configs/raft/"+name+".yaml", "cluster.nodes=3",
					"workload.rate=100/s", "workload.duration=2m", "workload.stop=after-faults",
					"nemesis=[{at: 500ms, sequence: [{partition: [leader, rest], meanwhile: "+
						"[{until: leader changed, within: 1m}, {wait: 2s}]}]}]")
				outcome, _ := mustRun(t.Context(), t, s, options(t, runtime))
				// On a busy machine too few reads may meet the fault. An anomaly in the control always counts.
				if r := outcome.Result; r.Verdict == checker.Vacuous || s.Expect.Verdict == checker.Invalid &&
					!r.AsExpected && slices.ContainsFunc(r.Worth, func(w checker.Worth) bool { return !w.Holds }) {
					t.Logf("repeated once: %v", r.Why)
					outcome, _ = mustRun(t.Context(), t, s, options(t, runtime))
				}
				if !outcome.Result.AsExpected {
					t.Errorf("not as expected: %v", outcome.Result.Why)
				}
				complete(t, outcome.Dir)
				again(t, outcome)
			})
		}
	})
}

// Many waits follow the time that the cluster needed to start. An image is built only once.
func TestRun_StartupWithoutBuild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, took := inMemory(t), time.Duration(0)
		o.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
			time.Sleep(time.Hour)
			spec.Prepared()
			time.Sleep(time.Minute)
			return memory.Start(ctx, on, spec)
		}
		o.Started = func(d time.Duration) time.Duration { took = d; return d }
		mustRun(t.Context(), t, cutLeader(t), o)
		if took.Truncate(time.Minute) != time.Minute {
			t.Errorf("the start took %v, want a minute", took)
		}
	})
}

// lateDriver belongs to a system that opens its ports long before it serves.
type lateDriver struct {
	clients.Driver `yaml:"-"`
	err            error // of its set-up
}

type lateSession struct {
	clients.Session
	err error
}

func (d lateDriver) Start(clients.Run) (clients.Session, error) {
	return lateSession{clients.Alone(d.Driver), d.err}, nil
}

func (s lateSession) Setup(context.Context, []cluster.Node) error {
	time.Sleep(20 * time.Second)
	return s.err
}

func TestRun_StartupWithSetUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, o, took := cutLeader(t), inMemory(t), time.Duration(0)
		s.Client.Options = lateDriver{Driver: s.Client.Options}
		o.Started = func(d time.Duration) time.Duration { took = d; return d }
		mustRun(t.Context(), t, s, o)
		if took.Truncate(10*time.Second) != 20*time.Second {
			t.Errorf("the start took %v, want 20 s", took)
		}
	})
}

// A defect is found and named. Without the defect, or without the fault, the same run is valid.
// Check returns the same result as Run.
func TestRun_DefectsAndControls(t *testing.T) {
	const (
		stale, lossy = "cluster.options.defects=[stale-reads]", "cluster.options.defects=[lost-writes]"
		killAll      = "nemesis=[{at: 2s, for: 1s, kill: all}]" // to the end, so that no client writes again
		longCut      = "nemesis.0.for=1900ms"                   // n1 misses many writes after the election
	)
	for name, c := range map[string]struct {
		set     []string
		anomaly string
	}{
		"stale reads":               {[]string{stale, longCut}, checker.StaleRead},
		"stale reads, defect off":   {set: []string{longCut}},
		"stale reads without fault": {set: []string{stale, "nemesis=[]"}},
		"lost writes":               {[]string{lossy, killAll}, checker.LostWrite},
		"lost writes, defect off":   {set: []string{killAll}},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, c.set...)
			if c.anomaly != "" {
				s.Expect.Verdict, s.Expect.Anomalies = checker.Invalid, []string{c.anomaly}
			}
			outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
			if r := outcome.Result; !r.AsExpected {
				t.Errorf("%v with %v: %v", r.Verdict, r.Found(), r.Why)
			}
			complete(t, outcome.Dir)
			again(t, outcome)
		})
	}
}

// An interrupted run still heals, reads, checks and reports. It is never valid.
func TestInterrupt(t *testing.T) {
	for defects, want := range map[string]checker.Verdict{"[]": checker.Vacuous, "[stale-reads]": checker.Invalid} {
		virtually(t, want.String(), func(t *testing.T) {
			s := cutLeader(t, "cluster.options.defects="+defects, "workload.duration=1m", "nemesis.0.for=50s")
			ctx, interrupt := context.WithCancel(t.Context())
			o := inMemory(t)
			o.Progress = when{t: t, text: "links silent", do: func() { time.AfterFunc(9*time.Second, interrupt) }}
			outcome, h := mustRun(ctx, t, s, o)
			complete(t, outcome.Dir)
			if f := h.Faults[0]; f.Gone == nil || !*f.Gone || f.End-f.Active != 9*time.Second {
				t.Errorf("the interrupt did not heal the partition of 50 s at once: %+v", f)
			}
			const at = "after 10s of 1m0s"
			if r := outcome.Result; h.Interrupted != at || r.Verdict != want || !slices.ContainsFunc(r.Worth,
				func(w checker.Worth) bool { return !w.Holds && strings.HasPrefix(w.Seen, "interrupted "+at) }) {
				t.Errorf("interrupted %q, and %v by %+v", h.Interrupted, r.Verdict, r.Worth)
			}
		})
	}
}

// An interrupt ends the wait for the records of a log, which then proves no loss.
func TestInterrupt_WhileRecordsLack(t *testing.T) {
	virtually(t, "log", func(t *testing.T) {
		s := cutLeader(t, "cluster.options.defects=[lost-writes]", "workload={name: log, rate: 20/s, duration: 6s}",
			"nemesis=[{at: 5s, for: 900ms, kill: all}]", "require={}")
		ctx, interrupt := context.WithTimeout(t.Context(), 12*time.Second)
		defer interrupt()
		outcome, h := mustRun(ctx, t, s, inMemory(t))
		if found := outcome.Result.Found(); h.Interrupted != "during the last reads" || h.End > 13*time.Second ||
			slices.Contains(found, checker.LostWrite) {
			t.Errorf("it was interrupted %q, ended at %v, and found %v", h.Interrupted, h.End, found)
		}
	})
}

// A runtime may claim to make a partition and not do it. The probes notice that, so the run is not
// valid. Nor is a run with an incident, because its history does not show all faults.
func TestRun_DefectiveRuntime(t *testing.T) {
	for name, c := range map[string]struct {
		runtime fooled
		want    checker.Verdict
		why     string
	}{
		"no defect":               {fooled{}, checker.Valid, ""},
		"cuts that do nothing":    {fooled{noCuts: true}, checker.Vacuous, "partition"},
		"kills that do nothing":   {fooled{noKills: true}, checker.Vacuous, "kill"},
		"a dead man that fires":   {fooled{deadMan: true}, checker.Unknown, "as if the controller were gone"},
		"a heal that never works": {fooled{noHeal: true}, checker.Unknown, "the firewall does not answer"},
	} {
		virtually(t, name, func(t *testing.T) {
			s := cutLeader(t, "nemesis=[{at: 1s, for: 1s, partition: [leader, rest]}, {at: 1s, for: 1s, kill: n5}]")
			o := inMemory(t)
			changeCluster(&o, func(sound *memory.Cluster, spec cluster.Spec) cluster.Cluster {
				c.runtime.Cluster, c.runtime.report = sound, spec.Report
				return c.runtime
			})
			outcome, _ := mustRun(t.Context(), t, s, o)
			wantVerdict(t, outcome.Result, c.want, c.why)
		})
	}
}

// fooled is the cluster of a runtime with a defect.
type fooled struct {
	cluster.Cluster
	noCuts, noHeal, noKills, deadMan bool
	report                           func(cluster.Incident)
}

func (c fooled) SetCuts(ctx context.Context, cut []cluster.Link) error {
	switch {
	case c.deadMan && len(cut) > 0:
		c.report(cluster.Incident{Node: "n1", Kind: cluster.DeadMan, What: "as if the controller were gone"})
	case c.noCuts && len(cut) > 0:
		return nil
	case c.noHeal && len(cut) == 0:
		return errors.New("the firewall does not answer")
	}
	return c.Cluster.SetCuts(ctx, cut)
}

func (c fooled) KillNode(ctx context.Context, node string) error {
	if c.noKills {
		return nil
	}
	return c.Cluster.KillNode(ctx, node)
}

// If the set-up fails, the error names the cause, and there is no verdict.
func TestRun_SetUpErrors(t *testing.T) {
	s := loadScenario(t, "../configs/raft/stale-read-local.yaml")
	for name, c := range map[string]struct {
		spoil func(*Options)
		want  string
	}{
		"no such binary":     {func(o *Options) { o.Binary = "/nonexistent/schism" }, "/nonexistent/schism"},
		"an unknown runtime": {func(o *Options) { o.Runtime = "nomad" }, `unknown runtime "nomad"`},
		"a full directory": {func(o *Options) {
			o.Out = t.TempDir()
			if err := os.WriteFile(filepath.Join(o.Out, "something"), nil, 0o644); err != nil {
				t.Fatal(err)
			}
		}, "is not empty"},
	} {
		o := options(t, "process")
		c.spoil(&o)
		outcome, err := Run(t.Context(), s, o)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q in it", name, err, c.want)
		}
		if outcome != nil {
			t.Errorf("%s: there is a verdict: %v", name, outcome.Result.Verdict)
		}
		if _, err := os.Stat(history.RunDir(o.Out).Result()); err == nil {
			t.Errorf("%s: there is a result on disk", name)
		}
	}
}

// If the node does not know a defect, the set-up fails, and the error has the node's message.
func TestRun_UnknownDefect(t *testing.T) {
	clustertest.Parallel(t)
	s := loadScenario(t, "../configs/raft/lost-write.yaml")
	s.Cluster.Options.(*raftkv.Store).Defects = []string{"no-such-defect"}
	_, err := Run(t.Context(), s, options(t, "process"))
	if err == nil || !strings.Contains(err.Error(), "no-such-defect") {
		t.Errorf("got %v", err)
	}
}

// With the same seed, the nth value to be written always comes with the same key.
func TestRun_Seed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys := func(seed uint64) map[string]string {
			o := inMemory(t)
			o.Seed = seed
			_, h := mustRun(t.Context(), t, cutLeader(t, "nemesis=[]", "workload.duration=1s"), o)
			keys := make(map[string]string)
			for _, op := range h.Operations[:40] {
				if op.F == history.Write { // the input of a cas also depends on what was read
					keys[string(op.Input)] = op.Key
				}
			}
			return keys
		}
		first, second, other := keys(42), keys(42), keys(43)
		if len(first) < 5 || !maps.Equal(first, second) || maps.Equal(first, other) {
			t.Errorf("one seed wrote\n%v and\n%v, and another one\n%v", first, second, other)
		}
	})
}

// An ask and a kill of one-follower pass over a follower that is down, whatever the seed.
func TestRun_PicksALiveFollower(t *testing.T) {
	for _, seed := range []string{"1", "2", "3", "4"} {
		virtually(t, seed, func(t *testing.T) {
			s := cutLeader(t, "seed="+seed,
				"nemesis=[{at: 1s, sequence: [{kill: [n2, n3], meanwhile: ["+
					"{ask: {f: write, key: x, at: one-follower, expect: ok}}, {kill: one-follower, for: 100ms}]}]}]")
			outcome, _ := mustRun(t.Context(), t, s, inMemory(t))
			wantVerdict(t, outcome.Result, checker.Valid, "")
		})
	}
}
