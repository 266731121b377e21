// Package kv is the data of the bundled store: a map from keys to JSON values, and the operations
// on it. Raft gives every node the same commands in the same order, and every node applies them to
// its own copy. The package is deterministic, so all copies stay equal, and each command has the
// same result on every node.
package kv

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"schism/targetnode/wire"
)

// Limits for client requests.
const (
	MaxKeyBytes   = 1024
	MaxValueBytes = 1 << 20
	MaxTxnOps     = 128
	// MaxDepth limits how deep lists and objects in a value may be nested. encoding/json refuses more
	// than 10,000 levels, and the answer adds some levels around a value.
	MaxDepth = 100
)

// Command is a client's request. The table of operations says which fields an operation takes; a
// nil value means that the field is missing. Values are compared byte by byte in their compact
// form, so 1 and 1.0 differ.
type Command struct {
	Op    string
	Key   string
	Value json.RawMessage // put, append, add
	From  json.RawMessage // cas; null means that the key was never written or was deleted
	To    json.RawMessage // cas

	// Ops are the operations of a txn, in order. All of them take effect together, or none does. Each
	// sees the effects of those before it.
	Ops []Command

	// Client and Seq identify a write, so that it takes effect only once, even if it is sent several
	// times. Client is the number that open-session returned. The client numbers its writes from 1 on
	// and sends one at a time. If both are 0, the write has no identity and takes effect each time.
	Client, Seq uint64
}

// field is one of a command's values. It has a name for clients and a tag for the log.
type field struct {
	name string
	tag  byte // part of the log's format; never reuse it
	of   func(*Command) *json.RawMessage
}

// fields lists the values of a command in the order of their tags.
var fields = [...]field{
	{"value", 1, func(c *Command) *json.RawMessage { return &c.Value }},
	{"from", 2, func(c *Command) *json.RawMessage { return &c.From }},
	{"to", 3, func(c *Command) *json.RawMessage { return &c.To }},
}

// Tags for the other parts of a command in the log.
const (
	identityTag = 4 // Client and Seq
	opTag       = 5 // one of Ops
)

// Prepare converts the values to their compact form, and returns everything that is wrong with the
// command. Every node executes a command without errors in the same way.
func (c *Command) Prepare() error {
	op, known := operationNamed(c.Op)
	if !known {
		return fmt.Errorf("unknown op %q; the known ones are %s", c.Op, operationNames())
	}
	var errs []error
	switch {
	case op.keyless && c.Key != "":
		errs = append(errs, fmt.Errorf("%s takes no key", c.Op))
	case op.keyless:
	case c.Key == "":
		errs = append(errs, errors.New("key is missing"))
	case len(c.Key) > MaxKeyBytes:
		errs = append(errs, fmt.Errorf("key has %d bytes; the limit is %d", len(c.Key), MaxKeyBytes))
	}
	for _, f := range fields {
		errs = append(errs, f.prepare(c, op))
	}
	return errors.Join(append(errs, c.prepareOps(op), c.prepareIdentity(op))...)
}

// prepareOps prepares each part of a transaction like a separate command.
func (c *Command) prepareOps(op operation) error {
	switch {
	case !op.composed && len(c.Ops) > 0:
		return fmt.Errorf("%s takes no ops", c.Op)
	case !op.composed:
		return nil
	case len(c.Ops) == 0:
		return fmt.Errorf("ops are missing: %s needs at least one", c.Op)
	case len(c.Ops) > MaxTxnOps:
		return fmt.Errorf("there are %d ops; the limit is %d", len(c.Ops), MaxTxnOps)
	}
	var errs []error
	for i := range c.Ops {
		part := &c.Ops[i]
		err := part.Prepare()
		switch op, _ := operationNamed(part.Op); {
		case err == nil && (op.keyless || op.name == Watch):
			err = fmt.Errorf("%s cannot be part of a transaction", part.Op)
		case err == nil && part.Client != 0:
			err = errors.New("client and seq identify the transaction as a whole")
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("op %d: %w", i+1, err))
		}
	}
	return errors.Join(errs...)
}

func (c *Command) prepareIdentity(op operation) error {
	switch given := c.Client != 0; {
	case given != (c.Seq != 0):
		return errors.New("client and seq identify a write together: one of them is missing")
	case given && (c.ReadOnly() || op.keyless && !op.composed):
		return fmt.Errorf("%s takes no client and seq: only writes have an identity", c.Op)
	}
	return nil
}

func (f field) prepare(c *Command, op operation) error {
	value := f.of(c)
	use := op.takes[f.name]
	switch {
	case *value == nil && use == unused:
		return nil
	case *value == nil:
		return fmt.Errorf("%s is missing: %s needs it", f.name, c.Op)
	case use == unused:
		return fmt.Errorf("%s takes no %s", c.Op, f.name)
	case len(*value) > MaxValueBytes:
		return fmt.Errorf("%s has %d bytes; the limit is %d", f.name, len(*value), MaxValueBytes)
	}
	compact, err := compacted(*value)
	if err != nil {
		return fmt.Errorf("%s is not JSON: %w", f.name, err)
	}
	if n := depth(compact); n > MaxDepth {
		return fmt.Errorf("%s is nested %d levels deep; the limit is %d", f.name, n, MaxDepth)
	}
	if use == written && string(compact) == "null" {
		return fmt.Errorf("%s is null, which means that a key was never written", f.name)
	}
	if use == counted && !isWholeNumber(compact) {
		return fmt.Errorf("%s is not a 64-bit whole number, which %s needs", f.name, c.Op)
	}
	*value = compact
	return nil
}

