package objects

import (
	"cmp"
	"container/heap"
	"fmt"
	"math/bits"
	"slices"
	"sort"
	"time"

	"schism/checker"
	"schism/checker/search"
)

// orderSearch looks for an order of the operations on any object, and is made for many time-outs.
// Porcupine tries each unanswered operation first and alone, so n of them cost it 2ⁿ steps. This
// search differs in three ways:
//
//   - An operation takes effect as late as possible: when it returns, or before one that returns
//     (Lowe, Testing for linearizability, 2017). Reads take effect as soon as they fit.
//   - Equal changes without an answer are interchangeable once they were called, so it counts them.
//   - It uses them last. The next attempt is the one that came furthest, minus a price for each.
//
// Attempts that differ only in the unanswered changes that they used meet at one place, and only a
// few of them go on. If it dropped one, the lack of an order proves nothing, and it begins again
// with more.
type orderSearch struct {
	key     *key
	ops     []op
	returns [][]openOp // for each return the open operations, in the order of their returns
	kinds   [][]*op    // equal changes without an answer, in the order of their calls
	price   int
	memory  int // bytes that one pass may use
	width   int // attempts that go on from one place; 0: the search has given up
}

// openOp is an operation with an answer, between its call and its return.
type openOp struct {
	*op
	bit  uint64 // its bit in place.done
	kind int    // the same for equal changes
}

// place is a moment just before a return, and the state of the object then.
type place struct {
	next  int    // index in returns
	done  uint64 // open operations that took effect
	state any
}

// attempt is one way to a place.
type attempt struct {
	place
	used   []int32 // by kind: unanswered changes that took effect
	cost   int     // their price
	spends bool    // its next step is an unanswered change
	serial int
}

const (
	// A price is the number of returns that the search goes back before it uses an unanswered change.
	// It is lower if the object says which changes help, because fewer are then used in vain.
	// There is none if it also says which do harm.
	highPrice, lowPrice = 12, 4
	// widest limits the attempts that go on from one place.
	widest = 4096
	// attemptSize is the memory of an attempt in bytes, without its state and its counts.
	attemptSize = 250
)

// newOrderSearch returns a search that gives up at once if more than 64 operations are open.
func newOrderSearch(k *key, ops []op, memory int) *orderSearch {
	s := &orderSearch{key: k, ops: ops, memory: memory, width: 1, price: highPrice}
	if k.object.spoils != nil {
		s.price = 0
	} else if k.object.helps != nil {
		s.price = lowPrice
	}
	var open []openOp
	var taken uint64
	returnBy := func(event int64) {
		for len(open) > 0 && open[0].ret < event {
			s.returns = append(s.returns, open)
			open, taken = open[1:], taken&^open[0].bit
		}
	}
	answered, unanswered := make(map[string]int), make(map[string]int)
	for i := range ops {
		o := &ops[i]
		returnBy(o.call)
		switch {
		case o.unknown():
			kind := o.kindIn(unanswered)
			if kind == len(s.kinds) {
				s.kinds = append(s.kinds, nil)
			}
			s.kinds[kind] = append(s.kinds[kind], o)
		case ^taken == 0:
			s.width = 0
			return s
		default:
			one := openOp{o, 1 << bits.TrailingZeros64(^taken), o.kindIn(answered)}
			at, _ := slices.BinarySearchFunc(open, o.ret, func(o openOp, ret int64) int { return cmp.Compare(o.ret, ret) })
			open, taken = slices.Concat(open[:at], []openOp{one}, open[at:]), taken|one.bit
		}
	}
	returnBy(never)
	return s
}

// kindIn returns a number that equal operations share.
func (o *op) kindIn(kinds map[string]int) int {
	text := fmt.Sprint(o.kind, o.value, o.n, o.list, o.txn)
	if _, known := kinds[text]; !known {
		kinds[text] = len(kinds)
	}
	return kinds[text]
}

// Continue implements search.Search. Each call begins again, so a key that waits needs no memory.
func (s *orderSearch) Continue(one *search.Problem, until time.Time) (hopeful bool) {
	for ; s.width > 0 && s.width <= widest; s.width *= 4 {
		p := &pass{orderSearch: s, seen: make(map[place][][]int32), complete: true}
		ended := p.run(until)
		if p.farthest == len(s.returns) {
			one.Verdict, one.Good = checker.Valid, one.Size
			return true
		}
		open := s.returns[p.farthest]
		one.Good = max(one.Good, s.calledBy(open[0].ret)-1)
		switch {
		case p.size > s.memory:
			s.width = 0
		case !ended:
			return true
		case p.complete: // the answers of the other open operations were used too
			one.Verdict, one.Bad = checker.Invalid, s.calledBy(max(open[len(open)-1].ret, p.foreseen))
			return true
		}
	}
	return false
}

// calledBy returns how many operations were called before an event.
func (s *orderSearch) calledBy(event int64) int {
	return sort.Search(len(s.ops), func(i int) bool { return s.ops[i].call > event })
}

// Longest implements search.Search. It is only offered for registers and texts.
func (*orderSearch) Longest(time.Time) *checker.Beginning { return nil }

// pass is one search with one width.
type pass struct {
	*orderSearch
	waiting  attempts
	seen     map[place][][]int32 // what the attempts at a place have used
	complete bool                // no attempt was dropped
	farthest int                 // number of returns that an attempt has passed
	foreseen int64               // the latest return of a read that has ruled out a change
	size     int                 // bytes
}

