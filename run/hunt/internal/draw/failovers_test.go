package draw

import (
	"testing"
	"time"
)

// Cuts get longer only if each failover after a cut was slow. Older hunts know no quickest one.
func TestBeatOfCuts(t *testing.T) {
	w := newWriter(t, surveyed(t, store), 1)
	w.beat = time.Second
	for quickest, want := range map[time.Duration]time.Duration{1: 1, 6: 3, 0: 4} {
		w.lessons.Leader = Leadership{AfterCut: 8 * time.Second, QuickestCut: quickest * time.Second}
		if got := w.beatOfCuts(); got != want*time.Second {
			t.Errorf("%+v: the beat is %v", w.lessons.Leader, got)
		}
	}
}
