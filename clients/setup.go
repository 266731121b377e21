package clients

import (
	"context"
	"errors"
	"fmt"
	"time"

	"schism/cluster"
	"schism/internal/pending"
	"schism/internal/reasons"
	"schism/internal/wait"
)

// setupTime limits the wait for a node that accepts the set-up. Nodes that are ready may still
// refuse clients for a moment.
const setupTime = time.Minute

// ErrUnsupported is in the error of a node that lacks what a driver needs. SetUp gives up at once
// if all nodes do.
var ErrUnsupported = errors.New("this driver does not support the system")

// TrialError is the error of a Session.Setup that has prepared the system, but then got wrong
// answers from it. Either the scenario or the system is wrong.
type TrialError struct {
	What       string
	Transcript string // the requests and their answers
	Advice     string
}

func (e *TrialError) Error() string {
	return fmt.Sprintf("%s, even without faults:\n\n%s\n  %s", e.What, e.Transcript, e.Advice)
}

// SetUp prepares a system through the first node that accepts it. setup returns again if the error
// may pass.
func SetUp(
	ctx context.Context, nodes []cluster.Node, setup func(context.Context, cluster.Node) (again bool, err error),
) error {
	ctx, cancel := context.WithTimeout(ctx, setupTime)
	defer cancel()
	end, _ := ctx.Deadline() // on a busy machine, ctx ends later
	var count reasons.Count  // of all attempts: the last one may only meet nodes that do not lead
	began := time.Now()
	for first := true; ; first = false {
		unsupported, round := 0, time.Now()
		for _, n := range nodes {
			again, err := setup(ctx, n)
			if err == nil {
				return nil
			}
			if errors.Is(err, ErrUnsupported) {
				unsupported++
			}
			if !again || unsupported == len(nodes) {
				return fmt.Errorf("%s: %w", n.Name, err)
			}
			if first || ctx.Err() == nil && time.Now().Before(end) { // else it only says that the time is over
				count.Add(n.Name, "", err.Error())
			}
		}
		pending.Seen(ctx, count.ByNode())
		if !wait.BackOff(ctx, began, round) {
			return fmt.Errorf("no node accepted the set-up within %v: %s", setupTime, count.ByNode())
		}
	}
}
