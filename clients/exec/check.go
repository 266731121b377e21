package exec

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"schism/clients"
	"schism/cluster"
	"schism/history"
	"schism/workload"
)

// Checkup tries a program without a run.
type Checkup struct {
	Driver   *Driver
	Workload workload.Kind // its Mix says whether a register gets writes and cas
	Node     cluster.Node  // At makes one from an address
	Timeout  time.Duration // of one operation
	Out      io.Writer     // takes what is sent and what comes back, and what is wrong about it
	Stderr   io.Writer     // takes what the program writes to its own

	// Command and Address stand for Driver and Node if Driver is nil.
	//
	// Deprecated: Use Driver.
	Command Command
	// Deprecated: Use Node.
	Address string

	program *program
	id      int64
	wrong   int
	served  bool
}

// Served reports whether any operation took effect.
func (c *Checkup) Served() bool { return c.served }

// Run sends each kind of operation that the workload has, and returns how many answers were not as
// those of a correct client and a correct system must be.
func (c *Checkup) Run(ctx context.Context) (wrong int, err error) {
	if c.Driver == nil {
		c.Driver, c.Node = &Driver{Exec: c.Command}, At(c.Address)
	}
	if err := c.Driver.find(); err != nil {
		return 0, err
	}
	s := newSession(c.Driver, clients.Run{})
	s.log.copy = c.Stderr
	defer s.Close()
	first, spoilt := true, false
	for _, t := range trials(c.Workload, time.Now()) {
		if t.then && spoilt {
			continue
		}
		if c.program == nil {
			if c.program, err = s.start(c.Node); err != nil {
				return 0, err
			}
			if !c.begin(ctx, first) {
				return c.wrong, ctx.Err()
			}
			first = false
		}
		before := c.wrong
		c.try(ctx, t)
		spoilt = c.wrong > before
	}
	return c.wrong, ctx.Err()
}

// begin connects the program, and lets the first one prepare the system.
func (c *Checkup) begin(ctx context.Context, first bool) bool {
	requests := []string{"open"}
	if first {
		requests = append(requests, "setup")
	}
	for _, f := range requests {
		r, err := c.ask(ctx, request{F: f}, openTime)
		if err == nil && r.Type != history.OK {
			err = fmt.Errorf("without ok to %s, a run sends no operation", f)
		}
		if err != nil {
			c.complain(err)
			return false
		}
	}
	return true
}

// try sends one operation. A program is replaced when a run would replace it.
func (c *Checkup) try(ctx context.Context, t trial) {
	t.op.Model = c.Workload.Model
	r, err := c.ask(ctx, operation(t.op), c.Timeout)
	var a workload.Answer
	if err == nil {
		a, err = r.answer(t.op, new(words))
	}
	if err != nil || r.Type == history.Info {
		c.program.end()
		c.program = nil
	}
	c.served = c.served || err == nil && a.Kind == history.OK
	switch {
	case err != nil:
		c.complain(err)
	case r.Node != nil && r.answeredBy(c.Node, c.Driver.port()) == "" && len(c.Node.Cluster.Nodes()) > 1:
		c.complain(fmt.Errorf("there is no node %v: write a name or an address of SCHISM_NODES", r.Node))
	case t.op.F == history.CAS && c.served && a.Kind != history.OK && a.Error != history.Mismatch && !t.then && !t.fresh:
		c.complain(errors.New("this must be ok; if the store has no cas, add operations: [read, write] to the client " +
			"in the scenario"))
	case t.fails && a.Kind == history.OK:
		c.complain(fmt.Errorf("this must fail: %s", t.why))
	case t.fails && (a.Kind != history.Fail || a.Error != history.Mismatch):
		c.complain(fmt.Errorf(`this must be a fail with the error "mismatch": %s`, t.why))
	case t.fails:
	case a.Kind != history.OK && t.fresh:
		c.complain(fmt.Errorf("this must be ok: %s", t.why))
	case a.Kind != history.OK:
		c.complain(errors.New("a run needs operations that succeed; does this node serve all clients, and is it ready?"))
	case t.shows != nil && !t.shows(a.Value):
		c.complain(fmt.Errorf("this is a wrong value: %s", t.why))
	}
}

