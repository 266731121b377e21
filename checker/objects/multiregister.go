package objects

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// access is one read or write of a register within a transaction.
type access struct {
	writes   bool
	register int32 // the number of its name, as a JSON string
	value    int32
}

// MultiRegister judges registers that are read and written together. A transaction (history.Txn) is
// a list of reads and writes, [["r","x",1],["w","y",2]], that take effect at one moment. Before its
// first write a register holds nil, or the initial value in the header. Registers that no chain of
// transactions connects are independent and are judged separately.
//
// decideAsTransactions decides most groups in nearly linear time. A search decides the others.
// First, unknown transactions are left out if no operation saw any value
// that they wrote: a later transaction would have seen one of these values or another write in its
// place.
func MultiRegister(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "group of registers", split: byGroup, parse: parseTxn, observed: observedTxn,
		refute: refuteByRegister, decideMore: decideAsTransactions, explain: (*key).outdated,
		start:     func(k *key) any { return strings.Repeat(pack([]int32{none}), len(k.texts)) },
		step:      stepTxn,
		showState: showRegisters,
		describe:  describeTxn,
	}}
}

// groupKey has the methods that only groups of registers need.
type groupKey struct{ *key }

// byGroup groups the transactions that share a register, directly or through others. The same name
// in different keys is a different register.
func byGroup(h *history.History) []*key {
	var keys []*key
	all := byKey(h)
	for _, k := range all {
		for _, g := range groups(h, k) {
			if len(all) > 1 {
				g.name = k.name + ": " + g.name
			}
			keys = append(keys, g)
		}
	}
	return keys
}

func groups(h *history.History, k *key) []*key {
	union := unionFind{}
	of := make([]string, len(k.sources)) // one register of each transaction; "" if it cannot be parsed
	for i, at := range k.sources {
		ms, err := history.SplitTxn(h.Operations[at].Input)
		if err != nil {
			continue
		}
		for _, m := range ms {
			union.join(m.Register, ms[0].Register)
			of[i] = m.Register
		}
	}
	members := make(map[string][]string)
	for r := range union {
		members[union.find(r)] = append(members[union.find(r)], r)
	}
	byLeader := make(map[string]*key)
	var keys []*key
	for i, at := range k.sources {
		g := union.find(of[i])
		if byLeader[g] == nil {
			slices.Sort(members[g])
			byLeader[g] = &key{name: strings.Join(members[g], ", ")}
			keys = append(keys, byLeader[g])
		}
		byLeader[g].sources = append(byLeader[g].sources, at)
	}
	return keys
}

// unionFind leads from each register towards the representative of its group.
type unionFind map[string]string

func (l unionFind) find(r string) string {
	up, known := l[r]
	if !known || up == r {
		l[r] = r
		return r
	}
	l[r] = l.find(up)
	return l[r]
}

func (l unionFind) join(a, b string) { l[l.find(a)] = l.find(b) }

func parseTxn(k *key, from *history.Operation, o *op) (bool, error) {
	if from.F != history.Txn {
		return false, fmt.Errorf("a group of registers supports only txn, not %q", from.F)
	}
	ms, err := from.Accesses()
	if err != nil {
		return false, err
	}
	for _, m := range ms {
		if m.Kind == history.Appends {
			return false, fmt.Errorf("an append to %s: a group of registers supports only reads and writes; "+
				"use the model list-append for lists", checker.ShowKey(m.Register))
		}
		a := access{writes: m.Kind == history.Writes, register: groupKey{k}.register(m.Register), value: none}
		if history.Text(m.Value) != string(k.h.Header.Initial.Of(m.Register)) {
			a.value = k.id(m.Value)
		}
		if !a.writes && (from.Outcome != history.OK) {
			continue // the value that it would have read is unknown
		}
		if a.writes && history.IsNil(m.Value) {
			return false, fmt.Errorf("a write of nil to %s, which stands for a register that was never written", m.Register)
		}
		o.changes = o.changes || a.writes
		o.txn = append(o.txn, a)
	}
	return len(o.txn) > 0, nil
}

func observedTxn(_ *key, unknown *op, among []op) bool {
	for _, w := range unknown.txn {
		if !w.writes {
			continue
		}
		seen := slices.ContainsFunc(among, func(o op) bool {
			return !o.unknown() && slices.Contains(o.txn, access{register: w.register, value: w.value})
		})
		if seen {
			return true
		}
	}
	return false
}

// stepTxn executes a transaction. The state has a place for every number, and the places of the
// registers hold the numbers of their values. Only the writes of an unknown transaction are known.
func stepTxn(_ *key, state any, o *op) (any, bool) {
	held := state.(string)
	var next []byte
	for _, a := range o.txn {
		from := 4 * int(a.register)
		value := pack([]int32{a.value})
		switch {
		case a.writes:
			if next == nil {
				next = []byte(held)
			}
			copy(next[from:], value)
		case o.unknown():
		case next != nil && string(next[from:from+4]) != value, next == nil && held[from:from+4] != value:
			return held, false
		}
	}
	if next == nil {
		return held, true
	}
	return string(next), true
}

// showRegisters returns "x = 1, y = nil".
func showRegisters(k *key, state any) string {
	var words []string
	for at, v := range unpack(state.(string)) {
		register := int32(at)
		if !slices.ContainsFunc(k.ops, func(o op) bool {
			return slices.ContainsFunc(o.txn, func(a access) bool { return a.register == register })
		}) {
			continue // the number of a value, not of a register
		}
		words = append(words, groupKey{k}.showRegister(register, v))
	}
	return strings.Join(words, ", ")
}

// showRegister returns "x = 1".
func (k groupKey) showRegister(register, value int32) string {
	name := k.plainName(register)
	v := k.h.Header.Initial.Of(name)
	if value != none {
		v = history.Value(k.texts[value])
	}
	return checker.ShowKey(name) + " = " + checker.ShowValue(v)
}

// register returns the number of a register.
func (k groupKey) register(name string) int32 {
	id, known := k.registers[name]
	if !known {
		id = k.id(history.Encode(name))
		k.registers[name] = id
	}
	return id
}

func (k groupKey) plainName(register int32) (name string) {
	json.Unmarshal([]byte(k.texts[register]), &name) // Encode made this text
	return name
}

func describeTxn(k *key, o *op) string {
	var words []string
	for _, a := range o.txn {
		verb := "read "
		if a.writes {
			verb = "wrote "
		}
		words = append(words, verb+groupKey{k}.showRegister(a.register, a.value))
	}
	return checker.ShowList(words) + " in one transaction"
}