// compacted returns a value without white space between its parts.
func compacted(v json.RawMessage) (json.RawMessage, error) {
	if isPlainText(v) {
		return v, nil
	}
	var compact bytes.Buffer
	compact.Grow(len(v))
	err := json.Compact(&compact, v)
	return compact.Bytes(), err
}

// depth returns how deep the lists and objects of a value are nested: 0 for a number, 1 for a list
// of numbers.
func depth(v json.RawMessage) int {
	deepest, open, text := 0, 0, false
	for i := 0; i < len(v); i++ {
		switch c := v[i]; {
		case text && c == '\\':
			i++
		case c == '"':
			text = !text
		case text:
		case c == '[' || c == '{':
			open++
			deepest = max(deepest, open)
		case c == ']' || c == '}':
			open--
		}
	}
	return deepest
}

// isPlainText reports whether v is a JSON string without an escape. Such a string is already
// compact, and this check is much cheaper than json.Compact.
func isPlainText(v json.RawMessage) bool {
	if len(v) < 2 || v[0] != '"' || v[len(v)-1] != '"' {
		return false
	}
	for _, c := range v[1 : len(v)-1] {
		if c < ' ' || c == '"' || c == '\\' {
			return false
		}
	}
	return true
}

// ReadOnly reports whether the command only reads. Such a command is answered from the applied
// state and never enters the log.
func (c *Command) ReadOnly() bool {
	op, _ := operationNamed(c.Op)
	return op.readOnly || op.composed && !slices.ContainsFunc(c.Ops, func(part Command) bool { return !part.ReadOnly() })
}

// Encode returns the log's form of a prepared command:
//
//	operation code u8 | key length uvarint | key | for each value given: tag u8 | length uvarint | value
//
// The parts of a transaction follow like values, each encoded in the same way. So does an identity,
// as client uvarint | seq uvarint.
func (c *Command) Encode() []byte {
	op, _ := operationNamed(c.Op)
	buf := make([]byte, 0, 16+len(c.Key)+len(c.Value)+len(c.From)+len(c.To))
	buf = append(buf, op.code)
	buf = wire.AppendBytes(buf, c.Key)
	for _, f := range fields {
		if v := *f.of(c); v != nil {
			buf = append(buf, f.tag)
			buf = wire.AppendBytes(buf, v)
		}
	}
	for i := range c.Ops {
		buf = append(buf, opTag)
		buf = wire.AppendBytes(buf, c.Ops[i].Encode())
	}
	if c.Client != 0 {
		identity := wire.AppendNumbers(nil, c.Client, c.Seq)
		buf = append(buf, identityTag)
		buf = wire.AppendBytes(buf, identity)
	}
	return buf
}

// Decode reverses Encode. The values refer to b.
func Decode(b []byte) (Command, error) {
	_, c, err := decode(b)
	return c, err
}

// decode is like Decode but also returns the operation.
func decode(b []byte) (operation, Command, error) {
	if len(b) == 0 {
		return operation{}, Command{}, errors.New("an empty command")
	}
	op, known := operationCoded(b[0])
	if !known {
		return operation{}, Command{}, fmt.Errorf("operation code %d, which this version does not know", b[0])
	}
	r := wire.Read("the command", b[1:])
	c := Command{Op: op.name, Key: string(r.Bytes())}
	for r.Len() > 0 {
		tag, value := r.Byte(), r.Take(r.Number())
		if r.Err() == nil {
			r.Fail(c.set(tag, value))
		}
	}
	return op, c, r.Err()
}

func (c *Command) set(tag byte, value []byte) error {
	switch tag {
	case identityTag:
		return c.setIdentity(value)
	case opTag:
		return c.addOp(value)
	}
	for _, f := range fields {
		if f.tag == tag {
			*f.of(c) = value
			return nil
		}
	}
	return fmt.Errorf("a value with tag %d, which this version does not know", tag)
}

// addOp reads a part of a transaction. A part cannot be a transaction itself, so that a damaged
// entry cannot overflow the stack.
func (c *Command) addOp(b []byte) error {
	if op, known := operationNamed(c.Op); !known || !op.composed {
		return fmt.Errorf("%s with a part, which this version does not know", c.Op)
	}
	if len(b) > 0 {
		if op, known := operationCoded(b[0]); known && op.keyless {
			return fmt.Errorf("%s as part of a transaction, which this version does not know", op.name)
		}
	}
	_, part, err := decode(b)
	c.Ops = append(c.Ops, part)
	return err
}

func (c *Command) setIdentity(b []byte) error {
	r := wire.Read("the identity", b)
	client, seq := r.Number(), r.Number()
	if r.End() != nil || client == 0 || seq == 0 {
		return errors.New("the identity of a write that this version cannot read")
	}
	c.Client, c.Seq = client, seq
	return nil
}
