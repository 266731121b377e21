package trial

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"schism/history"
	"schism/internal/wait"
	"schism/workload"
)

// Stepwise is an optional ability of a client whose operations may take several requests.
type Stepwise interface {
	HasSteps(workload.Op) bool
	// BeforeLastStep makes each operation call f before its last request. f may be nil.
	BeforeLastStep(f func())
}

// race lets another client act between the requests of an operation. If the last request does not
// depend on the earlier ones, all other trials pass, and a run blames the system for lost updates.
type race struct {
	before []workload.Op
	op     workload.Op
	rival  []workload.Op
	// both reports whether a read shows the effects of both. nil: the operation must fail.
	both func(history.Value) bool
}

func races(kind workload.Kind) []race {
	one := func(f string, v int64) workload.Op { return workload.Op{F: f, Value: history.Int(v)} }
	cas := func(from history.Value, to int64) workload.Op {
		return workload.Op{F: history.CAS, Value: history.Pair(from, history.Int(to))}
	}
	count := func(n int) func(history.Value) bool {
		return func(v history.Value) bool {
			var all []json.RawMessage
			return json.Unmarshal(v, &all) == nil && len(all) == n || bytes.Equal(v, history.Int(int64(n)))
		}
	}
	type ops = []workload.Op
	switch kind.Model {
	case history.ModelCASRegister:
		if kind.Mix[history.CAS] == 0 {
			return nil
		}
		set := one(history.Write, 1)
		if kind.Mix[history.Write] == 0 {
			set = cas(history.Nil, 1)
		}
		return []race{
			{before: ops{set}, op: cas(history.Int(1), 2), rival: ops{cas(history.Int(1), 3)}},
			{op: cas(history.Nil, 2), rival: ops{set}},
		}
	case history.ModelAppend, history.ModelSet:
		return []race{
			{op: one(history.Append, 2), rival: ops{one(history.Append, 3)}, both: count(2)},
			{ops{one(history.Append, 1)}, one(history.Append, 2), ops{one(history.Append, 3)}, count(3)},
		}
	case history.ModelCounter:
		add := one(history.Add, 1)
		return []race{{op: add, rival: ops{add}, both: count(2)}, {ops{add}, add, ops{add}, count(3)}}
	case history.ModelMutex:
		return []race{
			{op: one(history.Acquire, 1), rival: ops{one(history.Acquire, 2)}},
			{before: ops{one(history.Acquire, 1)}, op: one(history.Release, 1),
				rival: ops{one(history.Release, 1), one(history.Acquire, 2)}},
		}
	}
	return nil
}

// rivalTime limits the operations of the other client, which may wait for a lock of the first.
const rivalTime = time.Second

func (s *sitting) runRaces(ctx context.Context, pause time.Duration) {
	c, ok := s.client.(Stepwise)
	for _, r := range races(s.Kind) {
		if r.op.Model = s.Kind.Model; ok && s.Wrong == 0 && c.HasSteps(r.op) {
			s.runRace(ctx, c, r, pause)
		}
	}
}

func (s *sitting) runRace(ctx context.Context, c Stepwise, r race, pause time.Duration) {
	key, _ := newKey()
	// all reports whether all operations are ok.
	all := func(ctx context.Context, c workload.Client, ops ...workload.Op) (a workload.Answer, ok bool) {
		for _, op := range ops {
			op.Key, op.Model = key, s.Kind.Model
			if a, _ = s.do(ctx, c, op); a.Kind != history.OK {
				return a, false
			}
		}
		return a, true
	}
	if _, ok := all(ctx, s.client, r.before...); !ok {
		return
	}
	wait.For(ctx, pause)
	rival, overtaken := s.Dial(s.Node), false
	defer rival.Close()
	c.BeforeLastStep(func() {
		c.BeforeLastStep(nil)
		ctx, cancel := context.WithTimeout(ctx, rivalTime)
		defer cancel()
		fmt.Fprintln(&s.out, "  another client comes in between:")
		_, overtaken = all(ctx, rival, r.rival...)
	})
	_, done := all(ctx, s.client, r.op)
	if c.BeforeLastStep(nil); !done || !overtaken {
		return
	}
	if r.both != nil {
		wait.For(ctx, pause)
		if a, ok := all(ctx, s.client, workload.Op{F: history.Read}); !ok || r.both(a.Value) {
			return
		}
	}
	s.last, s.hopeless = r.op.F+": ok, although another client came in between", r.both == nil
	s.misled = true // a read may lag
	s.complain(fmt.Errorf("this %s has overwritten the work of the other client: its last request must fail "+
		"if the key has changed", r.op.F))
}
