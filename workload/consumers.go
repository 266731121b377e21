package workload

import (
	"math/rand/v2"

	"schism/history"
)

// Consumer is an optional ability of a Deliverer whose reads begin at an offset. It keeps the
// position of a last consumer, which reads each key from its beginning at the end of a run.
type Consumer interface {
	Deliverer
	// Rest returns the next read of this consumer.
	Rest(key string) Op
}

// consumers generates the operations of logs and watches. Each key has a few consumers, which are
// only positions. Any client continues one, so a consumer keeps resuming at other nodes.
type consumers struct {
	keyed
	whole  func(key string) Op
	values uniqueValues
	logs   map[string]*positions
}

// positions are those of the consumers of one key.
type positions struct {
	next  [3]int64 // the first consumer reads most often, and the last one is far behind
	last  int64    // of the consumer at the end of a run
	acked int64    // the highest offset that a change got; -1: none
	ended bool     // the last consumer has begun
}

func newLog(o Options) Generator { return newConsumers(o, wholeLog, history.Send, history.Poll) }

func newWatches(o Options) Generator {
	return newConsumers(o, wholeWatch, history.Write, history.Delete, history.Watch)
}

func wholeLog(key string) Op {
	return Op{F: history.Poll, Key: key, Value: history.Int(0), Result: true}
}

// wholeWatch begins at 1, because the revision 0 means "now" in etcd.
func wholeWatch(key string) Op {
	return Op{F: history.Watch, Key: key, Value: history.Int(1), Result: true}
}

func newConsumers(o Options, whole func(string) Op, fs ...string) Generator {
	g := &consumers{keyed: newKeyed(o, fs...), whole: whole, logs: make(map[string]*positions)}
	first, _ := history.Whole(whole("").Value)
	for _, key := range g.keys {
		g.logs[key] = &positions{next: [3]int64{first, first, first}, last: first, acked: -1}
	}
	return g
}

func (g *consumers) from(key string, offset int64) Op {
	op := g.whole(key)
	op.Value = history.Int(offset)
	return op
}

func (g *consumers) Next(r *rand.Rand) Op {
	key, f := g.draw(r)
	switch p := g.logs[key]; {
	case f == history.Delete:
		return Op{F: f, Key: key, Result: true}
	case !history.TraitsOf(f).Reads:
		return Op{F: f, Key: key, Value: g.values.value(), Result: true}
	case r.IntN(8) == 0: // a new consumer, anywhere in the past
		return g.from(key, p.last+r.Int64N(max(p.acked-p.last, 0)+1))
	default:
		return g.from(key, p.next[[...]int{0, 0, 0, 0, 0, 1, 1, 2}[r.IntN(8)]])
	}
}

// Done moves the consumer on that has read. After history.Compacted it goes on where it can.
func (g *consumers) Done(op Op, a Answer) {
	p := g.logs[op.Key]
	if p == nil {
		return
	}
	if !history.TraitsOf(op.F).Reads {
		if offset, err := history.Whole(a.Value); err == nil && a.Kind == history.OK {
			p.acked = max(p.acked, offset)
		}
		return
	}
	from, _ := history.Whole(op.Value)
	next, _ := history.Whole(a.Found)
	if records, _ := history.SplitRecords(a.Value); len(records) > 0 {
		next = records[len(records)-1].Offset + 1
		p.acked = max(p.acked, next-1) // a record that a consumer got must stay, too
	}
	if p.ended {
		p.last = max(p.last, next)
		return
	}
	for i := range p.next {
		if p.next[i] == from {
			p.next[i] = max(from, next)
			return
		}
	}
}

func (g *consumers) Rest(key string) Op {
	g.logs[key].ended = true
	return g.from(key, g.logs[key].last)
}

func (g *consumers) Undelivered(key string) int {
	p := g.logs[key]
	return int(max(0, p.acked+1-p.last))
}
