package scenario

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/judge"
	"schism/history"
	"schism/internal/testenv"
	"schism/systems/raftkv"
	"schism/targetnode"
	"schism/targetnode/failpoint"
)

// The two histories that docs/format.md shows are judged as their names say.
func TestGoldenHistories(t *testing.T) {
	for file, want := range map[string]struct {
		verdict checker.Verdict
		anomaly string
	}{
		"../docs/format/valid.jsonl":      {checker.Valid, ""},
		"../docs/format/stale-read.jsonl": {checker.Invalid, checker.StaleRead},
	} {
		h, err := history.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		s := Defaults()
		s.Checks = []string{"linearizable"}
		result := judge.Judge(t.Context(), h, judge.Plan{Checkers: s.Plan().Checkers})
		if result.Verdict != want.verdict {
			t.Errorf("%s: %v, want %v: %v", file, result.Verdict, want.verdict, result.Why)
		}
		if want.anomaly != "" && (len(result.Anomalies) != 1 || result.Anomalies[0].Name != want.anomaly) {
			t.Errorf("%s: anomalies %+v, want one %s", file, result.Anomalies, want.anomaly)
		}
	}
}

// The reader of docs/format.md, in a language that shares no code with ours, reads what we read.
func TestDocs_PythonReader(t *testing.T) {
	python := testenv.NeedProgram(t, "python", "python3")
	for _, file := range []string{"../docs/format/valid.jsonl", "../docs/format/stale-read.jsonl"} {
		out, err := exec.Command(python, "../docs/format/reader.py", file).CombinedOutput()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		h, err := history.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		seen := make(map[string]bool)
		for line := range strings.Lines(string(out)) {
			seen[strings.ReplaceAll(strings.TrimSpace(line), " ", "")] = true
		}
		all := append(h.Operations, h.FinalReads...)
		if len(seen) != len(all) {
			t.Errorf("%s: the reader printed %d operations, we read %d:\n%s", file, len(seen), len(all), out)
		}
		for _, op := range all {
			value := op.Input
			if op.Outcome == history.OK {
				value = op.Output
			}
			key := op.Key
			if key == "" {
				key = "-"
			}
			line := fmt.Sprint(int64(op.CallTime), op.Process, op.F, key, history.Text(value), op.Outcome)
			if !seen[strings.ReplaceAll(line, " ", "")] {
				t.Errorf("%s: the reader does not print %q, but\n%s", file, line, out)
			}
		}
	}
}

// The tester does not import the node, so it has its own list of failpoints. That list and the
// manual must match the node's table.
func TestFailpoints_SameAsNode(t *testing.T) {
	known := raftkv.New().Failpoints()
	if names := failpoint.Names(); !slices.Equal(known, names) {
		t.Errorf("the system says %v, and the node has %v", known, names)
	}
	page, err := os.ReadFile("../docs/control.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range known {
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("docs/control.md lacks the failpoint %s", name)
		}
	}
}

// The tester has a list of the node's defects for the same reason.
func TestRaftKVDefects(t *testing.T) {
	var names []string
	for _, d := range targetnode.KnownDefects() {
		names = append(names, d.Name)
	}
	if known := raftkv.Defects(); !slices.Equal(known, names) {
		t.Errorf("Defects says %v, and the node has %v", known, names)
	}
}

// The scenarios that the README and the reference begin with are free of mistakes.
func TestDocs_Scenarios(t *testing.T) {
	for _, page := range []string{"../README.md", "../docs/scenarios.md"} {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		_, from, found := strings.Cut(string(text), "```yaml\n")
		if !found {
			t.Fatalf("%s shows no scenario", page)
		}
		scenario, _, _ := strings.Cut(from, "```")
		if _, err := Parse(page, []byte(scenario)); err != nil {
			t.Error(err)
		}
	}
}
