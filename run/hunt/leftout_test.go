package hunt

import (
	"context"
	"testing"

	"schism/checker"
	"schism/run/internal/hooks"
	"schism/scenario"
)

func TestLeftOut(t *testing.T) {
	valid, unknown := &checker.Result{Verdict: checker.Valid}, &checker.Result{Verdict: checker.Unknown}
	stuck := &checker.Result{Verdict: checker.Invalid, Anomalies: []checker.Anomaly{{Name: checker.NoRecovery}}}
	type run struct {
		broken int             // of its first clusters lack a node
		result *checker.Result // on such a cluster
		starts int
	}
	for name, runs := range map[string][]run{
		"the node never joins":     {{0, nil, 1}, {1, stuck, 1}, {2, stuck, 3}, {9, stuck, 4}},
		"the node is only late":    {{0, nil, 1}, {1, valid, 1}, {1, valid, 1}},
		"the first run is unknown": {{0, nil, 1}, {1, unknown, 1}, {1, stuck, 1}, {1, stuck, 2}},
		"no cluster is complete":   {{9, stuck, 1}, {9, stuck, 1}},
	} {
		var h *hunt
		var now run
		starts := 0
		h = seenIn(t, func(_ context.Context, s *scenario.Scenario, _ string, on *setup) (*checker.Result, error) {
			starts++
			if complete := starts > now.broken; !h.leftOut.admits(on, shapeOf(s), complete) {
				return nil, hooks.ErrLeftOut
			} else if complete {
				return valid, nil
			}
			return now.result, nil
		})
		s, err := h.Parse()
		if err != nil {
			t.Fatal(err)
		}
		for n, one := range runs {
			now, starts = one, 0
			_, err := h.once(t.Context(), s, h.runDir(n), &setup{reuse: &reuse{dir: t.TempDir()}})
			if err != nil || starts != one.starts {
				t.Errorf("%s: run %d has %d starts, want %d; error: %v", name, n+1, starts, one.starts, err)
			}
		}
	}
}
