package suite

import (
	"encoding/xml"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/run"
	"schism/run/internal/ci"
	"schism/run/runtest"
	"schism/scenario"
)

func TestLoad(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("b.yaml", runtest.Quick)
	write("a/other.yml", strings.Replace(runtest.Quick, "quick", "other", 1))
	write("notes.txt", "no scenario")
	suite, err := Load([]string{filepath.Join(dir, "a"), filepath.Join(dir, "b.yaml")}, "workload.keys=7")
	if err != nil {
		t.Fatal(err)
	}
	if len(suite) != 2 || suite[0].Scenario.Name != "other" || suite[1].Scenario.Name != "quick" ||
		suite[1].Scenario.Workload.Keys != 7 {
		t.Fatalf("loaded: %+v", suite)
	}

	// A run directory has a scenario too. It counts only if that is all there is.
	write("store/other/1/scenario.yaml", runtest.Quick)
	write("store/other/1/history.jsonl", "")
	if suite, err := Load([]string{dir}); err != nil || len(suite) != 2 {
		t.Errorf("beside the directory of a run: %d scenarios, %v", len(suite), err)
	}
	if suite, err := Load([]string{filepath.Join(dir, "store")}); err != nil || len(suite) != 1 {
		t.Errorf("only the directory of a run: %d scenarios, %v", len(suite), err)
	}

	write("bad.yaml", "name: bad\nnodes: 3\n")
	write("worse.yaml", "name: worse\ncluster: 5\n")
	if _, err := Load([]string{dir}); err == nil || !strings.Contains(err.Error(), "bad.yaml:2:1") ||
		!strings.Contains(err.Error(), "worse.yaml:2:10") {
		t.Errorf("two scenarios that are wrong: %v", err)
	}
	if _, err := Load([]string{t.TempDir()}); err == nil || !strings.Contains(err.Error(), "no scenario in") {
		t.Errorf("an empty folder: %v", err)
	}
	if _, err := Load([]string{filepath.Join(dir, "none")}); err == nil {
		t.Error("a folder that does not exist was loaded")
	}
}

// Two scenarios run side by side, and then the one that must run alone.
func TestSuite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		suite := []*Entry{
			{Scenario: quick(t, "name=alone", "alone=true")},
			{Scenario: quick(t, "name=short")},
			{Scenario: quick(t, "name=long", "workload.duration=2s")},
		}
		var calls []string
		series := Run(t.Context(), suite, options(t), 2,
			func(r *Entry, _ *run.Options) { calls = append(calls, "begin "+r.Scenario.Name) },
			func(r *Entry) { calls = append(calls, "end "+r.Scenario.Name) })
		slices.Sort(calls[:2]) // they begin at the same moment
		want := []string{"begin long", "begin short", "end short", "end long", "begin alone", "end alone"}
		if series.String() != "3 of 3 valid" || !slices.Equal(calls, want) {
			t.Errorf("%s after %q, want %q", series, calls, want)
		}
		for _, r := range suite {
			if r.Err != nil || r.Outcome == nil || r.Took.Truncate(time.Second) != r.Scenario.Workload.Duration {
				t.Errorf("%s: %+v", r.Name(), r)
			}
		}
	})
}

// sums returns the results of a suite, one run for each way to end.
func sums() []*Entry {
	scenario := func(name string) *scenario.Scenario {
		return &scenario.Scenario{Name: name, Description: "About <" + name + ">."}
	}
	ended := func(v checker.Verdict, expected bool, why ...string) *run.Outcome {
		return &run.Outcome{Dir: history.RunDir("store/x/1"), Result: &checker.Result{Verdict: v, AsExpected: expected,
			Why: why}}
	}
	return []*Entry{
		{Path: "configs/raft/a.yaml", Scenario: scenario("a"), Outcome: ended(checker.Valid, true), Took: 2 * time.Second},
		{Path: "configs/raft/b.yaml", Scenario: scenario("b"), Outcome: ended(checker.Invalid, false,
			"lost-write & \x01 \"</x>\""), Took: 3 * time.Second},
		{Path: "configs/raft/c.yaml", Scenario: scenario("c"), Outcome: ended(checker.Vacuous, false, "nothing"),
			Took: time.Second},
		{Path: "configs/raft/d.yaml", Scenario: scenario("d"), Err: errors.New("no cluster\nits log"),
			Took: 4 * time.Second},
		{Path: "configs/raft/e.yaml", Scenario: scenario("e")},
	}
}

