package hunt

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/cluster/process"
	"schism/history"
	"schism/internal/testenv"
	"schism/nemesis"
	"schism/run/hunt/internal/draw"
	"schism/run/internal/census"
	"schism/scenario"
)

func learnFrom(t *testing.T, all *moments, c census.Census) {
	t.Helper()
	learnFromRun(t, all, new(scenario.Scenario), c)
}

func learnFromRun(t *testing.T, all *moments, s *scenario.Scenario, c census.Census) {
	t.Helper()
	dir := t.TempDir()
	text, _ := json.Marshal(c)
	if err := os.WriteFile(filepath.Join(dir, "census.json"), text, 0o644); err != nil {
		t.Fatal(err)
	}
	all.learn(s, history.RunDir(dir))
}

func ofMoments(t *testing.T, set string) *draw.Space {
	testenv.Need(t, "fuse", process.Runtime{}.Lacks("power-loss"))
	return surveyOf(t, draw.Base{Text: []byte(store), Set: []string{set}, Only: []string{"at-moments"}})
}

func atMoments(t *testing.T, in *draw.Space, all moments, n int) *scenario.Scenario {
	t.Helper()
	one, err := in.Draw(draw.Lessons{Moments: all.due(draw.Shard{}), Turns: make(draw.Turns)}, 1, n)
	if err != nil {
		t.Fatal(err)
	}
	return one.Scenario
}

// A hunt strikes at each kind, the rare ones first, after what has provoked it.
func TestMoments_Schedules(t *testing.T) {
	var all moments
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
	if got := all.only(false).due(draw.Shard{})[0].Line; got != "sending a snapshot" {
		t.Errorf("%q is due first", got)
	}
	space, provoked := ofMoments(t, "workload.rate=600/s"), make(map[string]bool)
	for n := 1; n <= 12; n++ {
		s := atMoments(t, space, all, n)
		all.plan(s)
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
			t.Errorf("%s: tried %d times, struck %d times", m.Line+m.Call, m.Tried, m.Struck)
		}
	}
	for _, want := range []string{"partition: [leader, rest] [until: {log: elected,",
		"pause: leader [wait 7s end: at-moments", "until: {after: truncate, files: wal/*, at: nodes of at-moments"} {
		if !strings.Contains(fmt.Sprint(provoked), want) {
			t.Errorf("no schedule has %q: %v", want, provoked)
		}
	}
}

// The first sighting of a kind follows some fault by chance. The hunt uses the fault that it
// follows most often, with the maintenance that came during it.
func TestMoments_LikeliestCause(t *testing.T) {
	chance := census.Cause{Fault: "partition: [n1, rest]", Came: 1}
	sure := census.Cause{Fault: "kill: one", Lasted: time.Second, Recovery: true, Maintained: true, Came: 1}
	var all moments
	for run := range 10 {
		came := sure
		if run == 0 {
			came = chance
		}
		chance.Fault = fmt.Sprintf("partition: [n%d, rest]", 1+run%3)
		learnFrom(t, &all, census.Census{Occasions: []census.Cause{chance, sure},
			Kinds: []*census.Kind{{Line: "loading a snapshot", Count: 1, Causes: []census.Cause{came}}}})
	}
	for range 2 { // it is rarer, but comes later
		learnFrom(t, &all, census.Census{Occasions: []census.Cause{{Came: 10}},
			Kinds: []*census.Kind{{Line: "first start", Count: 1, Causes: []census.Cause{{Came: 1}}}}})
	}
	if got := all.due(draw.Shard{})[0].Causes; len(got) != 1 || got[0].Came != 9 || got[0].Of != 9 {
		t.Errorf("the causes are %+v", got)
	}
	space := surveyOf(t, draw.Base{Text: []byte("name: etcd\ncluster: {system: etcd}"), Only: []string{"at-moments"}})
	var steps string
	atMoments(t, space, all, 100).Nemesis.Each(func(step *nemesis.Step) { steps += step.String() + "; " })
	if !regexp.MustCompile(`kill: .*maintain: .*log: loading a snapshot`).MatchString(steps) {
		t.Errorf("the steps are %s", steps)
	}
}

