package process_test

import (
	"testing"

	"schism/cluster/clustertest"
	"schism/cluster/process"
)

func TestConformance(t *testing.T) {
	clustertest.Parallel(t)
	clustertest.Run(t, process.Runtime{Temp: t.TempDir()})
}

func BenchmarkFaults(b *testing.B) {
	b.Run("proxies", func(b *testing.B) { clustertest.Benchmark(b, process.Runtime{Temp: b.TempDir()}) })
	b.Run("namespaces", func(b *testing.B) { clustertest.Benchmark(b, withNamespaces(b)) })
}
