package run

import (
	"slices"
	"testing"
	"testing/synctest"

	"schism/nemesis"
	"schism/scenario"
	"schism/workload"
)

// A run does what the preview with the same seed shows.
func TestPreview(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := cutLeader(t, "workload.duration=1s", "nemesis=[{every: 200ms, jitter: 50ms, for: 50ms, pause: n2, times: 2}]")
		o := inMemory(t)
		o.Seed = 42
		preview := s.Preview(o.Seed, 20)
		if again := s.Preview(o.Seed, 20); !slices.EqualFunc(preview.Faults, again.Faults,
			func(a, b nemesis.Planned) bool { return a.String() == b.String() }) {
			t.Errorf("one seed plans\n%v\nand\n%v", preview.Faults, again.Faults)
		}
		_, h := mustRun(t.Context(), t, s, o)
		var planned, done []string
		for i, op := range h.Operations[:len(preview.Operations)] {
			planned = append(planned, scenario.Sketch(preview.Operations[i]))
			done = append(done, scenario.Sketch(workload.Op{F: op.F, Key: op.Key, Value: op.Input}))
		}
		if !slices.Equal(done, planned) {
			t.Errorf("the run began with\n%q, and its preview with\n%q", done, planned)
		}
		if len(h.Faults) != 2 || len(preview.Faults) != 2 {
			t.Fatalf("%d faults struck, %d were planned", len(h.Faults), len(preview.Faults))
		}
		for i, f := range h.Faults {
			if f.Start != preview.Faults[i].At {
				t.Errorf("fault %d began at %v, and was planned for %v", i, f.Start, preview.Faults[i].At)
			}
		}
	})
}
