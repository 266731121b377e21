package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/disk"
	"schism/history"
	"schism/internal/logline"
	"schism/internal/testenv"
	"schism/run/internal/memory"
)

var segfault = cluster.Exit{Status: "signal: segmentation fault", Signal: 11}

// A crash at the first start is a finding. A node that refuses its settings leaves no verdict.
func TestRun_CrashAtStart(t *testing.T) {
	for _, c := range []struct {
		exit    cluster.Exit
		crashed bool
	}{
		{segfault, true},
		{cluster.Exit{Status: "signal: aborted", Signal: 6, Words: "raft.c:12: assertion term > 0 failed"}, true},
		{cluster.Exit{Status: "exit status 2", Words: "panic: runtime error: index out of range [3]"}, true},
		{cluster.Exit{Status: "exit status 1", Words: "SUMMARY: AddressSanitizer: SEGV log.c:4 in put"}, true},
		{cluster.Exit{Status: "exit status 2", Words: "panic: removed all voters"}, true},
		{cluster.Exit{Status: "exit status 101", Words: "thread 'main' panicked at src/log.rs:7:5: no entry"}, true},
		{cluster.Exit{Status: "exit status 2", Words: "flag provided but not defined: -id"}, false},
		{cluster.Exit{Status: "exit status 2", Words: "panic: address n1: missing port in address"}, false},
		{cluster.Exit{Status: "signal: aborted", Signal: 6, Words: "what(): unrecognised option '--id'"}, false},
		{cluster.Exit{Status: "exit status 1", Words: "no cluster to join"}, false},
	} {
		virtually(t, c.exit.Status+" "+c.exit.Words, func(t *testing.T) {
			o := inMemory(t)
			o.Start = func(_ context.Context, _ cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				spec.Report(c.exit.Incident("n2"))
				return nil, errors.New("n2 exited during startup")
			}
			outcome, err := Run(t.Context(), cutLeader(t), o)
			if (err == nil) != c.crashed {
				t.Fatalf("the error is %v", err)
			}
			if c.crashed {
				wantCrash(t, outcome, "while the cluster started, n2 exited unexpectedly, "+c.exit.Status)
			}
		})
	}
}

// The cluster starts, but never becomes ready.
func TestRun_CrashBeforeReady(t *testing.T) {
	virtually(t, "", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			m.Exit("n2", cluster.Exit{Status: "exit status 139", Signal: 11})
			return m
		})
		outcome, _ := mustRun(t.Context(), t, cutLeader(t), o)
		wantCrash(t, outcome, "while the cluster started, n2 exited unexpectedly, exit status 139 (segmentation fault)")
	})
}

// A node that joins may exit, but not crash. The history has both.
func TestRun_ExitWhileJoining(t *testing.T) {
	for _, exit := range []cluster.Exit{segfault, {Status: "exit status 1", Words: "no cluster to join"}} {
		virtually(t, exit.Status, func(t *testing.T) {
			o, began := inMemory(t), time.Now()
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				return restarting{m, func(c *memory.Cluster, node string) {
					if time.Since(began) < 2*time.Second {
						c.Exit(node, exit)
					}
				}}
			})
			outcome, h := mustRun(t.Context(), t, changing(t, "{add: n4}"), o)
			if len(h.Exits) == 0 {
				t.Error("the history has no exit")
			}
			if exit == segfault {
				wantCrash(t, outcome, "while it was being added or removed")
				return
			}
			wantVerdict(t, outcome.Result, checker.Valid, "")
			wantFirstNote(t, outcome.Result, "Exits that a fault explains: ")
		})
	}
}

// filling is a cluster whose node exits when its disk is full, and perhaps at its next start.
type filling struct {
	*memory.Cluster
	exit        cluster.Exit
	full, again bool
}

func (c *filling) SetDiskFault(_ context.Context, node string, f cluster.DiskFault) error {
	c.full = f.Full
	if c.full {
		c.Exit(node, c.exit)
	}
	return nil
}

