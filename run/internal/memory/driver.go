package memory

import (
	"context"
	"errors"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/internal/wait"
	"schism/workload"
)

// driver has the operations of every workload.
type driver struct{}

func (*driver) Operations() clients.Operations {
	var models []string
	for _, kind := range workload.Kinds() {
		models = append(models, kind.Model)
	}
	return clients.Of(models...)
}

func (*driver) StoresPadding()                      {}
func (*driver) Dial(n cluster.Node) workload.Client { return client{n} }

type client struct{ to cluster.Node }

func (client) Close() {}

func (cl client) Do(ctx context.Context, op workload.Op) (a workload.Answer) {
	hangs, again, delay, answered := false, false, time.Duration(0), true
	err := ask(ctx, cl.to, func(c *Cluster, n *node) {
		if c.has(loadDelays) && c.term > 0 {
			c.vacant = time.Now()
		}
		switch {
		case n.refuses:
			a = workload.Answer{Kind: history.Fail, Error: "still loading"}
		case c.has(leaderOnly) && c.leader != cl.to.Name:
			a = workload.Answer{Kind: history.Fail, Error: "not the leader"}
		case c.has(wedged) && c.term > 1 && history.Changes(op.F, op.Value):
			a, hangs = workload.Answer{Kind: history.Fail, Error: "a transfer is in progress"}, c.has(writesHang)
		case c.has(rottenKey) && c.term > 1 && history.TraitsOf(op.F).Shows && op.Key == "x":
			a = workload.Answer{Kind: history.Fail, Error: "wrong checksum"}
		case c.has(idleReads) && c.term > 1 && !history.Changes(op.F, op.Value) && time.Since(n.last) > time.Second:
			a = workload.Answer{Kind: history.Fail, Error: "no current entry"}
		case c.served(cl.to.Name):
			if a = c.serve(cl.to.Name, op); history.Changes(op.F, op.Value) {
				delay, answered = c.delay()
			}
		case op.F == history.Write && c.has(forwardsAgain) && c.heard(cl.to.Name):
			a, again = c.serve(c.leader, op), true
		case op.F == history.Read && c.has(staleReads):
			a = ok(n.data.read(op.Key))
		default:
			a = workload.Answer{Kind: history.Fail, Error: "no leader"}
		}
	})
	for again && err == nil {
		err = ask(ctx, cl.to, func(c *Cluster, _ *node) {
			if c.served(cl.to.Name) {
				a, again = c.serve(cl.to.Name, op), false
			}
		})
	}
	if delay > 0 && !(wait.For(ctx, delay) && answered) {
		err = context.DeadlineExceeded
	}
	if hangs {
		<-ctx.Done()
		err = ctx.Err()
	}
	switch {
	case errors.Is(err, errRefused):
		return clients.NotSent(err.Error())
	case err != nil:
		return workload.Unknown(op, clients.Reason(ctx, err))
	}
	return a
}
