package hunt

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/logline"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// stuckAfter returns a hunt that has seen a system stuck after a pause and a kill. After the fault
// forever it never comes back, and after the fault long only late. whole counts the long waits.
func stuckAfter(t *testing.T, forever, long string) (h *hunt, whole *int) {
	system, whole := buggy(on(checker.NoRecovery, forever)), new(int)
	h = seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		r, err := system(ctx, s, dir, nil)
		time.Sleep(time.Second)
		switch stuck := len(r.Anomalies) > 0; {
		case on != nil && on.ends.giveUp > 0 && (stuck || causes.Subset([]string{long}, faults(s))):
			return &checker.Result{IncidentKinds: []string{history.NoService}}, err
		case stuck:
			*whole++
		}
		return r, err
	}, "{pause: one, meanwhile: [{kill: n1, for: 1s}]}, {until: written, within: 1m}")
	*whole = 0
	return h, whole
}

// Only the count waits for the proof, and no file has a count before that.
func TestStuck_ShrinksQuickly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, whole := stuckAfter(t, "kill", "")
		f := h.state.Findings[0]
		h.o.Show = func(State) {
			if f.Failed > *whole {
				t.Errorf("%d runs have proved it, but: %s", *whole, f.Often())
			}
		}
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		now, err := h.findings().read(f)
		if err != nil {
			t.Fatal(err)
		}
		if *whole != stuckCheck || f.Failed != stuckCheck || f.Control != "without faults" ||
			len(faults(now.Scenario)) != 1 || !strings.Contains(string(now.Text), "within: 7s") {
			t.Errorf("after %d whole runs: %s\n%s", *whole, f.Often(), now.Text)
		}
	})
}

// A system that is only slow after another fault misleads the shrinking, but not the user.
func TestStuck_OnlySlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _ := stuckAfter(t, "pause", "kill")
		f := h.state.Findings[0]
		const onlyKill = "name: a\nnemesis: [{at: 1s, sequence: [{kill: n1, for: 1s}]}]"
		if err := replace(h.findings().file(f), []byte(onlyKill)); err != nil {
			t.Fatal(err)
		}
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := faultsIn(t, h.findings().file(f)); !f.Unshrunk || f.Failed != stuckCheck || got[0] != "pause" {
			t.Errorf("the scenario has %v: %s", got, f.Often())
		}
	})
}

// Short repetitions of another anomaly do not wait for the proof that a system is stuck, and do not
// count such a run. But the hunt names the first one.
func TestStuck_OtherFinding(t *testing.T) {
	h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: n1, for: 1s}")
	h.state.Seen[1].Took = 10 * time.Second
	h.play = func(_ context.Context, _ *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		if on.ends.giveUp < 20*time.Second || on.ends.giveUp > 30*time.Second {
			t.Errorf("a repetition gives up after %v", on.ends.giveUp)
		}
		return &checker.Result{Verdict: checker.Unknown, IncidentKinds: []string{history.NoService}}, os.MkdirAll(dir, 0o755)
	}
	if err := h.examiner.examineAll(t.Context()); err != nil || h.state.Findings[0].Share > 0 {
		t.Errorf("%s %v", h.state.Findings[0].Often(), err)
	}
	if kept := h.state.Undecided; len(kept) != 1 || !exists(h.runDir(kept[0])) {
		t.Errorf("the undecided runs are %v, want one with its directory", kept)
	}
}

// Long repetitions would give up just before the proof, so they wait for it, once.
func TestStuck_OtherFindingWithLongRuns(t *testing.T) {
	h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: n1, for: 1s}")
	h.state.Seen[1].Took = time.Minute
	s, err := h.Parse()
	if err != nil {
		t.Fatal(err)
	}
	first := h.state.waitForStuck(h.state.Findings[0], s)
	see(t, h, buggy(on(checker.NoRecovery, "pause")), "{pause: n1, for: 1s}")
	if later := h.state.waitForStuck(h.state.Findings[0], s); first != 0 || later == 0 {
		t.Errorf("they give up after %v, and then after %v; want only the latter", first, later)
	}
	h.state.Seen[1].Took, h.state.Learned.Leader.AfterCut = time.Second, 15*time.Second
	if wait := h.state.waitForStuck(h.state.Findings[0], s); wait < 30*time.Second || wait > time.Minute {
		t.Errorf("on a system that recovers within 30 s, short ones give up after %v", wait)
	}
}

