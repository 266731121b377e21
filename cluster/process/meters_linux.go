package process

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// Memory implements cluster.MemoryMeter.
func (c *running) Memory(_ context.Context, node string) (bytes uint64, err error) {
	err = c.eachProcess(node, "statm", func(pages string) {
		var size, resident, ofFiles uint64
		if _, err := fmt.Sscan(pages, &size, &resident, &ofFiles); err == nil {
			bytes += (resident - ofFiles) * uint64(os.Getpagesize())
		}
	})
	return bytes, err
}

// ProcessorTime implements cluster.ProcessorMeter.
func (c *running) ProcessorTime(_ context.Context, node string) (used time.Duration, err error) {
	const user, system, tick = 11, 12, 10 * time.Millisecond // the columns after the name, and their unit
	err = c.eachProcess(node, "stat", func(stat string) {
		_, rest, _ := strings.CutLast(stat, ")")
		if columns := strings.Fields(rest); len(columns) > system {
			for _, column := range columns[user : system+1] {
				ticks, _ := strconv.Atoi(column)
				used += time.Duration(ticks) * tick
			}
		}
	})
	return used, err
}

// eachProcess reads a file in /proc for each process of a node. It is empty if that has just ended.
func (c *running) eachProcess(node, file string, read func(text string)) error {
	return c.eachPID(node, func(pid int) {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
		read(string(text))
	})
}

func (c *running) eachPID(node string, visit func(pid int)) error {
	var all socketLister
	err := all.update()
	roots := c.roots()
	for pid := range all.processes {
		if all.nodeOf(pid, roots) == node {
			visit(pid)
		}
	}
	return err
}
