package workload

import (
	"math/rand/v2"
	"slices"

	"schism/history"
)

// groupSize is the size of a group of registers. It is small enough for readable proofs, and for
// Porcupine to check the history.
const groupSize = 3

// MultiRegister generates transactions that read and write several registers. Three neighbouring
// registers are a group, and a transaction stays within one group. All written values are unique in
// a run, even those of failed writes.
type MultiRegister struct {
	keyed
	ignoresAnswers
	transactions
	values uniqueValues
}

// NewMultiRegister returns the generator. Values start at 1.
func NewMultiRegister(o Options) Generator {
	return &MultiRegister{keyed: newKeyed(o, history.Txn), transactions: transactions{o.Aborts}}
}

// Next picks one to three registers of a group, and reads or writes each.
func (g *MultiRegister) Next(r *rand.Rand) Op {
	key, _ := g.draw(r)
	from := slices.Index(g.keys, key) / groupSize * groupSize
	group := g.keys[from:min(from+groupSize, len(g.keys))]
	order := r.Perm(len(group))
	all := make([]history.Access, 1+r.IntN(len(group)))
	for i := range all {
		all[i] = history.Access{Register: group[order[i]]}
		if r.IntN(2) == 0 {
			all[i].Kind, all[i].Value = history.Writes, g.values.value()
		}
	}
	return g.op(r, all)
}

// readRegister returns a transaction that reads one register.
func readRegister(key string) Op { return readRegisters([]string{key}) }

func readRegisters(keys []string) Op {
	all := make([]history.Access, len(keys))
	for i, key := range keys {
		all[i].Register = key
	}
	return Op{F: history.Txn, Value: history.JoinTxn(all)}
}
