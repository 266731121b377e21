package checkertest

import (
	"slices"
	"strings"
	"sync"

	"schism/checker"
	"schism/history"
)

// The names of anomalies, for clause.names.
const (
	dirty     = checker.DirtyRead + " "
	stale     = checker.StaleRead + " "
	lost      = checker.LostWrite + " "
	twice     = checker.DuplicateApply + " "
	reordered = checker.Reordered + " "
	noOrder   = checker.NonLinearizable + " "
	twoHold   = checker.SplitBrain + " "
)

// messages are the clauses of all messages.
var messages = sync.OnceValue(func() []clause {
	return slices.Concat(ofAnyObject(), ofUnwrittenValues(), ofRegisters(), ofCollections(), ofCounters(), ofQueues(),
		ofLocks(), ofSessions())
})

func ofAnyObject() []clause {
	hasV := func(c claim) bool { return shows(c.f, c.v) }
	return []clause{
		{"<any f>", nil, ""},
		{"<acked a>", nil, ""},
		{", with <v> in it", hasV, ""},
		{", without <u>", func(c claim) bool {
			text := c.f.F == history.Get && strings.Contains(string(c.f.Output), strings.Trim(c.u, `"`))
			return !shows(c.f, c.u) && !text
		}, ""},
		{", although <ask a> had been acknowledged<by a> <gap a f> earlier", func(c claim) bool {
			return acked(c.a) && (c.u == "" || gives(c.a, c.u)) && !slices.ContainsFunc(given(c.a), func(v string) bool {
				return shows(c.f, v)
			})
		}, stale},
		{", but <gap a f> later <did f>", func(c claim) bool { return !shows(c.f, given(c.a)[0]) }, lost},
		{", no later read showed it", func(c claim) bool { return c.gone(given(c.a)[0]) }, ""},
		{", and no later read showed it", func(c claim) bool { return c.gone(given(c.a)[0]) }, ""},
		{", so it may be lost", nil, stale},
		{", although the nodes showed later writes", nil, lost},
		{", and no node held it at the end", func(c claim) bool { return c.heldByNone(given(c.a)[0]) }, ""},
		{", but at the end none of the <n> node<s> that answered held it", func(c claim) bool {
			return c.heldByNone(given(c.a)[0]) && number(c.n) == len(c.finals)
		}, lost},
		{", although <ask a> was one operation", func(c claim) bool {
			return creates(c.a, c.v) && c.count(func(o *op) bool { return creates(o, c.v) && c.byThen(o) }) <= 1
		}, ""},
		{", although <did a>", func(c claim) bool { return c.a != c.f && shows(c.a, c.v) }, checker.DuplicateID},
		{". The value is from <ask b><at b>, which was still open and may have taken effect twice", func(c claim) bool {
			return c.suspected(c.b) && slices.ContainsFunc(append(steps(*c.f), c.f), func(read *op) bool {
				return slices.ContainsFunc(shown(read), func(v string) bool { return creates(c.b, v) })
			})
		}, ""},

		// The test of the proof shows whether these are true.
		{", which fits no order", nil, noOrder},
		{", which fits no order at all", func(c claim) bool { return len(c.anomaly.Ops) == 1 }, noOrder},
		{", which fits no order with these: <any b>", nil, noOrder},
		{"; <any b>", nil, ""},
		{", which fits no order with <n> other operations, the last of them: <any b>", func(c claim) bool {
			return number(c.n) == len(c.anomaly.Ops)-1
		}, noOrder},
	}
}