// Stuck systems whose logs repeat different errors are separate findings, even before shrinking.
func TestStuck_RepeatedErrors(t *testing.T) {
	system, logged := buggy(on(checker.NoRecovery, "kill")), ""
	logging := func(ctx context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
		r, err := system(ctx, s, dir, nil)
		log := logline.File(dir, "n1")
		return r, errors.Join(err, os.MkdirAll(filepath.Dir(log), 0o755),
			os.WriteFile(log, []byte(strings.Repeat(logged+"\nINFO tick\nINFO tick\n", 3)), 0o644))
	}
	h := seenIn(t, logging)
	for _, logged = range []string{"ERROR id 17 is unknown", "ERROR the marker is empty",
		`level=WARN msg="no term" err="the marker is empty"`, "ERROR id 4 is unknown",
		`{"level":"error","msg":"no entries","error":"the marker is empty"}`, ""} {
		see(t, h, logging, "{kill: n1, for: 1s}")
	}
	var runs []int
	for _, f := range h.state.Findings {
		runs = append(runs, len(f.Runs))
	}
	if !slices.Equal(runs, []int{2, 1, 2, 1}) {
		t.Fatalf("the findings have %v runs, want 2, 1, 2, and 1 without an error", runs)
	}
	if status := h.state.Status(h.state.Findings[0]); !strings.Contains(status, "repeat \"ERROR id * is unknown\".") {
		t.Errorf("the status lacks the error: %s", status)
	}
	if status := h.state.Status(h.state.Findings[3]); strings.Contains(status, "logs") {
		t.Errorf("the status of a silent system names an error: %s", status)
	}
}

// Nodes that wait for their coordinator may log nothing. Then its error names the cause.
func TestRepeatedErrors_OtherNodes(t *testing.T) {
	dir := t.TempDir()
	for node, line := range map[string]string{"n1": "INFO tick", "n2": `ERROR err="torn"`, "n3": `ERROR err="unknown"`} {
		log := logline.File(dir, node)
		if err := errors.Join(os.MkdirAll(filepath.Dir(log), 0o755),
			os.WriteFile(log, []byte(strings.Repeat(line+"\n", 3)), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	for stuck, want := range map[string][]string{"n1": {"torn", "unknown"}, "n2": {"torn"}} {
		past := &history.History{NotRecovered: []history.Exit{{Node: stuck}}}
		if got := repeatedErrors(dir, past, nil); !slices.Equal(got, want) {
			t.Errorf("%s is stuck: got %q, want %q", stuck, got, want)
		}
	}
}

// The search avoids what all runs of a finding have in common, long before that is shrunk.
func TestStuck_AvoidedBeforeShrinking(t *testing.T) {
	system := buggy(on(checker.NoRecovery, "kill"))
	h, random := seenIn(t, system, "{pause: one, meanwhile: [{kill: n1, for: 1s}]}"), rand.New(rand.NewPCG(1, 2))
	avoided := func() (kinds []string) {
		for range 20 {
			kinds = union(kinds, h.avoided(1, random))
		}
		return kinds
	}
	if kinds := avoided(); len(kinds) > 0 {
		t.Errorf("after one run, the search avoids %v", kinds)
	}
	see(t, h, system, "{kill: n2, for: 1s}")
	if kinds := avoided(); !slices.Contains(kinds, "kill") || !slices.Contains(kinds, "disk-error") ||
		slices.Contains(kinds, "pause") {
		t.Errorf("after two runs, the search avoids %v", kinds)
	}
}

// An outage that has never ended is no finding beside the stuck system.
func TestStuck_Outage(t *testing.T) {
	stuck := buggy(on(checker.NoRecovery, "kill"))
	h := seenIn(t, stuck)
	both := buggy(on(checker.Unavailable, "kill"), on(checker.NoRecovery, "kill"))
	for _, system := range []player{both, stuck, both} {
		see(t, h, system, "{kill: n1, for: 1s}")
	}
	if all := h.state.Findings; len(all) != 1 || !all[0].stuck() || len(all[0].Runs) != 3 {
		t.Errorf("the findings are %v", described(h.state))
	}
}

// While runs wait minutes for the proof that a system is stuck, another finding gets ready.
func TestStuck_ProofKeepsNoFindingWaiting(t *testing.T) {
	system := buggy(on(checker.NoRecovery, "kill"), on("lost-write", "pause"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, "{kill: n1, for: 1s}")
		stuck, proofs := h.state.Findings[0], 0
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if on.ends.apart == "count" && slices.Contains(faults(s), "kill") {
				h.locked(func() { proofs++ })
				defer h.jobs.rest(repeating)()
				time.Sleep(stuckProof)
			}
			return lasting(time.Second, system)(ctx, s, dir, on)
		}
		time.AfterFunc(time.Minute, func() { see(t, h, system, "{pause: one, for: 1s}") })
		h.o.Show = func(s State) {
			if stuck.Stage > counting && (len(s.Findings) < 2 || s.Findings[1].Control == "") {
				t.Errorf("after the proof, the findings are %v", described(&s))
			}
		}
		if err := h.examiner.examineAll(t.Context()); err != nil || stuck.Control == "" || proofs != stuckCheck {
			t.Errorf("after %d proofs: %s %v", proofs, stuck.Often(), err)
		}
	})
}

// Shrinking waits only briefly for replicas. Such a run may blame a replica that is only slow, so
// it becomes neither a count nor a finding.
func TestLags_ShrinksQuickly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		system, whole := buggy(on(checker.LostWrite, "kill")), 0
		hasty := buggy(on(checker.LostWrite, "kill"), on(checker.DirtyRead, "kill"))
		h := seenIn(t, system, "{pause: one, meanwhile: [{kill: n1, for: 1s}]}")
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if time.Sleep(time.Second); on.ends.lag > 0 {
				return hasty(ctx, s, dir, nil)
			}
			if slices.Contains(faults(s), "kill") && on.ends.giveUp == 0 {
				h.locked(func() { whole++ })
			}
			return system(ctx, s, dir, nil)
		}
		f := h.state.Findings[0]
		f.Lags = true
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		left := faultsIn(t, h.findings().file(f))
		if whole != stuckCheck || f.Failed != whole || f.Control == "" || len(left) != 1 || len(h.state.Seen) != 1 {
			t.Errorf("after %d whole runs and %d of the search, it has %v: %s", whole, len(h.state.Seen), left, f.Often())
		}
	})
}

