package draw

import (
	"slices"
	"testing"

	"schism/checker"
)

// offering is the store in memory with a transfer and maintenance.
func offering(t *testing.T, defects string) *Space {
	t.Helper()
	return surveyOf(t, Base{Without: allBut("kill", "partition", "pause", "transfer", "maintain", "add", "remove"),
		Text: []byte(`
name: store
cluster: {system: memory, nodes: 3, options: {defects: [offers, ` + defects + `]}}
timeouts: {election: 300ms}
workload: {name: register, mix: {read: 1, write: 1}, clients: 10, rate: 20/s, timeout: 1s}
`)})
}

// The recipes prove something, also if the transfer takes no target, or if the system refuses all.
func TestMaintenance_Valid(t *testing.T) {
	for n, defects := range []string{"", "steps-down", "declines"} {
		s := offering(t, defects)
		for _, recipe := range []string{"failing-transfer", "maintenance-in-absence", "maintenance-on-return",
			"maintenance-apart", "crash-in-maintenance", "newcomer", "lone-additions"} {
			one := byRecipe(t, s, recipe, Lessons{}, n+1)
			if r, _ := runInMemory(t, one); r.Verdict != checker.Valid {
				t.Errorf("%s with [%s] is %v: %q\n%v", recipe, defects, r.Verdict, r.Why, one.Nemesis)
			}
		}
	}
}

func TestMaintenance_Finds(t *testing.T) {
	s := offering(t, "compaction-crashes")
	for _, recipe := range []string{"newcomer", "maintenance-apart"} {
		r, _ := runInMemory(t, byRecipe(t, s, recipe, Lessons{}, 1))
		if !slices.Contains(r.Found(), checker.CrashedNode) {
			t.Errorf("%s is %v, and finds %v", recipe, r.Verdict, r.Found())
		}
	}
}
