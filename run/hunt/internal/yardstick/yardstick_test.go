package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenario"
)

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o755)); err != nil {
		t.Fatal(err)
	}
}

// writeRun writes a run with a stale read. A step is that read, or a fault; one with "!" missed.
func writeRun(t *testing.T, dir string, steps ...string) {
	t.Helper()
	lines, result := []string{`{"schism":1}`}, `{"anomalies":[]}`
	event := func(format string, args ...any) {
		lines = append(lines, fmt.Sprintf(`{"index":%d,"time":%[1]d,`, len(lines)-1)+fmt.Sprintf(format, args...)+"}")
	}
	for id, step := range steps {
		if kind, missed := strings.CutSuffix(step, "!"); step == "read" {
			result = fmt.Sprintf(`{"anomalies":[{"name":"stale-read","ops":[%d],"message":"old x"}]}`, len(lines)-1)
			event(`"process":0,"type":"invoke","f":"read","key":"x","value":null`)
			event(`"process":0,"type":"ok","f":"read","key":"x","value":1`)
		} else {
			const fault = `"process":"nemesis","type":"info","f":%q,"value":{"id":%d,"phase":%s}`
			event(fault, kind, id, `"start"`)
			event(fault, kind, id, fmt.Sprintf(`"proof","bit":%t`, !missed))
			event(fault, kind, id, `"healed","bit":true`)
		}
	}
	write(t, filepath.Join(dir, "history.jsonl"), strings.Join(lines, "\n")+"\n")
	write(t, filepath.Join(dir, "nodes/n2/n2.log"), "starting\nlog is torn\n")
	write(t, filepath.Join(dir, "result.json"), result)
}

var stale = []string{"stale-read"}

func TestShownBy(t *testing.T) {
	cutAlone := sign{Anomalies: stale, With: []string{"any-cut|pause"}, Without: []string{"any-restart"}}
	for _, c := range []struct {
		sign  sign
		steps string
		want  bool
	}{
		{cutAlone, "one-way read", true},
		{cutAlone, "pause read kill", true},
		{cutAlone, "pause kill! read", true},
		{cutAlone, "pause", false},
		{cutAlone, "read pause", false},
		{cutAlone, "pause! read", false},
		{cutAlone, "pause torn-power-loss read", false},
		{sign{Anomalies: stale, With: []string{"kill", "pause"}}, "pause read", false},
		{sign{Anomalies: []string{"lost-write"}}, "read", false},
		{sign{Anomalies: stale, Log: regexp.MustCompile("^log .* torn$")}, "read", true},
		{sign{Anomalies: stale, Log: regexp.MustCompile("panic")}, "read", false},
		{sign{Anomalies: stale, Unlogged: regexp.MustCompile("torn")}, "read", false},
		{sign{Anomalies: stale, Unlogged: regexp.MustCompile("panic")}, "read", true},
		{sign{Anomalies: stale, Message: regexp.MustCompile("old x")}, "read", true},
		{sign{Anomalies: stale, Message: regexp.MustCompile("old y")}, "read", false},
	} {
		dir := t.TempDir()
		writeRun(t, dir, strings.Fields(c.steps)...)
		if got := (&bug{Signs: []sign{c.sign}}).shownBy(dir); (len(got) > 0) != c.want {
			t.Errorf("%v after %s: got %v", c.sign, c.steps, got)
		}
	}
}

func twoBugs(dir string) (cut, kill *bug) {
	s := &system{name: "db", dir: dir}
	cut = &bug{name: "cut", system: s, Signs: []sign{{Anomalies: stale, Without: []string{"kill"}}}}
	kill = &bug{name: "kill", system: s, Signs: []sign{{Anomalies: stale, With: []string{"kill"}}}, Aside: true}
	s.Bugs = map[string]*bug{"cut": cut, "kill": kill}
	return cut, kill
}

