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
	Transacts              // the argument has reads, writes and appends; the result adds what was read
	Shows                  // no argument; the result has the balances of accounts
	Moves                  // the argument is {from, to, amount}
	Asks                   // the argument and the result are any values
	Bare                   // no argument and no result
)

func modelNamed(name string) (Model, bool) {
	all := Models()
	at := slices.IndexFunc(all, func(m Model) bool { return m.Name == name })
	if at < 0 {
		return Model{}, false
	}
	return all[at], true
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

// answers reports whether the operation has a result.
func (s Shape) answers() bool { return s.resultOnly() || s == Transacts || s == Asks }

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
