// Package trial has operations that show whether a client is right, before a run depends on it.
// They serve client programs and the requests in a scenario alike.
package trial

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"schism/history"
	"schism/internal/trialkey"
	"schism/workload"
)

// Trial is an operation with a known outcome, because no other client uses its key.
type Trial struct {
	Op    workload.Op
	Then  bool                     // it proves something only if the trial before it went well
	fails bool                     // it must fail
	Fresh bool                     // its key was never written, which is no reason to fail
	shows func(history.Value) bool // whether the value can be right; nil: there is none
	why   string                   // the outcome is as it must be
}

// Judge returns what is wrong with an answer.
func (t Trial) Judge(a workload.Answer) error {
	switch {
	case t.fails && a.Kind == history.OK:
		return fmt.Errorf("this must fail: %s", t.why)
	case t.fails && (a.Kind != history.Fail || a.Error != history.Mismatch):
		return fmt.Errorf(`this must be a fail with the error "mismatch": %s`, t.why)
	case t.fails:
	case a.Kind != history.OK && t.Fresh:
		return fmt.Errorf("this must be ok: %s", t.why)
	case a.Kind != history.OK:
		return errors.New("a run needs operations that succeed; does this node serve all clients, and is it ready?")
	case t.shows != nil && !t.shows(a.Value):
		return fmt.Errorf("this is a wrong value: %s", t.why)
	}
	return nil
}

// All has each operation of the workload at least once, and uses this queue if it needs one. Keys
// and values depend on the time, because clients often get the first use of a key wrong.
func All(kind workload.Kind, queue string, now time.Time) []Trial {
	all := trials(kind, queue, now)
	for i := range all {
		all[i].Op.Model = kind.Model
	}
	return all
}

