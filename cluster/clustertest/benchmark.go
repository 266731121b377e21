package clustertest

import (
	"context"
	"slices"
	"syscall"
	"testing"
	"time"

	"schism/cluster"
)

// processorTime is that of this process and of its children that have ended. An engine is neither.
func processorTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var used syscall.Rusage
		_ = syscall.Getrusage(who, &used) // it fails only for bad arguments
		sum += time.Duration(used.Utime.Nano() + used.Stime.Nano())
	}
	return sum
}

// Benchmark measures how long faults take with five nodes. A schedule in seconds only makes sense
// if they take much less.
func Benchmark(b *testing.B, runtime cluster.Runtime) {
	program, nodes := testProgram(b), cluster.Names(5)
	start := func(b *testing.B) cluster.Cluster {
		spec := testSpec(b, program)
		spec.Nodes, spec.Log = nodes, func(string, ...any) {}
		spec.Report = func(i cluster.Incident) { b.Errorf("incident: %v", i) }
		c, err := runtime.Start(b.Context(), spec)
		must(b, err)
		b.Cleanup(func() { must(b, c.Close(context.Background())) })
		return c
	}
	b.Run("start and close", func(b *testing.B) {
		before := processorTime()
		for b.Loop() {
			must(b, start(b).Close(b.Context()))
		}
		b.ReportMetric((processorTime()-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
	})
	c, links := start(b), cluster.AllLinks(nodes)
	b.Run("cut and heal", func(b *testing.B) {
		halves := slices.DeleteFunc(slices.Clone(links), func(l cluster.Link) bool {
			return slices.Contains(nodes[:2], l.From) == slices.Contains(nodes[:2], l.To)
		})
		for b.Loop() {
			must(b, c.SetCuts(b.Context(), halves))
			must(b, c.SetCuts(b.Context(), nil))
		}
	})
	b.Run("probe", func(b *testing.B) {
		for b.Loop() {
			arrived, err := c.Probe(b.Context(), links, prompt)
			must(b, err)
			if i := slices.IndexFunc(links, func(l cluster.Link) bool { return !arrived[l] }); i >= 0 {
				b.Fatalf("%v is silent after the heal", links[i])
			}
		}
	})
	b.Run("kill and restart", func(b *testing.B) {
		for b.Loop() {
			must(b, c.KillNode(b.Context(), "n1"))
			must(b, c.StartNode(b.Context(), "n1"))
			must(b, program.AwaitReady(b.Context(), c, "n1", nil))
		}
	})
}
