package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"
)

// Operation is an invocation together with its completion.
type Operation struct {
	Process Process
	Node    string
	F       string
	Key     string
	Input   Value // the argument: the value to write, or [from,to] of a cas; nil for a read
	Output  Value // the result, if Outcome is OK
	Outcome Kind  // OK, Fail or Info; also Info if the history ends before the completion
	Error   string
	// Call and Return are the indexes of the two events. Return is -1 if there is no completion. With
	// the outcome Info, Return is when the client gave up. The operation may still take effect later.
	Call, Return         int64
	CallTime, ReturnTime time.Duration

	Rare *Rare // nil for most operations
}

// Rare has the fields that only few operations need.
type Rare struct {
	Found Value // the value that a cas found instead of the expected one; nil if not known
	// Attempts is how often the client tried, if more than once. Node is then the node that answered
	// last.
	Attempts int
	Name     string // in the scenario, if the operation is part of the schedule
	asked    string // the node of the invocation, if it sent the client on to another one
}

// Asked is the node that the client asked. Node differs from it if the client followed a redirect.
// A client that retries chooses its nodes itself, so both are then the node that answered last.
func (op *Operation) Asked() string { return cmp.Or(op.rare().asked, op.Node) }

// Found is the value that a cas found instead of the expected one; nil if not known.
func (op *Operation) Found() Value { return op.rare().Found }

// Attempts is how often the client tried, if more than once; otherwise 0.
func (op *Operation) Attempts() int { return op.rare().Attempts }

// Name is the operation's name in the scenario, if it is part of the schedule.
func (op *Operation) Name() string { return op.rare().Name }

func (op *Operation) rare() Rare {
	if op.Rare == nil {
		return Rare{}
	}
	return *op.Rare
}

// Touches reports whether the operation concerns a key. For a transaction, these are the keys of
// its parts.
func (op *Operation) Touches(key string) bool {
	if op.F != Txn {
		return op.Key == key
	}
	all, err := SplitTxn(op.Input)
	return err == nil && slices.ContainsFunc(all, func(a Access) bool { return a.Register == key })
}

// Operation returns the operation whose invocation has this index, or nil.
func (h *History) Operation(call int64) *Operation {
	for _, all := range [][]Operation{h.Operations, h.FinalReads} {
		at, found := slices.BinarySearchFunc(all, call, func(o Operation, call int64) int {
			return cmp.Compare(o.Call, call)
		})
		if found {
			return &all[at]
		}
	}
	return nil
}

// Pairer combines the events of a history, one by one, into operations, and keeps these.
type Pairer struct {
	ops  []Operation // in the order of their calls, including open ones
	open map[Process]int
	last int64
}

// NewPairer returns a Pairer for a history that is read from its first event.
func NewPairer() *Pairer {
	return &Pairer{open: make(map[Process]int), last: -1}
}

// expect makes room for this many events. It must be called before the first one. Growing to
// millions of operations step by step would take longer than reading them.
func (p *Pairer) expect(events int64) {
	p.ops = make([]Operation, 0, events/2)
	hugePages(p.ops)
}

// Add takes the next event. If e completes an operation, Add returns that operation. It ignores
// events that do not come from clients. The error says which rule for histories e breaks.
func (p *Pairer) Add(e Event) (op Operation, done bool, err error) {
	at, err := p.add(&e)
	if err != nil || at < 0 {
		return op, false, err
	}
	return p.ops[at], true, nil
}

// add returns the index of the operation that e completes, or -1.
func (p *Pairer) add(e *Event) (int, error) {
	if e.Index != p.last+1 {
		// If two events are missing, a valid history could look invalid, and the other way round.
		return -1, fmt.Errorf("found event %d instead of event %d: events are missing or out of order", e.Index,
			p.last+1)
	}
	p.last = e.Index
	if !e.Process.IsClient() {
		return -1, nil
	}
	at, busy := p.open[e.Process]
	if e.Kind == Invoke {
		if busy {
			before := &p.ops[at]
			return -1, fmt.Errorf("event %d: process %v invokes %s while its %s (event %d) is still open",
				e.Index, e.Process, e.F, before.F, before.Call)
		}
		p.open[e.Process] = len(p.ops)
		p.ops = append(p.ops, invoked(e))
		return -1, nil
	}
	if !busy {
		return -1, fmt.Errorf("event %d: process %v completes %s (%s) that it never invoked", e.Index, e.Process, e.F,
			e.Kind)
	}
	call := &p.ops[at]
	if call.F != e.F || call.Key != e.Key {
		return -1, fmt.Errorf("event %d completes %s %s, but process %v invoked %s %s (event %d)",
			e.Index, e.F, e.Key, e.Process, call.F, call.Key, call.Call)
	}
	if e.At() < call.CallTime {
		return -1, fmt.Errorf("event %d: completed at %v, before its invocation at %v (event %d)", e.Index, e.At(),
			call.CallTime, call.Call)
	}
	delete(p.open, e.Process)
	call.complete(e)
	return at, nil
}

// Operations returns all operations so far, in the order of their invocations. Open ones have the
// outcome Info.
func (p *Pairer) Operations() []Operation { return p.ops }

// Open returns the operations that were invoked but not completed, in the order of their
// invocations. Their outcome is Info.
func (p *Pairer) Open() []Operation {
	ops := make([]Operation, 0, len(p.open))
	for _, at := range slices.Sorted(maps.Values(p.open)) {
		ops = append(ops, p.ops[at])
	}
	return ops
}

// invoked returns the operation for an invocation. It may never get a completion.
func invoked(e *Event) Operation {
	op := Operation{
		Process: e.Process, Node: e.Node, F: e.F, Key: e.Key, Input: e.Value,
		Outcome: Info, Error: "the history ends before the answer",
		Call: e.Index, Return: -1, CallTime: e.At(),
	}
	if e.Name != "" {
		op.Rare = &Rare{Name: e.Name}
	}
	return op
}

func (op *Operation) complete(e *Event) {
	op.Outcome, op.Error = e.Kind, e.Error
	asked := ""
	if e.Node != "" && e.Node != op.Node && e.Attempts == 0 {
		asked = op.Node
	}
	if e.Found != nil || e.Attempts != 0 || asked != "" {
		op.Rare = &Rare{Found: e.Found, Attempts: e.Attempts, Name: op.Name(), asked: asked}
	}
	op.Return, op.ReturnTime = e.Index, e.At()
	if e.Node != "" {
		op.Node = e.Node
	}
	if e.Kind == OK {
		op.Output = e.Value
	}
}
