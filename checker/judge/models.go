package judge

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/offsets"
	"schism/checker/internal/predicate"
	"schism/checker/list"
	"schism/checker/objects"
	"schism/checker/register"
	"schism/checker/txn"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/usermodels"
)

// Model says what the keys of a history are, and which checker judges them.
type Model struct {
	Name  string
	About string // one line for people
	New   func(checker.Limits) checker.Checker
	// Check is the default check for its histories: Linearizable, Isolation for transactions,
	// Delivery for brokers, or Offsets for logs and watches.
	Check string
	// At returns the checker for an isolation level. New returns the one for the strictest level. nil
	// means that the model has no levels.
	At func(checker.Limits, txn.Isolation) checker.Checker
}

// Models lists every model that a history can be judged by, sorted by name. importers.Models has
// the operations of each.
func Models() []Model {
	always := func(c checker.Checker) func(checker.Limits) checker.Checker {
		return func(checker.Limits) checker.Checker { return c }
	}
	registers := func(l checker.Limits) checker.Checker { return register.Checker{Limits: l} }
	lists := func(l checker.Limits) checker.Checker { return list.Checker{Limits: l} }
	readWrite := func(l checker.Limits, i txn.Isolation) checker.Checker {
		return txn.RWRegister{Limits: l, Isolation: i}
	}
	listAppend := func(l checker.Limits, i txn.Isolation) checker.Checker {
		return txn.ListAppend{Limits: l, Isolation: i}
	}
	longFork := func(l checker.Limits) checker.Checker { return readWrite(l, txn.SnapshotIsolation) }
	all := []Model{
		{history.ModelAppend, "a list per key: append unique values, read", lists, Linearizable, nil},
		{history.ModelBank, "accounts with a constant total: transfer, read all", always(txn.Bank{}), Isolation, nil},
		{history.ModelBroker,
			"a queue per key that may deliver twice and out of order, as in RabbitMQ, Kafka and NATS: enqueue, dequeue",
			always(objects.Broker{}), Delivery, nil},
		{history.ModelCASRegister, "a value per key: read, write, cas", registers, Linearizable, nil},
		{history.ModelCounter, "a whole number per key: add, read", objects.Counter, Linearizable, nil},
		{history.ModelDeleteRegister, "a value per key: read, write, delete", registers, Linearizable, nil},
		{history.ModelKV, "a string per key, empty at first: get, put, append", objects.KV, Linearizable, nil},
		{history.ModelListAppend, "transactions (txn) that read and append to several lists", nil, Isolation, listAppend},
		{history.ModelLog, "a log per key in which each record has an offset, as in Kafka and JetStream: send, poll",
			offsets.Log, Offsets, nil},
		{history.ModelLongFork, "transactions (txn) with one write or several reads, checked for snapshot isolation",
			longFork, Isolation, nil},
		{history.ModelMaxRegister, "a whole number per key that only grows: write, read",
			objects.MaxRegister, Linearizable, nil},
		{history.ModelMultiRegister, "transactions (txn) that read and write several registers, checked for linearizability",
			objects.MultiRegister, Linearizable, nil},
		{history.ModelMutex, "a lock per key: acquire, release; the value is the owner", objects.Mutex, Linearizable, nil},
		{history.ModelPredicate, "transactions (txn) that insert rows, and read all rows that meet a condition",
			nil, Isolation, predicate.At},
		{history.ModelQueue, "a first-in, first-out queue per key: enqueue, dequeue", objects.Queue, Linearizable, nil},
		{history.ModelRegister, "a value per key: read, write", registers, Linearizable, nil},
		{history.ModelRWRegister, "transactions (txn) that read and write several registers, checked for an isolation level",
			nil, Isolation, readWrite},
		{history.ModelScan, "a table of numbered rows per key: insert, delete, scan a range",
			objects.Table, Linearizable, nil},
		{history.ModelSet, "a set per key that only grows: add, read all elements", objects.Set, Linearizable, nil},
		{history.ModelSetFull, "like set, but reads may be stale: only lost elements count, as in Jepsen's set-full",
			always(objects.SetFull{}), Linearizable, nil},
		{history.ModelUniqueIDs, "a generator per key that returns each id only once: generate",
			objects.UniqueIDs, Linearizable, nil},
		{history.ModelUnorderedQueue, "a queue per key that returns its values in any order: enqueue, dequeue",
			objects.UnorderedQueue, Linearizable, nil},
		{history.ModelWatch, "a value per key whose changes have revisions, as in etcd: write, delete, watch",
			offsets.Watch, Offsets, nil},
	}
	for i, m := range all {
		if m.At != nil {
			all[i].New = func(l checker.Limits) checker.Checker { return m.At(l, "") }
		}
	}
	for _, m := range usermodels.All() {
		own := func(l checker.Limits) checker.Checker { return objects.Own(m.Name, m.Porcupine, l) }
		all = append(all, Model{m.Name, m.About, own, Linearizable, nil})
	}
	slices.SortFunc(all, func(a, b Model) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// The main checks of the models. See Model.Check.
const (
	Linearizable = "linearizable"
	Isolation    = "isolation"
	Delivery     = "delivery"
	Offsets      = "offsets"
)

// ModelNames lists the names of all models for messages.
func ModelNames() string { return strings.Join(modelNames(), ", ") }

func modelNames() (names []string) {
	for _, m := range Models() {
		names = append(names, m.Name)
	}
	return names
}

func FindModel(name string) (Model, error) {
	all := Models()
	at := slices.IndexFunc(all, func(m Model) bool { return m.Name == name })
	if at >= 0 {
		return all[at], nil
	}
	hint := strictyaml.DidYouMean(name, modelNames())
	if !strings.HasPrefix(hint, "did you mean") {
		hint = "want " + ModelNames()
	}
	return Model{}, fmt.Errorf("unknown model %q: %s", name, hint)
}