func ofUnwrittenValues() []clause {
	neverAsked := func(c claim) bool { return shows(c.f, c.v) && c.none(func(o *op) bool { return gives(o, c.v) }) }
	// In a transaction, the operations may speak of any register that the focus read.
	unwritten := func(is func(write *op, v string) bool) func(claim) bool {
		return func(c claim) bool {
			return slices.ContainsFunc(append(steps(*c.f), c.f), func(read *op) bool {
				one := c
				one.f = read
				return slices.ContainsFunc(shown(read), func(v string) bool {
					return (c.v == "" || v == c.v) && one.unwritten(v) && slices.ContainsFunc(append(steps(*c.a), c.a),
						func(w *op) bool { return w.Key == read.Key && is(w, v) })
				})
			})
		}
	}
	refused := unwritten(func(w *op, v string) bool { return failed(w) && gives(w, v) })
	return []clause{
		{", although no client ever asked to write that value", neverAsked, dirty},
		{", although no client ever asked to add that", neverAsked, dirty},
		{", although no client ever asked to append that", neverAsked, dirty},
		{", although no client ever asked to enqueue that", neverAsked, dirty},
		{", although no client ever asked to write <m> = <u>", func(c claim) bool {
			saw := func(o *op) bool { return o.Call == c.f.Call && o.Key == c.m && shows(o, c.u) }
			return slices.ContainsFunc(c.proof, saw) &&
				!slices.ContainsFunc(c.all, func(o *op) bool { return o.Key == c.m && gives(o, c.u) })
		}, dirty},
		{", although no other operation ever asked to write that value", func(c claim) bool {
			return c.none(func(o *op) bool { return o.Call != c.f.Call && gives(o, c.v) })
		}, dirty},
		{", although no operation except a cas from the same value ever asked to write that value", func(c claim) bool {
			return c.none(func(o *op) bool {
				from, _ := pair(o)
				return gives(o, c.v) && from != c.v
			})
		}, dirty},
		{", although this operation itself asked to write that value, and failed", func(c claim) bool {
			return failed(c.f) && gives(c.f, c.v) && c.unwritten(c.v)
		}, dirty},
		{", although <ask a> had been refused<by a>", func(c claim) bool {
			return refused(c) && c.a.Return < c.f.Return
		}, dirty},
		{", although <ask a> was refused<by a> <lag f a> later", refused, dirty},
		{", although <ask a> began <gap f a> later and was refused<by a>", refused, dirty},
		{": a refused operation must have no effect", nil, ""},
		// Brokers have no order, so they call this a dirty read.
		{" and ended <gap f a> before <ask a> began", func(c claim) bool {
			return unwritten(creates)(c) && (c.anomaly.Name != checker.DirtyRead || c.f.F == history.Dequeue)
		}, noOrder + dirty},
		{", and ended <gap f a> before <ask a> began", unwritten(creates), noOrder},
		{"<client f> was shown <v> in <key><by f>", func(c claim) bool { return shows(c.f, c.v) }, ""},
	}
}

