package memory

import (
	"bytes"
	"slices"

	"schism/history"
	"schism/workload"
)

// data is the content of a store. Each key has one value: a list, a queue, a log and a table are
// JSON lists, and a lock is the name of its owner.
type data map[string]history.Value

func (d data) read(key string) history.Value { return history.Canonical(d[key]) }

// draft has the writes of one operation on top of the data that it reads.
type draft struct {
	data
	writes []entry
}

func (d *draft) read(key string) history.Value {
	for _, e := range slices.Backward(d.writes) {
		if e.key == key {
			return e.value
		}
	}
	return d.data.read(key)
}

func (d *draft) write(key string, v history.Value) { d.writes = append(d.writes, entry{key, v}) }

func (d *draft) list(key string) []history.Value {
	elements, _ := history.SplitList(d.read(key)) // a key has only the operations of one workload
	return elements
}

func (d *draft) push(key string, v history.Value) { d.write(key, listOf(append(d.list(key), v))) }

func listOf(elements []history.Value) history.Value {
	if len(elements) == 0 {
		return history.Nil
	}
	return history.Encode(elements)
}

func whole(v history.Value) int64 {
	n, _ := history.Whole(v) // nil is 0
	return n
}

func ok(v history.Value) workload.Answer { return workload.Answer{Kind: history.OK, Value: v} }

// execute executes an operation of any workload. A new record of a log or a watch gets the offset.
// The generators make only valid arguments.
func (d *draft) execute(op workload.Op, offset int64) workload.Answer {
	switch key := op.Key; op.F {
	case history.Read:
		return ok(d.read(key))
	case history.Txn:
		return d.transact(op)
	case history.CAS:
		from, to, _ := history.SplitPair(op.Value)
		return d.swap(op, from, to)
	case history.Acquire:
		return d.swap(op, history.Nil, op.Value)
	case history.Release:
		return d.swap(op, op.Value, history.Nil)
	case history.Add:
		d.write(key, history.Int(whole(d.read(key))+whole(op.Value)))
	case history.Append, history.Enqueue, history.Insert:
		d.push(key, op.Value)
	case history.Dequeue:
		queue := d.list(key)
		if len(queue) == 0 {
			return ok(history.Nil)
		}
		d.write(key, listOf(queue[1:]))
		return ok(queue[0])
	case history.Scan:
		first, last, _ := history.SplitRange(op.Value)
		rows := slices.DeleteFunc(d.list(key), func(v history.Value) bool { return whole(v) < first || whole(v) > last })
		slices.SortFunc(rows, func(a, b history.Value) int { return int(whole(a) - whole(b)) })
		return ok(listOf(rows))
	case history.Poll, history.Watch:
		records, _ := history.SplitRecords(d.read(key))
		return ok(history.JoinRecords(slices.DeleteFunc(records, func(r history.Record) bool {
			return r.Offset < whole(op.Value)
		})))
	default:
		return d.change(op, offset)
	}
	return ok(op.Value)
}

// change executes a write, a delete or a send. What they do depends on the model.
func (d *draft) change(op workload.Op, offset int64) workload.Answer {
	value := history.Canonical(op.Value)
	switch op.Model {
	case history.ModelLog, history.ModelWatch:
		d.push(op.Key, history.Pair(history.Int(offset), value))
		return ok(history.Int(offset))
	case history.ModelScan:
		value = listOf(slices.DeleteFunc(d.list(op.Key), func(row history.Value) bool { return bytes.Equal(row, value) }))
	}
	d.write(op.Key, value)
	return ok(op.Value)
}

func (d *draft) swap(op workload.Op, from, to history.Value) workload.Answer {
	if now := d.read(op.Key); !bytes.Equal(from, now) {
		return workload.Answer{Kind: history.Fail, Error: history.Mismatch, Found: now}
	}
	d.write(op.Key, to)
	return ok(op.Value)
}

func (d *draft) transact(op workload.Op) workload.Answer {
	parts, _ := history.SplitTxn(op.Value)
	for i, a := range parts {
		switch a.Kind {
		case history.Reads:
			parts[i].Value = d.read(a.Register)
		case history.Writes:
			d.write(a.Register, a.Value)
		case history.Appends:
			d.push(a.Register, a.Value)
		}
	}
	return ok(history.JoinTxn(parts))
}
