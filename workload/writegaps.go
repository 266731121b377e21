package workload

import (
	"slices"
	"time"

	"schism/history"
)

// shortestOutage is the shortest time without an acknowledged write in which a node can restart,
// or take over from another node.
const shortestOutage = 100 * time.Millisecond

// writeGaps knows which registers a client reads before it overwrites them. A system loses writes
// in a crash or a failover, and if the next operation on the key is a write, no history shows that.
// An outage is a gap in the acknowledged writes during which an operation failed or was slow.
type writeGaps struct {
	count     int // of the outages that are over
	lastWrite time.Time
	written   map[string]int // for each key, the count at its last acknowledged write
	// refuses has the nodes with a failed or slow operation since lastWrite: false if it was slow.
	refuses map[string]bool
}

func newWriteGaps() writeGaps {
	return writeGaps{written: make(map[string]int), refuses: make(map[string]bool)}
}

func (g *writeGaps) ongoing() bool {
	return len(g.refuses) > 0 && time.Since(g.lastWrite) >= shortestOutage
}

// note learns from an operation at a node.
func (g *writeGaps) note(node string, op Op, a Answer, took time.Duration) {
	if slow := took >= shortestOutage; slow || !history.Served(a.Kind, a.Error) {
		g.refuses[node] = !slow
	}
	keys := writtenRegisters(op)
	if a.Kind != history.OK || len(keys) == 0 {
		return
	}
	if g.ongoing() {
		g.count++
	}
	for _, key := range keys {
		g.written[key] = g.count
	}
	g.lastWrite = time.Now()
	clear(g.refuses)
}

// readBefore returns a read of the registers that an operation overwrites, if one of them has a
// value from before an outage. A node that has refused may be back by now. A node that hangs gets
// the write at once, because many bugs need writes in flight.
func (g *writeGaps) readBefore(node string, op Op) (read Op, needed bool) {
	mayBeLost := func(key string) bool {
		count, written := g.written[key]
		return written && (count < g.count || g.ongoing() && g.refuses[node])
	}
	keys := writtenRegisters(op)
	if op.F == history.CAS || !slices.ContainsFunc(keys, mayBeLost) { // a cas shows the old value itself
		return Op{}, false
	}
	read = readKey(op.Key)
	if op.F == history.Txn {
		read = readRegisters(keys)
	}
	read.Model, read.Size = op.Model, op.Size
	return read, true
}

// writtenRegisters returns the keys whose values an operation replaces.
func writtenRegisters(op Op) []string {
	if op.Model != history.ModelCASRegister && op.Model != history.ModelMultiRegister {
		return nil
	}
	return writtenKeys(op)
}
