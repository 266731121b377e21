package cluster

import (
	"context"
	"time"
)

// MemoryMeter is an optional interface of a Cluster. With it, a hunt ends a run before one of its
// nodes takes all memory of the machine.
type MemoryMeter interface {
	// Memory returns how many bytes the processes of a node hold, without the cache of their files.
	Memory(ctx context.Context, node string) (uint64, error)
}

// ProcessorMeter is an optional interface of a Cluster. With it, a busy machine is no excuse for a
// stuck node that keeps the processors busy itself.
type ProcessorMeter interface {
	// ProcessorTime returns how much the running processes of a node have used.
	ProcessorTime(ctx context.Context, node string) (time.Duration, error)
}
