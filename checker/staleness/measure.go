package staleness

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"schism/checker"
	"schism/history"
)

// timeline has the acknowledged writes of a key, each with a place, and its reads. Each read has
// the last place that it saw. A write is certainly newer than the value that a read returned if and
// only if its place is behind that.
//
//   - Registers: the place of a write is its call. A value was certainly there when the first
//     operation that proves it returned: its own write, or a read. A write that was called later is
//     newer. A write that was concurrent with it may be older, and so does not count.
//   - Lists: the place of a write is the index of its value in the longest list that was read. An
//     acknowledged value that is missing there stands behind all others. A read saw everything up
//     to the last place whose value it shows.
type timeline struct {
	writes []write // acknowledged, by place
	reads  []seen  // in the order of their calls
}

type write struct {
	place int64
	op    *history.Operation
}

type seen struct {
	upTo int64
	op   *history.Operation
	// For a register: the operation that returned at upTo, and the write of the value. Both are nil
	// for the initial value.
	by, writer *history.Operation
}

func measure(ctx context.Context, k *checker.Key, asLists bool) (measured, string) {
	parse := registers
	if asLists {
		parse = lists
	}
	l, problem := parse(k)
	if problem != "" {
		return measured{}, problem
	}
	return l.measure(ctx)
}

// measure goes through the reads in the order of their calls, in O(n log n).
func (l *timeline) measure(ctx context.Context) (m measured, problem string) {
	slices.SortStableFunc(l.writes, func(a, b write) int { return cmp.Compare(a.place, b.place) })
	first := make([]int, len(l.writes)) // first[i]: of the writes from i on, the one that was acknowledged first
	for i := len(l.writes) - 1; i >= 0; i-- {
		first[i] = i
		if i+1 < len(first) && l.writes[first[i+1]].op.Return < l.writes[i].op.Return {
			first[i] = first[i+1]
		}
	}
	byReturn := make([]int, len(l.writes))
	for i := range byReturn {
		byReturn[i] = i
	}
	slices.SortFunc(byReturn, func(a, b int) int { return cmp.Compare(l.writes[a].op.Return, l.writes[b].op.Return) })
	acked, n := make(counter, len(l.writes)+1), 0
	for i, r := range l.reads {
		if i%1024 == 0 && ctx.Err() != nil {
			return m, "time ran out before the whole key was measured"
		}
		m.reads++
		for ; n < len(byReturn) && l.writes[byReturn[n]].op.Return < r.op.Call; n++ {
			acked.add(byReturn[n])
		}
		from := sort.Search(len(l.writes), func(i int) bool { return l.writes[i].place > r.upTo })
		if from == len(l.writes) || l.writes[first[from]].op.Return > r.op.Call {
			continue
		}
		missed := l.writes[first[from]].op
		// The clocks may show the opposite order.
		stale := &staleRead{seen: r, missed: missed, time: max(r.op.CallTime-missed.ReturnTime, 0),
			versions: n - acked.below(from)}
		m.add(measured{stale: 1, latest: stale, oldest: stale})
	}
	return m, ""
}

// counter counts marks at places, as a Fenwick tree.
type counter []int

func (c counter) add(at int) {
	for i := at + 1; i < len(c); i += i & -i {
		c[i]++
	}
}

// below returns the number of marks before at.
func (c counter) below(at int) (n int) {
	for i := at; i > 0; i -= i & -i {
		n += c[i]
	}
	return n
}

// registers reads the operations on a register.
func registers(k *checker.Key) (*timeline, string) {
	since := map[string]seen{string(k.Initial): {upTo: -1}}          // by value: when it was certainly there
	written := map[string]*history.Operation{string(k.Initial): nil} // by value: its write
	l := new(timeline)
	for _, o := range k.Ops {
		value, writes, err := checker.Written(o)
		if err != nil {
			return nil, err.Error()
		}
		if writes && o.Outcome != history.Fail {
			text := history.Text(value)
			if _, again := written[text]; again {
				return nil, checker.ShowRepeated(k, o, value)
			}
			written[text] = o
			if o.Outcome == history.OK {
				earliest(since, text, o)
				l.writes = append(l.writes, write{o.Call, o})
			}
		}
	}
	var reads []*history.Operation // of values whose write had begun: the others have no age
	for _, o := range k.Ops {
		if value, saw := checker.Shown(o); saw {
			if w, is := written[history.Text(value)]; is && (w == nil || w.Call < o.Return) {
				earliest(since, history.Text(value), o)
				reads = append(reads, o)
			}
		}
	}
	for _, o := range reads {
		value, _ := checker.Shown(o)
		first := since[history.Text(value)]
		l.reads = append(l.reads, seen{first.upTo, o, first.by, written[history.Text(value)]})
	}
	return l, ""
}

func earliest(since map[string]seen, text string, o *history.Operation) {
	if first, known := since[text]; !known || o.Return < first.upTo {
		since[text] = seen{upTo: o.Return, by: o}
	}
}
