package internal_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/internal/eventual"
	"schism/checker/internal/offsets"
	"schism/checker/internal/predicate"
	"schism/checker/internal/sequential"
	"schism/checker/objects"
	"schism/checker/register"
	"schism/checker/txn"
	"schism/history"
)

type (
	shape = checkertest.Shape
	op    = history.Operation
)

func subjects() []subject {
	l := checker.Limits{Once: true}
	of := func(make func(liar) checkertest.Object) func(*rand.Rand, shape, bool) checkertest.Object {
		return func(r *rand.Rand, s shape, big bool) checkertest.Object { return make(liar{r: r, shape: s, big: big}) }
	}
	registers := func(second string) func(liar) checkertest.Object {
		return func(l liar) checkertest.Object {
			return &registers{liar: l, second: second, past: map[string][]history.Value{}}
		}
	}
	logs := func(watch bool) func(liar) checkertest.Object {
		return func(l liar) checkertest.Object { return &log{liar: l, watch: watch} }
	}
	sums := func(set bool) func(liar) checkertest.Object {
		return func(l liar) checkertest.Object { return &sum{liar: l, set: set} }
	}
	ofLogs := []string{checker.OffsetConflict, checker.SkippedRecord, checker.OutOfOrder, checker.DirtyRead,
		checker.DuplicateApply, checker.LostWrite}
	return []subject{
		{"delete", register.Checker{Limits: l}, of(registers(history.Delete)), nil,
			func(ops []op) bool { return inSomeOrder(ops, "null", stepRegister, inRealTime) }, []string{checker.StaleRead}},
		{"ordered-sequential", sequential.Check(l), of(registers(history.CAS)), nil,
			func(ops []op) bool { return inSomeOrder(ops, "null", stepRegister, asInZooKeeper) },
			[]string{checker.MonotonicReads, checker.ReadYourWrites, checker.NonLinearizable, checker.LostWrite}},
		{"scan", objects.Table(l), of(func(l liar) checkertest.Object { return &table{liar: l, rows: map[string]uint64{}} }),
			nil, func(ops []op) bool { return inSomeOrder(ops, 0, stepTable, inRealTime) },
			[]string{checker.Resurrected, checker.LostWrite, checker.DirtyRead, checker.NonLinearizable}},
		{"predicate", predicate.At(l, txn.Serializable),
			of(func(l liar) checkertest.Object { return &rows{liar: l, rows: map[string][]int64{}} }), nil,
			func(ops []op) bool { return inSomeOrder(ops, nil, stepRows, func(_, _ *op) bool { return false }) },
			[]string{checker.G2, checker.GSingle}},
		{"log", offsets.Log(l), of(logs(false)), pollAtEnd, someLogFits, ofLogs},
		{"watch", offsets.Watch(l), of(logs(true)), pollAtEnd, someLogFits, ofLogs},
		{"eventual-counter", eventual.Check(l, false), of(sums(false)), readAtEnd, someAddsFit(false),
			[]string{checker.LostWrite, checker.DuplicateApply, checker.Diverged}},
		{"eventual-set", eventual.Check(l, true), of(sums(true)), readAtEnd, someAddsFit(true),
			[]string{checker.LostWrite, checker.Diverged}},
		{"own", own(l), of(func(l liar) checkertest.Object { return &wallet{liar: l, sums: map[string]int64{}} }), nil,
			func(ops []op) bool { return inSomeOrder(ops, 0, stepWallet, inRealTime) }, []string{checker.NonLinearizable}},
	}
}

// registers have writes, reads, and a second kind of change. A lie is an old value.
type registers struct {
	liar
	second string
	past   map[string][]history.Value
}

func (g *registers) Ask(history.Process) op {
	o := op{Key: g.key(map[string]int64{history.Delete: 8, history.CAS: 100_000}[g.second]), F: history.Read}
	switch g.r.IntN(5) {
	case 0, 1:
		o.F, o.Input = history.Write, history.Int(g.asked)
	case 2:
		if o.F = g.second; o.F == history.CAS {
			o.Input = history.Pair(g.value(o.Key), history.Int(g.asked))
		}
	}
	return o
}

func (g *registers) value(key string) history.Value {
	all := g.past[key]
	if g.lies() {
		all = all[:g.r.IntN(len(all)+1)]
	}
	if len(all) == 0 {
		return history.Nil
	}
	return all[len(all)-1]
}