func TestJUnit(t *testing.T) {
	var b strings.Builder
	if err := WriteJUnit(&b, sums(), time.Unix(0, 0)); err != nil {
		t.Fatal(err)
	}
	var read ci.Suite
	if err := xml.Unmarshal([]byte(b.String()), &read); err != nil {
		t.Fatalf("%v in\n%s", err, b.String())
	}
	if read.Tests != 5 || read.Failures != 2 || read.Errors != 1 || read.Skipped != 1 || read.Time != "10.000" ||
		len(read.Cases) != 5 {
		t.Errorf("%+v", read)
	}
	for i, want := range []struct{ failure, fault string }{{"", ""}, {"invalid", ""}, {"vacuous", ""}, {"", "no verdict"},
		{"", ""}} {
		c := read.Cases[i]
		if kind(c.Failure) != want.failure || kind(c.Error) != want.fault || (c.Skipped != nil) != (i == 4) ||
			c.Class != "configs.raft" {
			t.Errorf("%s: %+v", c.Name, c)
		}
	}
	if f := read.Cases[1].Failure; f == nil || !strings.HasPrefix(f.Message, "lost-write & ") {
		t.Errorf("the failure says %+v", f)
	}
}

// All runs of a scenario have names of their own: some CI servers show only one of equal names.
func TestRepeated_Names(t *testing.T) {
	var names []string
	for _, r := range Repeated(sums()[:2], 0, 2) {
		names = append(names, r.Name())
	}
	want := []string{"a (run 1 of 2)", "a (run 2 of 2)", "b (run 1 of 2)", "b (run 2 of 2)"}
	if !slices.Equal(names, want) {
		t.Errorf("%q, want %q", names, want)
	}
	if got := Repeated(sums(), 0, 1)[0].Name(); got != "a" {
		t.Errorf("a single run is called %s", got)
	}
}

func TestClassName(t *testing.T) {
	for path, want := range map[string]string{
		"quick.yaml":                "schism",
		"../quick.yaml":             "schism",
		"raft/quick.yaml":           "raft",
		"../configs/raft/one.yaml":  "configs.raft",
		"/srv/scenarios/quick.yaml": "srv.scenarios",
	} {
		if got := className(path); got != want {
			t.Errorf("%s has the class %q, want %q", path, got, want)
		}
	}
}

func kind(f *ci.Failure) string {
	if f == nil {
		return ""
	}
	return f.Type
}

func TestSuite_Sums(t *testing.T) {
	suite := sums()
	if got, want := Longest(suite), "d (4.0 s), b (3.0 s) and a (2.0 s)"; got != want {
		t.Errorf("longest: %s, want %s", got, want)
	}
	for _, r := range suite {
		r.Scenario.Workload.Duration = 10 * time.Second
	}
	suite[4].Scenario.Alone = true
	if got := Length(suite, 2); got != 30*time.Second {
		t.Errorf("four of 10 s two at a time and one alone take %v, want 30 s", got)
	}
	// A scenario that stops after its faults takes as long as they do.
	suite[4].Scenario.Workload.Stop = scenario.StopAfterFaults
	suite[4].Scenario.Nemesis = nemesis.Schedule{{At: time.Second, Steps: []nemesis.Step{{For: time.Second}}}}
	if got := Length(suite, 2); got != 22*time.Second {
		t.Errorf("four of 10 s two at a time and one of 2 s alone take %v, want 22 s", got)
	}
	page, err := Index(suite, "configs/raft", "store", time.Unix(0, 0))
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`href="x/1/report.html"`, "1 of 5 as expected", "About &lt;a&gt;.", "no verdict",
		"not run", "4 scenarios did not end as expected"} {
		if !strings.Contains(string(page), want) {
			t.Errorf("the page does not say %q", want)
		}
	}
}