func ofRegisters() []clause {
	from := func(cas *op) string {
		v, _ := pair(cas)
		return v
	}
	once := func(c claim) bool { return c.count(func(o *op) bool { return creates(o, c.v) && c.byThen(o) }) == 1 }
	// The operation seen showed v, and replaced left another value while the write of v was open.
	cameBack := func(c claim, seen, replaced *op) bool {
		oneNode := seen.Node == c.f.Node && replaced.Node == c.f.Node && shown(replaced) != nil
		return once(c) && shows(seen, c.v) && c.leavesAnother(replaced) && before(replaced, c.f) &&
			!c.none(func(o *op) bool { return creates(o, c.v) && c.suspected(o) && !before(o, replaced) }) &&
			(oneNode || c.anomaly.Name != checker.DuplicateApply)
	}
	return []clause{
		{"<ask a><at a> took effect twice. On one node, ", func(c claim) bool { return creates(c.a, c.v) }, ""},
		{"<key> = <v> was read, replaced, and came back: <did b>, then <did c>, then <did f>", func(c claim) bool {
			return before(c.b, c.c) && cameBack(c, c.b, c.c)
		}, twice + noOrder},
		{"<key> = <v> was read, replaced, and came back: <did b>, then <did f>", func(c claim) bool {
			return cameBack(c, c.b, c.b)
		}, twice + noOrder},
		{", and the only write of <v> had taken effect before that one", once, ""},
		{", although <client a> had seen the newer <key> = <u><at a>, <gap a f> earlier", func(c claim) bool {
			return shows(c.a, c.u) && c.u != c.v
		}, reordered},
		{" and ended <gap f a> before <ask a> began, on which it depends", func(c claim) bool {
			return !failed(c.a) && c.leadsTo(given(c.a)[0], c.v)
		}, noOrder},
		{"<client f>'s cas of <key> failed because it was not <v>, and found <v>", func(c claim) bool {
			return failed(c.f) && from(c.f) == c.v
		}, noOrder},
		{"<ask a> and <ask f> both took effect, although <key> had been <u> only once by then", func(c claim) bool {
			end := slices.MaxFunc(c.proof, func(a, b *op) int { return int(a.Call - b.Call) }).Call
			times := c.count(func(o *op) bool { return creates(o, c.u) && o.Call <= end })
			if c.u == checker.ShowValue(c.h.Header.Initial.Of(c.f.Key)) {
				times++
			}
			return c.a != c.f && from(c.a) == c.u && from(c.f) == c.u && times == 1 && c.tookEffect(c.a) && c.tookEffect(c.f)
		}, noOrder},
		{"each of <n> <m> of <key> needed the value that another of them wrote, and none could be the first",
			func(c claim) bool {
				return number(c.n) == len(c.anomaly.Ops) && !slices.ContainsFunc(c.proof, func(o *op) bool {
					return o.F == history.CAS && o.Key == c.f.Key && !slices.ContainsFunc(c.proof, func(w *op) bool {
						return w.Call != o.Call && gives(w, from(o))
					})
				})
			}, noOrder},
		{", although no client had written <u> by then", func(c claim) bool {
			return shows(c.f, c.u) && c.unwritten(c.u)
		}, noOrder},
		{", which only <ask a> can have led to, although no client had written <u> by then", func(c claim) bool {
			return from(c.a) == c.u && c.unwritten(c.u) && c.leadsTo(given(c.a)[0], c.v) &&
				c.none(func(o *op) bool { return o != c.a && creates(o, given(c.a)[0]) && c.byThen(o) })
		}, noOrder},
		{"<ask f><at f> failed at <called f> because <key> was not <u>, although no order of the operations allows any " +
			"other value", func(c claim) bool { return c.f.Error == history.Mismatch && from(c.f) == c.u }, noOrder},
		{", although <did a>, and no write of <v> can have taken effect in between", func(c claim) bool {
			return before(c.a, c.f) && c.leavesAnother(c.a) &&
				c.none(func(o *op) bool { return creates(o, c.v) && c.byThen(o) && !before(o, c.a) })
		}, noOrder},
		{", so <key> had changed to <v> at least <n> times while no acknowledged write of it was open, although only <m> " +
			"write<s> of it without an answer had been called. One may have taken effect twice", func(c claim) bool {
			spare := c.count(func(o *op) bool { return creates(o, c.v) && unanswered(o) && c.byThen(o) })
			return c.returns() >= number(c.n) && spare == number(c.m) && spare < number(c.n)
		}, noOrder},

		// Max-registers
		{", although <did a>", func(c claim) bool { return before(c.a, c.f) && c.greater() }, stale + reordered},
		{", although <did a>, before <ask b> began", func(c claim) bool {
			return before(c.a, c.b) && c.greater() && c.none(func(o *op) bool { return creates(o, c.v) && o.Call < c.b.Call })
		}, stale + reordered},
	}
}