func (g *registers) TakeEffect(o *op) {
	if !g.happens(o) {
		return
	}
	from, to, _ := history.SplitPair(o.Input)
	switch now := g.value(o.Key); {
	case o.F == history.Read:
		answer(o, now)
	case o.F != history.CAS:
		g.past[o.Key] = append(g.past[o.Key], history.Canonical(o.Input))
	case string(from) == string(now):
		g.past[o.Key] = append(g.past[o.Key], to)
	case o.Outcome == history.OK:
		o.Outcome, o.Error = history.Fail, history.Mismatch
	}
}

func stepRegister(held string, o *op) (string, bool) {
	switch o.F {
	case history.Read:
		return held, held == history.Text(o.Output)
	case history.CAS:
		from, to, _ := history.SplitPair(o.Input)
		if o.Error == history.Mismatch {
			return held, held != string(from)
		}
		return string(to), held == string(from)
	}
	return history.Text(o.Input), true
}

func asInZooKeeper(a, b *op) bool {
	return inRealTime(a, b) && (a.Process == b.Process || b.F != history.Read && b.Error != history.Mismatch)
}

// table has a bit for each row. A lie changes one for the moment.
type table struct {
	liar
	rows map[string]uint64
}

func (t *table) Ask(history.Process) op {
	f := []string{history.Insert, history.Delete, history.Scan, history.Scan}[t.r.IntN(4)]
	o, size := op{Key: t.key(150), F: f}, 2
	if t.big {
		size = 48
	}
	a, b := t.r.Int64N(int64(size)), t.r.Int64N(int64(size))
	if o.Input = history.Int(a); o.F == history.Scan {
		o.Input = history.Pair(history.Int(min(a, b)), history.Int(max(a, b)))
	}
	return o
}

func (t *table) TakeEffect(o *op) {
	if !t.happens(o) {
		return
	}
	rows := t.rows[o.Key]
	if o.F != history.Scan {
		t.rows[o.Key], _ = stepTable(rows, o)
		return
	}
	if t.lies() {
		rows ^= 1 << t.r.IntN(2)
	}
	answer(o, scanned(rows, o))
}

func scanned(rows uint64, scan *op) history.Value {
	var all []int64
	for row, last, _ := history.SplitRange(scan.Input); row <= last; row++ {
		if rows>>row&1 == 1 {
			all = append(all, row)
		}
	}
	return history.Encode(all)
}

func stepTable(rows uint64, o *op) (uint64, bool) {
	switch o.F {
	case history.Insert:
		return rows | 1<<number(o.Input), true
	case history.Delete:
		return rows &^ (1 << number(o.Input)), true
	}
	return rows, string(scanned(rows, o)) == string(o.Output)
}

// rows executes transactions. A lie leaves out the latest row.
type rows struct {
	liar
	rows map[string][]int64
}

func (t *rows) Ask(history.Process) op {
	group := t.key(10)
	parts := make([]history.Access, 1+t.r.IntN(4))
	for i := range parts {
		if parts[i].Register = fmt.Sprint(group, "-", t.r.IntN(3)); t.r.IntN(2) == 0 {
			parts[i].Kind, parts[i].Value = history.Appends, history.Int(4*t.asked+int64(i))
		}
	}
	return op{F: history.Txn, Input: history.JoinTxn(parts)}
}

func (t *rows) TakeEffect(o *op) {
	if !t.happens(o) {
		return
	}
	parts, _ := history.SplitTxn(o.Input)
	for i, a := range parts {
		all := t.rows[a.Register]
		if a.Kind == history.Appends {
			t.rows[a.Register] = append(all, number(a.Value))
		} else if parts[i].Value = history.Encode(all); len(all) > 0 && t.lies() {
			parts[i].Value = history.Encode(all[:len(all)-1])
		}
	}
	answer(o, history.JoinTxn(parts))
}

func stepRows(before map[string][]string, o *op) (map[string][]string, bool) {
	after := make(map[string][]string)
	maps.Copy(after, before)
	parts, _ := o.Accesses()
	for _, a := range parts {
		if a.Kind == history.Appends {
			after[a.Register] = slices.Sorted(slices.Values(append(slices.Clone(after[a.Register]), string(a.Value))))
		} else if o.Outcome == history.OK && !slices.Equal(elements(a.Value), after[a.Register]) {
			return nil, false
		}
	}
	return after, true
}

func elements(v history.Value) (all []string) {
	list, _ := history.SplitList(v)
	for _, e := range list {
		all = append(all, string(e))
	}
	slices.Sort(all)
	return all
}

