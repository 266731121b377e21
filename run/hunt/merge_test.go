package hunt

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/cluster/process"
	"schism/run/hunt/internal/causes"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// losing is a system that loses writes if it has had one of these faults. That shows only at the
// end.
func losing(kinds ...string) player {
	return buggy(func(s *scenario.Scenario, kind, _ string) string {
		if all := faults(s); kind == all[len(all)-1] && causes.Overlap(all, kinds) {
			return "lost-write"
		}
		return ""
	})
}

// small is a hunt that has few and short schedules. A partition comes only before a kill.
func small(lasts time.Duration) *State {
	return &State{File: "store.yaml", Text: store, For: lasts, Seed: 1, Only: []string{"one", "both", "calm"},
		RecipeFiles: map[string]string{
			"calm.yaml": "{set: {}, steps: [{load: 5/s, for: 1s}]}",
			"one.yaml":  "{set: {}, steps: [{kill: one, for: 1s}]}",
			"both.yaml": "{set: {}, steps: [{partition: [one, rest], for: 1s}, {kill: one, for: 1s}]}",
		}}
}

// hunted runs a hunt in virtual time, in dir or else in a new directory. A run of its search takes
// 20 s, and a repetition a second.
func hunted(t *testing.T, state *State, play player, dir string) string {
	t.Helper()
	h := &hunt{Space: surveyOf(t, state.base(nil, false)), o: options(t, 2)}
	h.o.Dir = cmp.Or(dir, h.o.Dir)
	h.play = func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		return lasting(map[bool]time.Duration{true: time.Second, false: 20 * time.Second}[on.reuse == nil], play)(
			ctx, s, dir, on)
	}
	synctest.Test(t, func(t *testing.T) {
		if err := h.run(t.Context(), state); err != nil {
			t.Fatal(err)
		}
	})
	return h.o.Dir
}

func merged(t testing.TB, dirs ...string) (*State, string) {
	t.Helper()
	out := t.TempDir()
	state, err := Merge(dirs, out)
	if err != nil {
		t.Fatal(err)
	}
	return state, out
}

func TestMerge(t *testing.T) {
	var dirs []string
	runs := 0
	for i, bug := range []string{"kill", "kill", "partition", "kill"} { // the last has no time to shrink
		state := small([]time.Duration{90, 90, 90, 21}[i] * time.Second)
		state.Shard = Shard{i, 4}
		dirs = append(dirs, hunted(t, state, losing(bug), ""))
		_, all := state.wastedRuns()
		runs += all
	}
	state, out := merged(t, dirs...)
	if got := fmt.Sprint(described(state)); strings.Count(got, "[kill]") != 1 || strings.Count(got, "[partition]") != 1 ||
		len(state.Findings) != 2 || state.ExitStatus() != 1 || state.Doubt() != "" {
		t.Errorf("the findings are %s, and the doubt is %q", got, state.Doubt())
	}
	if _, all := state.wastedRuns(); all != runs {
		t.Errorf("%d of %d runs are counted", all, runs)
	}
	for _, f := range state.Findings {
		for _, name := range []string{f.Name + "/result.json", f.Name + ".yaml", f.Name + "-control.yaml", "index.html"} {
			if !exists(filepath.Join(out, name)) {
				t.Errorf("the merged hunt lacks %s", name)
			}
		}
	}

	state, err := LoadState(out)
	if err != nil {
		t.Fatal(err)
	}
	before := state.Runs
	state.For += time.Minute
	hunted(t, state, losing("kill"), out)
	if state.Runs <= before || len(state.Findings) != 2 {
		t.Errorf("after %d runs, the resumed hunt has %d, and the findings %s", before, state.Runs, described(state))
	}
}

