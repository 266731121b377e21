package hunt

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"schism/checker"
	"schism/scenario"
)

func TestExtraRuns(t *testing.T) {
	const width = 2
	for name, c := range map[string]struct {
		now  ticks
		want int
	}{
		"idle": {ticks{100, 100}, mostPerWidth * width}, "busy": {ticks{0, 100}, 0},
		"as wanted": {ticks{25, 100}, 1}, "unknown": {ticks{}, 0},
	} {
		if got := extraRuns(1, width, ticks{}, c.now); got != c.want {
			t.Errorf("%s: %d extra runs, want %d", name, got, c.want)
		}
	}
}

// The less of the machine a run needs, the more of them search at a time.
func TestHunt_FillsTheMachine(t *testing.T) {
	in := fixed(t)
	for needs, want := range map[float64]int{0.4: 2, 0.25: 3, 0.01: 4} {
		synctest.Test(t, func(t *testing.T) {
			h, running, most := &hunt{space: in, o: options(t, 2)}, 0, 0
			h.o.UseIdle = true
			h.room = func() (idle float64) {
				h.locked(func() { idle = 1 - needs*float64(running) })
				return idle
			}
			h.play = func(context.Context, *scenario.Scenario, string, *reuse) (*checker.Result, error) {
				h.locked(func() { running, most = running+1, max(most, running+1) })
				defer h.locked(func() { running-- })
				time.Sleep(29 * time.Second)
				return &checker.Result{Verdict: checker.Valid}, nil
			}
			if err := h.run(t.Context(), &State{For: 50 * time.Second, Seed: 1}); err != nil || most != want {
				t.Errorf("runs that need %v of the machine: %d at a time, want %d; error: %v", needs, most, want, err)
			}
		})
	}
}