// log has offsets with gaps. A lie changes one record of an answer, or leaves it out.
type log struct {
	liar
	watch   bool
	records []history.Record
}

func (l *log) Ask(history.Process) op {
	l.asked++
	switch n := l.r.IntN(6); {
	case n < 3:
		return op{Key: "x", F: history.Poll, Input: history.Int(max(0, 2*int64(len(l.records))-l.r.Int64N(12)))}
	case n == 3 && l.watch:
		return op{Key: "x", F: history.Delete}
	}
	return op{Key: "x", F: history.Send, Input: history.Int(l.asked)}
}

func (l *log) TakeEffect(o *op) {
	if !l.happens(o) {
		return
	}
	if n := len(l.records); o.F == history.Delete && (n == 0 || history.IsNil(l.records[n-1].Value)) {
		if l.lies() { // it answers that it changed nothing, and has an event
			l.records = append(l.records, history.Record{Offset: 2 * int64(n)})
		}
		return
	}
	if o.F != history.Poll {
		r := history.Record{Offset: 2 * int64(len(l.records)), Value: o.Input}
		if l.records = append(l.records, r); l.lies() && l.r.IntN(4) == 0 {
			r.Offset = l.r.Int64N(6)
		}
		answer(o, history.Int(r.Offset))
		return
	}
	got := slices.Clone(l.records[min(int(number(o.Input)+1)/2, len(l.records)):])
	if len(got) > 0 && l.lies() {
		switch i := l.r.IntN(len(got)); l.r.IntN(3) {
		case 0:
			got = slices.Delete(got, i, i+1)
		case 1:
			got[i].Offset = l.r.Int64N(6)
		default:
			got[i].Value = history.Int(l.r.Int64N(8))
		}
	}
	answer(o, history.JoinRecords(got))
}

// pollAtEnd lets a last consumer read the log until it gets nothing. A lie has lost the end.
func pollAtEnd(r *rand.Rand, _ shape, object checkertest.Object, ops []op) []op {
	l := object.(*log)
	if l.lies() {
		l.records = l.records[:r.IntN(len(l.records)+1)]
	}
	poll := func(from int, got []history.Record) {
		at := 2 * int64(len(ops))
		ops = append(ops, op{F: history.Poll, Key: "x", Input: history.Int(int64(from)), Outcome: history.OK,
			Output: history.JoinRecords(got), Call: at, Return: at + 1, Rare: &history.Rare{Name: history.Final}})
	}
	poll(0, l.records)
	poll(max(0, 2*len(l.records)-1), nil)
	return ops
}

// someLogFits builds the shortest log that has all records. Every answer must fit it, and the
// changes must be able to make it.
func someLogFits(ops []op) bool {
	values, shown := make(map[int64]string), make(map[int64]int64) // shown: when an answer first had the offset
	for _, o := range ops {
		records, _ := history.SplitRecords(o.Output)
		if o.F != history.Poll && !history.IsNil(o.Output) {
			records = []history.Record{{Offset: number(o.Output), Value: o.Input}}
		}
		for _, r := range records {
			values[r.Offset], shown[r.Offset] = history.Text(r.Value), min(o.Return, cmp.Or(shown[r.Offset], o.Return))
		}
	}
	offsets := slices.Sorted(maps.Keys(values))
	for _, o := range ops {
		var want []history.Record
		got, _ := history.SplitRecords(o.Output)
		for _, offset := range offsets {
			if offset >= number(o.Input) && (len(want) < len(got) || o.Name() == history.Final) {
				want = append(want, history.Record{Offset: offset, Value: history.Value(values[offset])})
			}
		}
		if o.F == history.Poll && o.Outcome == history.OK && string(history.JoinRecords(want)) != string(o.Output) {
			return false
		}
	}
	// makes tries each change for the next offset, at the earliest time. It must use all
	// acknowledged ones.
	var makes func(offsets []int64, left []op, now int64) bool
	makes = func(offsets []int64, left []op, now int64) bool {
		if len(offsets) == 0 {
			return !slices.ContainsFunc(left, func(o op) bool { return o.Outcome == history.OK })
		}
		for i, o := range left {
			at, numbered := max(now, o.Call), o.Outcome == history.Info || number(o.Output) == offsets[0]
			if numbered && history.Text(o.Input) == values[offsets[0]] && at < shown[offsets[0]] &&
				makes(offsets[1:], slices.Delete(slices.Clone(left), i, i+1), at) {
				return true
			}
		}
		return false
	}
	return makes(offsets, slices.DeleteFunc(slices.Clone(ops), func(o op) bool {
		return o.F == history.Poll || o.Outcome == history.Fail || o.Outcome == history.OK && history.IsNil(o.Output)
	}), 0)
}

