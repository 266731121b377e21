package hunt

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/run"
	"schism/scenario"
)

// atEnd returns a system whose lost writes show only when all faults are over.
func atEnd(loses func(kinds []string) bool) player {
	return func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		left := len(faults(s))
		return buggy(func(s *scenario.Scenario, _, _ string) string {
			if left--; left == 0 && loses(faults(s)) {
				return "lost-write"
			}
			return ""
		})(ctx, s, dir, on)
	}
}

// Several causes have one anomaly. Each gets a finding, and none gets two.
func TestExamine_OneAnomaly(t *testing.T) {
	const cut, kill = "{partition: [n1, rest], for: 1s}", "{kill: all, for: 1s}"
	const power = "{power-loss: all, for: 1s}"
	const failed = "{disk-error: {at: n1, call: write}, for: 1s}, " + kill
	const twoKills, ofFailed = kill + ", " + kill, "[disk-error kill]"
	killAfterAny := func(kinds []string) bool { return len(kinds) > 1 }
	const ofCut, ofKill, ofPower = "[partition]", "[kill]", "[kill power-loss]"
	anyOf := func(causes ...string) func([]string) bool {
		return func(kinds []string) bool {
			return slices.ContainsFunc(kinds, func(kind string) bool { return slices.Contains(causes, kind) })
		}
	}
	cuts := 0
	for name, c := range map[string]struct {
		loses      func([]string) bool
		runs, want []string
	}{
		"a simpler run of another cause": {anyOf("partition", "power-loss"),
			[]string{cut + ", " + cut + ", {load: 4/s, for: 1s}", power}, []string{ofPower, ofCut}},
		"one run with both":  {anyOf("partition", "power-loss"), []string{cut + ", " + power}, []string{ofPower, ofCut}},
		"one run with one":   {anyOf("power-loss"), []string{cut + ", " + power, power}, []string{ofPower}},
		"a kill is enough":   {anyOf("kill", "power-loss"), []string{kill, power, power}, []string{ofKill}},
		"no fault is needed": {func([]string) bool { return true }, []string{kill, cut}, []string{"[]"}},
		"two kills or one power loss": {func(kinds []string) bool {
			return len(kinds) > 1 || anyOf("power-loss")(kinds)
		}, []string{kill + ", " + kill, power}, []string{ofPower, ofKill}},
		"a disk error, then two kills": {killAfterAny, []string{failed, twoKills}, []string{ofFailed, ofKill}},
		"two kills, then a disk error": {killAfterAny, []string{twoKills, failed}, []string{ofFailed, ofKill}},
		"a needless disk error":        {anyOf("kill"), []string{kill, failed, failed}, []string{ofKill}},
		"a cut and a kill, then two kills": {killAfterAny, []string{cut + ", " + kill, twoKills},
			[]string{"[kill]", "[partition kill]"}},
		"a needless cut": {anyOf("kill"), []string{cut + ", " + kill, kill}, []string{ofKill}},
		"shrinking meets a rare one": {func(kinds []string) bool {
			if slices.Equal(kinds, []string{"partition"}) {
				cuts++
				return cuts == 1 || cuts > 3
			}
			return len(kinds) == 2
		}, []string{"{kill: n2, meanwhile: [" + cut + "]}"}, []string{"[kill partition]", ofCut}},
	} {
		t.Run(name, func(t *testing.T) {
			system := atEnd(c.loses)
			h := seenIn(t, func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
				r, err := system(ctx, s, dir, on)
				if len(faults(s)) == 0 && c.loses(nil) {
					r.Verdict, r.Anomalies = checker.Invalid, []checker.Anomaly{{Name: "lost-write"}}
				}
				return r, err
			}, c.runs...)
			for _, f := range h.state.Findings {
				if r, err := run.LoadResult(history.RunDir(h.path(f.Name))); err != nil || r.Verdict != checker.Invalid {
					t.Errorf("%s has no folder with its run: %v", f.Name, err)
				}
			}
			if err := h.examiner.examineAll(t.Context()); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, f := range h.state.Findings {
				got = append(got, fmt.Sprint(f.Needs))
			}
			if slices.Sort(got); !slices.Equal(got, c.want) {
				t.Errorf("the findings need %v, want %v", got, c.want)
			}
		})
	}
}