// ask prints the request and the answer as they are.
func (c *Checkup) ask(ctx context.Context, r request, timeout time.Duration) (reply, error) {
	c.id++
	r.ID = c.id
	fmt.Fprintf(c.Out, "→ %s", r.encode())
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	line, err := c.program.ask(ctx, r.encode())
	if errors.Is(err, errSilent) {
		err = fmt.Errorf("no answer within %v; does the program flush its standard output?", timeout)
	}
	if err != nil {
		return reply{}, err
	}
	fmt.Fprintf(c.Out, "← %s\n", excerptOf(bytes.TrimSpace(line), 300))
	answer, err := decode(line, r.ID)
	if c.program.hear(); err == nil && c.program.unasked() != nil {
		err = broke("it wrote more than one line: %s", excerpt(c.program.unasked()))
	}
	return answer, err
}

func (c *Checkup) complain(err error) {
	c.wrong++
	fmt.Fprintf(c.Out, "  ✗ %v\n", err)
}

// At returns the node that serves clients at an address.
func At(address string) cluster.Node {
	return cluster.Node{Name: "n1", Cluster: oneNode{address: address}}
}

// oneNode is a cluster of which only one address is known.
type oneNode struct {
	cluster.Cluster
	address string
}

func (oneNode) Nodes() []string { return []string{"n1"} }

func (oneNode) View(string) (cluster.View, error) { return cluster.View{}, nil }

func (o oneNode) Address(string, string) string { return o.address }

// trial is an operation whose outcome is known, because nobody else uses its key.
type trial struct {
	op    workload.Op
	then  bool                     // it proves something only if the trial before it went well
	fails bool                     // it must fail
	fresh bool                     // its key was never written, which is no reason to fail
	shows func(history.Value) bool // whether the value can be right; nil: there is none
	why   string                   // the outcome is as it must be
}

