package clients

import (
	"context"
	"fmt"
	"io"
	"time"

	"schism/clients/internal/trial"
	"schism/cluster"
	"schism/workload"
)

// Checkup tries a driver at a cluster without faults.
type Checkup struct {
	Driver   Driver
	Workload workload.Kind // its Mix says whether a register gets writes and cas
	Timeout  time.Duration // of one operation
	Out      io.Writer     // takes the requests, the answers, and what is wrong with them
	Stderr   io.Writer     // takes the messages of client programs
}

// Run prepares the system as a run does, and sends each kind of operation. One of the writers must
// serve them all. The other nodes may refuse them, but must give no wrong result. It returns the
// number of mistakes.
func (c Checkup) Run(ctx context.Context, writers, nodes []cluster.Node) (wrong int, err error) {
	t, session, err := c.begin()
	if err != nil {
		return 0, err
	}
	defer session.Close()
	t.Waiting = func(r trial.Result) {
		fmt.Fprintf(c.Out, "At %s:\n%s\nThe cluster may not be ready. schism tries again for up to %v, as a run does.\n\n",
			r.Node.Name, r.Transcript, t.Within)
	}
	if err := session.Setup(ctx, writers); err != nil {
		fmt.Fprintf(c.Out, "  ✗ %v\n", err)
		return 1, ctx.Err()
	}
	first := t.First(ctx, writers)
	fmt.Fprintf(c.Out, "At %s:\n%s", first.Node.Name, first.Transcript)
	if first.Wrong > 0 {
		return first.Wrong, ctx.Err()
	}
	for _, n := range nodes {
		if n.Name == first.Node.Name {
			continue
		}
		r := t.Other(ctx, n, first.Node)
		fmt.Fprintf(c.Out, "\nAt %s, each kind of answer once:\n%s", n.Name, r.Transcript)
		wrong += r.Wrong
	}
	return wrong, ctx.Err()
}

// Lacks returns why the client cannot execute some of these workloads, by their indexes. It needs a
// node that serves the writes of c.Workload. Wrong results do not count: they may be the system's.
func (c Checkup) Lacks(ctx context.Context, writers []cluster.Node, kinds []workload.Kind) (map[int]string, error) {
	t, session, err := c.begin()
	if err != nil {
		return nil, err
	}
	defer session.Close()
	if err := session.Setup(ctx, writers); err != nil {
		return nil, err
	}
	return t.Lacks(ctx, writers, kinds)
}

func (c Checkup) begin() (*trial.Checkup, Session, error) {
	// A client may have to know the names of queues.
	t := &trial.Checkup{Kind: c.Workload, Queue: "x", Timeout: c.Timeout, Within: trial.Within, Lag: trial.Lag}
	if d, ok := c.Driver.(interface{ HasOneKey() bool }); ok {
		t.Queue, t.OneKey = "", d.HasOneKey()
	}
	session, err := Start(c.Driver, Run{Report: t.Report, Consumers: c.Workload.Drains, Tried: true, Stderr: c.Stderr})
	if err == nil {
		t.Dial = session.Dial
	}
	return t, session, err
}
