package hunt

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/wait"
	"schism/nemesis"
	"schism/scenario"
)

func TestNext(t *testing.T) {
	begun := func(stage int, took time.Duration, share float64, spent time.Duration) *Finding {
		return &Finding{Runs: []int{1}, Stage: stage, Took: took * time.Second, Share: share, Spent: spent}
	}
	quick, slow := &Finding{Runs: []int{1}}, &Finding{Runs: []int{2}}
	for name, c := range map[string]struct{ first, second *Finding }{
		"a short run":             {quick, slow},
		"one that is nearly done": {begun(counting, 10, 1, time.Second), begun(shrinkingFaults, 5, 1, 0)},
		"not a slow one for long": {quick, begun(shrinkingSettings, 30, 1, time.Minute)},
		"one that comes back":     {begun(counting, 5, 1, 0), begun(counting, 4, 0.3, 0)},
		"quick runs":              {begun(counting, 5, 0.5, 0), begun(counting, 20, 1, 0)},
		"another one after long":  {quick, begun(counting, 1, 1, 5*time.Minute)},
		"one that is half done":   {begun(shrinkingFaults, 70, 1, 8*time.Minute), &Finding{Runs: []int{2, 3, 4}}},
		"one that has not missed": {begun(shrinkingFaults, 3, 0, 0), &Finding{Runs: []int{1}, Missed: 9}},
		"one without a control":   {slow, &Finding{Runs: []int{1}, Stage: counting, Share: 1, Ready: true}},
		"one that it can finish": {&Finding{Runs: []int{1}, Stage: counting, Share: 1, Ready: true},
			begun(shrinkingFaults, 600, 1, 0)},
		"the control of a stuck system": {&Finding{Anomalies: []string{checker.NoRecovery}, Runs: []int{1},
			Stage: controlling, Share: 1, Took: 20 * time.Minute}, slow},
		"one that is open": {slow, &Finding{Examined: true}},
	} {
		s := &State{For: 20 * time.Minute, Findings: []*Finding{c.second, c.first},
			Seen: map[int]*sighting{1: {Took: time.Second}, 2: {Took: time.Minute}}}
		for _, f := range s.Findings {
			f.Anomalies = union(f.Anomalies, []string{checker.StaleRead})
		}
		if s.next() != c.first {
			t.Errorf("the hunt does not take %s", name)
		}
	}
}

// What a known cause may explain waits, unless it is much quicker to examine.
func TestNext_NewCauses(t *testing.T) {
	open := func(anomaly string, run int) *Finding {
		return &Finding{Name: anomaly, Anomalies: []string{anomaly}, Runs: []int{run}}
	}
	known := &Finding{Stage: controlling, Examined: true, Needs: []string{"kill"}, Shows: []string{"stale-read"}}
	s := &State{
		Findings: []*Finding{known, open("G-single", 1), open("lost-write", 2), open("dirty-read", 3),
			open("resurrected", 4)},
		Seen: map[int]*sighting{
			1: {Took: 10 * time.Second}, 2: {Took: 10 * time.Second, Has: known.Needs}, 3: {Took: 20 * time.Second},
			4: {Took: time.Second},
		},
	}
	for _, want := range []string{"resurrected", "dirty-read", "lost-write", "G-single"} {
		f := s.next()
		f.Examined = true
		if f.Name != want {
			t.Errorf("the hunt takes %s, want %s", f.Name, want)
		}
	}
}

// A smaller scenario that hangs is rejected soon, and does not end the hunt.
func TestAttempt_Hangs(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 1)}
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, cluster *setup) (*checker.Result, error) {
			if len(s.Nemesis) == 0 {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return lasting(5*time.Second, buggy(on("lost-write", "kill")))(ctx, s, dir, cluster)
		}
		until(t, h, &State{For: 10 * time.Minute, Seed: 1}, func(s State) bool {
			return len(s.Findings) > 0 && s.Findings[0].Stage > shrinkingFaults
		})
	})
}