func ofCollections() []clause {
	lacksA := func(c claim) bool { return !shows(c.f, given(c.a)[0]) }
	overtaken := func(c claim) bool { return gives(c.c, c.v) && gives(c.a, c.u) && shows(c.f, c.v) }
	goneOn := func(c claim) bool {
		return lacksA(c) && shows(c.f, c.u) && slices.ContainsFunc(c.all, func(o *op) bool {
			return creates(o, c.u) && c.byThen(o) && !c.none(func(w *op) bool {
				return before(w, o) && (w == c.a || shows(w, given(c.a)[0]))
			})
		})
	}
	return []clause{
		{", with <v> in it more than once", func(c claim) bool {
			return place(c.f, c.v) != ever && slices.Contains(shown(c.f)[place(c.f, c.v)+1:], c.v)
		}, twice},
		{", with <v> at places <n> and <m>", func(c claim) bool {
			return c.n != c.m && shown(c.f)[number(c.n)-1] == c.v && shown(c.f)[number(c.m)-1] == c.v
		}, twice},
		{", acknowledged<by a> at <ended a>", func(c claim) bool { return acked(c.a) }, ""},
		{", called at <called a> and never answered", func(c claim) bool { return unanswered(c.a) }, ""},
		{", although <did a> and ended <gap a f> earlier", func(c claim) bool { return shows(c.a, c.u) }, reordered},
		{", with <v> but without <u>, although <was a b>, <gap b c> before <ask c> began", func(c claim) bool {
			return overtaken(c) && lacksA(c) && c.none(func(o *op) bool { return creates(o, c.v) && o.Call < c.c.Call })
		}, stale},
		{", with <v> before <u>, although <was a b>, <gap b c> before <ask c> began", func(c claim) bool {
			return overtaken(c) && place(c.f, c.v) < place(c.f, c.u) && !lacksA(c)
		}, reordered},
		{", with <v>, although <did a>, with <u>: each shows an element that the other misses", func(c claim) bool {
			return shows(c.f, c.v) && !shows(c.a, c.v) && shows(c.a, c.u) && !shows(c.f, c.u)
		}, reordered},
		{", although <did a>: neither is the beginning of the other", func(c claim) bool {
			n := min(len(shown(c.a)), len(shown(c.f)))
			return !slices.Equal(shown(c.a)[:n], shown(c.f)[:n])
		}, reordered},
		{", although <client a> had read <u> in it<at a> <gap a f> earlier", func(c claim) bool {
			return shows(c.a, c.u) && !shows(c.f, c.u)
		}, stale},
		{", although <was a b>, before <u> was asked to be appended", func(c claim) bool {
			return goneOn(c) && c.none(func(o *op) bool { return creates(o, c.u) && !before(c.b, o) })
		}, stale},
		{"<was a b>", nil, ""},
		{"<was a b>, but <gap b f> later <did f>", lacksA, lost},
		{", but <did f>", lacksA, ""},
		{", a list that had gone on to <u>", goneOn, lost},
		{", no later read showed <in a>", func(c claim) bool { return c.gone(given(c.a)[0]) }, ""},
		{", and no read that was called after that showed it", func(c claim) bool { return c.gone(given(c.a)[0]) }, ""},
	}
}

func ofCounters() []clause {
	sum := func(c claim) int { return number(string(c.f.Output)) }
	ackedBefore := func(c claim) func(*op) bool { return func(o *op) bool { return before(o, c.f) } }
	refused := func(c claim) int {
		return c.count(func(o *op) bool { return o.F == history.Add && failed(o) && c.byThen(o) })
	}
	// asked returns the clauses for a text about all adds, which must mention those that failed.
	asked := func(text string, holds func(claim) bool, names string) []clause {
		return []clause{{text, func(c claim) bool { return holds(c) && refused(c) == 0 }, names},
			{text + ", apart from <m> that failed", func(c claim) bool { return holds(c) && refused(c) == number(c.m) }, names}}
	}
	start := &op{Call: -1, Return: -1}
	below := func(c claim, base *op) bool { return c.limit(base, -1) == number(c.n) && sum(c) < number(c.n) }
	above := func(c claim, base *op) bool { return c.limit(base, 1) == number(c.n) && sum(c) > number(c.n) }
	return slices.Concat(
		asked(", although no add had been called by then", func(c claim) bool { return c.asked(history.Add) == 0 }, dirty),
		asked(", although no negative add had been called by then", func(c claim) bool {
			return c.grows() && sum(c) < 0
		}, dirty),
		asked(", although only <n> add<s> of 1 had been called by then", func(c claim) bool {
			return c.asked(history.Add) == number(c.n) && above(c, start)
		}, dirty+twice+noOrder),
		asked(", although all adds that had been called by then have a sum of <n>", func(c claim) bool {
			return c.grows() && above(c, start)
		}, dirty+twice+noOrder),
		[]clause{
			{", although at most <n> was ever added", func(c claim) bool { return above(c, start) }, dirty + twice + noOrder},
			{". Either a refused add counts, or another one took effect twice", func(c claim) bool {
				return refused(c) > 0 && c.asked(history.Add) > 0
			}, ""},
			{". An add may have taken effect twice", func(c claim) bool { return c.asked(history.Add) > 0 }, ""},
			{". The counter never made up for it: the last read was too low by <n> or more", func(c claim) bool {
				reads := slices.DeleteFunc(slices.Clone(c.all), func(o *op) bool { return o.F != history.Read || !acked(o) })
				c.f = reads[len(reads)-1]
				return number(c.n) > 0 && slices.ContainsFunc(append(reads, start), func(base *op) bool {
					return before(base, c.f) && c.limit(base, -1)-sum(c) >= number(c.n)
				})
			}, ""},
			{", although <n> add<s> had been acknowledged", func(c claim) bool {
				return c.sum(ackedBefore(c)) >= number(c.n) && sum(c) < number(c.n)
			}, stale + lost},
			{", although <n> add<s> had been acknowledged since <did b>", func(c claim) bool {
				least := number(string(c.b.Output)) + number(c.n)
				return sum(c) < least && least <= c.limit(c.b, -1)
			}, stale + lost},
			{": <ask a> had been acknowledged<by a> <gap a f> earlier", nil, ""},
			{", although adds with a sum of <n> had been acknowledged: the last was <ask a><at a>, <gap a f> earlier",
				func(c claim) bool {
					return below(c, start) &&
						c.none(func(o *op) bool { return o.F == history.Add && acked(o) && before(o, c.f) && o.Return > c.a.Return })
				}, stale + lost},
			{", although <did a>, <gap a f> earlier", func(c claim) bool { return c.greater() }, reordered + lost},
			{", although the adds up to then make it at least <n>", func(c claim) bool { return below(c, start) }, noOrder},
			{", although the adds up to then make it at most <n>", func(c claim) bool { return above(c, start) }, noOrder},
			{", although <did a>, and the adds since then make it at least <n>", func(c claim) bool {
				return before(c.a, c.f) && below(c, c.a)
			}, noOrder + stale + lost},
			{", although <did a>, and the adds since then make it at most <n>", func(c claim) bool {
				return before(c.a, c.f) && above(c, c.a)
			}, noOrder},
			{"at the end <key> was at most <u> on every node that answered, although <n> add<s> with a sum of <m> had been " +
				"acknowledged: the last was <ask a><at a>, at <ended a>", func(c claim) bool {
				isAdd := func(o *op) bool { return o.F == history.Add && acked(o) }
				return !slices.ContainsFunc(c.finals, func(o *op) bool { return number(string(o.Output)) > number(c.u) }) &&
					c.count(isAdd) == number(c.n) && c.sum(acked) == number(c.m) && number(c.u) < number(c.m) &&
					c.none(func(o *op) bool { return isAdd(o) && o.Return > c.a.Return })
			}, lost},
		})
}

