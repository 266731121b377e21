package nemesis

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/cluster"
)

// slowWorld is a world in which the test of a slow disk takes its time.
type slowWorld struct{ *faultyWorld }

func (w slowWorld) TestDisk(ctx context.Context, node string) (cluster.DiskTest, error) {
	seen, err := w.faultyWorld.TestDisk(ctx, node)
	time.Sleep(seen.Took.Truncate(10 * time.Millisecond))
	return seen, err
}

func TestProofs_KeepFaultsShort(t *testing.T) {
	cuts := func() cluster.Cluster { return waitingWorld{newWorld()} }
	disks := func() cluster.Cluster {
		return slowWorld{&faultyWorld{world: newWorld(), faults: map[string]cluster.DiskFault{}}}
	}
	for _, c := range []struct {
		fault   string
		cluster func() cluster.Cluster
		want    time.Duration
	}{
		{"for: 10ms, cut: n1->n2", cuts, 50 * time.Millisecond},
		{"for: 100ms, one-way: {from: leader, to: rest}", cuts, 100 * time.Millisecond},
		{"for: 500ms, partition: ring", cuts, 500 * time.Millisecond},
		{"for: 2s, partition: leader", cuts, 2*time.Second + probeWait},
		{"for: 4s, slow-disk: {at: all, by: 3500ms}", disks, 4 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			rec := playIn(t.Context(), t, &Env{Cluster: c.cluster()}, fixedLeader("n2"), "nemesis: [{at: 0s, "+c.fault+"}]")
			if took, life := time.Since(began), rec.lives()[1]; took != c.want || !slices.Contains(life, "proof=true") {
				t.Errorf("%s took %v, want %v: %v", c.fault, took, c.want, life)
			}
		})
	}
}
