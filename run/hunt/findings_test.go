package hunt

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/run"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// fixed returns a space in which only the faults and the name of the workload vary.
func fixed(t *testing.T) *draw.Space {
	return few(t, `
name: store
cluster: {nodes: 3}
workload: {clients: 3, keys: 1, rate: 200/s, timeout: 1s, watchers: false}
vary: {workload.name: [register, list-append]}
`, "kill", "partition", "pause")
}

// on returns a bug that each of some faults shows.
func on(anomaly string, kinds ...string) bug {
	return func(s *scenario.Scenario, kind, _ string) string {
		if !slices.Contains(kinds, kind) {
			return ""
		} else if anomaly == "stale-read" && s.Workload.Name == "list-append" {
			return "G-single"
		}
		return anomaly
	}
}

// One cause has two kinds of faults, and two anomalies, one of which depends on the workload.
// Another cause has one of these anomalies too, and a third one is ignored. The hunt searches for
// half of the time, and avoids what it knows.
func TestHunt_SeveralCauses(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		system := lasting(time.Second, buggy(on("stale-read", "partition", "pause"),
			on("split-brain", "partition", "pause"), on("split-brain", "kill"), on("crashed-node", "kill")))
		searches, repetitions := 0, 0
		h := &hunt{Space: in, o: options(t, 1)}
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if on.reuse != nil {
				searches++
			} else if repetitions++; repetitions > searches+1 {
				t.Errorf("%d repetitions, but only %d runs of the search", repetitions, searches)
			}
			return system(ctx, s, dir, on)
		}
		state := &State{For: 5 * time.Minute, Seed: 1, Ignore: []string{"crashed-node"}}
		until(t, h, state, func(s State) bool {
			early := slices.ContainsFunc(s.Findings, func(f *Finding) bool { return f.Stage == shrinkingFaults })
			return !early && len(s.Findings) > 1 && len(slices.Concat(s.Findings[0].Anomalies, s.Findings[1].Anomalies)) > 3
		})
		var got []string
		for _, f := range state.Findings {
			got = append(got, strings.Join(f.Needs, " ")+": "+strings.Join(slices.Sorted(slices.Values(f.Anomalies)), " "))
			if len(f.Messages()) != len(f.Anomalies) || !strings.Contains(f.Messages()[len(f.Anomalies)-1], "There is") {
				t.Errorf("%v have the messages %q", f.Anomalies, f.Messages())
			}
		}
		slices.Sort(got)
		if want := []string{"kill: split-brain", "partition: G-single split-brain stale-read"}; !slices.Equal(got, want) {
			t.Errorf("the findings are %q, want %q", got, want)
		}
		cuts := 0
		for n := range 20 {
			s, err := h.choose(t.Context(), 1000+n)
			if err != nil {
				t.Fatal(err)
			}
			if slices.Contains(causes.Effects(faults(s.Scenario)...), "partition") {
				cuts++
			}
		}
		if cuts == 0 || cuts > 15 {
			t.Errorf("%d of 20 later runs have what a finding needs, want some, but not most", cuts)
		}
	})
}

// Another workload alone makes no second finding, even before the first one is examined.
func TestCause_OtherWorkload(t *testing.T) {
	h := seenIn(t, buggy(on("dirty-read", "pause")), "{pause: one, for: 1s}")
	for has, want := range map[string]*Finding{"kill partition": h.state.Findings[0], "kill": nil} {
		if got := h.state.cause("G1a", &sighting{Has: strings.Fields(has)}); got != want {
			t.Errorf("a run with %s belongs to %v", has, got)
		}
	}
}

// The first run of a finding has met two bugs. The second one does not wait for its examination.
func TestCause_SecondBugOfARun(t *testing.T) {
	both := func(s *scenario.Scenario, kind, _ string) string {
		if kind == "kill" && slices.Contains(faults(s), "pause") {
			return "dirty-read"
		}
		return ""
	}
	h := seenIn(t, buggy(on("crashed-node", "kill"), both, on("dirty-read", "pause")),
		"{kill: n1, meanwhile: [{pause: n2, for: 1s}]}", "{pause: one, for: 1s}", "{kill: one, for: 1s}")
	want := []string{"crashed-node-1[crashed-node dirty-read] []", "dirty-read-1[dirty-read] []"}
	if got := described(h.state); !slices.Equal(got, want) || !slices.Equal(h.state.Findings[0].Runs, []int{1, 3}) {
		t.Errorf("the findings are %q, want %q; the first has the runs %v", got, want, h.state.Findings[0].Runs)
	}
}

