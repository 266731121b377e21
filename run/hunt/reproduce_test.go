package hunt

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/internal/wait"
	"schism/scenario"
)

// seenIn returns a hunt whose search has run a sequence of faults for each run.
func seenIn(t *testing.T, system player, sequences ...string) *hunt {
	h := &hunt{Space: fixed(t), o: options(t, 2), play: system}
	if err := h.load(t.Context(), new(State)); err != nil {
		t.Fatal(err)
	}
	for _, steps := range sequences {
		see(t, h, system, steps)
	}
	return h
}

// see lets the search run a sequence of faults.
func see(t *testing.T, h *hunt, system player, steps string) {
	s, err := h.Parse("workload.retry=none", fmt.Sprintf("nemesis=[{at: 1s, sequence: [%s]}]", steps))
	if err != nil {
		t.Fatal(err)
	}
	r, err := system(t.Context(), s, h.path("seen"), nil)
	if err == nil {
		err = h.addRun(h.path("seen"), r)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// One kill in ten loses a write. The hunt hands back a scenario that always shows that.
func TestComeBack_Race(t *testing.T) {
	kills := 0
	h := seenIn(t, buggy(func(_ *scenario.Scenario, kind, _ string) string {
		if kind == "kill" {
			if kills++; kills%10 == 1 {
				return "lost-write"
			}
		}
		return ""
	}), "{pause: one, meanwhile: [{kill: n1, for: 1s}]}")
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	f := h.state.Findings[0]
	if f.Failed != lastCheck || f.Control != "without faults" || !slices.Equal(f.Needs, []string{"kill"}) {
		t.Errorf("the finding is %+v", f)
	}
	if got := faultsIn(t, h.findings().file(f)); !slices.Equal(got, slices.Repeat([]string{"kill"}, 10)) {
		t.Errorf("its scenario has %v, want ten kills", got)
	}
}

// The hunt does not repeat a long scenario if rounds of its last episode are enough.
func TestComeBack_LastEpisode(t *testing.T) {
	var kills, pauses atomic.Int64
	h := seenIn(t, buggy(func(_ *scenario.Scenario, kind, _ string) string {
		if kind == "pause" {
			pauses.Add(1)
		} else if kills.Add(1)%10 == 1 {
			return "lost-write"
		}
		return ""
	}), "{pause: one, for: 1m}, {kill: n1, for: 1s}")
	f := h.state.Findings[0]
	if err := h.examiner.step(t.Context(), f); err != nil || f.Share != 1 || pauses.Load() != 1 {
		t.Errorf("after %d pauses, it comes back in a share of %v; error: %v", pauses.Load(), f.Share, err)
	}
}

// While the hunt repeats a long run, the search shows the same anomaly in a short one.
func TestComeBack_ShorterRun(t *testing.T) {
	const kill = "{kill: one, for: 1s}"
	system := buggy(on("lost-write", "kill"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, "{pause: one, meanwhile: ["+kill+"]}", kill)
		f, short := h.state.Findings[0], h.state.Seen[2]
		f.Runs, h.state.Seen[1].Took, short.Took = f.Runs[:1], time.Hour, time.Second
		delete(h.state.Seen, 2)
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if slices.Contains(faults(s), "pause") && !wait.For(ctx, time.Hour) {
				return nil, ctx.Err()
			}
			return system(ctx, s, dir, on)
		}
		time.AfterFunc(time.Minute, func() {
			h.update(func() {
				h.state.saw(2, short)
				h.findings().assign(2)
			})
			h.jobs.change(func() {}) // the job of that run is free
		})
		began := time.Now()
		if err := h.examiner.examineAll(t.Context()); err != nil || f.Control == "" || time.Since(began) != time.Minute {
			t.Errorf("after %v, the finding is %+v; error: %v", time.Since(began), f, err)
		}
	})
}

// The simplest run shows the anomaly only by chance, and a longer one always does.
func TestComeBack_AnotherRun(t *testing.T) {
	var chances atomic.Int64
	system := buggy(func(s *scenario.Scenario, _, _ string) string {
		if s.Nemesis[0].Steps[0].Fault.String() == "kill: all" || chances.Add(1) <= 2 {
			return "lost-write"
		}
		return ""
	})
	h := seenIn(t, system, "{kill: n1, for: 1s}", "{kill: all, for: 1s}")
	f := h.state.Findings[0]
	if err := h.examiner.examineAll(t.Context()); err != nil || f.Runs[0] != 2 || f.Share != 1 || f.Control == "" {
		t.Errorf("the finding is %+v; error: %v", f, err)
	}
}