// With large values, only the count waits until an outage is proved. The file keeps its long waits.
func TestLags_LongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		system, whole := buggy(on(checker.Unavailable, "kill")), 0
		h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			s.Workload.LargestValue = 1000
			return system(ctx, s, dir, nil)
		}, "{pause: one, meanwhile: [{kill: n1, for: 1s}]}, {until: written, within: 3m}")
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, _ *setup) (*checker.Result, error) {
			time.Sleep(time.Second)
			r, err := system(ctx, s, dir, nil)
			if text, _ := s.Encode(); r.Verdict == checker.Invalid && !strings.Contains(string(text), "within: 3m") {
				return &checker.Result{Verdict: checker.Unknown,
					Worth: []checker.Worth{{What: "the run reached its end"}, {Code: history.CodeWaited}},
					Notes: []checker.Note{{Kind: checker.NoteOutage, Text: "Outage."}}}, err
			} else if r.Verdict == checker.Invalid {
				h.locked(func() { whole++ })
			}
			return r, err
		}
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		f := h.state.Findings[0]
		left := faultsIn(t, h.findings().file(f))
		if whole != stuckCheck || f.Failed != whole || f.Control == "" || len(left) != 1 {
			t.Errorf("after %d whole runs, it has %v: %s", whole, left, f.Often())
		}
	})
}

// The wait counts from the last write, also if reads went on meanwhile.
func TestLags_WaitedForReplicas(t *testing.T) {
	for written, want := range map[time.Duration]bool{5 * time.Second: true, 55 * time.Second: false} {
		past := &history.History{Operations: []history.Operation{
			writeAt(0), writeAt(written), {F: history.Read, CallTime: 59 * time.Second},
			{F: history.Read, CallTime: time.Minute, Rare: &history.Rare{Name: history.Final}},
		}}
		if got := waitedForReplicas(past); got != want {
			t.Errorf("with the last write at %v and final reads at 1m: %v, want %v", written, got, want)
		}
	}
}