// A kill drops a write that was read too early, and a power loss drops acknowledged ones.
func TestExamine_EarlyReads(t *testing.T) {
	system := func(ctx context.Context, s *scenario.Scenario, dir string, on *setup) (*checker.Result, error) {
		r, err := atEnd(func([]string) bool { return true })(ctx, s, dir, on)
		if err != nil || r.Verdict == checker.Valid || slices.Contains(faults(s), "power-loss") {
			return r, err
		}
		first := int64(len(faults(s))) // each has one event
		r.Anomalies[0].Ops, r.Anomalies[0].Focus = []int64{first, first + 1}, -1
		past, err := os.ReadFile(history.RunDir(dir).History())
		for i, event := range []string{`1,"type":"invoke","f":"write"`, `2,"type":"invoke","f":"read"`,
			`2,"type":"ok","f":"read"`} {
			past = fmt.Appendf(past, `{"index":%d,"time":1000000000,"process":%s,"key":"x","value":1}`+"\n",
				first+int64(i), event)
		}
		return r, errors.Join(err, os.WriteFile(history.RunDir(dir).History(), past, 0o644))
	}
	h := seenIn(t, system, "{kill: all, for: 1s}", "{power-loss: all, for: 1s}")
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range h.state.Findings {
		got = append(got, fmt.Sprint(f.Needs, f.Early))
	}
	if want := []string{"[kill] true", "[kill power-loss] false"}; !slices.Equal(got, want) {
		t.Errorf("the findings are %v, want %v", got, want)
	}
}

// A cut loses writes. In a later run, only a cut of another node after a disk error does.
func TestExamine_FurtherFaults(t *testing.T) {
	const cut = "{partition: [n1, rest], for: 1s}"
	const mixed = "{disk-error: {at: n2, call: write}, for: 1s}, {partition: [n2, rest], for: 2s}"
	for name, c := range map[string]struct {
		loses        func(kinds []string) bool // with a cut of n2
		want, status string
	}{
		"another cause":  {func(kinds []string) bool { return len(kinds) == 2 }, "[[partition] [disk-error partition]]", ""},
		"the same cause": {func([]string) bool { return true }, "[[partition]]", ""},
		"it does not come back": {func([]string) bool { return false }, "[[partition]]",
			" It may not explain run 2, which also had disk-error."},
	} {
		t.Run(name, func(t *testing.T) {
			h := seenIn(t, buggy(func(s *scenario.Scenario, kind, _ string) string {
				text, _ := s.Encode()
				if kind == "partition" && (!bytes.Contains(text, []byte("[n2, rest]")) || c.loses(faults(s))) {
					return checker.LostWrite
				}
				return ""
			}), cut)
			examine := func() {
				if err := h.examiner.examineAll(t.Context()); err != nil {
					t.Fatal(err)
				}
			}
			examine()
			see(t, h, buggy(on(checker.LostWrite, "partition")), mixed)
			first := h.state.Findings[0]
			if len(h.state.Findings) != 1 || !strings.Contains(h.state.Status(first), "may not explain run 2") {
				t.Errorf("before the test, the findings are %v: %s", described(h.state), h.state.Status(first))
			}
			examine()
			var got [][]string
			for _, f := range h.state.Findings {
				got = append(got, f.Needs)
			}
			if fmt.Sprint(got) != c.want || h.state.showDoubtful(first) != c.status || !first.Examined {
				t.Errorf("the findings need %v, want %s. Of the first: %s", got, c.want, h.state.Status(first))
			}
		})
	}
}

// A finding says which of its messages come from another run than the first one.
func TestExamine_MessagesOfOtherRuns(t *testing.T) {
	system := buggy(on(checker.LostWrite, "kill"), on(checker.StaleRead, "kill"),
		func(_ *scenario.Scenario, _, around string) string {
			return map[string]string{"pause": checker.DirtyRead}[around]
		})
	h := seenIn(t, system, "{pause: n1, meanwhile: [{kill: n2, for: 1s}]}")
	f := h.state.Findings[0]
	if text := strings.Join(f.Messages(), " "); strings.Contains(text, "another run") {
		t.Errorf("with one run, the messages are: %s", text)
	}
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	want := []string{"There is a lost-write.", "There is a stale-read.", "In another run: There is a dirty-read."}
	if !slices.Equal(f.Messages(), want) {
		t.Errorf("the messages are %q, want %q", f.Messages(), want)
	}
}