func ofQueues() []clause {
	overtakes := func(c claim) bool { return gives(c.b, c.v) && gives(c.a, c.u) }
	missing := func(c claim) bool { return c.missing(given(c.a)[0]) > 0 }
	return []clause{
		{", although <did b>, and <ask a> was one operation", func(c claim) bool {
			return c.b != c.f && shows(c.b, c.v) && c.count(func(o *op) bool { return creates(o, c.v) }) == 1
		}, twice},
		{", so it came out <n> times, although only <m> enqueue<s> of it can have taken effect by then", func(c claim) bool {
			return c.count(func(o *op) bool { return shows(o, c.v) && o.Return <= c.f.Return }) == number(c.n) &&
				c.count(func(o *op) bool { return creates(o, c.v) && c.byThen(o) }) == number(c.m) && number(c.m) < number(c.n)
		}, twice},
		{", although <u> was in it", func(c claim) bool {
			return !c.none(func(o *op) bool { return creates(o, c.u) }) &&
				!c.none(func(o *op) bool { return shows(o, c.u) && before(o, c.f) })
		}, stale},
		{", before <u>, which no client ever dequeued, although <acked a>, <gap a b> before <ask b> began",
			func(c claim) bool { return overtakes(c) && c.none(func(o *op) bool { return shows(o, c.u) }) }, reordered},
		{", before <u>, which was dequeued by <client c> only <gap f c> later, although <acked a>, <gap a b> " +
			"before <ask b> began", func(c claim) bool {
			return overtakes(c) && shows(c.c, c.u) && c.none(func(o *op) bool { return shows(o, c.u) && o.Call < c.c.Call })
		}, reordered},
		{", although <acked a>", nil, ""},
		{", and so was one more", func(c claim) bool { return c.takers() == 1 }, ""},
		{", and so were <n> more", func(c claim) bool { return c.takers() == number(c.n) }, ""},
		{", before <ask b> began", func(c claim) bool { return before(c.a, c.b) && gives(c.b, c.v) }, reordered},
		{", and no client ever dequeued it", func(c claim) bool {
			return c.none(func(o *op) bool { return shows(o, given(c.a)[0]) })
		}, ""},
		{", and no answer shows any of these values", func(c claim) bool { return len(c.undelivered()) > c.takers() }, ""},
		{", and too few answers show this value", missing, ""},
		{", and too few answers show these values", missing, ""},
		{"; <n> acknowledged values are lost", func(c claim) bool {
			gone, counted := 0, make(map[string]bool)
			for _, o := range c.all {
				if o.F == history.Enqueue && !counted[given(o)[0]] {
					gone, counted[given(o)[0]] = gone+c.missing(given(o)[0]), true
				}
			}
			return gone-c.takers() >= number(c.n)
		}, ""},
	}
}