func TestSuspects(t *testing.T) {
	loss := []string{checker.LostWrite}
	known := func(name string, needs ...string) *Finding {
		shows := loss
		if len(needs) == 0 {
			shows = []string{checker.G2}
		}
		return &Finding{Name: name, Anomalies: shows, Shows: shows, Stage: counting, Needs: needs, Runs: []int{1}}
	}
	power := causes.Effects("power-loss")
	torn := &sighting{Has: causes.Effects("torn-power-loss", "load")}
	s := &State{Seen: map[int]*sighting{1: torn}, Findings: []*Finding{
		known("always"), known("kill", "kill"), known("power", power...), known("also-always"),
		known("snapshots", append(causes.Effects("power-loss"), "cluster.options.snapshot-entries")...),
		known("retry", "kill", "workload.retry"), {Name: "open", Anomalies: loss, Runs: []int{1}},
	}}
	want := map[string]string{"snapshots": "power", "open": "power"}
	for _, f := range s.Findings {
		if got := strings.Join(s.Suspects(f), " "); got != want[f.Name] {
			t.Errorf("%s may have the same cause as %q, want %q", f.Name, got, want[f.Name])
		}
	}
	if got := s.Advice(); !strings.HasPrefix(got, "2 of the 7 findings may repeat another finding.") {
		t.Errorf("the advice is %q", got)
	}
}

// A common fault is not enough: the hunt would examine a new loss last, after an outage.
func TestSuspects_OtherAnomaly(t *testing.T) {
	for _, c := range []struct {
		known, needs, open string
		want               bool
	}{
		{checker.Unavailable, "pause", checker.LostWrite, false},
		{checker.Unavailable, "pause", checker.NoRecovery, true},
		{checker.StaleRead, "pause", checker.CrashedNode, false},
		{checker.StaleRead, "pause", checker.Reordered, true},
		{checker.LostWrite, "pause", checker.CrashedNode, true},
		{checker.StaleRead, "", checker.LostWrite, false},
		{checker.StaleRead, "", checker.GSingle, true},
	} {
		s := &State{Seen: map[int]*sighting{1: {Has: []string{"pause"}}}, Findings: []*Finding{
			{Anomalies: []string{c.known}, Shows: []string{c.known}, Stage: counting, Needs: strings.Fields(c.needs),
				Runs: []int{1}},
			{Anomalies: []string{c.open}, Runs: []int{1}},
		}}
		if got := len(s.Suspects(s.Findings[1])) > 0; got != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}

// Whatever the runs have shown, the findings come to rest until the hunt learns something new. A
// finding that is dropped and opened again each time is never examined.
func TestReassign_Settles(t *testing.T) {
	space := fixed(t)
	names := []string{checker.LostWrite, checker.DirtyRead, checker.StaleRead, checker.CrashedNode}
	kinds := []string{"kill", "power-loss", "partition"}
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		some := func(all []string) []string {
			return slices.DeleteFunc(slices.Clone(all), func(string) bool { return random.IntN(2) == 0 })
		}
		var said []string
		o := Options{Dir: t.TempDir(), Say: func(f string, a ...any) { said = append(said, fmt.Sprintf(f, a...)) }}
		fs := findings{space, new(State), &o}
		for n := 1; n <= 8; n++ {
			seen := &sighting{Anomalies: some(names), Has: causes.Effects(some(kinds)...), Before: map[string][]string{}}
			for _, early := range some(names) {
				seen.Before[early] = some(seen.Has)
			}
			fs.state.saw(n, seen)
			fs.assign(n)
			for _, f := range fs.state.Findings {
				if f.Stage == shrinkingFaults && random.IntN(3) == 0 {
					f.Needs = some(fs.state.Seen[f.Runs[0]].Has)
					f.Stage, f.Share, f.Shows = counting, 1, union(f.Anomalies[:1:1], some(f.Anomalies))
				}
			}
			for range n + 1 {
				said = nil
				fs.reassign()
			}
			if len(said) > 0 {
				t.Fatalf("with the seed %d, each round says %q", seed, said)
			}
		}
	}
}

func TestRanked(t *testing.T) {
	stale := []string{checker.StaleRead}
	echo, other := &Finding{Anomalies: stale, Runs: []int{1}}, &Finding{Anomalies: stale, Runs: []int{1, 2}}
	known := &Finding{Name: "lost-write-1", Anomalies: []string{checker.LostWrite}, Shows: []string{checker.LostWrite},
		Stage: counting, Needs: []string{"kill"}, Runs: []int{1}}
	s := &State{Findings: []*Finding{echo, other, known}, Seen: map[int]*sighting{1: {Has: known.Needs}, 2: {}}}
	for i, f := range []*Finding{known, other, echo} {
		if s.Ranked()[i] != f || strings.HasSuffix(s.Status(f), "same cause as lost-write-1.") != (f == echo) {
			t.Errorf("finding %d is %+v, want %+v: %s", i, s.Ranked()[i], f, s.Status(f))
		}
	}
}