func (c *filling) TestDisk(context.Context, string) (cluster.DiskTest, error) {
	return map[bool]cluster.DiskTest{true: {Error: "no space left on device"}}[c.full], nil
}

func (c *filling) StartNode(ctx context.Context, node string) error {
	if !c.again {
		return c.Cluster.StartNode(ctx, node)
	}
	c.again = false
	c.Exit(node, cluster.Exit{Status: "exit status 2", Words: "panic: torn record", AtStart: true})
	return errors.New("it exited during startup")
}

// A full disk explains a panic only until it has room again.
func TestRun_CrashAfterFullDisk(t *testing.T) {
	testenv.Need(t, "fuse", disk.Available()) // without it, a run refuses the fault
	for _, again := range []bool{false, true} {
		virtually(t, fmt.Sprint(again), func(t *testing.T) {
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				exit := cluster.Exit{Status: "exit status 2", Words: "panic: no space left on device"}
				return &filling{Cluster: m, exit: exit, again: again}
			})
			outcome, _ := mustRun(t.Context(), t, cutLeader(t, "nemesis=[{at: 1s, for: 1s, full-disk: n3}]"), o)
			wantFirstNote(t, outcome.Result, "Exits that a fault explains: n3 exited while its disk failed")
			if again {
				wantCrash(t, outcome, "after full-disk n3, n3 exited unexpectedly, exit status 2: panic: torn record")
			} else {
				wantVerdict(t, outcome.Result, checker.Valid, "")
			}
		})
	}
}

// A full disk does not explain a segmentation fault, even if the node has logged the disk's error.
func TestRun_SegfaultAtFullDisk(t *testing.T) {
	testenv.Need(t, "fuse", disk.Available())
	virtually(t, "", func(t *testing.T) {
		o, exit := inMemory(t), segfault
		exit.Words = "write wal: no space left on device"
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
			return &filling{Cluster: m, exit: exit}
		})
		outcome, _ := mustRun(t.Context(), t, cutLeader(t, "nemesis=[{at: 1s, for: 1s, full-disk: n3}]"), o)
		wantCrash(t, outcome, "n3 exited unexpectedly, signal: segmentation fault")
	})
}

func wantCrash(t *testing.T, outcome *Outcome, says string) {
	t.Helper()
	r := outcome.Result
	if r.Verdict != checker.Invalid || len(r.Anomalies) != 1 || r.Anomalies[0].Name != checker.CrashedNode ||
		!strings.Contains(r.Anomalies[0].Message, says) || outcome.Unwritten != nil {
		t.Errorf("%v with %+v, want a crash %q; %v", r.Verdict, r.Anomalies, says, outcome.Unwritten)
	}
	again(t, outcome)
}

// stopping is a cluster whose nodes end their shutdowns in this way; nil: they must be killed.
type stopping struct {
	*memory.Cluster
	exit *cluster.Exit
}

func (c stopping) StopNode(ctx context.Context, node string, _ time.Duration) (*cluster.Exit, error) {
	return c.exit, c.KillNode(ctx, node)
}

// A node that shuts down may exit in any way, or not at all, but it must not crash.
func TestRun_Shutdown(t *testing.T) {
	for proof, exit := range map[string]*cluster.Exit{
		"(exit status 1)":              {Status: "exit status 1", Words: "context canceled"},
		"(signal: terminated)":         {Status: "signal: terminated", Signal: 15},
		"after 10s, and was killed":    nil,
		"(signal: segmentation fault)": &segfault,
	} {
		virtually(t, proof, func(t *testing.T) {
			o := inMemory(t)
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return stopping{m, exit} })
			outcome, h := mustRun(t.Context(), t, cutLeader(t, "nemesis=[{at: 1s, for: 500ms, shutdown: n2}]"), o)
			if got := h.Faults[0].Proof[0]; !strings.Contains(got, proof) {
				t.Errorf("the proof is %q", got)
			}
			if exit == &segfault {
				wantCrash(t, outcome, "n2 exited unexpectedly during its shutdown")
			} else {
				wantVerdict(t, outcome.Result, checker.Valid, "")
			}
		})
	}
}

