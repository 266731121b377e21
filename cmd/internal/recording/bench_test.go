package recording

import (
	"io"
	"syscall"
	"testing"
	"time"

	"schism/internal/testenv"
	"schism/run"
	"schism/scenario"
)

// processorTime is that of this process, and of all its children that have ended.
func processorTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var used syscall.Rusage
		_ = syscall.Getrusage(who, &used) // the arguments are valid
		sum += time.Duration(used.Utime.Nano() + used.Stime.Nano())
	}
	return sum
}

// BenchmarkRun compares the processor time of whole runs: on child processes, and recorded.
func BenchmarkRun(b *testing.B) {
	_, err := FindKernel()
	testenv.Need(b, "qemu", err)
	testenv.NeedProgram(b, "qemu", qemuProgram)
	binary := testenv.BuildStatic(b, "schism/cmd/schism")
	for name, file := range map[string]string{
		"stale-read-local": "../../../configs/raft/stale-read-local.yaml",
		"never-fsyncs":     "../../../configs/zoo/never-fsyncs.yaml",
		"redis":            "../../../docs/examples/redis.yaml",
		"rare":             "testdata/rare.yaml",
	} {
		s, err := scenario.Load(file)
		if err != nil {
			b.Fatal(err)
		}
		r, err := NewRecorder(b.Context(), s, Options{Binary: binary})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(r.Close)
		for _, how := range []string{"processes", "recorded", "jitter"} {
			b.Run(name+"/"+how, func(b *testing.B) {
				began := processorTime()
				for b.Loop() {
					if how == "processes" {
						_, err = run.Run(b.Context(), s, run.Options{Runtime: "process", Binary: binary, Store: b.TempDir()})
					} else {
						_, err = r.Record(b.Context(), s, 0, how == "jitter", io.Discard)
					}
					if err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric((processorTime()-began).Seconds()/float64(b.N), "cpu-s/op")
			})
		}
	}
}
