package hunt

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster"
	"schism/cluster/process"
	"schism/internal/wait"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// The less of the machine a run needs, the more of them search at a time. If even one is too much,
// the runs get a lighter load.
func TestHunt_FillsTheMachine(t *testing.T) {
	in := few(t, store, "kill")
	for needs, want := range map[float64]int{1: 1, 0.43: 2, 0.21: 4, 0.01: 12} {
		synctest.Test(t, func(t *testing.T) {
			h, running, last := &hunt{Space: in, o: options(t, 2)}, 0, 0
			h.o.UseIdle = true
			h.room = func() (idle float64) {
				h.locked(func() { idle, last = max(0, 1-needs*float64(running)), running })
				return idle
			}
			h.play = func(context.Context, *scenario.Scenario, string, *setup) (*checker.Result, error) {
				h.locked(func() { running++ })
				defer h.locked(func() { running-- })
				time.Sleep(29500 * time.Millisecond)
				return &checker.Result{Verdict: checker.Valid}, nil
			}
			state := &State{For: 55 * time.Second, Seed: 1}
			if err := h.run(t.Context(), state); err != nil || last != want || (state.Learned.Ease > 0) != (needs == 1) {
				t.Errorf("runs that need %v of the machine: %d at a time, want %d; the ease is %d; error: %v", needs, last,
					want, state.Learned.Ease, err)
			}
		})
	}
}

// Runs need little in their first seconds, and then a quarter of the machine. They take longer if
// they do not get that. The hunt overloads the machine once, and then stays near its limit.
func TestHunt_LearnsFromAnOverload(t *testing.T) {
	in := few(t, store, "kill")
	synctest.Test(t, func(t *testing.T) {
		h, need, overloaded := &hunt{Space: in, o: options(t, 4)}, 0.0, 0
		h.o.UseIdle = true
		h.room = func() (idle float64) {
			h.locked(func() {
				if idle = max(0, 1-need); need > 1.5 {
					overloaded++
				}
			})
			return idle
		}
		h.play = func(ctx context.Context, _ *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
			wait.For(ctx, 8*time.Second)
			h.locked(func() { need += 0.25 })
			for work := 20.0; work > 0 && wait.For(ctx, time.Second); {
				h.locked(func() { work -= 1 / max(1, need) })
			}
			h.locked(func() { need -= 0.25 })
			return &checker.Result{Verdict: checker.Valid}, nil
		}
		state := &State{For: 10 * time.Minute, Seed: 1}
		if err := h.run(t.Context(), state); err != nil || overloaded > 150 || state.Verdicts["valid"] < 70 {
			t.Errorf("the overload lasted %d s, with %s; error: %v", overloaded, state.Counts(), err)
		}
	})
}

// Runs that wait for the time of a failover leave the machine idle, but must not all start at once.
func TestHunt_WaitsWithFewJobs(t *testing.T) {
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Only: []string{"succession"}, Text: []byte(`
name: store
cluster: {runtime: process, system: plain-memory, nodes: 3}
workload: {name: register}
`)})
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 4), room: func() float64 { return 1 }}
		h.o.UseIdle = true
		h.play = func(ctx context.Context, _ *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		const span = time.Minute + time.Second/2 // the jobs are counted each second, and all become free at the end
		if err := h.run(t.Context(), &State{For: span, Seed: 1}); err != nil || h.jobs.size > 6 {
			t.Errorf("the hunt has %d jobs; error: %v", h.jobs.size, err)
		}
	})
}

// A cluster may wait for seconds before it needs the processors, so only a few start at a time.
func TestHunt_StartsFewClustersAtOnce(t *testing.T) {
	in := few(t, "name: store\ncluster: {runtime: process, system: memory, nodes: 3}", "kill")
	synctest.Test(t, func(t *testing.T) {
		h, starts := &hunt{Space: in, o: options(t, 4), room: func() float64 { return 1 }}, 0
		h.play, h.o.UseIdle, h.o.Run.Binary = h.playWhole, true, "unused"
		h.o.Run.Start = func(ctx context.Context, _ cluster.Runtime, _ cluster.Spec) (cluster.Cluster, error) {
			h.locked(func() { starts++ })
			<-ctx.Done()
			return nil, ctx.Err()
		}
		if err := h.run(t.Context(), &State{For: 20 * time.Second, Seed: 1}); err != nil || starts != 4 {
			t.Errorf("%d clusters start at once; error: %v", starts, err)
		}
	})
}

