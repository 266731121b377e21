package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/run"
	"schism/run/suite"
	"schism/scenario"
)

// .ci/repeats finds each repeated run once in the tables of suites and of the zoo, and fails if
// there are more than three.
func TestRepeats_CountedByCI(t *testing.T) {
	script, err := os.ReadFile("../../.ci/repeats") // so that go test notices a change
	if err != nil {
		t.Fatal(err)
	}
	s := scenario.Defaults()
	ended := func(v checker.Verdict, first *suite.Entry) *suite.Entry {
		outcome := &run.Outcome{Dir: "store/x", Result: &checker.Result{Verdict: v}}
		return &suite.Entry{Scenario: s, Outcome: outcome, First: first}
	}
	once := ended(checker.Valid, nil)
	vacuous := ended(checker.Valid, ended(checker.Vacuous, nil))
	unknown := ended(checker.Valid, ended(checker.Unknown, nil))
	var out strings.Builder
	printSuite(&out, []*suite.Entry{once, vacuous})
	out.WriteString(zooTable([]*suite.ZooRow{
		{Case: suite.ZooCase{Mixed: s}, Mixed: []*suite.Entry{once, unknown}},
		{Case: suite.ZooCase{Defect: "d", Own: s}, Control: vacuous},
	}))
	for _, want := range []int{3, 4} {
		log := filepath.Join(t.TempDir(), "step.log")
		if err := os.WriteFile(log, []byte(out.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		got, err := exec.Command("bash", "-c", string(script), "repeats", log).CombinedOutput()
		if strings.Count(string(got), "step: repeated: ") != want || (err != nil) != (want > 3) {
			t.Errorf("want %d repeats, got %v:\n%sfrom:\n%s", want, err, got, &out)
		}
		printSuite(&out, []*suite.Entry{unknown})
	}
}
