package draw

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/history"
	"schism/nemesis"
	"schism/run/internal/census"
)

func learnFrom(t *testing.T, all *Moments, c census.Census) {
	t.Helper()
	dir := t.TempDir()
	text, _ := json.Marshal(c)
	if err := os.WriteFile(filepath.Join(dir, "census.json"), text, 0o644); err != nil {
		t.Fatal(err)
	}
	all.Learn(history.RunDir(dir))
}

// A hunt strikes at each kind, the rare ones first, after what has provoked it.
func TestMoments_Schedules(t *testing.T) {
	var all Moments
	shown := census.Census{Kinds: []*census.Kind{
		{Line: `{"msg":"it's * (again)"}`, Count: 900, Causes: []census.Cause{{}}},
		{Line: "elected *", Count: 5, Causes: []census.Cause{{Fault: "partition: [leader, rest]"}}},
		{Line: "sending a snapshot", Count: 1, Causes: []census.Cause{{Fault: "pause: one", Lasted: 7 * time.Second}}},
		{Call: "truncate wal/*", Count: 2,
			Causes: []census.Cause{{Fault: "restart: one", Lasted: time.Second, Recovery: true}}},
	}}
	learnFrom(t, &all, shown)
	learnFrom(t, &all, shown)
	learnFrom(t, &all, census.Census{Kinds: []*census.Kind{
		{Line: "no space", Causes: []census.Cause{{Fault: "full-disk: one"}}}}})
	if got := all.Due().only(false)[0].Line; got != "sending a snapshot" {
		t.Errorf("%q is due first", got)
	}
	space, provoked := surveyed(t, store, "workload.rate=600/s"), make(map[string]bool)
	for n := 1; n <= 12; n++ {
		s := byRecipe(t, space, "at-moments", Lessons{Moments: all.Due()}, n)
		all.Plan(s)
		var came census.Census
		s.Nemesis.Each(func(step *nemesis.Step) {
			if until := step.Until.String(); strings.HasPrefix(until, "{") {
				came.Awaited = append(came.Awaited, history.Moment{Until: until, Saw: "it"})
			}
			if len(step.Meanwhile) > 0 {
				provoked[fmt.Sprint(step.Fault, step.Meanwhile[:min(2, len(step.Meanwhile)-1)])] = true
			}
		})
		learnFrom(t, &all, came)
	}
	for _, m := range all {
		if (m.Struck == 0) != (m.Line == "no space") || m.Struck != m.Tried {
			t.Errorf("%s: tried %d times, struck %d times", m.until(), m.Tried, m.Struck)
		}
	}
	for _, want := range []string{"partition: [leader, rest] [until: {log: elected,",
		"pause: leader [wait 7s end: at-moments", "until: {after: truncate, files: wal/*, at: nodes of at-moments"} {
		if !strings.Contains(fmt.Sprint(provoked), want) {
			t.Errorf("no schedule has %q: %v", want, provoked)
		}
	}
}

func TestMoments_Bounded(t *testing.T) {
	var all Moments
	usual := &census.Kind{Line: "usual", Count: 1, Causes: []census.Cause{{}}}
	for run := range 4 {
		kinds := []*census.Kind{usual}
		for i := range mostMoments / 2 {
			kinds = append(kinds, &census.Kind{Line: fmt.Sprint("noise ", run, i), Count: 1, Causes: usual.Causes})
		}
		learnFrom(t, &all, census.Census{Kinds: kinds})
	}
	if len(all) != mostMoments || all.Due()[0].Line != "usual" {
		t.Errorf("%d moments, and %q is due first", len(all), all.Due()[0].Line)
	}
}

// One node crashes at each of its first fsyncs, and only in ways that the hunt may use.
func TestRecoveries(t *testing.T) {
	space := surveyed(t, store)
	for _, without := range [][]string{nil, {"power-loss", "torn-power-loss"}} {
		s := byRecipe(t, space, "recoveries", Lessons{Without: without}, 1)
		var all string
		s.Nemesis.Each(func(step *nemesis.Step) { all += step.String() + "; " })
		if !regexp.MustCompile(`load.*after: rename, hit: 3,.*fsync, hit: 1,.*hit: 6,`).MatchString(all) ||
			strings.Contains(all, "power-loss") != (without == nil) {
			t.Errorf("without %v, the steps are %s", without, all)
		}
	}
}

// Many kinds of calls do not keep a hunt from the lines. Calls that show the same files wait.
func TestMoments_LinesAndCalls(t *testing.T) {
	space := surveyed(t, store, "workload.rate=100/s")
	shown := census.Census{Kinds: []*census.Kind{{Line: "elected", Causes: []census.Cause{{Fault: "kill: one"}}}}}
	for i := range 20 {
		shown.Kinds = append(shown.Kinds, &census.Kind{Call: fmt.Sprint("rename f", i), Causes: []census.Cause{{}}})
	}
	var all Moments
	learnFrom(t, &all, shown)
	s := byRecipe(t, space, "at-moments", Lessons{Moments: all.Due()}, 1)
	var steps string
	s.Nemesis.Each(func(step *nemesis.Step) { steps += step.String() + "; " })
	if !regexp.MustCompile(`load: 400.*after: rename.*(kill|pause): leader.*log: elected`).MatchString(steps) ||
		strings.Contains(steps, "before: rename") {
		t.Errorf("the steps are %s", steps)
	}
}

// A change of the members stays, and needs the changes before it.
func TestProvokers_Changes(t *testing.T) {
	if got := provokers([]census.Cause{{Fault: "remove: one"}}); len(got) != 1 || got[0].Fault != "" {
		t.Errorf("a run would repeat %v", got)
	}
}
