package txn

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"schism/checker"
)

// Isolation is the name of an isolation level, as in Elle. The empty name means StrictSerializable.
type Isolation string

// The isolation levels.
const (
	ReadUncommitted           Isolation = "read-uncommitted"
	ReadCommitted             Isolation = "read-committed"
	CausalConsistency         Isolation = "causal-consistency"
	RepeatableRead            Isolation = "repeatable-read"
	SnapshotIsolation         Isolation = "snapshot-isolation"
	Serializable              Isolation = "serializable"
	StrongSessionSnapshot     Isolation = "strong-session-snapshot-isolation"
	StrongSessionSerializable Isolation = "strong-session-serializable"
	StrongSnapshot            Isolation = "strong-snapshot-isolation"
	StrictSerializable        Isolation = "strict-serializable"
)

// Order is the order of transactions that a level preserves.
type Order uint8

// The orders. Each includes the one before it.
const (
	NoOrder      Order = iota
	SessionOrder       // the order of each client's transactions
	RealTime           // the order of two transactions if one was acknowledged before the other was invoked
)

// Level describes what an isolation level promises.
type Level struct {
	Isolation Isolation
	About     string // one line for users
	Order     Order
	Strength  checker.Strength
}

// Forbidden reports whether the level forbids an anomaly.
func (l Level) Forbidden(name string) bool {
	by := forbiddenBy()[name]
	return by != checker.NoLevel && by <= l.Strength && (name != checker.G2 || l.Isolation != RepeatableRead)
}

var forbiddenBy = sync.OnceValue(func() map[string]checker.Strength {
	all := make(map[string]checker.Strength)
	for _, k := range checker.Anomalies() {
		all[k.Name] = k.ForbiddenBy
	}
	return all
})

// Isolations returns all levels, the weaker ones first. The forbidden anomalies are those of Elle's
// table (elle.consistency-model), with two differences:
//
// Elle forbids `internal` only from snapshot isolation on. Here a transaction must see its own
// writes at every level, because Adya's definition of a history requires it, before it defines any
// level (1999, section 3.1.2). Two reads of one key must agree wherever G-single is forbidden; at
// repeatable-read, Elle reports only the cycle.
//
// Three anomalies are forbidden at every level, because such histories are no histories in Adya's
// sense: a value that no transaction asked to write (dirty-read), a list with the same element
// twice, and lists that no order of the appends explains.
//
// Without predicates, every cycle of item dependencies is a G2-item. So repeatable-read and
// serializable forbid the same cycles.
func Isolations() []Level {
	return []Level{
		{ReadUncommitted, "writes of two transactions do not interleave", NoOrder, checker.EveryLevel},
		{ReadCommitted, "read-uncommitted, and reads return only committed, final values", NoOrder, checker.ReadCommitted},
		{CausalConsistency, "read-committed, and a transaction that sees an effect also sees its cause", SessionOrder,
			checker.CausalConsistency},
		{RepeatableRead, "read-committed, and what a transaction read does not change until it ends", NoOrder,
			checker.Serializable},
		{SnapshotIsolation, "each transaction reads one snapshot; if two overlap and write the same key, only one commits",
			NoOrder, checker.SnapshotIsolation},
		{Serializable, "as if transactions ran one after the other", NoOrder, checker.Serializable},
		{StrongSessionSnapshot, "snapshot isolation, and each client's snapshots contain its earlier transactions",
			SessionOrder, checker.SnapshotIsolation},
		{StrongSessionSerializable, "serializable, in an order that preserves each client's session", SessionOrder,
			checker.Serializable},
		{StrongSnapshot, "snapshot isolation, and a snapshot contains everything acknowledged before it", RealTime,
			checker.SnapshotIsolation},
		{StrictSerializable, "serializable, in an order that preserves real time", RealTime, checker.Serializable},
	}
}

// IsolationNames returns the names of all levels.
func IsolationNames() []string {
	var names []string
	for _, l := range Isolations() {
		names = append(names, string(l.Isolation))
	}
	return names
}

// ParseIsolation finds a level by its name.
func ParseIsolation(name string) (Isolation, error) {
	if name == "" {
		return StrictSerializable, nil
	}
	if !slices.Contains(IsolationNames(), name) {
		return "", fmt.Errorf("unknown isolation level %q: want %s", name, strings.Join(IsolationNames(), ", "))
	}
	return Isolation(name), nil
}

// Level returns what i promises. It panics if ParseIsolation does not know i.
func (i Isolation) Level() Level {
	if i == "" {
		i = StrictSerializable
	}
	all := Isolations()
	at := slices.IndexFunc(all, func(l Level) bool { return l.Isolation == i })
	if at < 0 {
		panic(fmt.Sprintf("txn: no isolation level %q", string(i)))
	}
	return all[at]
}

// causal reports whether a transaction must see what its dependencies saw, but need not read a
// snapshot.
func (l Level) causal() bool {
	return l.Forbidden(checker.MissingCause) && !l.Forbidden(checker.GSingle)
}

// snapshots reports whether the level lets a transaction read an older state than the one that it
// commits to.
func (l Level) snapshots() bool { return l.Forbidden(checker.GSingle) && !l.Forbidden(checker.G2Item) }

// withSnapshots returns the snapshot isolation level that preserves the same order as l.
func (l Level) withSnapshots() Isolation {
	all := Isolations()
	return all[slices.IndexFunc(all, func(o Level) bool { return o.snapshots() && o.Order == l.Order })].Isolation
}
