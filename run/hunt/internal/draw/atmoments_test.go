package draw

import (
	"testing"

	"schism/nemesis"
	"schism/run/internal/census"
)

// A call that was under way when the only node died seems to come during that kill.
func TestAtMoments_OneNode(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Set: []string{"cluster.nodes=1"}})
	l := Lessons{Moments: []Moment{{Kind: census.Kind{Call: "write db", Causes: []census.Cause{{Fault: "kill: one"}}}}}}
	for n := 1; n <= 8; n++ {
		byRecipe(t, s, "at-moments", l, n).Nemesis.Each(func(outer *nemesis.Step) {
			for _, inner := range outer.Meanwhile {
				if inner.Until.Moment() != nil && outer.Fault.Kind() != "load" {
					t.Errorf("run %d waits for a call during %v", n, outer.Fault)
				}
			}
		})
	}
}

// Without the failed call, a run would wait in vain for the line that reports it.
func TestProvokers_DiskError(t *testing.T) {
	if got := Provokers([]census.Cause{{Fault: "disk-error: {at: one}"}}); len(got) > 0 {
		t.Errorf("a run would wait after %v", got)
	}
}
