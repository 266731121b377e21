package exec_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"schism/cluster/clustertest"
	"schism/internal/testenv"
	"schism/run"
	"schism/run/runtest"
	"schism/run/suite"
)

const examples = "../../configs/clients/"

// Clients in Python find the stale reads of a store that has the defect, and nothing in a correct
// one. What a run has written down can be run from any folder.
func TestRun_Python(t *testing.T) {
	clustertest.Parallel(t)
	testenv.NeedProgram(t, "python", "python3")
	for _, name := range []string{"stale-read-python", "stale-read-python-off"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			written := play(t, filepath.Join(examples, name+".yaml"))
			if name == "stale-read-python-off" {
				play(t, written)
			}
		})
	}
}

// play runs a scenario as `schism suite` does, which repeats a run that tested nothing.
func play(t *testing.T, file string) (written string) { return playOn(t, file, "process") }

func playOn(t *testing.T, file, runtime string) (written string) {
	t.Helper()
	entries, err := suite.Load([]string{file})
	if err != nil {
		t.Fatal(err)
	}
	o := run.Options{Runtime: runtime, Binary: testenv.Schism(t), Store: t.TempDir(), Progress: runtest.Log(t)}
	suite.Run(t.Context(), entries, o, 1, func(*suite.Entry, *run.Options) {}, func(*suite.Entry) {})
	r := entries[0]
	if r.Err != nil {
		t.Fatal(r.Err)
	}
	if !r.Outcome.Result.AsExpected {
		t.Errorf("%s: %v", r.Verdict(), r.Outcome.Result.Why)
	}
	return r.Outcome.Dir.Scenario()
}

// docs/clients.md describes each function of the example that a user must replace.
func TestDocs_DescribeTheExample(t *testing.T) {
	page, err := os.ReadFile("../../docs/clients.md")
	if err != nil {
		t.Fatal(err)
	}
	example, err := os.ReadFile(examples + "client.py")
	if err != nil {
		t.Fatal(err)
	}
	first, _, _ := strings.Cut(string(example), "# KEEP")
	functions := regexp.MustCompile(`(?m)^def (.*):$`).FindAllStringSubmatch(first, -1)
	if len(functions) != 3 {
		t.Errorf("the page speaks of three functions, but the example has %q", functions)
	}
	for _, f := range functions {
		if !strings.Contains(string(page), "| `"+f[1]+"` |") {
			t.Errorf("docs/clients.md lacks %s", f[1])
		}
	}
}