// A rare anomaly shares its runs with a crash that needs other faults. Its finding must remember
// which of them it has tried, or it would take turns between two of them forever.
func TestComeBack_SharedRuns(t *testing.T) {
	h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: n1, for: 1s}", "{kill: all, for: 1s}")
	f := h.state.Findings[0]
	h.state.Findings = append(h.state.Findings, &Finding{Name: "crash", Anomalies: []string{checker.CrashedNode},
		Runs: []int{9, 1, 2}, Needs: []string{"pause"}, Stage: 1, Share: 1})
	for i, want := range []bool{true, false} {
		if again := h.examiner.tryAnother(f); again != want {
			t.Errorf("attempt %d starts from run %d", i+1, f.Runs[0])
		}
		h.findings().reassign()
	}
}

// A race comes back in three of four runs by luck, and then only at one kill in ten. No smaller
// scenario shows it so often, but that does not mean that it needs the pause.
func TestComeBack_Luck(t *testing.T) {
	var runs, kills atomic.Int64
	system := buggy(func(_ *scenario.Scenario, kind, _ string) string {
		lucky := []int64{1, 3, 4, 5} // the first is the run of the search
		if kind == "kill" && (slices.Contains(lucky, runs.Load()) || runs.Load() > 5 && kills.Add(1)%10 == 0) {
			return "lost-write"
		}
		return ""
	})
	h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		runs.Add(1)
		return system(ctx, s, dir, on)
	}, "{pause: one, meanwhile: [{kill: n1, for: 1s}]}")
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	f := h.state.Findings[0]
	got := faultsIn(t, h.findings().file(f))
	if slices.Contains(got, "pause") || f.Failed != lastCheck || f.Control == "" {
		t.Errorf("the finding has the faults %v, and is %+v", got, f)
	}
}

// A broken disk always loses writes. A kill seldom does, but twice in a row whenever the hunt tries
// it in that place. The finding keeps its disk, even when the search meets the simpler cause.
func TestComeBack_LuckTwice(t *testing.T) {
	var lucky atomic.Int64
	h := seenIn(t, buggy(func(_ *scenario.Scenario, kind, _ string) string {
		if kind == "broken-disk" {
			lucky.Store(2)
		} else if lucky.Add(-1) < 0 {
			return ""
		}
		return "lost-write"
	}), "{broken-disk: all, for: 1s}")
	f := h.state.Findings[0]
	if err := h.examiner.step(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	see(t, h, buggy(on("lost-write", "kill")), "{kill: all, for: 1s}")
	if err := h.examiner.examineAll(t.Context()); err != nil || !slices.Contains(f.Needs, "broken-disk") {
		t.Errorf("the finding is %+v; error: %v", f, err)
	}
}

// For a while, a busy machine shows the anomaly without a fault. The finding gets its fault back.
func TestComeBack_BusyMachine(t *testing.T) {
	var calm atomic.Int64 // runs without faults
	system := buggy(on("lost-write", "kill"))
	h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		r, err := system(ctx, s, dir, on)
		if len(s.Nemesis) == 0 && calm.Add(1) <= confirm {
			r = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "lost-write"}}}
		}
		return r, err
	}, "{kill: n1, for: 1s}")
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	if f := h.state.Findings[0]; !slices.Equal(f.Needs, []string{"kill"}) || f.Control != "without faults" {
		t.Errorf("the finding is %+v", f)
	}
}

func TestSimplify(t *testing.T) {
	const kill = "{kill: one, for: 1s}"
	h := seenIn(t, buggy(on("lost-write", "kill")), "{pause: one, for: 1s}, "+kill, kill)
	h.findings().reassign()
	f := h.state.Findings[0]
	if got := faultsIn(t, h.findings().file(f)); len(got) != 1 || !slices.Equal(f.Runs, []int{2, 1}) {
		t.Errorf("the finding has the faults %v and the runs %v, want those of run 2 first", got, f.Runs)
	}
	if has := h.state.Seen[2].Has; !slices.Equal(has, []string{"kill"}) {
		t.Errorf("run 2 has the traits %v, want only its kill", has)
	}
}

// A finding starts from its quickest run, unless the other faults of that may be another cause.
func TestSimplify_Quickest(t *testing.T) {
	for _, c := range []struct {
		quick  string
		resend bool
		want   int
	}{
		{"{load: 0/s, meanwhile: [{pause: one, for: 1s}]}", false, 2},
		{"{kill: one, for: 1s}", false, 1},
		{"{kill: one, for: 1s}", true, 2},
	} {
		h := seenIn(t, buggy(on("duplicate-apply", "pause", "kill")), "{pause: one, for: 1m}", c.quick)
		f, seen := h.state.Findings[0], h.state.Seen
		seen[1].Took, seen[2].Took, seen[2].Fixed, h.state.Findings = time.Minute, time.Second, false, []*Finding{f}
		if c.resend {
			seen[1].Resends, seen[2].Resends = f.Anomalies, f.Anomalies
		}
		for range 2 {
			if h.findings().reassign(); f.Runs[0] != c.want {
				t.Errorf("%+v: the finding has the runs %v", c, f.Runs)
			}
		}
	}
}
