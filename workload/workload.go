// Package workload creates the operations that clients send to the system under test, and runs the
// clients. A Generator is a pure function of its seed and of the answers that it sees; the Runner
// records each operation in the history.
package workload

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"schism/history"
)

// Op is an operation to send.
type Op struct {
	F   string
	Key string
	// Model is that of the workload, such as history.ModelSet. A driver needs it if the system reads a
	// set with another command than a register.
	Model string
	Value history.Value // what is asked for; nil of a read and a dequeue
	// Size is how many bytes each stored value has at least; see Pad.
	Size int
	// Mixed makes Size the largest size. Half of the values have no padding, and the others between
	// 1/256 of Size and all of it.
	Mixed bool
	// Client and Seq are the identity of a write: the system's number for a session, and the number
	// of the write in it, from 1 on. 0: it has none.
	Client, Seq uint64
	Name        string // in the scenario that asks for it itself
	// Abort asks for a transaction that has no effect, although the system executes all its parts. The
	// answer is Fail with history.Aborted.
	Abort bool
	// Result asks for the history to have the value of the answer, although the operation has an
	// argument. Otherwise it repeats the argument.
	Result bool
}

// ReadsAll reports whether the operation reads a whole list or set.
func (o Op) ReadsAll() bool {
	return o.F == history.Read && (o.Model == history.ModelAppend || o.Model == history.ModelSet)
}

// Answer is how an operation ended.
type Answer struct {
	Kind  history.Kind // OK, Fail or Info
	Value history.Value
	// Error is the reason for Fail or Info. Found is the value that made a cas fail.
	Error string
	Found history.Value
	// Attempts is how often the operation was put to a node, and Node the one whose answer this is;
	// 0 and empty of a client that makes one attempt at its one node.
	Attempts int
	Node     string
}

// Client is one connection of one process to one node. It makes one attempt per operation: it never
// retries, follows a redirect or switches to another node.
type Client interface {
	// Do returns when the answer has arrived completely, or when ctx ends. Fail means that the
	// operation definitely had no effect. Use Unknown if it may have taken effect, and Malformed if
	// the client cannot understand the answer.
	Do(ctx context.Context, op Op) Answer
	Close()
}

// Opener is an optional ability of a Client that takes long to connect. Other clients connect with
// their first operation.
type Opener interface {
	// Open connects if there is no connection, so that no operation has to wait for it. If it fails,
	// the next Do says why.
	Open(ctx context.Context)
}

// Prepare connects a client before its next operation begins, if it has that ability.
func Prepare(ctx context.Context, c Client) {
	if o, ok := c.(Opener); ok {
		o.Open(ctx)
	}
}

// Dial makes a client of a node.
type Dial func(node string) Client

// Generator makes the operations of a run, for all processes. It depends only on its seed and on
// the answers that it gets. Calls are never concurrent.
type Generator interface {
	// Next is the next operation.
	Next(r *rand.Rand) Op
	// Done receives the answer to an operation that Next made, or to a read of one of its keys.
	Done(op Op, a Answer)
	// Kinds returns the functions of the operations that Next makes.
	Kinds() []string
	// Keys returns all keys that Next uses, or has used so far if the generator adds keys.
	Keys() []string
}

// Converger is an optional ability of a Generator: a run can wait until reads show all its changes.
type Converger interface {
	Generator
	// Complete reports whether a value that was read has every acknowledged change of its key.
	Complete(key string, shown history.Value) bool
}

// Options are what a scenario says about its workload.
type Options struct {
	Keys int            // how many
	Mix  map[string]int // the share of each operation, by its f, in parts of their sum
	// Aborts is how many per cent of the transactions that write have Op.Abort.
	Aborts int
	// WriteOnce is how many per cent of the reads and writes of registers go to keys that are written
	// only once.
	WriteOnce int
	// Round is how many runs have used the cluster before. The keys have other names in each.
	Round int
}

// name returns the name of a key in this round: x, and xr1 in the second one. A key may name a
// table or a bucket, so it has only small letters and digits, as the keys of a client's check do.
func (o Options) name(key string) string {
	if o.Round > 0 {
		key += fmt.Sprintf("r%d", o.Round)
	}
	return key
}

// Kind is one workload that a scenario can name.
type Kind struct {
	Name  string
	About string // one line for people
	Model string // one of the names above
	// Mix is the share of each operation that it makes, by its f, where a scenario says nothing.
	Mix map[string]int
	New func(Options) Generator
	// Look reads a key at the end of a run; nil if no operation can do that.
	Look func(key string) Op
	// Twice is true if the checker recognizes an operation that was applied twice as
	// duplicate-apply. With the other workloads it looks like stale-read or lost-write, although
	// the client may have caused it (RetryFresh).
	Twice bool
	// Drains is true if Look returns only a part, so it must be repeated until nothing is left.
	Drains bool
	// Optional is true if a driver has this workload only if it names the model, or a client program
	// all operations. A mix that leaves out one of them may test nothing.
	Optional bool
}

var (
	addedLock sync.Mutex
	added     = make(map[string]Kind)
	built     []Kind // the table, which Find would otherwise build for each call
)

