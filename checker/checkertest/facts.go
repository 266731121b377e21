package checkertest

import (
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/history"
)

type op = history.Operation

// ever is an event after all others.
const ever = math.MaxInt64

// given returns the value that an operation asks to put into its object, if there is one.
func given(o *op) []string {
	switch o.F {
	case history.CAS:
		_, to := pair(o)
		return []string{to}
	case history.Write, history.Put, history.Append, history.Add, history.Enqueue, history.Acquire:
		return []string{checker.ShowValue(o.Input)}
	}
	return nil
}

// shown returns the value that an operation saw, or the elements of a list.
func shown(o *op) (values []string) {
	var elements []json.RawMessage
	switch {
	case o.Found() != nil:
		return []string{checker.ShowValue(o.Found())}
	case o.Outcome != history.OK, o.F == history.Txn:
	case o.F == history.CAS:
		from, _ := pair(o)
		return []string{from}
	case o.F == history.Release:
		return []string{checker.ShowValue(o.Input)}
	case given(o) != nil, history.IsNil(o.Output) && o.F == history.Dequeue:
	case json.Unmarshal(o.Output, &elements) != nil || !isList(o.Output):
		return []string{checker.ShowValue(o.Output)}
	}
	for _, e := range elements {
		values = append(values, checker.ShowValue(history.Value(e)))
	}
	return values
}

func pair(cas *op) (from, to string) {
	a, b, _ := history.SplitPair(cas.Input)
	return checker.ShowValue(a), checker.ShowValue(b)
}

func isList(v history.Value) bool { return len(v) > 0 && v[0] == '[' }

// number returns the number in a text, and 0 for nil.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func gives(o *op, v string) bool { return slices.Contains(given(o), v) }
func shows(o *op, v string) bool { return slices.Contains(shown(o), v) }
func acked(o *op) bool           { return o.Outcome == history.OK }
func failed(o *op) bool          { return o.Outcome == history.Fail }
func unanswered(o *op) bool      { return o.Outcome == history.Info }
func amount(add *op) int         { return number(string(add.Input)) }

// creates reports whether an operation may have put a value there that was not there before.
func creates(o *op, v string) bool {
	from, _ := pair(o)
	return gives(o, v) && !failed(o) && (o.F != history.CAS || from != v)
}

// before reports whether a had its answer before b was called.
func before(a, b *op) bool { return !unanswered(a) && a.Return < b.Call }

// place returns the index of an element in a list that was read, or ever.
func place(read *op, v string) int {
	if at := slices.Index(shown(read), v); at >= 0 {
		return at
	}
	return ever
}

// steps returns what a transaction did to each register: a read, a write, or a cas for both.
func steps(txn op) (all []*op) {
	if txn.F != history.Txn {
		return nil
	}
	accesses, _ := txn.Accesses()
	for _, a := range accesses {
		o := txn
		o.Key, o.F, o.Input, o.Output = a.Register, history.Read, nil, a.Value
		if a.Kind == history.Writes {
			o.F, o.Input = history.Write, a.Value
			at := slices.IndexFunc(all, func(r *op) bool { return r.Key == o.Key && r.F == history.Read })
			if at >= 0 && acked(&txn) {
				both := o
				both.F, both.Input = history.CAS, history.Pair(all[at].Output, a.Value)
				all = append(all, &both)
			}
		}
		all = append(all, &o)
	}
	return all
}

// finalValue returns a final read whose output is the value of one key.
func finalValue(o op, key string) op {
	var s history.FinalState
	if json.Unmarshal(o.Output, &s) != nil || s.State[key] == nil {
		s.State = map[string]history.Value{key: history.Nil}
	}
	o.Key, o.Output = key, s.State[key]
	return o
}

// count returns how many operations on the key of the focus have a property.
func (c claim) count(is func(*op) bool) (n int) {
	for _, o := range c.all {
		if o.Key == c.f.Key && is(o) {
			n++
		}
	}
	return n
}

func (c claim) none(is func(*op) bool) bool { return c.count(is) == 0 }

// sum returns the sum of the adds with a property that did not fail.
func (c claim) sum(is func(*op) bool) (sum int) {
	for _, o := range c.all {
		if o.F == history.Add && !failed(o) && is(o) {
			sum += amount(o)
		}
	}
	return sum
}

// byThen reports whether an operation was called before the focus returned.
func (c claim) byThen(o *op) bool { return o.Call < c.f.Return }

// asked returns how many operations of a kind were called by then and did not fail.
func (c claim) asked(f string) int {
	return c.count(func(o *op) bool { return o.F == f && !failed(o) && c.byThen(o) })
}

// unwritten reports whether no operation can have created a value by then.
func (c claim) unwritten(v string) bool {
	return c.none(func(o *op) bool { return creates(o, v) && c.byThen(o) })
}

// grows reports whether no negative add can have taken effect by then.
func (c claim) grows() bool {
	return c.sum(func(o *op) bool { return amount(o) < 0 && c.byThen(o) }) == 0
}