func trials(kind workload.Kind, queue string, now time.Time) []Trial {
	model, key := kind.Model, trialkey.New(now)
	value := func(i int64) history.Value { return history.Int(now.Unix() + i) }
	is := func(want history.Value) func(history.Value) bool {
		return func(v history.Value) bool { return bytes.Equal(v, want) }
	}
	has := func(want ...history.Value) func(history.Value) bool {
		return func(v history.Value) bool {
			var all []history.Value
			lacks := func(one history.Value) bool { return !slices.ContainsFunc(all, is(one)) }
			return json.Unmarshal(v, &all) == nil && !slices.ContainsFunc(want, lacks)
		}
	}
	some := func(v history.Value) bool { return !history.IsNil(v) }
	op := func(f string, v history.Value) workload.Op { return workload.Op{F: f, Key: key, Value: v} }
	asking := func(f string, v history.Value) workload.Op {
		return workload.Op{F: f, Key: key, Value: v, Result: true}
	}
	txn := func(parts ...history.Access) workload.Op {
		return workload.Op{F: history.Txn, Value: history.JoinTxn(parts)}
	}
	access := history.Access{Register: key}
	// readIs is the value of the last part of a transaction.
	readIs := func(ok func(history.Value) bool) func(history.Value) bool {
		return func(v history.Value) bool {
			parts, err := history.SplitTxn(v)
			return err == nil && ok(parts[len(parts)-1].Value)
		}
	}
	justNow := func(did string, v history.Value) string { return fmt.Sprintf("%s was %s just now", v, did) }
	unwritten := key + " was never written, so its value is null"
	second := history.Int(7) // without a separator, the two values still make a number
	appended := fmt.Sprintf("%s and %s were appended just now, so the list must have both, with a separator",
		value(0), second)
	switch model {
	case history.ModelCASRegister:
		cas := func(key string, from, to history.Value) workload.Op {
			return workload.Op{F: history.CAS, Key: key, Value: history.Pair(from, to)}
		}
		mismatch := func(key string, from, now history.Value) Trial {
			return Trial{Op: cas(key, from, value(9)), Then: true, fails: true,
				why: fmt.Sprintf("the value is %s by now, not %s", now, from)}
		}
		first := key + "a" // a cas is the first to use it
		all := []Trial{
			{Op: op(history.Read, nil), Fresh: true, shows: history.IsNil, why: unwritten},
			{Op: op(history.Write, value(0))},
			{Op: op(history.Write, value(1))},
			{Op: op(history.Read, nil), Then: true, shows: is(value(1)), why: justNow("written", value(1))},
		}
		if kind.Mix[history.CAS] == 0 {
			return all
		}
		if kind.Mix[history.Write] == 0 {
			all[1].Op, all[2].Op = cas(key, history.Nil, value(0)), cas(key, value(0), value(1))
		}
		return append(all, []Trial{
			{Op: cas(key, value(1), value(2))},
			mismatch(key, value(1), value(2)),
			{Op: cas(first, history.Nil, value(3)), Fresh: true, why: first + " was never written, so a cas from null " +
				"finds what it expects (in SQL, insert a row: nothing equals NULL)"},
			mismatch(first, history.Nil, value(3)),
			{Op: workload.Op{F: history.Read, Key: first}, Then: true, shows: is(value(3)),
				why: fmt.Sprintf("the cas to %s was the last that succeeded", value(3))},
		}...)
	case history.ModelAppend, history.ModelSet:
		return []Trial{
			{Op: op(history.Read, nil), Fresh: true, shows: history.IsNil, why: unwritten},
			{Op: op(history.Append, value(0))},
			{Op: op(history.Append, second), Then: true},
			{Op: op(history.Read, nil), Then: true, shows: has(value(0), second), why: appended},
		}
	case history.ModelCounter:
		none := func(v history.Value) bool { return history.IsNil(v) || string(v) == "0" }
		return []Trial{
			{Op: op(history.Read, nil), Fresh: true, shows: none, why: unwritten + " or 0"},
			{Op: op(history.Add, history.Int(1))},
			{Op: op(history.Add, history.Int(1)), Then: true},
			{Op: op(history.Read, nil), Then: true, shows: is(history.Int(2)),
				why: "1 was added twice just now, and nothing before"},
		}
	case history.ModelQueue, history.ModelBroker:
		return []Trial{
			{Op: workload.Op{F: history.Enqueue, Key: queue, Value: value(0)}},
			{Op: workload.Op{F: history.Dequeue, Key: queue}, shows: some, why: justNow("enqueued", value(0))},
		}
	case history.ModelMutex:
		holds := fmt.Sprintf("%s holds the lock", value(0))
		return []Trial{
			{Op: op(history.Acquire, value(0)), Fresh: true, why: "the lock " + key + " is new, and so it is free"},
			{Op: op(history.Acquire, value(1)), Then: true, fails: true, why: holds},
			{Op: op(history.Release, value(1)), Then: true, fails: true, why: holds},
			{Op: op(history.Release, value(0))},
			{Op: op(history.Acquire, value(2))},
			{Op: op(history.Release, value(2))},
		}
	case history.ModelDeleteRegister:
		return []Trial{
			{Op: op(history.Delete, nil), Fresh: true, why: "a delete of a key without a value succeeds too"},
			{Op: op(history.Write, value(0))},
			{Op: op(history.Read, nil), Then: true, shows: is(value(0)), why: justNow("written", value(0))},
			{Op: op(history.Delete, nil)},
			{Op: op(history.Read, nil), Then: true, shows: history.IsNil,
				why: key + " was deleted just now, so its value is null"},
		}
	case history.ModelScan:
		row := func(f string, n int64) Trial { return Trial{Op: op(f, history.Int(n))} }
		return []Trial{
			row(history.Insert, 8), row(history.Insert, 9), row(history.Insert, 10), row(history.Insert, 11),
			row(history.Delete, 9),
			{Op: asking(history.Scan, history.Pair(history.Int(9), history.Int(10))), shows: is(history.Value("[10]")),
				why: "the rows are 8, 10 and 11, and a scan includes both ends"},
		}
	case history.ModelLog, history.ModelWatch:
		all := []Trial{
			{Op: asking(history.Send, value(0))},
			{Op: kind.Look(key), Then: true, why: justNow("stored", value(0)), shows: func(v history.Value) bool {
				records, _ := history.SplitRecords(v)
				return len(records) == 1 && bytes.Equal(records[0].Value, value(0))
			}},
		}
		if model == history.ModelWatch {
			all[0].Op.F = history.Write
			all = slices.Insert(all, 0, Trial{Op: asking(history.Delete, nil)})
			all[0].Op.Key += "a"
		}
		return all
	case history.ModelListAppend, history.ModelPredicate:
		appends := func(v history.Value) workload.Op {
			return txn(history.Access{Kind: history.Appends, Register: key, Value: v}, access)
		}
		return []Trial{
			{Op: txn(access), Fresh: true, shows: readIs(history.IsNil), why: unwritten},
			{Op: appends(value(0)), shows: readIs(has(value(0))),
				why: fmt.Sprintf("a transaction sees that it appended %s", value(0))},
			{Op: appends(second), Then: true, shows: readIs(has(value(0), second)), why: appended},
		}
	case history.ModelMultiRegister:
		return []Trial{
			{Op: txn(access), Fresh: true, shows: readIs(history.IsNil), why: unwritten},
			{Op: txn(history.Access{Register: key + "a"},
				history.Access{Kind: history.Writes, Register: key, Value: value(0)})},
			{Op: txn(access), shows: readIs(is(value(0))), why: justNow("written", value(0))},
		}
	}
	return anyResults(kind, key)
}

// anyResults has each operation of a user's model once. Only the model knows the right results.
func anyResults(kind workload.Kind, key string) (all []Trial) {
	for _, f := range slices.Sorted(maps.Keys(kind.Mix)) {
		op := kind.New(workload.Options{Keys: 1, Mix: map[string]int{f: 1}}).Next(workload.Random(1))
		op.Key = key
		all = append(all, Trial{Op: op})
	}
	return all
}
