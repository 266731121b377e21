package hunt

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/cluster/process"
	"schism/history"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/memory"
	"schism/scenario"
)

// Of three episodes in each run, one has the bug. The finding names its recipe, although the
// anomaly shows only at the end of a run, and a resumed hunt still has the recipes.
func TestRecipes_Accounts(t *testing.T) {
	b := draw.Base{Text: []byte(store), Only: []string{"guilty", "harmless"}, Without: []string{"kill", "load"},
		Recipes: map[string]string{
			"guilty.yaml":   "weight: 1\nsteps: [{pause: one, for: 3s}]",
			"harmless.yaml": "weight: 2\nsteps: [{partition: halves, for: 3s}]",
		}}
	in := surveyOf(t, b)
	synctest.Test(t, func(t *testing.T) {
		system := lasting(2*time.Second, buggy(func(s *scenario.Scenario, kind, _ string) string {
			all := faults(s)
			if kind == "partition" && all[0] == "pause" || len(all) == 1 && kind == "pause" {
				return "lost-write"
			}
			return ""
		}))
		h, state := &hunt{Space: in, o: options(t, 1), play: system}, &State{For: time.Hour, Seed: 1}
		first := ""
		until(t, h, state, func(s State) bool {
			if first == "" && len(s.Findings) > 0 {
				first = s.Findings[0].Recipe
			}
			return len(s.Findings) > 0 && s.Findings[0].Examined
		})
		saved, err := LoadState(h.o.Dir)
		if err != nil {
			t.Fatal(err)
		}
		if f := saved.Findings[0]; first != "harmless" || f.Recipe != "guilty" || saved.Recipes["guilty"].Findings != 1 ||
			saved.Recipes["harmless"].Findings != 0 {
			t.Errorf("the finding came from %s, and now from %s", first, f.Recipe)
		}
		runs := saved.Verdicts["valid"] + saved.Verdicts["invalid"]
		if a := saved.Recipes["episodes"]; *a != (Account{Runs: runs, Seconds: 2 * float64(runs)}) {
			t.Errorf("after %s, the account of the runs is %+v", saved.Counts(), a)
		}
		page, _ := os.ReadFile(h.path("index.html"))
		for _, want := range []string{"from the recipe <code>guilty</code>",
			fmt.Sprintf(`episodes</code></td><td class="num">%d</td><td class="num">%d</td>`, runs, 2*runs)} {
			if !strings.Contains(string(page), want) {
				t.Errorf("the page lacks %s", want)
			}
		}
	})
}

// An episode that a run has skipped gets its first turn back, unless no fault struck at all.
func TestRecipes_SkippedKeepTheirTurn(t *testing.T) {
	const pause = "steps: [{pause: one, for: 1s}]"
	in := surveyOf(t, draw.Base{Text: []byte(store), Only: []string{"a", "b"}, Without: []string{"kill", "load"},
		Recipes: map[string]string{"a.yaml": pause, "b.yaml": pause}})
	for _, struck := range []bool{true, false} {
		h := &hunt{Space: in, state: &State{Recipes: make(map[string]*Account)}}
		h.state.Learned.Turns = make(draw.Turns)
		one, err := in.Draw(draw.Lessons{Turns: h.state.Learned.Turns}, 3, 1)
		if err != nil {
			t.Fatal(err)
		} else if all := draw.RecipesOf(one.Nemesis); all[0] == all[1] {
			t.Fatalf("the run must have both recipes, and has %v", all)
		}
		past := new(history.History)
		if struck {
			past.Faults = []history.FaultLife{{Events: []history.Fault{{Step: one.Nemesis.Faults(0)[0].Place()}}}}
		}
		h.charge(one, nil, past, time.Second)
		first := draw.RecipesOf(one.Nemesis)[0]
		for _, name := range []string{"a", "b"} {
			if _, used := h.state.Learned.Turns[name]; used != (name == first || !struck) {
				t.Errorf("a fault of %s struck: %v; %s has used its turn: %v", first, struck, name, used)
			}
		}
	}
}

func TestRecipes_VacuousAndUnused(t *testing.T) {
	in := surveyOf(t, draw.Base{Text: []byte(store), Only: []string{"kills", "late-requests"}})
	synctest.Test(t, func(t *testing.T) {
		h, said := &hunt{Space: in, o: options(t, 1)}, ""
		h.o.Say = func(format string, args ...any) { said += fmt.Sprintf(format+"\n", args...) }
		h.play = lasting(time.Second, func(context.Context, *scenario.Scenario, string, *setup) (*checker.Result, error) {
			return &checker.Result{Verdict: checker.Vacuous}, nil
		})
		state := &State{For: 3500 * time.Millisecond, Seed: 1}
		if err := h.run(t.Context(), state); err != nil || *state.Recipes["kills"] != (Account{3, 3, 3, 0}) {
			t.Errorf("the account is %+v; error: %v", state.Recipes["kills"], err)
		}
		if !strings.Contains(said, "the recipe late-requests has had no run: it needs clients that send") {
			t.Errorf("the hunt says:\n%s", said)
		}
	})
}

