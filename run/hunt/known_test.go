package hunt

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"gopkg.in/yaml.v3"

	"schism/run/hunt/internal/causes"
	"schism/scenario"
)

func TestKnown(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "known")
	var kills atomic.Int32
	for _, night := range []struct {
		name   string
		play   player
		status int
		known  string // its status
		news   string
	}{
		{"the first bug", losing("kill"), 1, "", "[kill]"},
		{"it is known", losing("kill"), 0, "still fails", ""},
		{"so are the reads that it causes", buggy(func(_ *scenario.Scenario, kind, _ string) string {
			return map[string]string{"kill": []string{"lost-write", "stale-read"}[min(1, kills.Add(1)/4)]}[kind]
		}), 0, "still fails", ""},
		{"it hides no other", losing("kill", "partition"), 1, "still fails", "[partition]"},
		{"both are fixed", losing(), 0, "seems fixed: 3 of 3 runs were valid", ""},
		{"they stay so", losing(), 0, "is still fixed", ""},
		{"the first is back", losing("kill"), 1, "was fixed, and is back", "[kill]"},
	} {
		state := small(3 * time.Minute)
		if night.news == "" {
			state.For = time.Minute
		}
		if err := state.ReadKnown(folder); err != nil {
			t.Fatal(err)
		}
		dir := hunted(t, state, night.play, "")
		state, dir = merged(t, dir)
		known, news := "", ""
		if len(state.Known) > 0 {
			known = state.Known[0].Status()
		}
		for _, f := range state.Ranked() {
			news += fmt.Sprint(f.Needs)
		}
		if state.ExitStatus() != night.status || !strings.HasPrefix(known, night.known) || news != night.news {
			t.Fatalf("%s: status %d, the known one %s, and the new ones need %s", night.name, state.ExitStatus(), known, news)
		}
		var junit strings.Builder
		err := state.WriteJUnit(&junit, dir)
		if err != nil || strings.Contains(junit.String(), "<failure") != (night.status == 1) {
			t.Errorf("%s: %v\n%s", night.name, err, &junit)
		}
		if _, err := state.SaveKnown(dir, folder); err != nil {
			t.Fatal(err)
		}
	}
}

// In its second half, a hunt leaves out the faults of a known finding that still fails.
func TestKnown_Avoided(t *testing.T) {
	h := &hunt{Space: surveyed(t, store), state: &State{For: time.Hour,
		Findings: []*Finding{{Known: "old", Needs: causes.Effects("pause")}}}}
	random := rand.New(rand.NewPCG(1, 1))
	for spent, want := range map[time.Duration][2]int{20 * time.Minute: {170, 230}, 40 * time.Minute: {300, 300}} {
		h.state.Spent = spent
		avoided := 0
		for range 300 {
			if slices.Contains(h.avoided(1, random), "pause") {
				avoided++
			}
		}
		if avoided < want[0] || avoided > want[1] {
			t.Errorf("after %v, %d of 300 runs avoid its fault", spent, avoided)
		}
	}
}

// In that half, not even the first turn of a theme has these faults.
func TestKnown_AvoidedByThemes(t *testing.T) {
	h := seenIn(t, play)
	h.Space = surveyed(t, store)
	h.state.For, h.state.Spent, h.state.Known = time.Hour, 40*time.Minute, []*Known{{}}
	h.state.Findings = []*Finding{{Known: "old", Anomalies: []string{"stale-read"}, Needs: causes.Effects("partition")}}
	for n := 1; n <= 60; n++ {
		one, _, err := h.drawRun(n)
		if err != nil {
			t.Fatal(err)
		}
		if slices.Contains(faults(one.Scenario), "partition") {
			t.Fatalf("run %d has a partition, from %s", n, one.Recipe.Name)
		}
	}
}

// Many findings that need a kill must not keep all runs from a further bug that needs a kill too.
func TestAvoided_ManyFindings(t *testing.T) {
	h := &hunt{Space: surveyed(t, store), state: &State{Verdicts: map[string]int{"invalid": 6}}}
	for n := range 6 {
		h.state.Findings = append(h.state.Findings, &Finding{Runs: []int{n}, Needs: causes.Effects("kill")})
	}
	random, kept := rand.New(rand.NewPCG(1, 1)), 0
	for range 300 {
		if !slices.Contains(h.avoided(1, random), "kill") {
			kept++
		}
	}
	if kept < 70 || kept > 130 {
		t.Errorf("%d of 300 runs may have a kill, want a third", kept)
	}
}

// A finding that has not shrunk is surely new only if it lacks a fault of each known one, or is
// another crash.
func TestKnown_OtherAnomaly(t *testing.T) {
	for _, c := range []struct {
		anomaly, fault string
		stage, want    int
	}{
		{"stale-read", "pause", shrinkingFaults, 2},
		{"stale-read", "partition", shrinkingFaults, 1},
		{"crashed-node", "pause", shrinkingFaults, 1},
		{"stale-read", "pause", controlling, 1},
	} {
		lost := []string{"lost-write"}
		s := &State{Findings: []*Finding{
			{Known: "old", Anomalies: lost, Shows: lost, Needs: []string{"pause"}, Stage: controlling, Examined: true},
			{Anomalies: []string{c.anomaly}, Has: []string{c.fault}, Stage: c.stage, Runs: []int{2}},
		}}
		if got := s.ExitStatus(); got != c.want {
			t.Errorf("%+v: the exit status is %d", c, got)
		}
	}
}

// A known finding runs with today's system, and with its own faults and choices.
func TestKnown_Scenario(t *testing.T) {
	folder := t.TempDir()
	const text = "\ufeff# 2 of 10 runs of this\r\n# file found crashed-node.\r\n# Last words: panic: x\r\nname: old\r\n" +
		"cluster: {nodes: 5, options: {snapshot-entries: 1, pre-vote: false}}\r\nnemesis: [{at: 1s, kill: n5}]\r\n" +
		"expect: {verdict: invalid, anomalies: [crashed-node]}\r\n"
	if err := os.WriteFile(filepath.Join(folder, "old.YML"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	h := &hunt{Space: surveyed(t, store), state: new(State)}
	if err := h.state.ReadKnown(folder); err != nil {
		t.Fatal(err)
	}
	k := h.state.Known[0]
	s, err := h.scenarioOfKnown(k)
	if err != nil {
		t.Fatal(err)
	}
	got := string(s.Text)
	if k.Fixed || k.needed() != 33 || fmt.Sprint(k.Anomalies, k.LastWords) != "[crashed-node] [panic: x]" ||
		strings.Contains(got, "pre-vote") || !strings.Contains(got, "snapshot-entries: 1") ||
		!strings.Contains(got, "control: true") || !strings.Contains(got, "kill: n5") {
		t.Errorf("%+v runs as\n%s", k, got)
	}
}

func TestKnown_RelativePaths(t *testing.T) {
	got, err := rewrite("# a\ncluster: {binary: /src/db/bin/db, tools: [/usr/bin/sh], env: {dir: /src/x}}\n"+
		"client: {dir: /src/db}\n", func(root *yaml.Node) { relative(root, "", "/src/db/known") })
	for _, want := range []string{"# a\n", "binary: ../bin/db", "/usr/bin/sh", "dir: /src/x", "dir: .."} {
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%v: no %s in\n%s", err, want, got)
		}
	}
}
