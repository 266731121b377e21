package shrink

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

// stored returns a run of a schedule in which the first faults struck these nodes.
func stored(t *testing.T, schedule string, struck ...string) Run {
	text := []byte("name: found\ncluster: {nodes: 5}\nworkload: {duration: 1m}\nnemesis: " + schedule)
	s, err := scenario.Parse("", text)
	if err != nil {
		t.Fatal(err)
	}
	dir := history.RunDir(t.TempDir())
	rec, err := history.Create(dir.History(), history.Header{Nodes: s.Nodes()})
	if err != nil {
		t.Fatal(err)
	}
	for i, p := range s.Nemesis.Faults(s.Workload.Duration)[:len(struck)] {
		fault := history.Fault{ID: i + 1, Phase: history.FaultStart, Step: p.Place(), File: "snap/12-345.db",
			Met: []string{"wal/7.log", "wal/8.log"}, Targets: map[string][]string{"one": {struck[i]}}}
		if _, err := rec.Record(history.Event{Process: history.Nemesis, Kind: history.Invoke, F: p.What.Fault.Kind(),
			Value: history.Encode(fault)}); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(rec.Close(), os.WriteFile(dir.Scenario(), text, 0o644)); err != nil {
		t.Fatal(err)
	}
	r, err := Load(dir, nil)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// What had not struck when a run ended is not a part of the scenario that shrinks.
func TestStruck(t *testing.T) {
	left, err := stored(t, `
  - at: 1s
    sequence:
      - partition: [leader, rest]
        meanwhile: [{wait: 1s}, {kill: one, for: 1s}, {wait: 1s}, {pause: one, for: 1s}]
      - {kill: leader, for: 1s}
  - at: 3s
    sequence: [{kill: leader, for: 1s}, {wait: 1s}]
`, "n1", "n2").Struck(nil, false)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := causes.Faults(left.Scenario), []string{"partition", "kill"}; !slices.Equal(got, want) {
		t.Errorf("the faults %v are left, want %v", got, want)
	}
}

// An error that may strike at any file has the trait of those that it has met.
func TestFilesMet(t *testing.T) {
	r := stored(t, "[{sequence: [{disk-error: {at: one, call: fsync, times: 3}}]}]", "n1")
	s, err := r.StruckScenario(nil)
	if err != nil {
		t.Fatal(err)
	}
	own, met := causes.Files(s), causes.Files(s, r.FilesMet(nil)...)
	if len(own) > 0 || !slices.Equal(met, []string{"files.wal/*.log"}) {
		t.Errorf("the scenario has the traits %v, and the run %v", own, met)
	}
}

// A fault of `one` stays with its node, unless a smaller cluster lacks that.
func TestStruck_ByName(t *testing.T) {
	r := stored(t, "[{sequence: [{kill: one, for: 1s}, {pause: one, for: 1s}, {partition: [one, rest], for: 1s}]}]",
		"n2", "n5", "n1")
	for byName, faults := range map[bool][]string{
		true:  {"kill: n2", "pause: one", "partition: [n1, rest]"},
		false: {"kill: one", "pause: one", "partition: [one, rest]"},
	} {
		left, err := r.Struck(nil, byName)
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range faults {
			if !strings.Contains(string(left.Text), fault) {
				t.Errorf("by name: %v; the scenario lacks %q:\n%s", byName, fault, left.Text)
			}
		}
	}
}

// A write is lost during a partition, and a client misses it before or after a power loss.
func TestStruck_LostWrite(t *testing.T) {
	const back = "{until: recovered, within: 4s}"
	r := stored(t, "[{sequence: [{pause: n3, name: a-1, for: 1s}, "+back+
		", {partition: [n1, rest], name: b-2, for: 1s}, {pause: n2, name: b-3, for: 1s}, "+back+
		", {power-loss: all, name: c-4, for: 1s}]}]", "n3", "n1", "n2", "n1")
	for i := range r.past.Faults {
		f, at := &r.past.Faults[i], time.Duration(10*i)*time.Second
		f.Start, f.Active, f.End, f.Healed = at, at, at+5*time.Second, at+5*time.Second
	}
	r.past.Faults[1].Events[0].Groups = [][]string{{"n1"}, {"n2", "n3"}}
	const before = "pause partition pause"
	for missed, want := range map[time.Duration]string{27: before, 40: before + " power-loss"} {
		r.past.Operations = []history.Operation{
			{F: history.Write, Call: 1, CallTime: 11 * time.Second, ReturnTime: 12 * time.Second},
			{F: history.Read, Call: 2, CallTime: missed * time.Second},
		}
		c, err := r.Struck(&checker.Anomaly{Name: checker.LostWrite, Ops: []int64{1, 2}, Focus: 2}, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(causes.Faults(c.Scenario), " "); got != want || c.Blamed().Name != "b-2" {
			t.Errorf("missed at %d s: got %s, blaming %q; want %s, blaming b-2", missed, got, c.Blamed().Name, want)
		}
		first := slices.Collect(c.OnlySuspect())
		if len(first) != 1 || !slices.Equal(causes.Faults(first[0].Scenario), []string{"partition", "pause"}) {
			t.Errorf("missed at %d s: the hunt first tries %+v, want the faults of b", missed, first)
		}
	}
}

// A run has gone on after a wrong answer, and its proof quotes a later one.
func TestStruck_Noticed(t *testing.T) {
	r := stored(t, "[{sequence: [{pause: n3, for: 1s}, {kill: n1, for: 1s}]}]", "n3", "n1")
	r.past.Faults[0].Start, r.past.Faults[1].Start = time.Second, 3*time.Second
	r.past.Operations = []history.Operation{{F: history.Read, Call: 1, CallTime: time.Minute}}
	r.past.Noticed = []history.Event{{Error: checker.Reordered, Time: int64(2 * time.Second)}}
	for name, want := range map[string]string{checker.Reordered: "pause", checker.StaleRead: "pause kill"} {
		c, err := r.Struck(&checker.Anomaly{Name: name, Ops: []int64{1}, Focus: 1}, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(causes.Faults(c.Scenario), " "); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

// The next fault had begun before the run noticed a wrong answer, and the proof quotes a later one.
func TestStruck_EarliestExample(t *testing.T) {
	r := stored(t, "[{sequence: [{pause: n3, for: 1s}, {kill: n1, for: 1s}]}]", "n3", "n1")
	r.past.Faults[0].Start, r.past.Faults[1].Start = time.Second, 3*time.Second
	r.past.Operations = []history.Operation{
		{F: history.Read, Call: 1, CallTime: 2 * time.Second}, {F: history.Read, Call: 2, CallTime: time.Minute},
	}
	r.past.Noticed = []history.Event{{Error: checker.StaleRead, Time: int64(4 * time.Second)}}
	for early, want := range map[string]string{checker.StaleRead: "pause", checker.Reordered: "pause kill"} {
		r.anomalies = []checker.Anomaly{{Name: checker.StaleRead, Ops: []int64{2}}, {Name: early, Ops: []int64{1}}}
		c, err := r.Struck(&r.anomalies[0], false)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(causes.Faults(c.Scenario), " "); got != want {
			t.Errorf("after a %s: got %s, want %s", early, got, want)
		}
	}
}

// A node has lacked writes, and the next leader has shown them again. The result then has no loss.
func TestStruck_NoticedAsLoss(t *testing.T) {
	r := stored(t, "[{sequence: [{pause: n3, for: 1s}, {kill: n1, for: 1s}]}]", "n3", "n1")
	r.past.Faults[0].Start, r.past.Faults[1].Start = time.Second, 3*time.Second
	r.past.Noticed = []history.Event{{Error: checker.LostWrite, Time: int64(2 * time.Second)}}
	for found, want := range map[string]string{"reordered": "pause", "lost-write reordered": "pause kill"} {
		r.found = strings.Fields(found)
		c, err := r.Struck(&checker.Anomaly{Name: checker.Reordered}, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(causes.Faults(c.Scenario), " "); got != want {
			t.Errorf("with %s: got %s, want %s", found, got, want)
		}
	}
}

// A run may go on after a crash.
func TestStruck_Crash(t *testing.T) {
	r := stored(t, "[{sequence: [{pause: n3, for: 1s}, {kill: n1, for: 1s}]}]", "n3", "n1")
	r.past.Faults[0].Start, r.past.Faults[1].Start = time.Second, 3*time.Second
	for at, want := range map[time.Duration]string{0: "", 2 * time.Second: "pause", 4 * time.Second: "pause kill"} {
		r.past.Exits = []history.Exit{{Event: 7, At: at}, {Event: 9, At: time.Minute, Expected: "its disk failed"}}
		c, err := r.Struck(&checker.Anomaly{Name: checker.CrashedNode, Events: []int64{7}}, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(causes.Faults(c.Scenario), " "); got != want {
			t.Errorf("a crash at %v: got %q, want %q", at, got, want)
		}
	}
}

// The time after the proof does not count.
func TestLongestCalm(t *testing.T) {
	r := stored(t, "[{sequence: [{pause: n3, for: 1s}, {kill: n1, for: 1s}]}]", "n3", "n1")
	pause, kill := &r.past.Faults[0], &r.past.Faults[1]
	pause.Start, pause.End, kill.Start, kill.End, r.past.End = 1e9, 2e9, 5e9, 6e9, time.Minute
	for at, want := range map[time.Duration]time.Duration{2e9: 1e9, 7e9: 3e9, 16e9: 10e9} {
		r.past.Exits = []history.Exit{{Event: 7, At: at}}
		if got := r.LongestCalm(&checker.Anomaly{Name: checker.CrashedNode, Events: []int64{7}}); got != want {
			t.Errorf("a crash at %v: got %v, want %v", at, got, want)
		}
	}
	if got := r.LongestCalm(nil); got != 54*time.Second {
		t.Errorf("without a proof: got %v", got)
	}
}

// A wait for a call stays with the kind of file that it met, if the hit says which call that was.
func TestStruck_Files(t *testing.T) {
	for moment, want := range map[string]string{
		"{after: rename, hit: 2}":     "{after: rename, files: snap/*.db}",
		"{before: fsync}":             "{before: fsync, files: snap/*.db}",
		"{before: fsync, hit: 2}":     "{before: fsync, hit: 2}",
		"{before: fsync, files: '*'}": "{before: fsync, files: '*'}",
	} {
		left, err := stored(t, "[{sequence: [{until: "+moment+", within: 1s}, {kill: one, for: 1s}]}]", "n2").
			Struck(nil, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := left.Scenario.Nemesis[0].Steps[0].Until.String(); got != want {
			t.Errorf("%s becomes %s, want %s", moment, got, want)
		}
	}
}

// So does a fault of one call, and its cause then needs these files.
func TestStruck_FilesOfFaults(t *testing.T) {
	for fault, want := range map[string][]string{
		"disk-error: {at: all}":              {"files.wal/*.log"},
		"disk-hang: {at: all}, for: 1s":      {"files.wal/*.log"},
		"disk-error: {at: all, files: 'w*'}": {"files.w*"},
		"disk-error: {at: all, hit: 2}":      nil,
		"disk-error: {at: all, times: 2}":    nil,
	} {
		left, err := stored(t, "[{sequence: [{"+fault+"}]}]", "n2").Struck(nil, false)
		if err != nil {
			t.Fatal(err)
		}
		if got := causes.Files(left.Scenario); !slices.Equal(got, want) {
			t.Errorf("%s needs %v, want %v", fault, got, want)
		}
	}
	var twoKinds nemesis.DiskError
	if aimAtFiles(&twoKinds, []string{"wal/7.log", "db"}, nil); twoKinds.Files != "" {
		t.Errorf("an error that met two kinds of files aims at %s", twoKinds.Files)
	}
}