// limit returns the least sum (sign -1) or the greatest (sign 1) that the focus can show, by the
// adds since an earlier read.
func (c claim) limit(base *op, sign int) int {
	return number(string(base.Output)) + c.sum(func(o *op) bool {
		if amount(o)*sign > 0 {
			return c.byThen(o) && !before(o, base)
		}
		return before(base, o) && before(o, c.f)
	})
}

// gone reports whether no read shows a value that was called after the focus.
func (c claim) gone(v string) bool {
	return c.none(func(o *op) bool { return o.Call >= c.f.Call && shows(o, v) })
}

// heldByNone reports whether there are final states, and none has a value.
func (c claim) heldByNone(v string) bool {
	return len(c.finals) > 0 && !slices.ContainsFunc(c.finals, func(o *op) bool { return shows(o, v) })
}

// returns says how often v came back while no acknowledged write of it was open, by the operations
// of the proof.
func (c claim) returns() (times int) {
	byReturn := slices.SortedFunc(slices.Values(c.proof), func(a, b *op) int { return int(a.Return - b.Return) })
	end := int64(-1)
	for _, r := range byReturn {
		if r.Key == c.f.Key && shows(r, c.v) && slices.ContainsFunc(c.proof, func(w *op) bool {
			return w.Key == r.Key && w.Call > end && before(w, r) && c.leavesAnother(w) &&
				c.none(func(o *op) bool { return creates(o, c.v) && acked(o) && !before(o, w) && !before(r, o) })
		}) {
			times, end = times+1, r.Return
		}
	}
	return times
}

// leavesAnother reports whether a register does not hold v after an operation.
func (c claim) leavesAnother(o *op) bool {
	if acked(o) && given(o) != nil {
		return !gives(o, c.v)
	}
	return shown(o) != nil && !shows(o, c.v)
}

// holders returns how many clients hold a lock at least when the focus returns, by the operations
// from the call of the focus or of another acquire on.
func (c claim) holders(first *op) (n int) {
	since, holds := min(first.Call, c.f.Call), make(map[string]int)
	for _, o := range c.all {
		switch {
		case o.F == history.Acquire && acked(o) && o.Call >= since && o.Return <= c.f.Return:
			holds[string(o.Input)]++
		case o.F == history.Release && !failed(o) && c.byThen(o) && (unanswered(o) || o.Return > since):
			holds[string(o.Input)]--
		}
	}
	for _, held := range holds {
		n += max(held, 0)
	}
	return n
}

// releases returns the releases of the owner of an acquire that did not fail.
func (c claim) releases(acquire *op) []*op {
	return slices.DeleteFunc(slices.Clone(c.all), func(o *op) bool {
		return o.F != history.Release || failed(o) || string(o.Input) != string(acquire.Input)
	})
}

// undelivered returns the acknowledged enqueues of the proof that no dequeue can have answered.
func (c claim) undelivered() []*op {
	return slices.DeleteFunc(slices.Clone(c.proof), func(e *op) bool {
		return e.F != history.Enqueue || !acked(e) ||
			!c.none(func(o *op) bool { return shows(o, given(e)[0]) })
	})
}

// takers returns how many dequeues without an answer were called by then.
func (c claim) takers() int {
	return c.count(func(o *op) bool { return o.F == history.Dequeue && unanswered(o) && c.byThen(o) })
}

// missing returns how many acknowledged enqueues of a value have no dequeue of their own, at least.
func (c claim) missing(v string) (most int) {
	for _, first := range c.all {
		if gives(first, v) && acked(first) {
			most = max(most, c.count(func(o *op) bool { return gives(o, v) && acked(o) && o.Call >= first.Call })-
				c.count(func(o *op) bool { return shows(o, v) && o.Return > first.Call }))
		}
	}
	return most
}

// greater reports whether a wrote or showed a greater number than the focus showed.
func (c claim) greater() bool {
	values := append(given(c.a), shown(c.a)...)
	return len(values) == 1 && values[0] != "nil" && (c.v == "nil" || number(values[0]) > number(c.v))
}

// leadsTo reports whether some cas of the proof turn one value into another, or none is needed.
func (c claim) leadsTo(from, to string) bool {
	reached := []string{from}
	for i := 0; i < len(reached); i++ {
		for _, o := range c.proof {
			if old, next := pair(o); o.F == history.CAS && old == reached[i] && !slices.Contains(reached, next) {
				reached = append(reached, next)
			}
		}
	}
	return slices.Contains(reached, to)
}

// tookEffect reports whether a cas was acknowledged, or an operation of the proof saw its effect.
func (c claim) tookEffect(cas *op) bool {
	return acked(cas) || slices.ContainsFunc(c.proof, func(o *op) bool {
		return shown(o) != nil && c.leadsTo(given(cas)[0], shown(o)[0])
	})
}

// noPutBetween reports whether no put that begins the text of the focus can have followed a.
func (c claim) noPutBetween() bool {
	return c.none(func(o *op) bool {
		return o.F == history.Put && !failed(o) && c.byThen(o) && !before(o, c.a) &&
			strings.HasPrefix(string(c.f.Output), strings.TrimSuffix(string(o.Input), `"`))
	})
}

// suspected reports whether the anomaly says that an operation may have taken effect twice.
func (c claim) suspected(o *op) bool { return slices.Contains(c.anomaly.Suspects, o.Call) }
