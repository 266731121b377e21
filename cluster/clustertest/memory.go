package clustertest

import (
	"testing"

	"schism/cluster"
)

// memory checks that a node holds about as much as a small program does.
func memory(t *testing.T, b *bench) {
	meter, ok := b.Cluster.(cluster.MemoryMeter)
	if !ok {
		t.Skip("the runtime does not measure memory")
	}
	if bytes, err := meter.Memory(t.Context(), "n1"); err != nil || bytes < 1e5 || bytes > 1e8 {
		t.Errorf("n1 holds %d bytes: %v", bytes, err)
	}
}
