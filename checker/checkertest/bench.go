package checkertest

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"runtime/metrics"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/search"
	"schism/history"
)

// Benchmark times a check and Porcupine on histories of increasing length.
type Benchmark struct {
	Checker checker.Checker // without confirmation by Porcupine
	// History returns n operations of that many clients. As many changes as unknown says have no
	// answer.
	History func(n, clients, unknown int) *history.History
	// Porcupine returns the only key of such a history for Porcupine, after tightening.
	Porcupine func(*history.History) (porcupine.Model, []porcupine.Operation)
	Most      int // the most operations that a check decides in time; 0: ten million
}

// Run times the check from a thousand to ten million operations. A near-linear check costs nearly
// the same per operation. Porcupine runs on the same histories, as far as it finishes, and on
// histories of 5 clients without unknown operations, which suit it best.
func (c Benchmark) Run(b *testing.B) {
	for n := 1_000; n <= cmp.Or(c.Most, 10_000_000); n *= 10 {
		b.Run(fmt.Sprintf("near-linear/ops=%d", n),
			func(b *testing.B) { Time(b, c.Checker, c.History(n, 20, 50), checker.Valid) })
	}
	c.runPorcupine(b, "porcupine", 20, 50)
	c.runPorcupine(b, "porcupine-5-clients-all-answered", 5, 0)
}

func (c Benchmark) runPorcupine(b *testing.B, name string, clients, unknown int) {
	answered := true
	for n := 1_000; n <= 100_000 && answered; n *= 10 {
		b.Run(fmt.Sprintf("%s/ops=%d", name, n),
			func(b *testing.B) { answered = c.timePorcupine(b, c.History(n, clients, unknown)) })
	}
}

// Time times a check on one history. In addition to the usual metrics it reports the time per
// operation and the peak size of the heap, including the history and garbage that is not collected
// yet.
func Time(b *testing.B, c checker.Checker, h *history.History, want checker.Verdict) {
	stop := watchPeak()
	defer stop()
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		runtime.GC()
		b.StartTimer()
		if check := c.Check(b.Context(), h); check.Verdict != want {
			b.Fatalf("%v, want %v: %s", check.Verdict, want, check.Message)
		}
	}
	operations := float64(len(h.Operations)) * float64(b.N)
	b.ReportMetric(b.Elapsed().Seconds()/operations*1e9, "ns/operation")
	b.ReportMetric(float64(stop())/1e6, "peak-MB")
}

// timePorcupine runs Porcupine alone, for at most 10 seconds and with at most 4 GB, and returns
// whether it always finished.
func (c Benchmark) timePorcupine(b *testing.B, h *history.History) bool {
	model, ops := c.Porcupine(h)
	stop := watchPeak()
	defer stop()
	answered := 0
	for b.Loop() {
		b.StopTimer()
		runtime.GC()
		g := search.Watch(4 << 30)
		b.StartTimer()
		if _, ok, _ := g.Ask(context.Background(), model, ops, 10*time.Second); ok {
			answered++
		}
		g.Close()
	}
	b.ReportMetric(b.Elapsed().Seconds()/float64(len(h.Operations))/float64(b.N)*1e9, "ns/operation")
	b.ReportMetric(float64(stop())/1e6, "peak-MB")
	b.ReportMetric(float64(answered)/float64(b.N), "answered")
	return answered == b.N
}

// Cost is what a check needed. The memory is the peak size of the heap, including the history.
type Cost struct {
	Processor time.Duration // of all processors together, so that a busy machine does not matter
	Memory    uint64        // bytes
}

// Measure returns the cost of a call, whose context ends when it has used the limit.
func Measure(limit time.Duration, do func(context.Context)) Cost {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stop, before := watchPeak(), processorTime()
	go func() {
		tick := time.NewTicker(10 * time.Millisecond)
		defer tick.Stop()
		for ctx.Err() == nil && processorTime()-before < limit {
			<-tick.C
		}
		cancel()
	}()
	do(ctx)
	return Cost{processorTime() - before, stop()}
}

// processorTime returns the time that this process has used so far.
func processorTime() time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		panic(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// watchPeak measures the largest size of the heap. stop ends that, and returns the size in bytes.
// It may be called again.
func watchPeak() (stop func() uint64) {
	runtime.GC()
	over, peak := make(chan struct{}), make(chan uint64)
	go func() {
		var most uint64
		for tick := time.Tick(time.Millisecond); ; {
			sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
			metrics.Read(sample)
			most = max(most, sample[0].Value.Uint64())
			select {
			case <-over:
				peak <- most
				return
			case <-tick:
			}
		}
	}()
	return sync.OnceValue(func() uint64 {
		close(over)
		return <-peak
	})
}