// run reports whether it came to an end within its time and its memory.
func (p *pass) run(until time.Time) (ended bool) {
	p.reach(attempt{place: place{state: p.key.object.start(p.key)}, used: make([]int32, len(p.kinds))})
	for n := 0; len(p.waiting) > 0 && p.farthest < len(p.returns); n++ {
		if p.size > p.memory || n%64 == 0 && time.Now().After(until) {
			return false
		}
		if a := heap.Pop(&p.waiting).(attempt); a.spends {
			p.spend(a)
		} else {
			p.follow(a)
		}
	}
	return true
}

// reach lets the reads take effect that fit, passes the returns of operations that are done, and
// keeps the attempt unless another one at its place is as good.
func (p *pass) reach(a attempt) {
	object := p.key.object
	for ; a.next < len(p.returns); a.next++ {
		p.farthest = max(p.farthest, a.next)
		open := p.returns[a.next]
		for _, o := range open {
			if o.changes || a.done&o.bit != 0 {
				continue
			}
			if next, ok := object.step(p.key, a.state, o.op); ok && next == a.state {
				a.done |= o.bit
			} else if object.passed != nil && object.passed(p.key, a.state, o.op) {
				return
			}
		}
		if a.done&open[0].bit == 0 {
			break
		}
		a.done &^= open[0].bit
	}
	p.farthest = max(p.farthest, a.next)
	others := p.seen[a.place]
	if slices.ContainsFunc(others, func(used []int32) bool { return atMost(used, a.used) }) {
		return
	}
	if len(others) == p.width {
		p.complete = false
		return
	}
	p.seen[a.place] = append(others, a.used)
	p.wait(a)
}

func (p *pass) wait(a attempt) {
	text, _ := a.state.(string)
	p.size += attemptSize + len(text)
	a.serial = p.size
	heap.Push(&p.waiting, a)
}

func atMost(a, b []int32) bool {
	for i := range a {
		if a[i] > b[i] {
			return false
		}
	}
	return true
}

// follow lets one open operation take effect. Of equal ones it takes the one that returns first,
// because the others stay possible for longer.
func (p *pass) follow(a attempt) {
	var moves []openOp
	for i, o := range p.returns[a.next] {
		if a.done&o.bit == 0 && (i == 0 || p.useful(a.place, o.op)) &&
			!slices.ContainsFunc(moves, func(m openOp) bool { return m.kind == o.kind }) {
			moves = append(moves, o)
		}
	}
	if slices.ContainsFunc(p.kinds, func(all []*op) bool { return p.useful(a.place, all[0]) }) {
		p.wait(attempt{place: a.place, used: a.used, cost: a.cost + p.price, spends: true})
	}
	for _, o := range slices.Backward(moves) { // the last attempt is the next one
		if next, ok := p.key.object.step(p.key, a.state, o.op); ok && (next == a.state || !p.tooEarly(a.place, o.op)) {
			p.reach(attempt{place: place{a.next, a.done | o.bit, next}, used: a.used, cost: a.cost})
		}
	}
}

// useful reports whether an operation may have to come before the one that returns.
func (p *pass) useful(at place, o *op) bool {
	helps := p.key.object.helps
	return helps == nil || !o.changes || slices.ContainsFunc(p.returns[at.next], func(waiting openOp) bool {
		return at.done&waiting.bit == 0 && helps(at.state, o, waiting.op)
	})
}

// tooEarly reports whether a change would spoil a read that has yet to take effect. The search
// would notice that only at the return of the read, and then try all orders of what came between.
func (p *pass) tooEarly(at place, change *op) bool {
	spoils, open := p.key.object.spoils, p.returns[at.next]
	if spoils == nil {
		return false
	}
	spoilt := func(o *op) (is bool) {
		if is = !o.changes && spoils(p.key, change, o); is {
			p.foreseen = max(p.foreseen, o.ret)
		}
		return is
	}
	for i := p.calledBy(open[0].ret); i < len(p.ops) && p.ops[i].call < change.ret; i++ {
		if spoilt(&p.ops[i]) {
			return true
		}
	}
	return slices.ContainsFunc(open, func(o openOp) bool { return at.done&o.bit == 0 && spoilt(o.op) })
}

// spend lets one unanswered change take effect.
func (p *pass) spend(a attempt) {
	for kind, all := range p.kinds {
		n := int(a.used[kind])
		if n == len(all) || all[n].call > p.returns[a.next][0].ret || !p.useful(a.place, all[n]) {
			continue
		}
		if next, ok := p.key.object.step(p.key, a.state, all[n]); ok && next != a.state && !p.tooEarly(a.place, all[n]) {
			used := slices.Clone(a.used)
			used[kind]++
			before := p.size
			if p.reach(attempt{place: place{a.next, a.done, next}, used: used, cost: a.cost}); p.size > before {
				p.size += 4 * len(used)
			}
		}
	}
}

// attempts is a heap. The most promising attempt comes first, and of equal ones the newest.
type attempts []attempt

func (h attempts) Len() int      { return len(h) }
func (h attempts) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *attempts) Push(a any)   { *h = append(*h, a.(attempt)) }

func (h attempts) Less(i, j int) bool {
	a, b := &h[i], &h[j]
	return cmp.Or(cmp.Compare(a.next-a.cost, b.next-b.cost), cmp.Compare(a.serial, b.serial)) > 0
}

func (h *attempts) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
