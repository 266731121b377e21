package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// ownTime has the processor time of schism's own processes, in clock ticks, by their IDs. These are
// the controller, which also serves the disks, and its descendants that run the same binary.
type ownTime map[int]int

// sample updates the times. A process that has ended keeps that of its last sample.
func (own ownTime) sample(proc, binary string) {
	schism, _ := os.Stat(binary)
	entries, _ := os.ReadDir(proc)
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if exe, err := os.Stat(filepath.Join(proc, entry.Name(), "exe")); err != nil || !os.SameFile(exe, schism) {
			continue
		}
		stat, _ := os.ReadFile(filepath.Join(proc, entry.Name(), "stat"))
		_, rest, _ := strings.CutLast(string(stat), ")")
		fields := strings.Fields(rest)
		if len(fields) < 13 {
			continue // it has just ended
		}
		parent, _ := strconv.Atoi(fields[1])
		user, _ := strconv.Atoi(fields[11])
		kernel, _ := strconv.Atoi(fields[12])
		_, known := own[pid]
		if _, child := own[parent]; known || child {
			own[pid] = max(own[pid], user+kernel)
		}
	}
}

func (own ownTime) seconds() (sum float64) {
	const ticksPerSecond = 100 // in /proc, on all of Linux's usual architectures
	for _, ticks := range own {
		sum += float64(ticks) / ticksPerSecond
	}
	return sum
}
