package memory

import (
	"maps"
	"slices"

	"schism/history"
	"schism/workload"
)

// Failure is a failure that no user would accept. It needs no fault, and each workload can meet it.
type Failure string

// The failures that lose data once.
const (
	ForgetsAll    Failure = "forgets-all"
	ForgetsNewest Failure = "forgets-newest" // the last third of all writes
	ForgetsKey    Failure = "forgets-key"    // the key that holds most
	NodeForgets   Failure = "node-forgets"   // the last node, which then goes on alone
)

// The failures that last.
const (
	OldValues      Failure = "old-values"      // writes go on, but no read shows them
	NodeOldValues  Failure = "node-old-values" // the same at the last node only
	AppliesTwice   Failure = "applies-twice"   // each write again, after the next one to its key
	AppliesRefused Failure = "applies-refused" // every third write is applied and refused
	WrongKey       Failure = "wrong-key"       // every third write goes to the first key
	Invents        Failure = "invents"         // every third write is followed by one that no client sent
	StopsServing   Failure = "stops-serving"
)

// Lags makes all reads miss the last third of all writes, until Break is called again. It is no
// failure where reads may be stale.
const Lags Failure = "lags"

// broken is the state of a Failure.
type broken struct {
	failure Failure
	old     data                   // what stale reads show, or what the node that forgot holds
	last    map[string]workload.Op // write to each key
	count   int                    // of the writes
	offset  int64                  // of the last record
}

// Break begins a failure, and ends the one before it.
func (c *Cluster) Break(f Failure) {
	c.with(func() {
		now, earlier := c.dataAt(len(c.log)), c.dataAt(len(c.log)*2/3)
		c.broken.failure, c.broken.old = f, now
		keys := slices.Sorted(maps.Keys(now))
		switch f {
		case ForgetsAll:
			c.revert(keys, nil)
		case ForgetsNewest:
			c.revert(keys, earlier)
		case ForgetsKey:
			keys = slices.DeleteFunc(keys, func(key string) bool { return history.IsNil(now[key]) })
			slices.SortStableFunc(keys, func(a, b string) int { return len(now[b]) - len(now[a]) })
			c.revert(keys[:min(1, len(keys))], nil)
		case NodeForgets:
			c.broken.old = make(data)
			clear(c.nodes[c.lastNode()].data)
		case Lags:
			c.broken.old = earlier
		}
	})
}

func (c *Cluster) lastNode() string { return c.spec.Nodes[len(c.spec.Nodes)-1] }

// dataAt returns the data after n entries of the log.
func (c *Cluster) dataAt(n int) data {
	d := make(data)
	d.set(c.log[:n])
	return d
}

func (d data) set(writes []entry) {
	for _, e := range writes {
		d[e.key] = e.value
	}
}

func (c *Cluster) revert(keys []string, to data) {
	for _, key := range keys {
		c.log = append(c.log, entry{key, to.read(key)})
	}
}

// serve answers an operation at a node that reaches the leader.
func (c *Cluster) serve(node string, op workload.Op) workload.Answer {
	b, last := &c.broken, node == c.lastNode()
	reads := op.F == history.Txn || history.TraitsOf(op.F).Shows || op.Model == history.ModelMutex
	switch f := b.failure; {
	case f == StopsServing:
		return workload.Answer{Kind: history.Fail, Error: "out of service"}
	case f == NodeForgets && last:
		a, writes := c.try(b.old, op)
		b.old.set(writes)
		return a
	case f == Lags && !history.Changes(op.F, op.Value), reads && (f == OldValues || f == NodeOldValues && last):
		if op.F == history.Txn {
			c.commit(op)
		}
		a, _ := c.try(b.old, op)
		return a
	case !history.Changes(op.F, op.Value) || op.F == history.Dequeue:
		return c.commit(op)
	}
	return c.write(op)
}

// write executes an operation that stores something.
func (c *Cluster) write(op workload.Op) (a workload.Answer) {
	b, key := &c.broken, writtenKey(op)
	before, written := b.last[key]
	if b.last == nil {
		b.last = make(map[string]workload.Op)
	}
	b.last[key] = op
	b.count++
	if b.failure == WrongKey && b.count%3 == 0 {
		return c.misplace(op, key)
	}
	a = c.commit(op)
	switch {
	case a.Kind != history.OK:
	case b.failure == AppliesTwice && written:
		c.commit(before)
	case b.count%3 != 0:
	case b.failure == AppliesRefused:
		return workload.Answer{Kind: history.Fail, Error: "refused"}
	case b.failure == Invents:
		c.commit(invent(op, key))
	}
	return a
}

// try executes an operation on some data, which it does not change.
func (c *Cluster) try(on data, op workload.Op) (workload.Answer, []entry) {
	d := draft{data: on}
	a := d.execute(op, c.broken.offset+1)
	c.broken.offset += int64(len(d.writes))
	return a, d.writes
}

// commit lets the leader execute an operation.
func (c *Cluster) commit(op workload.Op) workload.Answer {
	leader := c.nodes[c.leader]
	a, writes := c.try(leader.data, op)
	c.log = append(c.log, writes...)
	if len(writes) > 0 && c.committed != nil {
		c.members, c.committed = c.committed, nil
	}
	c.apply(leader)
	return a
}

// misplace answers as if an operation had written its key, and executes it on the first key in the
// alphabet.
func (c *Cluster) misplace(op workload.Op, key string) workload.Answer {
	a, _ := c.try(c.nodes[c.leader].data, op)
	other := slices.Min(slices.Collect(maps.Keys(c.broken.last)))
	op.Key = other
	if op.F == history.Txn {
		parts, _ := history.SplitTxn(op.Value)
		for i := range parts {
			if parts[i].Register == key {
				parts[i].Register = other
			}
		}
		op.Value = history.JoinTxn(parts)
	}
	c.commit(op)
	return a
}

// invent returns a write to a key with a value that no client sends.
func invent(like workload.Op, key string) workload.Op {
	op := workload.Op{F: like.F, Model: like.Model, Key: key, Value: history.Int(1e6 + whole(like.Value))}
	switch {
	case op.Model == history.ModelScan:
		op.F, op.Value = history.Insert, history.Int(48) // in the range of a scan of the whole table
	case op.F == history.Txn && op.Model != history.ModelMultiRegister:
		op.F = history.Append
	case op.F == history.Txn, op.F == history.CAS, op.F == history.Delete, op.Model == history.ModelMutex:
		op.F = history.Write
	}
	return op
}

// writtenKey returns the key of an operation, or the last one that a transaction writes.
func writtenKey(op workload.Op) string {
	key := op.Key
	if op.F == history.Txn {
		parts, _ := history.SplitTxn(op.Value)
		for _, a := range parts {
			if a.Kind != history.Reads {
				key = a.Register
			}
		}
	}
	return key
}