func ofLocks() []clause {
	once := func(c claim) bool { return c.count(func(o *op) bool { return creates(o, c.v) }) == 1 }
	released := func(o *op, c claim) bool { return slices.ContainsFunc(c.releases(o), acked) }
	return []clause{
		{", although <did a>", func(c claim) bool { return c.a.F == history.Acquire && c.a != c.f }, ""},
		{"<held f>", func(c claim) bool { return released(c.f, c) }, ""},
		{", although <held a>", func(c claim) bool { return released(c.a, c) }, ""},
		{" and never released it", func(c claim) bool { return len(c.releases(c.a)) == 0 }, twoHold},
		{" and asked to release it only at <called b>", func(c claim) bool { return c.releases(c.a)[0] == c.b }, twoHold},
		{" and released it only at <called b>", func(c claim) bool {
			return acked(c.b) && slices.Contains(c.releases(c.a), c.b)
		}, twoHold},
		{", and too few releases can have taken effect since then to leave one holder", func(c claim) bool {
			return c.holders(c.a) > 1
		}, twoHold},
		{", although <did a> and this owner acquired it only once", func(c claim) bool {
			return c.a != c.f && shows(c.a, c.v) && once(c)
		}, twice},
		{", although no client ever acquired it<owner f>", func(c claim) bool {
			return c.none(func(o *op) bool { return creates(o, c.v) || c.v == "nil" && o.F == history.Acquire && acked(o) })
		}, dirty},
	}
}

func ofSessions() []clause {
	own := func(c claim) bool { return c.a.Process == c.f.Process && c.a.Call < c.f.Call }
	lacks := func(c claim) bool { return !isList(c.f.Output) || !shows(c.f, c.u) }
	late := func(c claim) bool {
		return c.a.Process == c.b.Process && before(c.a, c.b) && gives(c.b, c.v) && place(c.f, c.u) >= place(c.f, c.v) &&
			shows(c.f, c.v)
	}
	return []clause{
		{", although no write that could explain this had begun by then", func(c claim) bool {
			return slices.ContainsFunc(shown(c.f), c.unwritten)
		}, dirty},
		{", although its own write of <u> had been acknowledged<by a> <gap a f> earlier", func(c claim) bool {
			return own(c) && acked(c.a) && gives(c.a, c.u) && lacks(c)
		}, checker.ReadYourWrites},
		{", although it had itself read <u><from a>, <gap a f> earlier", func(c claim) bool {
			return own(c) && shows(c.a, c.u) && c.u != c.v
		}, checker.MonotonicReads},
		{", although it had itself read <u> in it<from a>, <gap a f> earlier", func(c claim) bool {
			return own(c) && shows(c.a, c.u) && lacks(c)
		}, checker.MonotonicReads},
		{", although <client a> wrote <v> after <u>, and the list does not show <u> before <in b>", func(c claim) bool {
			return late(c) && acked(c.a) && gives(c.a, c.u)
		}, checker.MonotonicWrites},
		{", although <client a> wrote <v> after it had read <u>, and the list does not show <u> before <in b>",
			func(c claim) bool { return late(c) && shows(c.a, c.u) }, checker.WritesFollowReads},

		// Staleness. Its own tests compare the number of versions with a reference.
		{"<client f> read <key><from f> at <called f> and got a value that was <gap a f> and <n> version<s> old, although " +
			"the limit is 1 ms", func(c claim) bool {
			return c.count(func(o *op) bool { return acked(o) && given(o) != nil && before(o, c.f) }) >= number(c.n)
		}, stale},
	}
}
