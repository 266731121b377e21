// Package machine reports how busy this machine is, as far as its kernel says so in /proc.
package machine

import (
	"os"
	"runtime"
	"strconv"
	"strings"
)

// proc returns a file of /proc, or "". Tests replace it.
var proc = func(name string) string {
	text, _ := os.ReadFile("/proc/" + name)
	return string(text)
}

// number returns the nth word after a label, counted from 0. It is 0 if there is no such number.
func number(text, label string, nth int) (n float64) {
	_, after, _ := strings.Cut(text, label)
	line, _, _ := strings.Cut(after, "\n")
	if words := strings.Fields(line); nth < len(words) {
		n, _ = strconv.ParseFloat(words[nth], 64)
	}
	return n
}

// MemoryKills returns how often the kernel has killed a process for lack of memory.
func MemoryKills() int64 { return int64(number(proc("vmstat"), "\noom_kill ", 0)) }

// Memory returns how many bytes of memory the machine has, and whether at least half are free.
func Memory() (total uint64, halfFree bool) {
	info := proc("meminfo")
	kB := number(info, "MemTotal:", 0)
	return uint64(kB) << 10, 2*number(info, "MemAvailable:", 0) >= kB
}

// Meter measures the processors. Each call covers the time since the one before.
type Meter struct{ spare, all float64 }

// NewMeter begins to measure.
func NewMeter() *Meter {
	m := new(Meter)
	m.Idle()
	return m
}

// Idle returns the share of the processors' time that nothing wanted. Waits for a disk count
// against it. It is 0 if this process may use only a part of the processors, as in a container.
func (m *Meter) Idle() float64 {
	const idle, diskWait, columns = 3, 4, 8
	stat, last := proc("stat"), *m
	*m = Meter{spare: number(stat, "cpu ", idle) - number(stat, "cpu ", diskWait)}
	for i := range columns {
		m.all += number(stat, "cpu ", i)
	}
	if strings.Count(stat, "\ncpu") > runtime.GOMAXPROCS(0) {
		return 0
	}
	return max(0, m.spare-last.spare) / max(1, m.all-last.all)
}

// Sees reports whether Idle can be more than 0 on this machine.
func Sees() bool {
	processors := strings.Count(proc("stat"), "\ncpu")
	return 0 < processors && processors <= runtime.GOMAXPROCS(0)
}

// Share returns the share of a processor that a busy process gets: 1 on an idle machine, and if the
// kernel does not say. Many short wake-ups make the load high while processors are still idle, but
// a process that lacked time would have used that.
func (m *Meter) Share() float64 {
	const enoughIdle = 0.1
	if pretended > 0 {
		return pretended
	}
	load := number(proc("loadavg"), "", 0) / float64(runtime.NumCPU())
	return min(1, max(1/max(1, load), m.Idle()/enoughIdle))
}

var pretended float64

// Pretend fixes the result of Share until undo is called. The load of the real machine means
// nothing to a test in virtual time.
func Pretend(share float64) (undo func()) {
	before := pretended
	pretended = share
	return func() { pretended = before }
}
