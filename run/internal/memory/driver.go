package memory

import (
	"bytes"
	"context"
	"errors"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// driver reads, writes and compares registers.
type driver struct{}

func (*driver) Operations() clients.Operations      { return clients.Of(history.ModelCASRegister) }
func (*driver) StoresPadding()                      {}
func (*driver) Dial(n cluster.Node) workload.Client { return client{n} }

type client struct{ to cluster.Node }

func (client) Close() {}

func (cl client) Do(ctx context.Context, op workload.Op) (a workload.Answer) {
	hangs := false
	err := ask(ctx, cl.to, func(c *Cluster, n *node) {
		switch {
		case n.refuses:
			a = workload.Answer{Kind: history.Fail, Error: "still loading"}
		case c.has(leaderOnly) && c.leader != cl.to.Name:
			a = workload.Answer{Kind: history.Fail, Error: "not the leader"}
		case c.has(wedged) && c.term > 1 && op.F != history.Read:
			a, hangs = workload.Answer{Kind: history.Fail, Error: "a transfer is in progress"}, c.has(writesHang)
		case c.served(cl.to.Name):
			a = c.execute(op)
		case op.F == history.Read && c.has(staleReads):
			a = workload.Answer{Kind: history.OK, Value: n.read(op.Key)}
		default:
			a = workload.Answer{Kind: history.Fail, Error: "no leader"}
		}
	})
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

// execute lets the leader execute an operation.
func (c *Cluster) execute(op workload.Op) workload.Answer {
	now, next := c.nodes[c.leader].read(op.Key), op.Value
	switch op.F {
	case history.Read:
		return workload.Answer{Kind: history.OK, Value: now}
	case history.CAS:
		var from history.Value
		from, next, _ = history.SplitPair(op.Value) // the generator makes only valid ones
		if !bytes.Equal(from, now) {
			return workload.Answer{Kind: history.Fail, Error: history.Mismatch, Found: now}
		}
	}
	c.log = append(c.log, entry{op.Key, next})
	return workload.Answer{Kind: history.OK, Value: op.Value}
}

func (n *node) read(key string) history.Value {
	if v, ok := n.data[key]; ok {
		return v
	}
	return history.Nil
}