// Kills at calls on two files lose writes. Those are two causes, unless a kill at any time does so.
func TestExamine_TwoFiles(t *testing.T) {
	killAt := func(call, file string) string {
		return fmt.Sprintf("{until: {after: %s, files: %s}, within: 1s}, {kill: all, for: 1s}", call, file)
	}
	runs := []string{killAt("truncate", "state"), killAt("unlink", "key"), killAt("create", "key")}
	for name, c := range map[string]struct {
		anyTime bool
		want    []string
	}{
		"at those calls": {false, []string{"[kill files.state] [1]", "[kill files.key] [2 3]"}},
		"at any time":    {true, []string{"[kill] [1 2 3]"}},
	} {
		h := seenIn(t, buggy(func(s *scenario.Scenario, _, _ string) string {
			if c.anyTime || s.Nemesis.OnDisk() {
				return "lost-write"
			}
			return ""
		}), runs...)
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, f := range h.state.Findings {
			got = append(got, fmt.Sprint(f.Needs, f.Runs))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the findings are %q, want %q", name, got, c.want)
		}
	}
}

// Clients that meet lost data may only notice another order. That is no second cause if the disk
// has lost the data.
func TestExamine_Consequences(t *testing.T) {
	for kind, want := range map[string]int{"power-loss": 1, "pause": 2} {
		fault := fmt.Sprintf("{%s: all, for: 1s}", kind)
		h := seenIn(t, buggy(on("lost-write", kind)), fault)
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		see(t, h, buggy(on("reordered", kind)), fault)
		if all := h.state.Findings; len(all) != want || !slices.Contains(all[want-1].Anomalies, "reordered") {
			t.Errorf("after a %s, the findings are %v", kind, described(h.state))
		}
	}
}

// Without its kill, the scenario of a finding shows something else. The hunt must not delete that.
func TestExamine_Surprise(t *testing.T) {
	for anomaly, want := range map[string]int{checker.DuplicateApply: 2, checker.StaleRead: 1} {
		h := seenIn(t, buggy(func(s *scenario.Scenario, kind, around string) string {
			if kind == "kill" && around == "pause" {
				return checker.LostWrite
			} else if slices.Equal(faults(s), []string{"pause"}) {
				return anomaly
			}
			return ""
		}), "{pause: n1, meanwhile: [{kill: n2, for: 1s}]}")
		if err := h.examiner.examineAll(t.Context()); err != nil {
			t.Fatal(err)
		}
		if all := h.state.Findings; len(all) != want || all[want-1].Control == "" {
			t.Errorf("with a %s, the findings are %v; want %d with a control", anomaly, described(h.state), want)
		}
	}
}

// A repetition loses writes without the faults of the loss that the hunt knows.
func TestExamine_SurprisingLoss(t *testing.T) {
	var runs atomic.Int32
	h := seenIn(t, buggy(on(checker.LostWrite, "kill"), func(_ *scenario.Scenario, kind, _ string) string {
		if kind != "pause" {
			return ""
		} else if runs.Add(1) == 1 {
			return checker.Reordered
		}
		return checker.LostWrite
	}), "{kill: n2, for: 1s}", "{pause: n1, for: 1s}")
	if err := h.examiner.examineAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	ofPause := func(f *Finding) bool {
		return f.Anomalies[0] == checker.LostWrite && slices.Equal(f.Needs, []string{"partition"}) && f.Control != ""
	}
	if !slices.ContainsFunc(h.state.Findings, ofPause) {
		t.Errorf("the findings are %v; want a loss after a pause, with a control", described(h.state))
	}
}

// A run with plain kills is simpler than one with a kill at a file, but may have another cause.
func TestSimplify_KeepsFile(t *testing.T) {
	const kill, load = "{kill: all, for: 1s}", "{load: 4/s, for: 1s}, "
	const atFile = "{until: {after: unlink, files: key}, within: 1s}, " + kill
	for simpler, want := range map[string]int{kill: 1, atFile: 2} {
		h := seenIn(t, buggy(on("lost-write", "kill")), load+atFile, simpler)
		h.findings().reassign()
		if runs := h.state.Findings[0].Runs; runs[0] != want {
			t.Errorf("with %s, the finding has the runs %v, want %d first", simpler, runs, want)
		}
	}
}