// trials has each operation of the model at least once. Values are other ones in each check, and so
// are the keys: what programs get wrong is often the first use of a key. Queues are the exception,
// because a program may have to know their names.
func trials(kind workload.Kind, now time.Time) []trial {
	model := kind.Model
	const queue = "x"
	key := fmt.Sprintf("k%d", now.UnixMilli())
	value := func(i int64) history.Value { return history.Int(now.Unix() + i) }
	is := func(want history.Value) func(history.Value) bool {
		return func(v history.Value) bool { return bytes.Equal(v, want) }
	}
	has := func(want history.Value) func(history.Value) bool {
		return func(v history.Value) bool {
			var all []json.RawMessage
			return json.Unmarshal(v, &all) == nil &&
				slices.ContainsFunc(all, func(one json.RawMessage) bool { return bytes.Equal(one, want) })
		}
	}
	some := func(v history.Value) bool { return !history.IsNil(v) }
	op := func(f string, v history.Value) workload.Op { return workload.Op{F: f, Key: key, Value: v} }
	txn := func(parts ...history.Access) workload.Op {
		return workload.Op{F: history.Txn, Value: history.JoinTxn(parts)}
	}
	access := history.Access{Register: key}
	// readIs is the value of the last part of a transaction.
	readIs := func(ok func(history.Value) bool) func(history.Value) bool {
		return func(v history.Value) bool {
			parts, err := history.SplitTxn(v)
			return err == nil && ok(parts[len(parts)-1].Value)
		}
	}
	justNow := func(did string, v history.Value) string { return fmt.Sprintf("%s was %s just now", v, did) }
	unwritten := key + " was never written, so its value is null"
	switch model {
	case history.ModelCASRegister:
		cas := func(key string, from, to history.Value) workload.Op {
			return workload.Op{F: history.CAS, Key: key, Value: history.Pair(from, to)}
		}
		mismatch := func(key string, from, now history.Value) trial {
			return trial{op: cas(key, from, value(9)), then: true, fails: true,
				why: fmt.Sprintf("the value is %s by now, not %s", now, from)}
		}
		first := key + "a" // a cas is the first to use it
		all := []trial{
			{op: op(history.Read, nil), fresh: true, shows: history.IsNil, why: unwritten},
			{op: op(history.Write, value(0))},
			{op: op(history.Write, value(1))},
			{op: op(history.Read, nil), shows: is(value(1)), why: justNow("written", value(1))},
		}
		if kind.Mix[history.CAS] == 0 {
			return all
		}
		if kind.Mix[history.Write] == 0 {
			all[1].op, all[2].op = cas(key, history.Nil, value(0)), cas(key, value(0), value(1))
		}
		return append(all, []trial{
			{op: cas(key, value(1), value(2))},
			mismatch(key, value(1), value(2)),
			{op: cas(first, history.Nil, value(3)), fresh: true, why: first + " was never written, so a cas from null " +
				"finds what it expects (in SQL, insert a row: nothing equals NULL)"},
			mismatch(first, history.Nil, value(3)),
			{op: workload.Op{F: history.Read, Key: first}, then: true, shows: is(value(3)),
				why: fmt.Sprintf("the cas to %s was the last that succeeded", value(3))},
		}...)
	case history.ModelAppend, history.ModelSet:
		return []trial{
			{op: op(history.Read, nil), fresh: true, shows: history.IsNil, why: unwritten},
			{op: op(history.Append, value(0))},
			{op: op(history.Read, nil), shows: has(value(0)), why: justNow("appended", value(0))},
		}
	case history.ModelCounter:
		none := func(v history.Value) bool { return history.IsNil(v) || string(v) == "0" }
		return []trial{
			{op: op(history.Read, nil), fresh: true, shows: none, why: unwritten + " or 0"},
			{op: op(history.Add, history.Int(1))},
			{op: op(history.Read, nil), shows: is(history.Int(1)), why: "1 was added just now, and nothing before"},
		}
	case history.ModelQueue, history.ModelBroker:
		return []trial{
			{op: workload.Op{F: history.Enqueue, Key: queue, Value: value(0)}},
			{op: workload.Op{F: history.Dequeue, Key: queue}, shows: some, why: justNow("enqueued", value(0))},
		}
	case history.ModelMutex:
		holds := fmt.Sprintf("%s holds the lock", value(0))
		return []trial{
			{op: op(history.Acquire, value(0)), fresh: true, why: "the lock " + key + " is new, and so it is free"},
			{op: op(history.Acquire, value(1)), then: true, fails: true, why: holds},
			{op: op(history.Release, value(1)), then: true, fails: true, why: holds},
			{op: op(history.Release, value(0))},
			{op: op(history.Acquire, value(2))},
			{op: op(history.Release, value(2))},
		}
	case history.ModelListAppend:
		return []trial{
			{op: txn(access), fresh: true, shows: readIs(history.IsNil), why: unwritten},
			{op: txn(history.Access{Kind: history.Appends, Register: key, Value: value(0)}, access),
				shows: readIs(has(value(0))), why: fmt.Sprintf("a transaction sees that it appended %s", value(0))},
		}
	case history.ModelMultiRegister:
		return []trial{
			{op: txn(access), fresh: true, shows: readIs(history.IsNil), why: unwritten},
			{op: txn(history.Access{Register: key + "a"},
				history.Access{Kind: history.Writes, Register: key, Value: value(0)})},
			{op: txn(access), shows: readIs(is(value(0))), why: justNow("written", value(0))},
		}
	}
	panic("clients/exec: no trials for the model " + model)
}