// Without one of its faults, a system stalls for another reason. No run with the anomaly has waited
// that long, so the shrinking does not either.
func TestAttempt_Stalls(t *testing.T) {
	const steps = "{partition: [one, rest], meanwhile: [{kill: one, for: 1s}]}, {until: written, within: 1m}"
	system := buggy(on("lost-write", "kill", "partition"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, steps)
		f := h.state.Findings[0]
		f.Share, f.Took, f.Calm = 1, time.Minute, 2*time.Second
		h.play = func(ctx context.Context, s *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
			s.Nemesis.Each(func(step *nemesis.Step) { wait.For(ctx, step.For) })
			return &checker.Result{Verdict: checker.Vacuous, Worth: []checker.Worth{{Code: history.CodeWaited}}}, nil
		}
		began := time.Now()
		if err := h.examiner.step(t.Context(), f); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); took > 25*time.Second || len(f.Rejected) != 1 {
			t.Errorf("after %v, the hunt has rejected %v", took, f.Rejected)
		}
		for _, runs := range f.tallies {
			if runs.cut != runs.runs {
				t.Errorf("%d runs count against a control", runs.runs-runs.cut)
			}
		}
	})
}

// While the hunt repeats a run of ten minutes, the search finds something in seconds. That gets its
// control at once, and so does a third finding before the second one is polished.
func TestExamine_QuickestFirst(t *testing.T) {
	system := buggy(on("split-brain", "pause"), on("lost-write", "kill"), on("dirty-read", "kill", "partition"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, "{pause: one, for: 1s}")
		slow := h.state.Findings[0]
		h.state.Seen[1].Took = 10 * time.Minute
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if slices.Contains(faults(s), "pause") && !wait.For(ctx, 10*time.Minute) {
				return nil, ctx.Err()
			}
			return lasting(3*time.Second, system)(ctx, s, dir, on)
		}
		time.AfterFunc(time.Minute, func() {
			see(t, h, system, "{kill: one, for: 1s}")
			see(t, h, system, "{partition: [one, rest], for: 1s}")
		})
		ctx, stop := context.WithTimeout(t.Context(), 3*time.Minute)
		defer stop()
		if err := h.examiner.examineAll(ctx); err != nil {
			t.Fatal(err)
		}
		ranked := h.state.Ranked()
		if len(ranked) != 3 || ranked[2] != slow {
			t.Fatalf("the findings are %v", described(h.state))
		}
		for _, f := range ranked[:2] {
			if f.Control != "without faults" || f.Examined || !exists(h.findings().controlFile(f)) {
				t.Errorf("%s: %s", f.Name, f.Often())
			}
		}
	})
}

// A finding whose runs are only a little shorter lets those that have begun come to their end.
func TestExamine_NoRunIsWasted(t *testing.T) {
	system := buggy(on("split-brain", "pause"), on("lost-write", "kill"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, "{pause: one, for: 1s}")
		h.state.Seen[1].Took, h.state.Findings[0].Missed = time.Minute, 6
		var ended []string
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if !wait.For(ctx, time.Minute) {
				return nil, ctx.Err()
			}
			ended = append(ended, faults(s)...)
			return system(ctx, s, dir, on)
		}
		time.AfterFunc(50500*time.Millisecond, func() {
			see(t, h, system, "{kill: one, for: 1s}")
			h.locked(func() { h.state.Seen[2].Took = 40 * time.Second })
		})
		ctx, stop := context.WithTimeout(t.Context(), 150*time.Second)
		defer stop()
		if err := h.examiner.examineAll(ctx); err != nil || !slices.Equal(ended, []string{"pause", "kill"}) {
			t.Errorf("the runs with %v came to their end; error: %v", ended, err)
		}
	})
}

// The runs that keep the fault are the first ones of the control, and those that adopt a scenario
// are the first ones of its count.
func TestExamine_Budget(t *testing.T) {
	runs, ready, system := 0, 0, buggy(on("lost-write", "kill"))
	h := seenIn(t, system, "{pause: n1, for: 1s}, {pause: n2, for: 1s}, {kill: one, for: 1s}")
	f := h.state.Findings[0]
	h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		if runs++; !f.Ready {
			ready++
		}
		return system(ctx, s, dir, on)
	}
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	if ready > 10 || runs > 28 || f.Failed != lastCheck || f.Control == "" {
		t.Errorf("it is ready after %d runs, and examined after %d: %s", ready, runs, f.Often())
	}
}