// A known anomaly must not end all runs, and a new one must end its run.
func TestLooksPast(t *testing.T) {
	const loss, stale = checker.LostWrite, checker.StaleRead
	for name, c := range map[string]struct {
		finding Finding
		want    [2][]string // by the seed of the run
	}{
		"it is new":        {Finding{}, [2][]string{{stale}, {stale}}},
		"it has come back": {Finding{Share: 0.5, Missed: 5}, [2][]string{{stale}, {stale}}},
		"it is rare":       {Finding{Missed: confirm}, [2][]string{}},
		"avoidable":        {Finding{Stage: counting, Needs: []string{"kill"}}, [2][]string{{loss, stale}, {stale}}},
		"unavoidable":      {Finding{Stage: counting}, [2][]string{{loss, stale}, {loss, stale}}},
		"at full speed":    {Finding{Has: []string{"load"}}, [2][]string{{loss, stale}, {loss, stale}}},
	} {
		c.finding.Anomalies = []string{loss, stale}
		s := State{Ignore: []string{checker.G1a}, Findings: []*Finding{&c.finding}}
		for seed, want := range c.want {
			if got := s.looksPast(&scenario.Scenario{Seed: uint64(seed)}); !slices.Equal(got, append(s.Ignore, want...)) {
				t.Errorf("%s, seed %d: runs go on after %v", name, seed, got)
			}
		}
	}
}

// An anomaly that does not come back is one finding, however often the same faults show it.
func TestHunt_DoesNotComeBack(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		h := &hunt{Space: in, o: options(t, 1)}
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, cluster *setup) (*checker.Result, error) {
			if cluster.reuse == nil {
				time.Sleep(time.Second / 10)
				return nil, os.ErrDeadlineExceeded // repetitions without a verdict do not end the hunt
			}
			return lasting(time.Second, buggy(on("lost-write", "partition", "pause")))(ctx, s, dir, cluster)
		}
		state := &State{For: time.Minute, Seed: 1}
		until(t, h, state, func(s State) bool {
			return len(s.Findings) > 0 && strings.HasPrefix(s.Findings[0].Often(), "Seen in runs")
		})
		if len(state.Findings) != 1 || !exists(h.findings().file(state.Findings[0])) {
			t.Errorf("the findings are %v, want one with a scenario", described(state))
		}
	})
}

// A hunt is killed before and after each write of its state. It then has a finding with a scenario
// for each invalid run in its directory, and uses no number twice.
func TestHunt_Killed(t *testing.T) {
	in := fixed(t)
	synctest.Test(t, func(t *testing.T) {
		h, deaths := &hunt{Space: in, o: options(t, 1)}, 0
		die := func() {
			deaths++
			o := options(t, 1)
			o.Say = func(string, ...any) {}
			if err := os.CopyFS(o.Dir, os.DirFS(h.o.Dir)); err != nil {
				t.Error(err)
			}
			checkResumed(t, &hunt{Space: in, o: o})
		}
		system := buggy(on("lost-write", "kill"), on("split-brain", "partition", "pause"))
		h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
			if on.reuse == nil {
				return system(ctx, s, dir, on)
			}
			defer die()
			return lasting(time.Second, system)(ctx, s, dir, on)
		}
		until(t, h, &State{For: 50 * time.Second, Seed: 1}, func(s State) bool {
			die()
			return len(s.Findings) > 0 && s.Findings[0].Examined
		})
		t.Logf("%d deaths", deaths)
	})
}

func checkResumed(t *testing.T, h *hunt) {
	state, err := LoadState(h.o.Dir)
	if err == nil {
		err = h.load(t.Context(), state)
	}
	if err != nil {
		t.Error(err)
		return
	}
	runs, _ := h.kept()
	invalid := 0
	for _, n := range runs {
		r, err := run.LoadResult(history.RunDir(h.runDir(n)))
		if err != nil || n > state.Runs {
			t.Errorf("the last run is %d, and run %d has the error %v", state.Runs, n, err)
		} else if r.Verdict == checker.Invalid {
			invalid++
			if !slices.ContainsFunc(state.Findings, func(f *Finding) bool {
				return slices.Contains(f.Runs, n) && exists(h.findings().file(f))
			}) {
				t.Errorf("run %d is in none of the findings %v", n, described(state))
			}
		}
	}
	if state.Verdicts["invalid"] != invalid || exists(h.path(trials)) {
		t.Errorf("%d runs are invalid, and the hunt counts %s; old repetitions: %v", invalid, state.Counts(),
			exists(h.path(trials)))
	}
}

// A finding with an error gets runs with any faults. If it forgot that it has tried one of them, it
// would start from two runs in turn forever.
func TestReassign_KeepsTriedCrash(t *testing.T) {
	fs := findings{fixed(t), new(State), &Options{Dir: t.TempDir(), Say: t.Logf}}
	for i, fault := range []string{"kill", "partition"} {
		fs.state.saw(i+1, &sighting{Anomalies: []string{checker.CrashedNode}, Has: []string{fault},
			LastWords: []string{"panic: no peer"}})
		fs.assign(i + 1)
	}
	f := fs.state.Findings[0]
	fs.startFrom(f, 2)
	f.Has, f.Shows, f.Examined = []string{"partition"}, f.Anomalies, true // it has not come back
	if fs.reassign(); !f.Examined || f.Runs[0] != 2 || len(fs.state.Findings) > 1 {
		t.Errorf("the finding starts again from run %d, among %v", f.Runs[0], described(fs.state))
	}
}