// A crash report has hundreds of lines, and comes in many runs.
func TestMoments_CrashReport(t *testing.T) {
	var report census.Census
	for i := range mostMoments {
		report.Kinds = append(report.Kinds,
			&census.Kind{Line: fmt.Sprint("register ", i), Causes: []census.Cause{{Fault: "disk-error: {at: all}"}}})
	}
	var all moments
	learnFrom(t, &all, report)
	learnFrom(t, &all, report)
	learnFrom(t, &all, census.Census{Kinds: []*census.Kind{{Line: "elected", Causes: []census.Cause{{}}}}})
	if due := all.due(draw.Shard{}); len(due) != 1 || due[0].Line != "elected" {
		t.Errorf("these are due: %v", due)
	}
}

func TestMoments_Calm(t *testing.T) {
	var all moments
	for _, fault := range []string{"", "kill: one", "slow-disk: all", ""} {
		write := &census.Kind{Call: "write log", Count: 50, Causes: []census.Cause{{Fault: fault}}}
		learnFrom(t, &all, census.Census{Kinds: []*census.Kind{write}})
	}
	if m := all[0]; m.Runs != 4 || m.Calm != 2 {
		t.Errorf("%d runs have shown the call, %d of them before any fault; want 4 and 2", m.Runs, m.Calm)
	}
}

// A slow system has time for few moments, so the risky ones come before the rare ones.
func TestMoments_RiskyFirst(t *testing.T) {
	var shown census.Census
	for count, call := range []string{"unlink old", "truncate state", "write state", "rename epoch"} {
		shown.Kinds = append(shown.Kinds, &census.Kind{Call: call, Count: 1 + count, Causes: []census.Cause{{}}})
	}
	var all moments
	learnFrom(t, &all, shown)
	var first []string
	for _, m := range all.due(draw.Shard{})[:3] {
		first = append(first, fmt.Sprint(m.Call, " ", m.After))
	}
	if got, want := strings.Join(first, ", "), "truncate state true, rename epoch true, unlink old true"; got != want {
		t.Errorf("the first moments are %s, want %s", got, want)
	}
}

// The moments that a run did not reach get their turn back, unless it reached none.
func TestMoments_NotReached(t *testing.T) {
	space := ofMoments(t, "workload.rate=100/s")
	for reached, want := range []int{3, 1, 2, 3} {
		var all moments
		var shown, came census.Census
		for _, line := range []string{"one", "two", "three"} {
			shown.Kinds = append(shown.Kinds, &census.Kind{Line: line, Causes: []census.Cause{{}}})
		}
		learnFrom(t, &all, shown)
		s := atMoments(t, space, all, 100)
		all.plan(s)
		for _, until := range awaitedBy(s)[:reached] {
			came.Awaited = append(came.Awaited, history.Moment{Until: until, Saw: "it"})
		}
		learnFromRun(t, &all, s, came)
		if tried := all[0].Tried + all[1].Tried + all[2].Tried; tried != want {
			t.Errorf("a run reached %d moments, and %d count as tried; want %d", reached, tried, want)
		}
	}
}

func TestMoments_Bounded(t *testing.T) {
	var all moments
	usual := &census.Kind{Line: "usual", Count: 1, Causes: []census.Cause{{}}}
	for run := range 4 {
		kinds := []*census.Kind{usual}
		for i := range mostMoments / 2 {
			kinds = append(kinds, &census.Kind{Line: fmt.Sprint("noise ", run, i), Count: 1, Causes: usual.Causes})
		}
		learnFrom(t, &all, census.Census{Kinds: kinds})
	}
	if len(all) != mostMoments || all.due(draw.Shard{})[0].Line != "usual" {
		t.Errorf("%d moments, and %q is due first", len(all), all.due(draw.Shard{})[0].Line)
	}
}

// Many kinds of calls do not keep a hunt from the lines. Calls that show the same files wait.
func TestMoments_LinesAndCalls(t *testing.T) {
	space := ofMoments(t, "workload.rate=100/s")
	shown := census.Census{Kinds: []*census.Kind{{Line: "elected", Causes: []census.Cause{{Fault: "kill: one"}}}}}
	for i := range 20 {
		shown.Kinds = append(shown.Kinds, &census.Kind{Call: fmt.Sprint("rename f", i), Causes: []census.Cause{{}}})
	}
	var all moments
	learnFrom(t, &all, shown)
	s := atMoments(t, space, all, 1)
	var steps string
	s.Nemesis.Each(func(step *nemesis.Step) { steps += step.String() + "; " })
	if !regexp.MustCompile(`load: 400.*after: rename.*(kill|pause): leader.*log: elected`).MatchString(steps) ||
		strings.Contains(steps, "before: rename") {
		t.Errorf("the steps are %s", steps)
	}
}
