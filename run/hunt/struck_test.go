package hunt

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// What had not struck when a run ended is not a part of the scenario that shrinks.
func TestStruck(t *testing.T) {
	const text = `
name: found
cluster: {options: {snapshot-entries: 1}}
workload: {duration: 1m}
nemesis:
  - at: 1s
    sequence:
      - partition: [leader, rest]
        meanwhile: [{wait: 1s}, {kill: one, for: 1s}, {wait: 1s}, {pause: one, for: 1s}]
      - {kill: leader, for: 1s}
  - at: 2s
    sequence: [{kill: leader, for: 1s}, {wait: 1s}]
`
	s, err := scenario.Parse("", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	dir := history.RunDir(filepath.Join(t.TempDir(), "run"))
	if r, err := play(t.Context(), s, string(dir), nil); err != nil || r.Verdict != checker.Invalid {
		t.Fatalf("the run is %v: %v", r, err)
	}
	left, err := struck([]byte(text), dir, nil, false)
	if err != nil {
		t.Fatal(err)
	}
	if s, err = scenario.Parse("", left); err != nil {
		t.Fatalf("%v\n%s", err, left)
	}
	if got, want := faults(s), []string{"partition", "kill"}; !slices.Equal(got, want) {
		t.Errorf("the faults %v are left, want %v", got, want)
	}
}

// A fault of `one` stays with its node, unless a smaller cluster lacks that.
func TestStruck_ByName(t *testing.T) {
	const text = `
name: found
cluster: {nodes: 5}
workload: {duration: 1m}
nemesis: [{at: 1s, sequence: [{kill: one, for: 1s}, {pause: one, for: 1s}, {partition: [one, rest], for: 1s}]}]
`
	s, err := scenario.Parse("", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	dir := history.RunDir(t.TempDir())
	rec, err := history.Create(dir.History(), history.Header{Nodes: s.Nodes()})
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range s.Nemesis.Faults(s.Workload.Duration) {
		fault := history.Fault{ID: i + 1, Phase: history.FaultStart, Step: p.Place(),
			Targets: map[string][]string{"one": {[]string{"n2", "n5", "n1"}[i]}}}
		if _, err := rec.Record(history.Event{Process: history.Nemesis, Kind: history.Invoke, F: p.What.Fault.Kind(),
			Value: history.Encode(fault)}); err != nil {
			t.Fatal(err)
		}
	}
	if err := rec.Close(); err != nil {
		t.Fatal(err)
	}
	for byName, faults := range map[bool][]string{
		true:  {"kill: n2", "pause: one", "partition: [n1, rest]"},
		false: {"kill: one", "pause: one", "partition: [one, rest]"},
	} {
		left, err := struck([]byte(text), dir, nil, byName)
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range faults {
			if !strings.Contains(string(left), fault) {
				t.Errorf("by name: %v; the scenario lacks %q:\n%s", byName, fault, left)
			}
		}
	}
}
