package txn

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"

	"schism/history"
)

var numbers = regexp.MustCompile(`,[0-9]+\]`)

// recur changes the values of registers so that only a few different ones are left.
func recur(r *rand.Rand, ops []history.Operation) {
	most := 2 + r.IntN(4)
	for i := range ops {
		for _, text := range []*history.Value{&ops[i].Input, &ops[i].Output} {
			*text = numbers.ReplaceAllFunc(*text, func(v []byte) []byte {
				n, _ := strconv.Atoi(string(v[1 : len(v)-1]))
				return []byte("," + strconv.Itoa(1+n%most) + "]")
			})
		}
	}
}

// recurringHolds is the reference checker for recurring values. Repeatable reads are serializable,
// because there are no predicates.
func recurringHolds(ops []history.Operation, i Isolation) bool {
	switch i {
	case ReadUncommitted, ReadCommitted:
		all, asked := refTxns(ops)
		return readCommittedHolds(all, asked, i)
	case RepeatableRead:
		i = Serializable
	}
	return ofRegisters.holds(ops, i)
}

// readCommittedHolds tries all orders of the transactions. Each transaction must read values that
// were committed before it. At read-uncommitted, it may read any value that another transaction
// wrote.
func readCommittedHolds(all, asked []refTxn, i Isolation) bool {
	var place func(done []bool, there map[string]int) bool
	place = func(done []bool, there map[string]int) bool {
		left := false
		for at, d := range all {
			if done[at] {
				continue
			}
			left = left || d.ok()
			if !d.reads(there, asked, i) {
				continue
			}
			done[at] = true
			for _, v := range d.last() {
				there[v]++
			}
			if place(done, there) {
				return true
			}
			done[at] = false
			for _, v := range d.last() {
				there[v]--
			}
		}
		return !left
	}
	return place(make([]bool, len(all)), map[string]int{})
}

// last returns the values that the transaction leaves behind.
func (d refTxn) last() (all []string) {
	for i, m := range d.steps {
		if m.writes && !slices.ContainsFunc(d.steps[i+1:], func(n refStep) bool { return n.writes && n.key == m.key }) {
			all = append(all, m.key+m.value+",")
		}
	}
	return all
}

func (d refTxn) reads(there map[string]int, asked []refTxn, i Isolation) bool {
	own := map[string]string{}
	for _, m := range d.steps {
		switch {
		case m.writes:
			own[m.key] = m.value + ","
		case !d.ok():
		case own[m.key] != "":
			if own[m.key] != m.saw {
				return false
			}
		case m.saw == "" || there[m.key+m.saw] > 0:
		case i != ReadUncommitted || !slices.ContainsFunc(asked, func(o refTxn) bool {
			return o.Call != d.Call && slices.ContainsFunc(o.steps, func(n refStep) bool {
				return n.writes && n.key == m.key && n.value+"," == m.saw
			})
		}):
			return false
		}
	}
	return true
}
