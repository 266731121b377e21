package checkertest

import (
	"slices"
	"sync"

	"schism/checker"
	"schism/history"
)

// proofs are the clauses of all texts that say why no order explains an anomaly. The test of the
// proof shows whether there is none.
var proofs = sync.OnceValue(func() []clause {
	one := func(c claim) bool { return len(c.anomaly.Ops) == 1 }
	neverWritten := func(c claim) bool {
		return slices.ContainsFunc(append(steps(*c.f), c.f), func(read *op) bool {
			c.f = read
			return slices.ContainsFunc(shown(read), func(v string) bool {
				return c.none(func(o *op) bool { return creates(o, v) })
			})
		})
	}
	all := []clause{
		{"<proof> cannot be put in any order that a single <n> allows", nil, ""},
		{"<proof> cannot be put in any order that a single group of registers allows", nil, ""},
		{"<proof> cannot be put in any order that a single unordered queue allows", nil, ""},
		{"no order that a single lock allows has these operations", nil, ""},
		{"no order that a single lock allows has this operation", one, ""},
		{"register <key> alone, without the others, allows no order of these operations", nil, ""},
		{"no order of the operations can explain this result, whatever the others did", one, ""},
		{"no order of the operations can explain this result, which contradicts itself", func(c claim) bool {
			from, _ := pair(c.f)
			return failed(c.f) && from == c.v
		}, ""},
		{"no order of the operations can explain this result: no operation that may have taken effect by then wrote " +
			"what it saw", func(c claim) bool { return c.unwritten(c.v) }, ""},
		{"no operation that may have taken effect wrote this value", neverWritten, ""},
		{"no operation that may have taken effect added this element", neverWritten, ""},
		{"no operation that may have taken effect appended this token", neverWritten, ""},
		{"no operation that may have taken effect enqueued this value", neverWritten, ""},
		{"a counter that only grows shows every add that was acknowledged before the read began", claim.grows, ""},
		{"a counter that only grows never shows less than before", claim.grows, ""},
		{"a counter without negative adds is never below 0", claim.grows, ""},
		{"a counter never shows more than the sum of its adds, in any order of the operations", claim.grows, ""},
		{"a counter never holds more than the sum of its adds", claim.grows, ""},
		{"adds never disappear from a counter, and every node had caught up with the cluster", claim.grows, ""},
		{"a list that shows <u> must show every token that was there before the append of <u> began", nil, ""},
		{"only <n> dequeue<s> without an answer can have taken a value by then, one value each, and these are <m> values",
			func(c claim) bool { return c.takers() == number(c.n) && number(c.m) == c.takers()+1 }, ""},
		{"no put that this text begins with can have taken effect between that write and the read, and appends remove " +
			"nothing", claim.noPutBetween, ""},

		{"<key> only grows: each read shows all values that its session had read or appended before", nil, ""},
		{"<key> holds <v> only before its first write: a session that has seen <u> never sees <v> again",
			func(c claim) bool { return c.none(func(o *op) bool { return creates(o, c.v) }) }, ""},
		{"<v> is older than <u>: <steps>", nil, ""},
		{"<ask a> is newer than the value that was read, and had been acknowledged<by a> <gap a f> before the read began",
			func(c claim) bool {
				return acked(c.a) && !shows(c.f, given(c.a)[0]) && (c.a.F == history.Append ||
					c.v == checker.ShowValue(c.h.Header.Initial.Of(c.f.Key)) ||
					slices.ContainsFunc(c.proof, func(o *op) bool { return before(o, c.a) && (gives(o, c.v) || shows(o, c.v)) }))
			}, ""},
	}
	for _, rule := range rules() {
		all = append(all, clause{text: rule})
	}
	return all
})

// rules state what an object promises. They say nothing about a history.
func rules() []string {
	return []string{
		", whatever the other operations did",
		", whichever other writes took effect between their call and their answer",
		", whichever other operations took effect between their call and their answer",
		"a counter changes only by its adds, and each takes effect between its call and its answer",
		"a max-register never shows less than an earlier write or read",
		"each id is returned once",
		"a value cannot be read before an operation writes it",

		"nothing takes an element out of a set that only grows",
		"a read must show every element that was acknowledged before it began",
		"a set that only grows never shows less than before",
		"an element cannot be read before an operation adds it",
		"a set that shows an element also shows every element that was there before its add began",
		"a set only grows, so of two reads one shows all elements of the other",
		"an element is in a set at most once",
		"elements never disappear from a set that only grows, and every node had caught up with the cluster",
		"from some time on, every read must show an element that was acknowledged or seen",

		"an operation takes effect once at most",
		"an operation takes effect once at most, however often its client sends it",
		"nothing takes a token out of a list, and every node had caught up with the cluster",
		"a token comes after every token that was in the list before its append began",
		"a list only grows at its end, so that of two reads the shorter one shows the beginning of the longer one",
		"a read must show every token that was in the list before it began",

		"a queue is not empty between the return of an enqueue and the call of the dequeue that took the value out",
		"the value that is enqueued first is dequeued first",
		"a value cannot be dequeued before an operation enqueues it",
		"a value that was enqueued once is dequeued at most once",
		"each enqueue is dequeued at most once",

		"a lock has one holder at a time, and neither of these two holds can come before the other",
		"a lock that was acquired once is released at most once",
		"only its holder can release a lock",

		"A read can return a value only after a write of it has begun",
		"Every replica applies the writes of a session in their order, and none without the earlier ones",
		"A replica applies a write only after everything that its session had read before",
	}
}
