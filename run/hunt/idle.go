package hunt

import (
	"context"
	"fmt"
	"math"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"schism/internal/wait"
)

// A slow system or a small scenario mostly waits, so a machine carries more of these runs. Nothing
// says beforehand how many. So the hunt adds runs while processors are idle.

const (
	wantedIdle   = 0.25 // share of the processors' time; with less, clients miss short anomalies
	runsPerCore  = 4    // that one idle processor is given at a time
	mostPerWidth = 2    // extra repetitions for each usual one
)

// ticks are the idle time and the whole time of all processors so far. They are 0 if the kernel
// does not report them.
type ticks struct{ idle, all float64 }

func readTicks() (t ticks) {
	text, _ := os.ReadFile("/proc/stat")
	line, _, _ := strings.Cut(string(text), "\n")
	for i, word := range strings.Fields(line) {
		n, _ := strconv.ParseFloat(word, 64) // the first word is "cpu"
		if t.all += n; i == 4 {
			t.idle = n
		}
	}
	return t
}

// idleSince returns the share of the processors' time that was idle.
func (t ticks) idleSince(from ticks) float64 { return (t.idle - from.idle) / max(1, t.all-from.all) }

// extraRuns returns how many repetitions to run beyond width, after so many extra ones have run
// between two readings.
func extraRuns(extra, width int, from, to ticks) int {
	spare := to.idleSince(from) - wantedIdle
	return min(max(extra+int(math.Round(spare*runsPerCore*float64(runtime.NumCPU()))), 0), mostPerWidth*width)
}

// room returns a function that says which share of the processors was idle since its last call.
// That is 0 if half of the memory is in use.
func room() func() float64 {
	last := readTicks()
	return func() float64 {
		from := last
		last = readTicks()
		var total, free, available int64
		text, _ := os.ReadFile("/proc/meminfo")
		_, err := fmt.Sscanf(string(text), "MemTotal: %d kB\nMemFree: %d kB\nMemAvailable: %d", &total, &free, &available)
		if err != nil || 2*available < total {
			return 0
		}
		return last.idleSince(from)
	}
}

// fill adds a job to the search whenever the machine has room for it, up to twice the usual number.
// Such a job ends after its run if the machine has become busy, or if a finding waits.
func (h *hunt) fill(ctx context.Context, stop func()) error {
	const every, enoughIdle = 4 * time.Second, wantedIdle + 0.15
	var busy atomic.Bool
	var jobs errgroup.Group
	jobs.SetLimit(h.o.Jobs)
	for wait.For(ctx, every) {
		idle := h.room()
		if busy.Store(idle < wantedIdle); idle < enoughIdle || h.next() != nil {
			continue
		}
		jobs.TryGo(func() error {
			err := h.runGroup(ctx, func() bool { return busy.Load() || h.next() != nil })
			if err != nil || h.o.StopOnAnomaly && h.next() != nil {
				stop()
			}
			return err
		})
	}
	return jobs.Wait()
}
