package clustertest

import (
	"runtime"
	"testing"
	"time"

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

// work checks that requests cost a node some time, but no more than the machine has.
func work(t *testing.T, b *bench) {
	const enough, limit, tick = 30 * time.Millisecond, time.Minute, 20 * time.Millisecond
	meter, ok := b.Cluster.(cluster.ProcessorMeter)
	if !ok {
		t.Skip("the runtime does not measure processor time")
	}
	measure := func() time.Duration {
		used, err := meter.ProcessorTime(t.Context(), "n1")
		if err != nil {
			t.Fatal(err)
		}
		return used
	}
	began, before := time.Now(), measure()
	for used := time.Duration(0); used < enough; {
		for range 50 {
			b.n1.PID(t)
		}
		used = measure() - before
		if took := time.Since(began); took > limit || used > tick+took*time.Duration(runtime.NumCPU()) {
			t.Fatalf("n1 has used %v of processor time in %v of requests", used, took)
		}
	}
}
