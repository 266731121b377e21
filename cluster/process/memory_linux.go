package process

import (
	"context"
	"fmt"
	"os"
)

// Memory implements cluster.MemoryMeter.
func (c *running) Memory(_ context.Context, node string) (bytes uint64, err error) {
	var all socketLister
	err = all.update()
	roots := c.roots()
	for pid := range all.processes {
		if all.nodeOf(pid, roots) != node {
			continue
		}
		pages, _ := os.ReadFile(fmt.Sprintf("/proc/%d/statm", pid)) // if it has ended, the scan fails
		var size, resident, ofFiles uint64
		if _, err := fmt.Sscan(string(pages), &size, &resident, &ofFiles); err == nil {
			bytes += (resident - ofFiles) * uint64(os.Getpagesize())
		}
	}
	return bytes, err
}
