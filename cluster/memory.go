package cluster

import "context"

// MemoryMeter is an optional interface of a Cluster. With it, a hunt ends a run before one of its
// nodes takes all memory of the machine.
type MemoryMeter interface {
	// Memory returns how many bytes the processes of a node hold, without the cache of their files.
	Memory(ctx context.Context, node string) (uint64, error)
}
