package run

import (
	"context"
	"fmt"
	"time"

	"schism/cluster"
	"schism/internal/wait"
	"schism/run/internal/machine"
)

// tookMemory is the incident of a node that holds too much memory for the run to go on.
const tookMemory cluster.IncidentKind = "took-memory"

// machineMemory is a variable for tests.
var machineMemory = machine.Memory

// guardMemory calls interrupt if a node holds a third of the machine's memory. A leader may queue
// messages for a dead follower without any limit, and the other runs of a hunt would then stall, or
// lose their nodes to the kernel. It returns then, or when ctx ends.
func (r *run) guardMemory(ctx context.Context, interrupt func()) {
	meter, ok := r.cluster.(cluster.MemoryMeter)
	for ok && wait.For(ctx, 2*time.Second) {
		total, halfFree := machineMemory()
		if halfFree {
			continue
		}
		for _, node := range r.s.Nodes() {
			if held, err := meter.Memory(ctx, node); err == nil && held > total/3 {
				r.journal.incident(cluster.Incident{Node: node, Kind: tookMemory, What: fmt.Sprintf(
					"holds %d of the machine's %d MB of memory, so the run ends; it may have a leak", held/1e6, total/1e6)})
				interrupt()
				return
			}
		}
	}
}
