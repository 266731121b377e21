package importers

import (
	"slices"
	"strings"

	"schism/history"
	"schism/internal/usermodels"
)

// Models returns all models for which histories can be read, under the names of `schism check
// --model`. judge.Models has the checker of each.
func Models() []Model {
	op := func(f string, value Shape) Op { return Op{F: f, Value: value} }
	read, write, remove := op(history.Read, Returns), op(history.Write, Takes), op(history.Delete, Bare)
	add := op(history.Append, Takes)
	queue := func() []Op { return []Op{op(history.Enqueue, Takes), op(history.Dequeue, Returns)} }
	elements := func() []Op { // Maelstrom broadcasts the elements of a set
		return []Op{op(history.Read, Lists), {F: history.Add, Value: Takes, Also: []string{"broadcast"}}, add}
	}
	all := []Model{
		{history.ModelAppend, "list", []Op{read, add}},
		{history.ModelBank, "accounts", []Op{op(history.Read, Shows), op(history.Transfer, Moves)}},
		{history.ModelBroker, "queue", queue()},
		{history.ModelCASRegister, "register", []Op{read, write, op(history.CAS, Changes), remove}},
		{history.ModelCounter, "counter", []Op{read, op(history.Add, Takes)}},
		{history.ModelDeleteRegister, "register", []Op{read, write, remove}},
		{history.ModelKV, "store", []Op{op(history.Get, Returns), op(history.Put, Takes), add, remove}},
		{history.ModelListAppend, "lists", transactions(history.Appends)},
		{history.ModelLog, "log", asking(history.Send, history.Poll)},
		{history.ModelLongFork, "registers", transactions(history.Writes)},
		{history.ModelMaxRegister, "register", []Op{read, write}},
		{history.ModelMultiRegister, "registers", transactions(history.Writes)},
		{history.ModelMutex, "lock", []Op{op(history.Acquire, Names), op(history.Release, Names)}},
		{history.ModelPredicate, "rows", transactions(history.Appends)},
		{history.ModelQueue, "queue", queue()},
		{history.ModelRegister, "register", []Op{read, write, remove}},
		{history.ModelRWRegister, "registers", transactions(history.Writes)},
		{history.ModelScan, "table", []Op{op(history.Insert, Takes), op(history.Delete, Takes), op(history.Scan, Asks)}},
		{history.ModelSet, "set", elements()},
		{history.ModelSetFull, "set", elements()},
		{history.ModelUniqueIDs, "ids", []Op{op(history.Generate, Returns)}},
		{history.ModelUnorderedQueue, "queue", queue()},
		{history.ModelWatch, "key", asking(history.Write, history.Delete, history.Watch)},
	}
	for _, m := range usermodels.All() {
		all = append(all, Model{m.Name, m.Name, asking(m.Operations...)})
	}
	slices.SortFunc(all, func(a, b Model) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// asking returns operations that have an argument and a result.
func asking(names ...string) (all []Op) {
	for _, f := range names {
		all = append(all, Op{F: f, Value: Asks})
	}
	return all
}

// transactions returns the only operation of a model whose transactions read and make these
// changes. Some tests name a transaction after what it does.
func transactions(change history.AccessKind) []Op {
	return []Op{{F: history.Txn, Value: Transacts, Parts: []history.AccessKind{history.Reads, change},
		Also: []string{history.Read, history.Write}}}
}
