package draw

import (
	"regexp"
	"testing"
)

func TestLargeValues_ShorterAtLowCapacity(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"large-values"}})
	faults := func(capacity float64) int {
		return len(RecipesOf(firstRuns(t, s, Lessons{Pace: Pace{Capacity: capacity}}, 1)[0].Nemesis))
	}
	if low, high := faults(100), faults(10_000); low == 0 || 3*low > 2*high {
		t.Errorf("a run has %d faults at a low capacity, and %d at a high one", low, high)
	}
}

// Any fault of the leader would begin the transfer anew.
func TestLargeValues_BrokenTransfer(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"large-values"}})
	var all string
	firstRuns(t, s, Lessons{Pace: Pace{Capacity: 100}}, 1)[0].Nemesis.Each(func(s *step) { all += s.String() + "; " })
	const sweep = `^until[^;]*; kill: one-follower.*load: 0/s[^;]*; delay[^;]*; end[^;]*; ` +
		`(wait[^;]*; kill: nodes of[^;]*; ){10}`
	if !regexp.MustCompile(sweep).MatchString(all) {
		t.Errorf("the steps are %s", all)
	}
}