// sum is a counter or a set. Its reads show anything until the end.
type sum struct {
	liar
	set   bool
	added []int64
}

func (s *sum) Ask(history.Process) op {
	if s.asked++; s.r.IntN(4) == 0 {
		return op{Key: "x", F: history.Read}
	}
	if s.set {
		return op{Key: "x", F: history.Add, Input: history.Int(s.asked)}
	}
	return op{Key: "x", F: history.Add, Input: history.Int(s.r.Int64N(9) - 3)}
}

func (s *sum) TakeEffect(o *op) {
	if s.happens(o) && o.F == history.Add {
		s.added = append(s.added, number(o.Input))
	}
	if o.F == history.Read && !s.set {
		answer(o, history.Int(-1000))
	}
}

func total(set bool, added []int64) history.Value {
	if set {
		return history.Encode(slices.Sorted(slices.Values(added)))
	}
	var sum int64
	for _, n := range added {
		sum += n
	}
	return history.Int(sum)
}

func readAtEnd(r *rand.Rand, _ shape, object checkertest.Object, ops []op) []op {
	s := object.(*sum)
	for client := range history.Process(2) {
		added, at := s.added, 2*int64(len(ops))
		if len(added) > 0 && s.lies() {
			i := r.IntN(len(added))
			added = slices.Delete(slices.Clone(added), i, i+1)
			if !s.set && r.IntN(3) == 0 {
				added = append(slices.Clone(s.added), s.added[i])
			}
		}
		ops = append(ops, op{Process: client, F: history.Read, Key: "x", Outcome: history.OK, Output: total(s.set, added),
			Call: at, Return: at + 1, Rare: &history.Rare{Name: history.Final}})
	}
	return ops
}

// someAddsFit tries each choice of the adds without an answer: for the first final read, and with
// further ones for the second.
func someAddsFit(set bool) func([]op) bool {
	return func(ops []op) bool {
		choices := func(read op) (all []int) {
			for choice := range 1 << (len(ops) - 2) {
				var added []int64
				for i, o := range ops {
					if o.F == history.Add && (o.Outcome == history.OK || o.Outcome == history.Info && choice>>i&1 == 1) {
						added = append(added, number(o.Input))
					}
				}
				if string(total(set, added)) == string(read.Output) {
					all = append(all, choice)
				}
			}
			return all
		}
		later := choices(ops[len(ops)-1])
		return slices.ContainsFunc(choices(ops[len(ops)-2]), func(first int) bool {
			return slices.ContainsFunc(later, func(second int) bool { return first&^second == 0 })
		})
	}
}

// wallet returns its balance after each change, and is never overdrawn.
type wallet struct {
	liar
	sums map[string]int64
}

func (w *wallet) Ask(history.Process) op {
	return op{Key: w.key(1000), F: "change", Input: history.Int(w.r.Int64N(12) - 5)}
}

func (w *wallet) TakeEffect(o *op) {
	if !w.happens(o) {
		return
	}
	w.sums[o.Key], _ = stepWallet(w.sums[o.Key], o)
	if answer(o, history.Int(w.sums[o.Key])); w.lies() {
		w.sums[o.Key] = w.r.Int64N(4)
	}
}

func stepWallet(sum int64, o *op) (int64, bool) {
	if n := number(o.Input); sum+n >= 0 {
		sum += n
	}
	return sum, o.Outcome != history.OK || number(o.Output) == sum
}

// own has states that only Equal can compare.
func own(l checker.Limits) checker.Checker {
	return objects.Own("wallet", porcupine.Model{
		Init:  func() any { return []int64{0} },
		Equal: func(a, b any) bool { return slices.Equal(a.([]int64), b.([]int64)) },
		Hash:  func(state any) uint64 { return uint64(state.([]int64)[0]) },
		Step: func(state, input, output any) (bool, any) {
			out := output.(objects.Output)
			sum, _ := stepWallet(state.([]int64)[0], &op{Input: input.(objects.Input).Value})
			return out.Unknown || number(out.Value) == sum, []int64{sum}
		},
	}, l)
}
