package nemesis

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// The steps inside begin when the call hangs, and it hangs until they are over.
func TestDiskHang(t *testing.T) {
	hangs := cluster.DiskTrap{Call: "fsync", Hang: true}
	for calls, proof := range map[time.Duration]string{3 * time.Second: "proof=true", time.Hour: "proof=false"} {
		synctest.Test(t, func(t *testing.T) {
			w := &erringWorld{world: newWorld(), calls: calls, traps: map[string]cluster.DiskTrap{}}
			defer time.AfterFunc(4500*time.Millisecond, func() {
				w.mu.Lock()
				defer w.mu.Unlock()
				if w.traps["n1"] != hangs {
					t.Errorf("after 4.5 s, the trap is %+v", w.traps["n1"])
				}
			}).Stop()
			rec := playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"),
				"nemesis: [{at: 1s, sequence: [{disk-hang: {at: n1}, meanwhile: [{wait: 2s}]}]}]")
			if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", proof, proof, "end", "healed=true"}) {
				t.Errorf("with a call after %v: %v", calls, got)
			}
			if !slices.Equal(w.all, []cluster.DiskTrap{hangs, {}}) || len(w.kills) > 0 {
				t.Errorf("the traps were %+v, and the kills %v", w.all, w.kills)
			}
		})
	}
}
