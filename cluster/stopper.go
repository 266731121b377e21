package cluster

import (
	"context"
	"time"
)

// Stopper is an optional interface of a Cluster, for graceful shutdowns.
type Stopper interface {
	// StopNode sends SIGTERM, or the stop signal of its container, to the first process of a running
	// node, and returns how the node exited. If the node still runs after grace, StopNode kills it and
	// returns nil. Neither is an incident.
	StopNode(ctx context.Context, node string, grace time.Duration) (*Exit, error)
}
