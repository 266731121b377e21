package draw

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func TestRoundsTryEachAlternative(t *testing.T) {
	const recipe = "# Pauses.\nset: {}\ntimes: 6\nsteps: [{pause: $(n1|one), for: $(1|2|$(3|3.0))s}]\n"
	s := surveyOf(t, Base{Text: []byte(store), Recipes: map[string]string{"naps.yaml": recipe},
		Only: []string{"naps"}})
	orders := make(map[string]bool)
	for _, one := range firstRuns(t, s, Lessons{}, 12) {
		var spans []time.Duration
		for _, p := range one.Nemesis.Faults(one.Workload.Duration) {
			spans = append(spans, p.What.For)
		}
		orders[fmt.Sprint(spans)] = true
		for three := range slices.Chunk(spans, 3) {
			if slices.Sort(three); fmt.Sprint(three) != "[1s 2s 3s]" {
				t.Errorf("three rounds have the pauses %v", three)
			}
		}
	}
	if len(orders) < 3 {
		t.Errorf("the runs have only the orders %v", orders)
	}
}

// A recipe is skipped unread only for a fault that none of its choices avoids.
func TestOutsideChoices(t *testing.T) {
	const text = `# After a cut: the leader fails.
steps:
  - {kill: one, for: $(1s|2s)}
  - $(pause: one|cut: [n1, n2])
  - $(torn-|)power-loss: one
  - {for: 1s,delay: {by: 1s}}
`
	got := outsideChoices(text, []string{"kill", "pause", "cut", "power-loss", "loss", "delay"})
	if !slices.Equal(got, []string{"kill", "delay"}) {
		t.Errorf("it always needs %v", got)
	}
}