// Add lets scenarios that are read later name one more workload. It takes the place of one that was
// added under the same name. Add returns false if the name belongs to a workload of schism.
func Add(k Kind) bool {
	addedLock.Lock()
	defer addedLock.Unlock()
	if slices.ContainsFunc(table(), func(ours Kind) bool { return ours.Name == k.Name }) {
		return false
	}
	added[k.Name] = k
	return true
}

// Kinds returns all workloads, sorted by name.
func Kinds() []Kind {
	addedLock.Lock()
	defer addedLock.Unlock()
	all := slices.AppendSeq(table(), maps.Values(added))
	slices.SortFunc(all, func(a, b Kind) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// table has the workloads that come with schism. To add one, write a file and add a line here.
func table() []Kind {
	return []Kind{
		{Name: "append", About: "append unique values to lists, and read the lists", Model: history.ModelAppend,
			Mix: map[string]int{history.Read: 1, history.Append: 1}, New: NewAppend, Look: readKey, Twice: true},
		{Name: "broker", Model: history.ModelBroker,
			About: "send unique messages through a message broker, which may deliver them twice and out of order",
			Mix:   map[string]int{history.Enqueue: 1, history.Dequeue: 1}, New: NewBroker, Look: takeOut, Drains: true},
		{Name: "counter", About: "add 1 to counters, and read them", Model: history.ModelCounter,
			Mix: map[string]int{history.Read: 1, history.Add: 1}, New: NewCounter, Look: readKey, Twice: true},
		{Name: "delete", About: "write a new key, delete it, and read it before and long after",
			Model: history.ModelDeleteRegister, Optional: true,
			Mix: map[string]int{history.Read: 4, history.Write: 1, history.Delete: 1}, New: newDeletes, Look: readKey},
		{Name: "list-append", About: "transactions that read and append to up to four lists, as in Elle",
			Model: history.ModelListAppend,
			Mix:   map[string]int{history.Txn: 1}, New: NewListAppend, Look: readRegister},
		{Name: "log", About: "send unique values to logs, and poll them from offsets", Model: history.ModelLog,
			Mix: map[string]int{history.Send: 1, history.Poll: 1}, New: newLog, Look: wholeLog, Drains: true, Optional: true},
		{Name: "multi-register", About: "transactions that read and write up to three registers",
			Model: history.ModelMultiRegister,
			Mix:   map[string]int{history.Txn: 1}, New: NewMultiRegister, Look: readRegister},
		{Name: "mutex", About: "acquire and release locks, each time with a new owner name", Model: history.ModelMutex,
			Mix: map[string]int{history.Acquire: 1, history.Release: 1}, New: NewMutex, Twice: true},
		{Name: "predicate", About: "transactions that insert rows, and read all rows that meet a condition",
			Model: history.ModelPredicate, Optional: true,
			Mix: map[string]int{history.Txn: 1}, New: newPredicate, Look: readRegister},
		{Name: "queue", About: "enqueue unique values, and dequeue them", Model: history.ModelQueue,
			Mix: map[string]int{history.Enqueue: 1, history.Dequeue: 1}, New: NewQueue, Look: takeOut, Drains: true},
		{Name: "register", About: "read, write and compare-and-set registers with unique values",
			Model: history.ModelCASRegister,
			Mix:   map[string]int{history.Read: 5, history.Write: 4, history.CAS: 1}, New: NewRegister, Look: readKey},
		{Name: "scan", About: "insert and delete the rows of tables, and scan ranges of them", Model: history.ModelScan,
			Mix: map[string]int{history.Scan: 4, history.Insert: 3, history.Delete: 2}, New: newScans, Look: wholeTable,
			Optional: true},
		{Name: "set", About: "add unique elements to sets, and read whole sets", Model: history.ModelSet,
			Mix: map[string]int{history.Read: 1, history.Append: 1}, New: NewAppend, Look: readKey, Twice: true},
		{Name: "single-appends", About: "transactions that append to one list, and others that read up to four lists",
			Model: history.ModelListAppend,
			Mix:   map[string]int{history.Txn: 1}, New: NewSingleAppends, Look: readRegister},
		{Name: "watch", About: "write and delete keys, and watch their changes from revisions", Model: history.ModelWatch,
			Mix: map[string]int{history.Write: 2, history.Delete: 1, history.Watch: 2}, New: newWatches, Look: wholeWatch,
			Drains: true, Optional: true},
	}
}

// Find is the workload of that name.
func Find(name string) (Kind, bool) {
	addedLock.Lock()
	defer addedLock.Unlock()
	if built == nil {
		built = table()
	}
	if i := slices.IndexFunc(built, func(k Kind) bool { return k.Name == name }); i >= 0 {
		k := built[i]
		k.Mix = maps.Clone(k.Mix)
		return k, true
	}
	k, ok := added[name]
	return k, ok
}

// Names are the names of all workloads.
func Names() []string {
	var names []string
	for _, k := range Kinds() {
		names = append(names, k.Name)
	}
	return names
}