// The first run measures the system alone, unless its cluster starts quickly or mostly waits.
func TestHunt_MeasuresAlone(t *testing.T) {
	in, err := draw.Survey(draw.Base{Runtime: process.Runtime{}, Text: []byte("name: store")})
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		start       time.Duration
		idle        float64       // during the start
		least, most time.Duration // until the second run begins
	}{
		"heavy": {10 * time.Second, 0, 15 * time.Second, 16 * time.Second},
		"quick": {time.Second, 0, 0, 2 * time.Second},
		"slow":  {4 * time.Second, 0.9, 9 * time.Second, 10 * time.Second},
		"waits": {30 * time.Second, 0.9, 0, 12 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			h, began, seconds := &hunt{Space: in, o: options(t, 4)}, time.Now(), []time.Duration{}
			h.o.UseIdle, h.room = true, func() float64 { return c.idle }
			h.play = func(ctx context.Context, s *scenario.Scenario, _ string, _ *setup) (*checker.Result, error) {
				h.locked(func() {
					if seconds = append(seconds, time.Since(began)); len(seconds) == 1 {
						if first := draw.LastRecipe(s.Nemesis); first != draw.FullSpeed {
							t.Errorf("%s: the first recipe is %s", name, first)
						}
					}
				})
				wait.For(ctx, c.start)
				h.started(c.start, true)
				wait.For(ctx, 5*time.Second)
				return &checker.Result{Verdict: checker.Valid}, nil
			}
			err := h.run(t.Context(), &State{For: 20 * time.Second, Seed: 1})
			if err != nil || len(seconds) < 3 || seconds[1] < c.least || seconds[2] > c.most {
				t.Errorf("%s: runs begin after %v; error: %v", name, seconds, err)
			}
		})
	}
}

// The search fills an idle machine, although a finding is examined with a single run at a time.
func TestJobs_GrowWhileExamining(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := newJobs(4)
		j.examining = true
		j.take(repeating)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go j.fill(ctx, 2, 24, func() float64 { return 0.3 }, nil)
		searches := 0
		for range 60 {
			for time.Sleep(1100 * time.Millisecond); j.take(searching); {
				searches++
			}
		}
		if searches < 12 || !j.take(repeating) {
			t.Errorf("%d runs search, and %d of %d jobs repeat", searches, j.taken[repeating], j.size)
		}
	})
}

// Repetitions get half of the jobs, but only as the search gives them back.
func TestJobs(t *testing.T) {
	j := newJobs(5)
	all := func(u use) (n int) {
		for j.take(u) {
			n++
		}
		return n
	}
	if n := all(searching); n != 5 || j.crowded() {
		t.Fatalf("the search gets %d jobs; crowded: %t", n, j.crowded())
	}
	if j.examining = true; all(repeating) > 0 || !j.crowded() {
		t.Fatal("the search is not asked to make room")
	}
	for range 5 {
		j.giveBack(searching)
	}
	if search, repeat := all(searching), all(repeating); search != 3 || repeat != 2 {
		t.Errorf("%d jobs search and %d repeat, want 3 and 2", search, repeat)
	}
}

// A run that waits long lends its job, but only so many do.
func TestJobs_Rest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		j := newJobs(1)
		j.spare = 1
		j.take(searching)
		j.rest(searching)()
		if time.Sleep(time.Minute); j.take(searching) {
			t.Fatal("a run that did not wait has lent its job")
		}
		j.change(func() { j.busy = true })
		done := j.rest(searching)
		if time.Sleep(time.Minute); j.take(searching) {
			t.Fatal("a run has lent its job on a busy machine")
		}
		j.change(func() { j.busy = false })
		if time.Sleep(time.Minute); !j.take(searching) {
			t.Fatal("a run that waits keeps its job")
		}
		defer j.rest(searching)()
		if synctest.Sleep(time.Minute); j.take(searching) {
			t.Fatal("too many runs rest")
		}
		if done(); !j.crowded() || j.resting != 0 {
			t.Errorf("after the wait: %+v", j)
		}
	})
}

// A slow repetition holds up no other one, and ends when the others have decided.
func TestRepeat_SlowRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		system := lasting(time.Second, buggy(on("lost-write", "kill")))
		h := seenIn(t, system, "{kill: one, for: 1s}")
		h.jobs.size = 4
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if dir == h.examiner.trialDir(h.state.Findings[0], 0) {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return system(ctx, s, dir, on)
		}
		f, began := h.state.Findings[0], time.Now()
		if err := h.examiner.step(t.Context(), f); err != nil || f.Failed != 3 || time.Since(began) != 3*time.Second {
			t.Errorf("after %v: %s %v", time.Since(began), f.Often(), err)
		}
		if h.jobs.taken[repeating] != 0 {
			t.Error("a job is still taken")
		}
	})
}

// Repetitions do not wait for long runs of the search, unless the user has fixed the number of
// jobs.
func TestJobs_RepetitionsGoAhead(t *testing.T) {
	for name, c := range map[string]struct {
		elastic    bool
		size, want int
	}{"fixed": {false, 16, 0}, "elastic": {true, 16, 4}, "the size has fallen": {true, 8, confirm},
		"after a long overload": {true, 2, confirm}} {
		j := newJobs(16)
		for j.take(searching) {
		}
		j.examining, j.elastic, j.size = true, c.elastic, c.size
		for j.take(repeating) {
		}
		if j.taken != [2]int{16, c.want} || !j.crowded() {
			t.Errorf("%s: the jobs are %+v", name, j)
		}
	}
}