func TestWatcher(t *testing.T) {
	cut, kill := twoBugs("")
	w := newWatcher(t.TempDir(), []*bug{cut, kill})
	dir := filepath.Join(w.Dir, "hunt-plain", "2026")
	look := func(at float64, runs string, wantCut, wantKill outcome) {
		t.Helper()
		write(t, dir+"/hunt.json", `{"findings":[{"name":"f","recipe":"r","anomalies":["stale-read"],"runs":`+runs+`}]}`)
		w.Seconds = at
		if err := w.look(false); err != nil || *w.Bugs["db/cut"] != wantCut || *w.Bugs["db/kill"] != wantKill {
			t.Fatalf("at %v: %v, %+v, %+v", at, err, *w.Bugs["db/cut"], *w.Bugs["db/kill"])
		}
	}
	writeRun(t, dir+"/runs/1", "load", "pause", "pause!")
	writeRun(t, dir+"/runs/2", "kill", "pause", "read")
	writeRun(t, dir+"/runs/3", "pause", "read")
	look(5, "[2,3]", outcome{Seen: 5}, outcome{5, 5, "f", "r", false})
	if w.foundAll() {
		t.Error("a run that is hidden in another finding counts as found")
	}
	os.RemoveAll(dir + "/runs/1")
	look(9, "[3]", outcome{5, 9, "f", "r", false}, outcome{5, 5, "f", "r", true})
	writeRun(t, dir+"/f", "kill", "read")
	look(12, "[3]", outcome{5, 9, "f", "r", false}, outcome{5, 5, "f", "r", false})
	writeRun(t, dir+"/runs/4", "kill")
	os.Remove(dir + "/runs/4/result.json")
	if err := w.look(true); err != nil || w.Faults != 5 || !w.foundAll() {
		t.Errorf("%v, %d faults instead of 5, found all: %t", err, w.Faults, w.foundAll())
	}
}

func TestOwnTime(t *testing.T) {
	proc, own := t.TempDir(), ownTime{10: 0}
	write(t, proc+"/schism", "")
	write(t, proc+"/node", "")
	process := func(pid, parent int, exe string, ticks int) {
		dir := fmt.Sprint(proc, "/", pid)
		write(t, dir+"/stat", fmt.Sprintf("%d (a) b) S %d 0 0 0 0 0 0 0 0 0 %d %[3]d 999 999", pid, parent, ticks))
		_ = os.Symlink(proc+"/"+exe, dir+"/exe") // it exists the second time
	}
	process(10, 1, "schism", 50)
	process(11, 10, "schism", 25)
	process(12, 10, "node", 1000)
	process(13, 1, "schism", 1000) // another hunt
	own.sample(proc, proc+"/schism")
	os.RemoveAll(proc + "/11")
	process(10, 1, "schism", 100)
	if own.sample(proc, proc+"/schism"); own.seconds() != 2.5 {
		t.Errorf("got %v s, want 2.5", own.seconds())
	}
}

