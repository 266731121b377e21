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
