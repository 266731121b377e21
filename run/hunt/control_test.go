package hunt

import (
	"context"
	"slices"
	"testing"

	"schism/checker"
	"schism/history"
	"schism/scenario"
)

// A scenario that still has the cause of a rare anomaly is no control, although it is mostly valid.
func TestControl_RareAnomaly(t *testing.T) {
	now, err := compact([]byte(`
name: rare
workload: {duration: 1m}
nemesis: [{at: 1s, sequence: [{pause: one, for: 1s}, {kill: one, for: 1s}]}]
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, cause := range faults(now.s) {
		chances := 0
		play := func(ctx context.Context, s *scenario.Scenario, dir string, _ *reuse) (*checker.Result, error) {
			r, err := play(ctx, s, dir, nil)
			if slices.Contains(faults(s), cause) {
				if chances++; chances%10 == 0 {
					r = &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: "lost-write"}}}
				}
			}
			return r, err
		}
		f := &Finding{Name: "lost-write-1", Anomalies: []string{"lost-write"}}
		h := &hunt{space: few(t), o: Options{Dir: t.TempDir(), Jobs: 1, Say: t.Logf}, play: play, state: &State{}}
		if err := h.conclude(t.Context(), f, now); err != nil {
			t.Fatal(err)
		}
		if got := faultsIn(t, h.controlFile(f)); len(got) != 1 || got[0] == cause {
			t.Errorf("the control has %v, want all faults but %s", got, cause)
		}
		if got := faultsIn(t, history.RunDir(h.path(f.Name)).Scenario()); !slices.Equal(got, faults(now.s)) {
			t.Errorf("the run of the finding has %v, want %v", got, faults(now.s))
		}
	}
}

func faultsIn(t *testing.T, file string) []string {
	t.Helper()
	s, err := scenario.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return faults(s)
}