// A slow system has many jobs, and one finding cannot use them. So two take no longer than one.
func TestExamine_SideBySide(t *testing.T) {
	system := buggy(on("lost-write", "kill"), on("split-brain", "pause"))
	took := func(faults ...string) (d time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			h, began := seenIn(t, system, faults...), time.Now()
			h.jobs.size, h.play = 20, lasting(time.Minute, system)
			h.o.Show = func(s State) {
				if d == 0 && !slices.ContainsFunc(s.Findings, func(f *Finding) bool { return f.Control == "" }) {
					d = time.Since(began)
				}
			}
			if err := h.examiner.examineAll(t.Context()); err != nil || len(h.state.Findings) != len(faults) {
				t.Errorf("the findings are %v; error: %v", described(h.state), err)
			}
		})
		return d
	}
	const kill, pause = "{kill: one, for: 1s}", "{pause: one, for: 1s}"
	if one, two := took(kill), took(kill, pause); one == 0 || two == 0 || two > one+time.Minute {
		t.Errorf("one finding is ready after %v, and two are after %v", one, two)
	}
}

// A repetition of a lost write meets a stuck system. Only the first such run is worth its proof.
func TestComeBack_Stalls(t *testing.T) {
	for _, known := range []bool{false, true} {
		h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: one, for: 1s}")
		if h.state.Seen[1].Calm = 2 * time.Second; known {
			stuck := &Finding{Anomalies: []string{checker.NoRecovery}, Runs: []int{9}, Examined: true}
			h.state.Findings = append(h.state.Findings, stuck)
		}
		var giveUp atomic.Int64
		h.play = func(_ context.Context, _ *scenario.Scenario, _ string, on *setup) (*checker.Result, error) {
			giveUp.Store(int64(on.ends.giveUp))
			return &checker.Result{Verdict: checker.Valid}, nil
		}
		if err := h.examiner.step(t.Context(), h.state.Findings[0]); err != nil {
			t.Fatal(err)
		}
		if got := time.Duration(giveUp.Load()); (got == 9*time.Second) != known {
			t.Errorf("repetitions give up after %v; the hunt has a stuck system: %t", got, known)
		}
	}
}

// It is not worth its proof either while a run of the search has long waited for its own system.
func TestComeBack_SearchStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, buggy(on("lost-write", "kill")), "{kill: one, for: 1s}")
		h.state.Seen[1].Calm = 2 * time.Second
		s, err := h.Parse()
		if err != nil {
			t.Fatal(err)
		}
		want := func(when string, limit time.Duration) {
			h.locked(func() {
				if got := h.state.patienceOfWaits(h.state.Findings[0]); got != limit {
					t.Errorf("%s, the limit of a repetition's waits is %v, want %v", when, got, limit)
				}
			})
		}
		h.countStall(s)() // a short wait
		over := h.countStall(s)
		time.Sleep(time.Second)
		want("during a usual wait", 0)
		time.Sleep(time.Minute)
		want("during a long wait", 9*time.Second)
		over()
		want("after the wait", 0)
	})
}

// The jobs become fewer while four findings are examined. Those must not share what is left.
func TestExamine_FewerJobs(t *testing.T) {
	system := buggy(on("lost-write", "kill"), on("split-brain", "pause"), on("dirty-read", "partition"),
		on("stale-read", "shutdown"))
	synctest.Test(t, func(t *testing.T) {
		h := seenIn(t, system, "{kill: one, for: 1s}", "{pause: one, for: 1s}", "{partition: [one, rest], for: 1s}",
			"{shutdown: one, for: 1s}")
		h.jobs.size, h.play = 12, lasting(time.Minute, system)
		time.AfterFunc(time.Second, func() { h.jobs.change(func() { h.jobs.size = 2 }) })
		var crowded []string
		time.AfterFunc(90*time.Second, func() {
			h.locked(func() {
				for _, f := range h.state.Findings {
					if f.doing != "" {
						crowded = append(crowded, f.Name)
					}
				}
			})
		})
		if err := h.examiner.examineAll(t.Context()); err != nil || len(crowded) != 1 {
			t.Errorf("with one job for repetitions, the hunt examines %v; error: %v", crowded, err)
		}
	})
}
