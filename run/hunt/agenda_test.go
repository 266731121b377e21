package hunt

import (
	"testing"
	"time"

	"schism/run/hunt/internal/draw"
)

func TestUrgency(t *testing.T) {
	for name, c := range map[string]struct {
		finding *Finding
		spent   time.Duration
		want    int
	}{
		"new":                {&Finding{}, time.Minute, 0},
		"rare":               {&Finding{Missed: 3}, time.Minute, -1},
		"back after misses":  {&Finding{Missed: 3, Share: 0.75}, time.Minute, 0},
		"rare, near the end": {&Finding{Missed: 3}, 50 * time.Minute, 1},
		"ready":              {&Finding{Ready: true}, 50 * time.Minute, -1},
	} {
		c.finding.Runs = []int{1}
		s := State{For: time.Hour, Spent: c.spent, Findings: []*Finding{c.finding}}
		if got := s.urgency(); got != c.want {
			t.Errorf("%s: the urgency is %d, want %d", name, got, c.want)
		}
	}
}

func TestUrgency_Pile(t *testing.T) {
	pile := []*Finding{{Runs: []int{1}}, {Runs: []int{2}}, {Runs: []int{3, 4}, Missed: lastCheck}}
	for spent, want := range map[time.Duration]int{9 * time.Minute: 0, 11 * time.Minute: 1} {
		s := State{For: time.Hour, Spent: spent, Findings: pile}
		if got := s.urgency(); got != want {
			t.Errorf("after %v, the urgency is %d, want %d", spent, got, want)
		}
	}
}

// Even a finding that will not be ready in time gains more than one that is only polished.
func TestNext_PolishingComesLast(t *testing.T) {
	ready := &Finding{Name: "ready", Anomalies: []string{"stale-read"}, Runs: []int{1}, Ready: true, Share: 1}
	slow := &Finding{Name: "slow", Anomalies: []string{"lost-write"}, Runs: []int{2}, Took: time.Minute}
	s := State{For: 5 * time.Minute, Findings: []*Finding{ready, slow}}
	if s.urgent(slow) || s.next() != slow {
		t.Errorf("the hunt examines %s; the slow one is urgent: %v", s.next().Name, s.urgent(slow))
	}
}

func TestNext_PolishingWaitsForFirstSearch(t *testing.T) {
	for _, c := range []struct {
		took, spent, of time.Duration
		polished        bool
	}{
		{20 * time.Second, 9 * time.Minute, time.Hour, false},
		{20 * time.Second, 10 * time.Minute, time.Hour, true},
		{20 * time.Second, 6 * time.Minute, 9 * time.Minute, true},
		{2 * time.Second, time.Minute, time.Hour, true},
	} {
		f := &Finding{Anomalies: []string{"lost-write"}, Runs: []int{1}, Ready: true, Split: true, Share: 1, Took: c.took}
		s := State{For: c.of, Spent: c.spent, Findings: []*Finding{f}}
		if got := s.next() == f; got != c.polished {
			t.Errorf("%+v: polished is %t", c, got)
		}
	}
}

func TestNext_PolishingWaitsForRecipes(t *testing.T) {
	f := &Finding{Anomalies: []string{"lost-write"}, Runs: []int{1}, Ready: true, Split: true, Took: 20 * time.Second}
	s := State{For: 10 * time.Minute, Spent: 7 * time.Minute, Findings: []*Finding{f}}
	for turn, polished := range map[draw.Turn]bool{{}: false, {Due: 1}: true, {Unfit: "no disks"}: true} {
		if s.Learned.Turns = (draw.Turns{"halfway": turn, "plain-faults/kill": {}}); s.next() == f != polished {
			t.Errorf("with the turn %+v, polished is %t", turn, !polished)
		}
	}
}

func TestNext_StuckWithTheSameError(t *testing.T) {
	s := State{For: time.Hour}
	for n, name := range []string{"no log", "no log", "no term"} {
		s.Findings = append(s.Findings, &Finding{Name: name, Anomalies: []string{"no-recovery"}, Runs: []int{n}})
		s.saw(n, &sighting{Repeats: []string{name}})
	}
	for i, f := range s.Findings {
		if repeats := i == 1; s.urgent(f) == repeats || (len(s.Suspects(f)) > 0) != repeats {
			t.Errorf("finding %d is urgent: %t; it may repeat %v", i, s.urgent(f), s.Suspects(f))
		}
	}
	if s.Spent = firstSearch; !s.urgent(s.Findings[1]) {
		t.Error("it still waits after the first search")
	}
}

// While all urgent findings have their jobs, the next slow one gets the rest.
func TestNext_FreeJobs(t *testing.T) {
	ready := &Finding{Anomalies: []string{"stale-read"}, Runs: []int{1}, Ready: true, Share: 1}
	quick := &Finding{Anomalies: []string{"dirty-read"}, Runs: []int{2}, Took: time.Second}
	slow := &Finding{Anomalies: []string{"lost-write"}, Runs: []int{3}, Took: time.Minute}
	s := State{For: 5 * time.Minute, Findings: []*Finding{ready, slow, quick}}
	for _, want := range []*Finding{quick, slow, nil} {
		if got := s.next(); got != want {
			t.Fatalf("the hunt examines %+v, want %+v", got, want)
		} else if got != nil {
			got.doing = "a step"
		}
	}
}

// A long run with many faults is worth a look at its last episode.
func TestUrgent_FirstLook(t *testing.T) {
	f := &Finding{Anomalies: []string{"lost-write"}, Runs: []int{1}, Took: time.Minute,
		Has: []string{"kill", "pause", "partition", "load", "slow-disk", "shutdown", "power-loss", "late-data"}}
	s := State{For: 6 * time.Minute, Findings: []*Finding{f}}
	for missed, want := range []bool{true, false} {
		if f.Missed = missed; s.urgent(f) != want {
			t.Errorf("after %d misses, it needs %v; want urgent: %v", missed, s.left(f), want)
		}
	}
}

func TestCost_NewCrash(t *testing.T) {
	crash := func(run int, words string) *Finding {
		return &Finding{Anomalies: []string{"crashed-node"}, Runs: []int{run}, LastWords: []string{words}}
	}
	known, named, silent := crash(1, "panic: the log has a gap"), crash(2, "panic: two votes"), crash(3, "started")
	known.Stage, known.Shows = shrinkingSettings, known.Anomalies
	s := State{Findings: []*Finding{known, named, silent}}
	if s.cost(named) != s.left(named) || s.cost(silent) <= s.cost(named) {
		t.Errorf("a crash with a new error costs %v, and one without an error %v", s.cost(named), s.cost(silent))
	}
}

// A finding that has come back goes before a race with shorter runs, however many known causes have
// its anomaly.
func TestNext_BeforeRace(t *testing.T) {
	loss := func(fault string) *Finding {
		return &Finding{Anomalies: []string{"lost-write"}, Shows: []string{"lost-write", "stale-read"}, Runs: []int{1},
			Aliases: []string{"reordered"}, Needs: []string{fault}, Stage: controlling, Examined: true}
	}
	back := &Finding{Anomalies: []string{"stale-read"}, Runs: []int{2}, Share: 0.75, Took: time.Minute}
	race := &Finding{Anomalies: []string{"reordered"}, Runs: []int{3, 4}, Missed: 4, Took: 15 * time.Second}
	s := State{Findings: []*Finding{loss("power-loss"), loss("broken-disk"), race, back}}
	if s.next() != back {
		t.Errorf("the race costs %v, and the other finding %v", s.cost(race), s.cost(back))
	}
}
