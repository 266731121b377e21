package cluster

import (
	"context"
	"time"

	"schism/internal/wait"
)

// exitPoll is how often PollExit asks.
const exitPoll = 100 * time.Millisecond

// PollExit is for a runtime whose connection broke while it waited for the exit of a node. The node
// may still run, so that is no exit. PollExit reports the broken connection, and returns when the
// node is certainly gone, or when ctx ends. The exit has an excuse: whatever broke the connection
// may also have ended the node.
func (s Spec) PollExit(ctx context.Context, node string, broke error, gone func(context.Context) bool) Exit {
	if ctx.Err() == nil {
		s.Report(Incident{Node: node, Kind: Disconnected,
			What: "may still run, but the connection to it broke: " + broke.Error()})
	}
	for ctx.Err() == nil && !gone(ctx) {
		wait.For(ctx, exitPoll)
	}
	return Exit{Status: "exit status unknown", Excuse: "the connection to it broke before"}
}