// saved returns the directory of a shard in which ten runs were valid.
func saved(t testing.TB, index, of int, change func(*State)) string {
	s := &State{Format: format, File: "store.yaml", Text: store, Shard: Shard{index, of}, For: time.Minute,
		Spent: time.Minute, Runs: 12, Verdicts: map[string]int{"valid": 10}, Binaries: map[string]string{"db": "1"}}
	change(s)
	dir := t.TempDir()
	if err := s.save(dir); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestMerge_NamesGaps(t *testing.T) {
	same := func(*State) {}
	for want, change := range map[string]func(*State){
		"":                              func(s *State) { s.Text = strings.ReplaceAll(s.Text, "\n", "\r\n") },
		"This shard is missing: 3/3.":   func(s *State) { s.Shard.Index, s.Seed = 0, 2 },
		"was cut short after 20s of 1m": func(s *State) { s.Spent = 20 * time.Second },
		"has another scenario":          func(s *State) { s.Set = []string{"cluster.nodes=5"} },
		"had another binary of db":      func(s *State) { s.Binaries["db"] = "2" },
		"has format 7":                  func(s *State) { s.Format = 7 },
	} {
		first := saved(t, 0, 3, same)
		state, _ := merged(t, first, first, saved(t, 1, 3, same), saved(t, 2, 3, change))
		if doubt := state.Doubt(); !strings.Contains(doubt, want) || (doubt == "") != (want == "") ||
			(state.ExitStatus() == checker.ExitUndecided) != (want != "") || want == "" && state.Verdicts["valid"] != 30 {
			t.Errorf("want %q; got %q, the status %d and %s", want, doubt, state.ExitStatus(), state.Counts())
		}
	}
}

// schedules returns the first runs of each shard: the recipe, and all that is not chance.
func schedules(t testing.TB, shards, runs int) (all [][2]string) {
	for i := range shards {
		in, err := draw.Survey(draw.Base{Path: "store.yaml", Text: []byte(store), Runtime: process.Runtime{},
			Shard: draw.Shard{Index: i, Of: shards}})
		if err != nil {
			t.Fatal(err)
		}
		l := draw.Lessons{Turns: make(draw.Turns), Leader: draw.Leadership{Known: true, Leads: true, Failover: time.Second}}
		for n := 1; n <= runs; n++ {
			one, err := in.Draw(l, 1, n)
			if err != nil {
				t.Fatal(err)
			}
			text, _ := yaml.Marshal([]any{one.Nemesis, one.Workload, one.Cluster})
			name := one.Recipe.Name
			if kinds := faults(one.Scenario); name == "plain-faults" {
				name += "/" + kinds[0]
			}
			all = append(all, [2]string{name, string(text)})
		}
	}
	return all
}

func TestShards_DivideTheOpening(t *testing.T) {
	plain := func(runs [][2]string) (kinds []string) {
		for _, run := range runs {
			if strings.HasPrefix(run[0], "plain-faults/") {
				kinds = append(kinds, run[0])
			}
		}
		return slices.Sorted(slices.Values(kinds))
	}
	whole, parts := schedules(t, 1, 36), schedules(t, 4, 14)
	if !slices.Equal(plain(whole), plain(parts)) || len(plain(whole)) < 10 {
		t.Errorf("one hunt has\n%s, and four shards\n%s", plain(whole), plain(parts))
	}
	seen := make(map[string]bool)
	for _, run := range parts {
		if seen[run[1]] && run[0] != draw.Failovers && run[0] != draw.FullSpeed {
			t.Errorf("two shards have this run of %s:\n%s", run[0], run[1])
		}
		seen[run[1]] = true
	}
}

// BenchmarkShards_Repeats reports the share of the runs of 100 shards that another run has too.
func BenchmarkShards_Repeats(b *testing.B) {
	for b.Loop() {
		all, seen, repeats := schedules(b, 100, 30), make(map[string]bool), make(map[bool]float64)
		for _, run := range all {
			if seen[run[1]] {
				repeats[run[0] == draw.Failovers || run[0] == draw.FullSpeed]++
			}
			seen[run[1]] = true
		}
		b.ReportMetric(100*repeats[true]/float64(len(all)), "%measuring")
		b.ReportMetric(100*repeats[false]/float64(len(all)), "%others")
	}
}

// BenchmarkMerge merges 100 shards of 1,000 runs each. A fifth of the runs is invalid.
func BenchmarkMerge(b *testing.B) {
	var dirs []string
	for i := range 100 {
		dirs = append(dirs, saved(b, i, 100, func(s *State) {
			s.Runs, s.Verdicts = 1000, map[string]int{"valid": 800, "invalid": 200}
			for k, kind := range []string{"kill", "partition", "delay", "wall-clock", "full-disk"} {
				f := &Finding{Name: fmt.Sprint("lost-write-", k+1), Anomalies: []string{"lost-write"}, Stage: i % 4,
					Shows: []string{"lost-write"}, Has: []string{kind}, Needs: []string{kind}}
				for n := k + 1; n <= s.Runs; n += 25 {
					f.Runs = append(f.Runs, n)
					s.saw(n, &sighting{Anomalies: f.Anomalies, Has: f.Has,
						Messages: map[string]string{"lost-write": strings.Repeat("words ", 60)}})
				}
				s.Findings = append(s.Findings, f)
			}
			for k := range 2 * mostMoments {
				m := &moment{Runs: 2}
				m.Line = fmt.Sprint("line ", k)
				s.Learned.Moments = append(s.Learned.Moments, m)
			}
		}))
	}
	for b.Loop() {
		if state, _ := merged(b, dirs...); len(state.Findings) != 5 || state.Runs != 100_000 {
			b.Fatalf("%d runs, and the findings %s", state.Runs, described(state))
		}
	}
}
