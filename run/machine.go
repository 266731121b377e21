package run

import (
	"bytes"
	"os"
	"runtime"
	"strconv"
)

// memoryKills returns how often this machine's kernel has killed a process for lack of memory. It
// is 0 where the kernel does not count.
func memoryKills() int64 {
	stats, err := os.ReadFile("/proc/vmstat")
	if err != nil {
		return 0
	}
	_, after, _ := bytes.Cut(stats, []byte("\noom_kill "))
	line, _, _ := bytes.Cut(after, []byte("\n"))
	n, err := strconv.ParseInt(string(line), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// processorShare returns the share of a processor that a busy process gets on this machine: 1 if it
// is idle, or if the kernel does not say. Processes that wait for a disk count as load too. Tests
// in virtual time replace it.
var processorShare = func() float64 {
	text, _ := os.ReadFile("/proc/loadavg")
	first, _, _ := bytes.Cut(text, []byte(" "))
	load, _ := strconv.ParseFloat(string(first), 64)
	return 1 / max(1, load/float64(runtime.NumCPU()))
}
