package importers

import (
	"fmt"
	"slices"
	"strings"

	"schism/history"
)

// Model says what the keys of a history are, as far as the importers need to know: which operations
// there are, and what their values look like.
type Model struct {
	Name string
	// Object is the key of operations that do not name one, because the history has only one
	// object.
	Object string
	Ops    []Op
}

// Op is one operation of a model.
type Op struct {
	F     string // its name in files and in the history
	Value Shape
	// Parts are the operations that a transaction may contain.
	Parts []history.AccessKind
	// Also lists other names of the operation in the files of other tools.
	Also []string
}

// Shape is the form of an operation's values.
type Shape uint8

const (
	Returns   Shape = iota // no argument; the result is what the operation saw
	Lists                  // the same, but the result is a collection without an order
	Takes                  // the argument is one value
	Changes                // the argument is [from to]
	Names                  // no argument, or one value
	Transacts              // the argument is a list of reads, writes and appends; the result adds what was read
	Shows                  // no argument; the result has the balances of accounts
	Moves                  // the argument is {from, to, amount}
)

// Models returns all models for which histories can be read, under the names of `schism check
// --model`.
func Models() []Model {
	op := func(f string, value Shape) Op { return Op{F: f, Value: value} }
	txn := func(parts ...history.AccessKind) []Op {
		// Some tests name a transaction after what it does.
		return []Op{{F: history.Txn, Value: Transacts, Parts: parts, Also: []string{history.Read, history.Write}}}
	}
	read, write, add := op(history.Read, Returns), op(history.Write, Takes), op(history.Append, Takes)
	queue := []Op{op(history.Enqueue, Takes), op(history.Dequeue, Returns)}
	// Maelstrom broadcasts the elements of a set.
	elements := []Op{op(history.Read, Lists), {F: history.Add, Value: Takes, Also: []string{"broadcast"}}, add}
	return []Model{
		{history.ModelRegister, "register", []Op{read, write}},
		{history.ModelCASRegister, "register", []Op{read, write, op(history.CAS, Changes)}},
		{history.ModelAppend, "list", []Op{read, add}},
		{history.ModelBank, "accounts", []Op{op(history.Read, Shows), op(history.Transfer, Moves)}},
		{history.ModelMaxRegister, "register", []Op{read, write}},
		{history.ModelCounter, "counter", []Op{read, op(history.Add, Takes)}},
		{history.ModelSet, "set", elements},
		{history.ModelSetFull, "set", elements},
		{history.ModelMutex, "lock", []Op{op(history.Acquire, Names), op(history.Release, Names)}},
		{history.ModelMultiRegister, "registers", txn(history.Reads, history.Writes)},
		{history.ModelListAppend, "lists", txn(history.Reads, history.Appends)},
		{history.ModelLongFork, "registers", txn(history.Reads, history.Writes)},
		{history.ModelRWRegister, "registers", txn(history.Reads, history.Writes)},
		{history.ModelQueue, "queue", queue},
		{history.ModelUniqueIDs, "ids", []Op{op(history.Generate, Returns)}},
		{history.ModelUnorderedQueue, "queue", queue},
		{history.ModelBroker, "queue", queue},
		{history.ModelKV, "store", []Op{op(Get, Returns), op(Put, Takes), add}},
	}
}

// The operations of a key-value store whose values are strings, initially the empty one.
const (
	Get = history.Get
	Put = history.Put
)

// nameOperations gives each operation the name that the model uses. Elle's histories leave out :f,
// because they contain only transactions.
func (m Model) nameOperations(events []event) error {
	transacts := slices.ContainsFunc(events, func(e event) bool { return e.value.isTransaction() })
	for i := range events {
		e := &events[i]
		at := slices.IndexFunc(m.Ops, func(op Op) bool {
			return (transacts || op.Value != Transacts) && slices.Contains(op.Also, e.f) || e.f == "" && len(m.Ops) == 1
		})
		switch {
		case !e.process.IsClient():
		case at >= 0:
			e.f = m.Ops[at].F
		case e.f == "":
			return failAt(e.at, "the field :f is missing")
		}
	}
	return nil
}

// isTransaction reports whether the form is a vector of vectors, such as [[:r 1 nil]], or a key
// with one.
func (f *form) isTransaction() bool {
	return f != nil && f.kind == vector && len(f.items) > 0 && (f.items[0].kind == vector ||
		len(f.items) == 2 && f.items[1].isTransaction())
}

// resultOnly reports whether the operation has no other information than its result.
func (s Shape) resultOnly() bool { return s == Returns || s == Lists || s == Shows }

// transaction returns an error if a transaction contains a part that the model does not have.
func (m Model) transaction(op Op, asked history.Value) error {
	all, err := history.SplitTxn(asked)
	if err != nil {
		return err
	}
	for _, a := range all {
		if !slices.Contains(op.Parts, a.Kind) {
			return fmt.Errorf("the model %[2]s has no transaction part %[1]q: it has %[3]s", a.Kind, m.Name,
				partNames(op.Parts))
		}
	}
	return nil
}

func partNames(parts []history.AccessKind) string {
	var names []string
	for _, p := range parts {
		names = append(names, p.String())
	}
	return strings.Join(names, ", ")
}

// op returns the operation f. The error lists the operations of the model, and the models that have
// f.
func (m Model) op(f string) (Op, error) {
	at := slices.IndexFunc(m.Ops, func(o Op) bool { return o.F == f })
	if at >= 0 {
		return m.Ops[at], nil
	}
	var fs, others []string
	for _, o := range m.Ops {
		fs = append(fs, o.F)
	}
	for _, other := range Models() {
		has := func(o Op) bool { return o.F == f || o.Value != Transacts && slices.Contains(o.Also, f) }
		if slices.ContainsFunc(other.Ops, has) {
			others = append(others, other.Name)
		}
	}
	err := fmt.Errorf("the model %[2]s has no operation %[1]q: it has %[3]s", f, m.Name, strings.Join(fs, ", "))
	if len(others) > 0 {
		err = fmt.Errorf("%w; models that have it: %s", err, strings.Join(others, ", "))
	}
	return Op{}, err
}
