package history

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// AccessKind is what one part of a transaction does.
type AccessKind uint8

const (
	Reads   AccessKind = iota
	Writes             // replaces the value of the register
	Appends            // adds a value to the end of the list in the register, which is empty at first
)

// String is the name that Elle uses, and that histories contain.
func (k AccessKind) String() string {
	switch k {
	case Writes:
		return "w"
	case Appends:
		return "append"
	}
	return "r"
}

// Words returns the request of an access: "append 2 to x", "write x = 2" or "read x".
func (k AccessKind) Words(key, value string) string {
	switch k {
	case Writes:
		return "write " + key + " = " + value
	case Appends:
		return "append " + value + " to " + key
	}
	return "read " + key
}

// Access is one part of a transaction, which Elle calls a micro-operation: a read or a write of a
// register, or an append to the list in it.
type Access struct {
	Kind     AccessKind
	Register string
	// Bare means that the history has the register as 3, not as "3". Both get the name 3, so a history
	// must not contain both.
	Bare bool
	// Value is what the access writes, appends or reads. It is nil for a register that was never
	// written, and for a read without an answer.
	Value Value
}

// JoinTxn returns the value of a transaction: [["r","x",null],["w","y",2]].
func JoinTxn(all []Access) Value {
	v := Value{'['}
	for i, a := range all {
		if i > 0 {
			v = append(v, ',')
		}
		v = append(v, '[')
		v = append(v, Encode(a.Kind.String())...)
		v = append(v, ',')
		v = append(v, Encode(a.Register)...)
		v = append(v, ',')
		v = append(v, orNull(a.Value)...) // byte by byte, because values are compared byte by byte
		v = append(v, ']')
	}
	return append(v, ']')
}

// KindOfAccess recognizes the names of both Elle and Knossos. In values, keywords keep their colon.
func KindOfAccess(name string) (k AccessKind, known bool) {
	switch strings.TrimPrefix(name, ":") {
	case "r", "read":
		return Reads, true
	case "w", "write":
		return Writes, true
	case "append":
		return Appends, true
	}
	return 0, false
}

// SplitTxn parses the value of a transaction. A register may be a number; its name is then the text
// of the number. Anything but a read, write or append of one register is an error.
func SplitTxn(v Value) ([]Access, error) {
	if all, ok := splitPlainTxn(v); ok {
		return all, nil
	}
	return splitAnyTxn(v)
}

func splitAnyTxn(v Value) ([]Access, error) {
	var parts [][]json.RawMessage
	err := json.Unmarshal(v, &parts)
	if err != nil || parts == nil {
		return nil, fmt.Errorf(`%.100s is not a transaction: want [["r","x",null],["w","y",2],["append","z",3]]`, v)
	}
	all := make([]Access, len(parts))
	for i, p := range parts {
		var f string
		known := false
		if len(p) == 3 && json.Unmarshal(p[0], &f) == nil {
			all[i].Kind, known = KindOfAccess(f)
		}
		if !known || IsNil(p[1]) {
			return nil, fmt.Errorf(`a transaction has ["r", register, value], ["w", register, value] and ["append", `+
				`register, value], not %.100s`, Encode(p))
		}
		all[i].Bare = p[1][0] != '"'
		if all[i].Bare {
			all[i].Register = Text(p[1])
		} else if all[i].Register, err = Unquote(p[1]); err != nil {
			return nil, fmt.Errorf("the register %w", err)
		}
		all[i].Value = p[2]
	}
	return all, nil
}

// Accesses returns the parts of a transaction, including the values that its reads returned if
// there is an answer. An answer that does not match the transaction is an error. A transaction that
// only writes may have no answer.
func (op *Operation) Accesses() ([]Access, error) {
	asked, err := SplitTxn(op.Input)
	if err != nil || op.Outcome != OK {
		return asked, err
	}
	if IsNil(op.Output) && OnlyChanges(op.Input) {
		return asked, nil
	}
	got, err := SplitTxn(op.Output)
	if err != nil {
		return nil, err
	}
	same := slices.EqualFunc(asked, got, func(a, b Access) bool {
		return a.Kind == b.Kind && a.Register == b.Register && (a.Kind == Reads || bytes.Equal(a.Value, b.Value) ||
			Text(a.Value) == Text(b.Value))
	})
	if !same {
		return nil, fmt.Errorf("the answer %.100s does not match the transaction", op.Output)
	}
	return got, nil
}

// distinctRegisters returns an error if the operations of one register may be divided among several
// spellings of its name, such as 3, "3" and 3.0.
func distinctRegisters(ops []Operation) error {
	type place struct {
		name string
		bare bool
		line int64
	}
	spelled := func(p place) Value {
		if p.bare {
			return Value(p.name)
		}
		return Encode(p.name)
	}
	first := make(map[string]place)
	see := func(txn Value, event int64) error {
		all, _ := SplitTxn(txn) // the checkers report values that cannot be read
		for _, a := range all {
			here := place{a.Register, a.Bare, event + 2} // the first line is the header
			names := [2]string{a.Register, a.Register}
			if a.Bare {
				names[1] = strings.TrimSuffix(a.Register, ".0")
			}
			for _, name := range names {
				before, known := first[name]
				if !known {
					first[name] = here
				} else if before.bare != here.bare || before.name != here.name {
					return fmt.Errorf("line %d: the key %s differs from %s in line %d only by its type; schism cannot "+
						"distinguish them",
						here.line, spelled(here), spelled(before), before.line)
				}
			}
		}
		return nil
	}
	for i := range ops {
		if ops[i].F != Txn {
			continue
		}
		if err := cmp.Or(see(ops[i].Input, ops[i].Call), see(ops[i].Output, ops[i].Return)); err != nil {
			return err
		}
	}
	return nil
}

// OnlyChanges reports whether a transaction contains no reads.
func OnlyChanges(txn Value) bool {
	all, err := SplitTxn(txn)
	return err == nil && !slices.ContainsFunc(all, func(a Access) bool { return a.Kind == Reads })
}

// splitPlainTxn parses transactions that are spelled as JoinTxn writes them. These are nearly all,
// and it is several times as fast as encoding/json. It returns false for all others, whether they
// are valid or not.
func splitPlainTxn(v Value) ([]Access, bool) {
	s := scan{line: v, ok: true}
	all := make([]Access, 0, bytes.Count(v, []byte(`["`))) // an upper limit: lists of strings also match
	s.want("[")
	for i := 0; s.ok && !s.may("]"); i++ {
		if i > 0 {
			s.want(",")
		}
		s.want("[")
		kind, known := KindOfAccess(string(s.text()))
		s.want(",")
		register := s.text()
		s.want(",")
		value := s.value()
		s.want("]")
		s.ok = s.ok && known
		all = append(all, Access{Kind: kind, Register: string(register), Value: value})
	}
	return all, s.ok && s.pos == len(v)
}