// touchy is a cluster in which n1 crashes when another node is paused.
type touchy struct{ *memory.Cluster }

func (c touchy) PauseNode(ctx context.Context, node string) error {
	c.Exit("n1", segfault)
	return c.Cluster.PauseNode(ctx, node)
}

// The history has no fault for the pauses of the check, so the message must name them.
func TestRun_CrashInRecoveryCheck(t *testing.T) {
	virtually(t, "", func(t *testing.T) {
		o := inMemory(t)
		changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster { return touchy{m} })
		s := cutLeader(t, "cluster.nodes=3", "cluster.system=plain-memory", "checks=[linearizable, recovery]",
			"timeouts.failover=300ms", "nemesis=[{at: 1s, for: 1s, kill: n3}]")
		outcome, _ := mustRun(t.Context(), t, s, o)
		wantCrash(t, outcome, "n1 exited unexpectedly while the check recovery paused n")
	})
}

// A hunt's run does not wait minutes for a system whose node exits at each start.
func TestRun_HurriesAfterExit(t *testing.T) {
	for hurry, short := range map[time.Duration]bool{0: false, 3 * time.Second: true} {
		virtually(t, hurry.String(), func(t *testing.T) {
			o, began := inMemory(t), time.Now()
			o.Hunt.Hurry = hurry
			changeCluster(&o, func(m *memory.Cluster, _ cluster.Spec) cluster.Cluster {
				return restarting{m, func(c *memory.Cluster, node string) {
					c.Exit(node, segfault)
					c.Break(memory.StopsServing)
				}}
			})
			outcome, _ := mustRun(t.Context(), t, cutLeader(t, "nemesis=[{at: 1s, for: 1s, kill: n3}]"), o)
			wantCrash(t, outcome, "n3 exited unexpectedly")
			if took := time.Since(began); took < 30*time.Second != short {
				t.Errorf("the run took %v", took)
			}
		})
	}
}

// A cluster that several runs share logs elsewhere. A run reads those logs while it goes on.
func TestRun_LogsOfSharedCluster(t *testing.T) {
	const line = "loaded snapshot 7"
	exit := cluster.Exit{Status: "exit status 9", Words: line}
	for want, happens := range map[string]func(*memory.Cluster){
		line + logline.Unshared: func(m *memory.Cluster) { m.Exit("n2", exit) },
		history.LastLine + line: func(m *memory.Cluster) { m.Refuse("n2") },
	} {
		virtually(t, want, func(t *testing.T) {
			o := inMemory(t)
			o.Start = func(ctx context.Context, on cluster.Runtime, spec cluster.Spec) (cluster.Cluster, error) {
				spec.Dir = t.TempDir()
				c, err := memory.Start(ctx, on, spec)
				time.AfterFunc(2*time.Second, func() {
					for node, last := range map[string]string{"n1": "", "n2": line} {
						text := strings.Repeat("applied entry 1\n", 100) + last
						if err := os.WriteFile(spec.LogFile(node), []byte(text), 0o644); err != nil {
							t.Error(err)
						}
					}
					happens(c.(*memory.Cluster))
				})
				return c, err
			}
			outcome, _ := mustRun(t.Context(), t, cutLeader(t, "cluster.nodes=3", "checks=[linearizable, recovery]",
				"workload.duration=4s", "nemesis=[{at: 1s, restart: n2}]"), o)
			if got := fmt.Sprint(outcome.Result.Anomalies); !strings.Contains(got, want) {
				t.Errorf("the anomalies are %s", got)
			}
		})
	}
}