func TestReport(t *testing.T) {
	cut, kill := twoBugs("")
	other := &bug{name: "other", system: cut.system}
	recipes := map[string]account{"r": {Runs: 3, Seconds: 50, Vacuous: 1, Findings: 1}}
	shared := &result{Seconds: 120, OwnCPU: 10, AllCPU: 100, Faults: 30, Recipes: recipes,
		Verdicts: map[string]int{"valid": 5, "invalid": 1, "vacuous": 1, "without a verdict": 1},
		Bugs:     map[string]*outcome{"db/cut": {Found: 65, Recipe: "r"}, "db/kill": {Seen: 7}}}
	single := &result{Seconds: 60, OwnCPU: 50, AllCPU: 100, Recipes: recipes, Verdicts: map[string]int{"valid": 1},
		Bugs: map[string]*outcome{"db/other": {}}}
	var out strings.Builder
	report(&out, []*bug{cut, kill, other}, map[*bug]*result{cut: shared, kill: shared, other: single})
	_, got, _ := strings.Cut(regexp.MustCompile("  +").ReplaceAllString(out.String(), "|"), "\n")
	want := `db/cut|1:05|r|4.0|15.0|2 of 8, 25%|10%
db/kill (aside)|missed, but a run had it at 0:07|-|4.0|15.0|2 of 8, 25%|10%
db/other|missed in 1:00|-|1.0|0.0|0 of 1, 0%|50%
all, in 3:00|1 of 2, aside 0 of 1|3.0|10.0|2 of 9, 22%|30%

recipe|runs|seconds|vacuous|findings
r|6|100|2|2
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestChoose(t *testing.T) {
	cut, kill := twoBugs("")
	systems := []*system{cut.system}
	if got, _ := choose(systems, nil, false); !slices.Equal(got, []*bug{cut}) {
		t.Errorf("without -aside: %v", got)
	}
	if got, _ := choose(systems, []string{"db/kill"}, true); !slices.Equal(got, []*bug{kill}) {
		t.Errorf("db/kill: %v", got)
	}
	if got, err := choose(systems, []string{"db", "db/kill"}, false); err == nil {
		t.Errorf("db/kill without -aside: %v", got)
	}
}

// A script stands in for a hunt that finds the bug at once, and ends only when it is interrupted.
func TestHuntAll_EndsEarlyAndOnce(t *testing.T) {
	cut, _ := twoBugs(t.TempDir())
	y := &yardstick{store: t.TempDir(), schism: filepath.Join(t.TempDir(), "schism"), limit: 1 << 40}
	folder := y.folder(cut.system)
	writeRun(t, folder+"/hunt-plain/2026/runs/1", "pause", "read")
	write(t, folder+"/hunt-plain/2026/hunt.json", `{"findings":[{"name":"f","anomalies":["stale-read"],"runs":[1]}]}`)
	write(t, y.schism, "#!/bin/sh\ntrap 'echo $1 $6 >>ended; exit 3' INT\ncp -r hunt-plain \"$8\"\n"+
		"for i in $(seq 600); do sleep 0.1; done\n")
	for _, y.seed = range []uint64{1, 1, 2} {
		if err := y.huntAll(context.Background(), []*bug{cut}); err != nil {
			t.Fatal(err)
		}
	}
	if got, _ := os.ReadFile(folder + "/ended"); string(got) != "hunt 1\nhunt 2\n" {
		t.Errorf("the interrupted hunts, with their seeds: %q", got)
	}
}

func TestPrepare_Missing(t *testing.T) {
	for _, s := range []*system{
		{dir: t.TempDir(), Debian: map[string]string{"no-such-package": "1"}},
		{dir: t.TempDir(), Programs: map[string]program{"no-such-program": {Path: "version 1"}}},
	} {
		err := s.prepare(context.Background(), t.TempDir())
		if !errors.Is(err, errMissing) || !strings.Contains(err.Error(), "no-such-") {
			t.Errorf("got %v", err)
		}
	}
}

func TestGoMod(t *testing.T) {
	got := program{Modules: []string{"a.org/a@v1.0.0", "a.org/b=a.org/c@v1.2.0"}}.goMod()
	want := "require a.org/a v1.0.0\nreplace a.org/a => a.org/a v1.0.0\nreplace a.org/b => a.org/c v1.2.0\n"
	if !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s", got)
	}
}

// A misspelt name in a sign would hide a bug, or give credit for another.
func TestSystems(t *testing.T) {
	systems, err := loadSystems("systems")
	if err != nil {
		t.Fatal(err)
	}
	bugs, _ := choose(systems, nil, true)
	for _, b := range bugs {
		load := func(file, variant string, set ...string) *scenario.Scenario {
			file = filepath.Join(b.system.dir, file)
			text, _ := os.ReadFile(file)
			s, err := scenario.ParseVariant(file, text, variant, set...)
			if err != nil {
				t.Fatalf("%s: %v", b, err)
			}
			return s
		}
		load(b.Plain, "", b.Set...)
		shown := b.scenario()
		if b.Finding != "" {
			shown = filepath.Join(b.system.Findings, shown)
		}
		load(shown, "control")
		if s := load(shown, "anomaly"); s.Description == "" || s.Source == "" {
			t.Errorf("%s needs a description and a source", b)
		}
		for _, s := range b.Signs {
			for _, name := range s.Anomalies {
				if !slices.ContainsFunc(checker.Anomalies(), func(k checker.AnomalyKind) bool { return k.Name == name }) {
					t.Errorf("%s: there is no anomaly %s", b, name)
				}
			}
			for _, fault := range slices.Concat(s.With, s.Without) {
				for _, kind := range kinds(fault) {
					if _, known := nemesis.Find(kind); !known {
						t.Errorf("%s: there is no fault %s", b, kind)
					}
				}
			}
		}
	}
}
