package nemesis

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// Only a connection that is gone proves the fault: a receiver may ignore a reset.
func TestDisconnect(t *testing.T) {
	for during, proof := range map[cluster.Held]string{
		{Connections: 2, Closed: 1}: "proof=true",
		{Connections: 2}:            "proof=false",
		{}:                          "proof=false",
	} {
		synctest.Test(t, func(t *testing.T) {
			after := during.Plus(cluster.Held{Delivered: during.Connections - during.Closed})
			w := &holdingWorld{world: newWorld(), during: during, after: after}
			rec := playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"),
				"nemesis: [{at: 1s, for: 1s, disconnect: {links: leader->rest}}]")
			if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", proof, "end", "healed=true"}) {
				t.Errorf("%+v: %v", during, got)
			}
		})
	}
}

func TestDisconnect_WaitsForData(t *testing.T) {
	for silence, proof := range map[time.Duration]string{10 * time.Second: "proof=true", time.Hour: "proof=false"} {
		synctest.Test(t, func(t *testing.T) {
			broken := cluster.Held{Connections: 1, Closed: 1}
			w := &holdingWorld{world: newWorld(), during: broken, after: broken, silentUntil: time.Now().Add(silence)}
			rec := playIn(t.Context(), t, &Env{Cluster: w}, fixedLeader("n2"),
				"nemesis: [{at: 1s, for: 1s, disconnect: {links: leader->rest}}]")
			if got := rec.lives()[1]; !slices.Equal(got, []string{"start", "active", proof, "end", "healed=true"}) {
				t.Errorf("after %v of silence: %v", silence, got)
			}
		})
	}
}
