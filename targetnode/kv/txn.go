package kv

import (
	"encoding/json"
	"slices"
)

// transact executes the parts in order, within a single log entry. If a part is refused, transact
// restores the state before the first part, and refuses the transaction for the same reason. The
// answer is an array of the parts' answers, with null for parts without one. The answer of a
// refused transaction ends with the value that the refused part found.
func (s *Store) transact(c *Command) Result {
	answers := json.RawMessage{'['}
	undo := make([]oldValue, 0, len(c.Ops))
	for i := range c.Ops {
		part := &c.Ops[i]
		op, _ := operationNamed(part.Op)
		if !op.readOnly {
			before, there := s.values[part.Key]
			undo = append(undo, oldValue{part.Key, before, there})
		}
		r := op.apply(s, part)
		if s.options.Defects.TxnReadsSnapshot && part.Op == "get" {
			r.Value = s.inOldSnapshot(c, part.Key, r.Value)
		}
		if i > 0 {
			answers = append(answers, ',')
		}
		answers = append(answers, orNull(r.Value)...)
		if r.Refused != "" {
			if !s.options.Defects.RefusedTxnKeepsWrites {
				s.rollback(undo)
			}
			return Result{Refused: r.Refused, Value: append(answers, ']')}
		}
	}
	if s.options.Defects.TxnReadsSnapshot && len(undo) > 0 {
		s.previous = undo
	}
	return Result{Value: append(answers, ']')}
}

// inOldSnapshot returns the value of a key before the previous transaction, if c changes something,
// but nothing that the previous one changed. Otherwise it returns now.
func (s *Store) inOldSnapshot(c *Command, key string, now json.RawMessage) json.RawMessage {
	before := func(key string) int {
		return slices.IndexFunc(s.previous, func(old oldValue) bool { return old.key == key })
	}
	if c.ReadOnly() || before(key) < 0 ||
		slices.ContainsFunc(c.Ops, func(part Command) bool { return !part.ReadOnly() && before(part.Key) >= 0 }) {
		return now
	}
	return s.previous[before(key)].value
}

// oldValue is the value of a key before a part of a transaction changed it.
type oldValue struct {
	key   string
	value json.RawMessage
	there bool
}

// rollback undoes the last change first, because two changes may concern the same key.
func (s *Store) rollback(changes []oldValue) {
	for _, c := range slices.Backward(changes) {
		if c.there {
			s.values[c.key] = c.value
		} else {
			delete(s.values, c.key)
		}
	}
}
