package judge

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/history/importers"
	"schism/workload"
)

func TestModels_Workloads(t *testing.T) {
	for _, k := range workload.Kinds() {
		if _, err := FindModel(k.Model); err != nil {
			t.Errorf("workload %s: %v", k.Name, err)
		}
	}
}

// TestModels_Judged compares the two tables of models.
func TestModels_Judged(t *testing.T) {
	for _, m := range Models() {
		if m.New(checker.Limits{}) == nil {
			t.Errorf("the model %s has no checker", m.Name)
		}
	}
	sameName := func(m Model, i importers.Model) bool { return m.Name == i.Name }
	if !slices.EqualFunc(Models(), importers.Models(), sameName) {
		t.Errorf("the judge has the models %s, but the importers have %v", ModelNames(), importers.Models())
	}
	if !slices.IsSortedFunc(Models(), func(a, b Model) int { return strings.Compare(a.Name, b.Name) }) {
		t.Error("the models are not sorted by name")
	}
}

func TestModels_Isolation(t *testing.T) {
	for _, m := range Models() {
		_, err := m.AtLevel("serializable")
		if leveled := slices.Contains(LeveledModels(), m.Name); leveled != (err == nil) || leveled && m.Check != Isolation {
			t.Errorf("%s at a level: %v", m.Name, err)
		}
		if same, err := m.AtLevel(""); err != nil || same.New == nil {
			t.Errorf("%s without a level: %v", m.Name, err)
		}
	}
}

// TestModels_Golden judges the histories in testdata. MODEL-valid.edn must be valid, and
// MODEL-ANOMALY.edn must have exactly that anomaly.
func TestModels_Golden(t *testing.T) {
	files, err := filepath.Glob("../../checker/*/testdata/*.edn")
	if err != nil || len(files) < 18 {
		t.Fatalf("%d golden histories, error %v", len(files), err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".edn")
		model := "" // the longest match: set-full, not set
		for _, m := range Models() {
			if strings.HasPrefix(name, m.Name+"-") && len(m.Name) > len(model) {
				model = m.Name
			}
		}
		r, err := File(t.Context(), file, Options{Model: model})
		if err != nil {
			t.Fatal(err)
		}
		var found []string
		for _, a := range r.Anomalies {
			found = append(found, a.Name)
			t.Logf("%s: %s\n%s", name, a.Message, a.Proof)
		}
		verdict, want := checker.Valid, strings.TrimPrefix(name, model+"-")
		if want != "valid" {
			verdict = checker.Invalid
		}
		if r.Verdict != verdict || verdict == checker.Invalid && !slices.Equal(found, []string{want}) {
			t.Errorf("%s: %v with %v: %v", name, r.Verdict, found, r.Checks)
		}
	}
}
