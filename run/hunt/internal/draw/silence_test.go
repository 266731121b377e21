package draw

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// Cuts get longer only if each failover after a cut was slow. Older hunts know no quickest one.
func TestBeatOfCuts(t *testing.T) {
	w := newWriter(t, surveyed(t, store), 1)
	w.beat = time.Second
	for quickest, want := range map[time.Duration]time.Duration{1: 1, 6: 3, 0: 4} {
		w.lessons.Leader = Leadership{AfterCut: 8 * time.Second, QuickestCut: quickest * time.Second}
		if got := w.beatOfCuts(); got != want*time.Second {
			t.Errorf("%+v: the beat is %v", w.lessons.Leader, got)
		}
	}
}

// Only what should outlast a failover gets longer, and only if the system is slow to notice it.
func TestThemes_SlowCuts(t *testing.T) {
	const recipe = `# Faults.
set: {}
steps:
  - {kill: one, for: $beats(3)}
  - {pause: one, for: $beats(1)}
  - {pause: one, for: $beats(3)}
  - {partition: [one, rest], meanwhile: [{wait: $beats(1)}, {wait: $beats(3)}]}
`
	s := surveyOf(t, Base{Text: []byte(store + "timeouts: {election: 1s}"), Only: []string{"mine"},
		Recipes: map[string]string{"mine.yaml": recipe}})
	for cut, want := range map[time.Duration]string{2: " 3s 1s 3s 0s 1s 3s ", 16: " 3s 1s 20s 0s 1s 20s "} {
		var spans []time.Duration
		one := firstRuns(t, s, Lessons{Leader: Leadership{AfterCut: cut * time.Second}}, 1)[0]
		one.Nemesis.Each(func(s *step) { spans = append(spans, s.For) })
		if !strings.Contains(fmt.Sprint(spans), want) {
			t.Errorf("with a failover of %d s, the steps take %v, want%s", cut, spans, want)
		}
	}
}

// Once both failovers are timed, only second turns may guess that the system is slower.
func TestBeat_FirstTurns(t *testing.T) {
	s := surveyed(t, "name: db\ncluster: {binary: /bin/sh, ports: [client]}\nclient: {exec: /bin/sh}")
	for turn, want := range map[Turn]bool{{Due: 0}: false, {Due: 1}: true} {
		guessed := false
		for n := 1; n <= 60; n++ {
			d, err := s.newDraft(Lessons{Turns: Turns{"kills": turn},
				Leader: Leadership{Known: true, Leads: true, Failover: 400 * time.Millisecond, AfterCut: time.Second}}, 1, n)
			if err != nil {
				t.Fatal(err)
			}
			guessed = guessed || d.writer().beat != 300*time.Millisecond
		}
		if guessed != want {
			t.Errorf("with %+v, a run has a longer beat: %v", turn, guessed)
		}
	}
}

// While a run times a cut, the others have no cut and no pause: a kill says little about those.
func TestSilence_WaitsForItsTime(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Without: allBut("kill", "partition", "pause")})
	for name, c := range map[string]struct {
		leader  Leadership
		running int
		want    bool
	}{
		"only the kill is timed":  {Leadership{Failover: time.Second}, 1, false},
		"both are timed":          {Leadership{Failover: time.Second, AfterCut: time.Minute}, 1, true},
		"no node has taken over":  {Leadership{Failover: time.Second, Missed: "partition"}, 1, true},
		"the run is over in vain": {Leadership{Failover: time.Second}, 0, true},
	} {
		c.leader.Known, c.leader.Leads = true, true
		l, silent := Lessons{Leader: c.leader, Running: map[string]int{Failovers: c.running}}, false
		for n := range 8 {
			byRecipe(t, s, mixed, l, n+1).Nemesis.Each(func(s *step) { silent = silent || isSilence(*s) })
		}
		if silent != c.want {
			t.Errorf("%s: a run has a cut or a pause: %v", name, silent)
		}
	}
}
