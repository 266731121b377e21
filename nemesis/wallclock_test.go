package nemesis

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A node that has exited has no clock that could stay wrong.
func TestWallClock_NodeExits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld()
		time.AfterFunc(2*time.Second, func() { _ = w.KillNode(t.Context(), "n1") })
		began := time.Now()
		seen := play(t, w, time.Minute, "nemesis: [{at: 1s, for: 2s, wall-clock: {at: n1, back: 20s}}]")
		life, took := seen.lives()[1], seen.at[len(seen.at)-1].Sub(began)
		if !slices.Contains(life, "healed=true") || took > 4*time.Second {
			t.Errorf("after %v: %v", took, life)
		}
	})
}