// A recipe that needs elections waits until another job has timed a failover. If there is none, the
// hunt says so.
func TestRecipes_WaitForFailover(t *testing.T) {
	for defect, want := range map[string]string{"": "", "no-failover": "succession: it needs a system that elects"} {
		synctest.Test(t, func(t *testing.T) {
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			state := &State{For: time.Hour, Seed: 1, Only: []string{"succession"}, Without: allBut("kill"), Text: `
name: store
cluster: {runtime: process, system: plain-memory, nodes: 3, options: {defects: [` + defect + `]}}
workload: {name: register, mix: {write: 1}, clients: 3, rate: 20/s}
`}
			o := options(t, 2)
			o.Run.Binary, o.Run.Start = "unused", memory.Start
			o.Show = func(s State) {
				if s.Recipes["succession"] != nil {
					stop()
				}
			}
			err := Run(ctx, state, process.Runtime{}, o)
			// Each job may begin a second group. One that did not wait would skip dozens of runs.
			const most = 4 * draw.GroupSize
			if want == "" && (err != nil || ctx.Err() == nil || state.Runs > most) ||
				want != "" && !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("defect %q: after %d runs, the error is %v", defect, state.Runs, err)
			}
		})
	}
}

// A theme whose first run a known bug cuts short has the next turn after those that have had none.
func TestRecipes_SpoiledThemeComesAgain(t *testing.T) {
	const theme = "set: {}\nsteps: [{pause: one, for: 1s}, {pause: one, for: 2s}]\nweight: "
	in := surveyOf(t, draw.Base{Text: []byte(store), Only: []string{"a", "b", "c"}, Without: []string{"kill", "load"},
		Recipes: map[string]string{"a.yaml": theme + "1", "b.yaml": theme + "5", "c.yaml": theme + "3"}})
	invalid := func(name string) *checker.Result {
		return &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: name}}}
	}
	for name, c := range map[string]struct {
		ofC    *checker.Result
		struck int
		want   string
	}{
		"a known crash":        {invalid(checker.CrashedNode), 1, "bcacb"},
		"stuck as before":      {nil, 1, "bcacb"},
		"a new anomaly":        {invalid(checker.StaleRead), 1, "bcabc"},
		"after its last fault": {invalid(checker.CrashedNode), 2, "bcabc"},
	} {
		h := &hunt{Space: in, state: &State{Findings: []*Finding{{Anomalies: []string{checker.CrashedNode}}}}}
		h.state.Learned.Turns = make(draw.Turns)
		var got string
		for n := range c.want {
			one, err := in.Draw(draw.Lessons{Turns: h.state.Learned.Turns}, 3, n+1)
			if err != nil {
				t.Fatal(err)
			}
			if got += one.Recipe.Name; one.Recipe.Name == "c" {
				past := new(history.History)
				for _, f := range one.Nemesis.Faults(0)[:c.struck] {
					past.Faults = append(past.Faults, history.FaultLife{Events: []history.Fault{{Step: f.Place()}}})
				}
				h.charge(one, c.ofC, past, time.Second)
			}
		}
		if got != c.want {
			t.Errorf("%s: the themes ran in the order %s, want %s", name, got, c.want)
		}
	}
}

// If each fault ends its run, each kind still strikes one node and then all, and each only once.
// A crash always has two runs, and that of the leader waits until a failover is timed.
func TestRecipes_SkippedPlainFaults(t *testing.T) {
	in, err := draw.Survey(draw.Base{Path: "store.yaml", Runtime: process.Runtime{}, Text: []byte(store),
		Only: []string{"plain-faults"}, Without: allBut("kill", "power-loss", "pause", "delay")})
	if err != nil {
		t.Fatal(err)
	}
	for ends, want := range map[bool]string{
		true:  "kill: all, power-loss: all, delay, kill: leader, power-loss: leader, delay, pause: leader, pause: all",
		false: "kill: all, power-loss: all, delay, kill: leader, power-loss: leader",
	} {
		h, first := &hunt{Space: in, state: new(State)}, []string(nil)
		h.state.Learned.Turns = make(draw.Turns)
		l := draw.Lessons{Turns: h.state.Learned.Turns, Startup: time.Minute} // so the mild kinds share a run
		l.Leader = draw.Leadership{Known: true, Leads: true, AfterCut: time.Second}
		l.Running = map[string]int{draw.Failovers: 1}
		for n := 1; n < 20; n++ {
			if len(first) == 3 {
				l.Leader.Failover = time.Second
			}
			one, err := in.Draw(l, 1, n)
			if err != nil || one.Recipe.Name != "plain-faults" {
				continue
			}
			past, faults := new(history.History), one.Nemesis.Faults(one.Workload.Duration)
			for _, p := range faults {
				if past.Faults = append(past.Faults, history.FaultLife{F: p.What.Fault.Kind()}); ends {
					break
				}
			}
			name, _, _ := strings.Cut(fmt.Sprint(faults[0].What.Fault), ": {")
			first = append(first, name)
			h.charge(one, &checker.Result{}, past, time.Second)
		}
		if got := strings.Join(first, ", "); got != want {
			t.Errorf("each fault ends its run: %t; the runs begin with %s, want %s", ends, got, want)
		}
	}
}
