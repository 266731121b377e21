package workload

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// aroundOutage returns the operations on a node that answers as down does in its second second,
// and has lost all its data afterwards.
func aroundOutage(t *testing.T, seed uint64, reads int, down clientFunc) (ops []history.Operation) {
	synctest.Test(t, func(t *testing.T) {
		rec, path := recorder(t)
		empty := func() *register { return &register{values: make(map[string]history.Value)} }
		before, after, began := empty(), empty(), time.Now()
		r := &Runner{Nodes: []string{"n1"}, Clients: 2, Rate: 100, Timeout: 200 * time.Millisecond, Recorder: rec,
			Seed: seed, Model: history.ModelCASRegister,
			Generator: NewRegister(Options{Keys: 3, Mix: map[string]int{history.Read: reads, history.Write: 1e6}})}
		r.Dial = func(string) Client {
			return clientFunc(func(ctx context.Context, op Op) Answer {
				switch time.Since(began) / time.Second {
				case 0:
					return before.apply(op)
				case 1:
					return down(ctx, op)
				}
				return after.apply(op)
			})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		ops = played(ctx, t, r, path).Operations
	})
	return ops
}

func TestWriteGaps(t *testing.T) {
	refuses := func(context.Context, Op) Answer { return Answer{Kind: history.Fail, Error: "refused"} }
	hangs := func(ctx context.Context, op Op) Answer {
		<-ctx.Done()
		return Unknown(op, "no answer")
	}
	for name, c := range map[string]struct {
		down        clientFunc
		reads       int // in the mix, beside a million writes
		least, most int // keys whose loss a read shows
	}{
		"the node refuses":     {refuses, 1, 3, 3},
		"the node hangs":       {hangs, 1, 1, 2}, // each client may be the first with its write
		"the mix has no reads": {refuses, 0, 0, 0},
	} {
		for seed := range uint64(10) {
			ops, lost := aroundOutage(t, seed, c.reads, c.down), make(map[string]bool)
			for _, op := range ops {
				if op.F == history.Read && op.CallTime < time.Second {
					t.Fatalf("%s: a read was added before the outage", name)
				} else if op.F == history.Read && op.Outcome == history.OK && history.IsNil(op.Output) {
					lost[op.Key] = true
				}
			}
			if len(lost) < c.least || len(lost) > c.most {
				t.Errorf("%s, seed %d: reads show the loss of %v", name, seed, lost)
			}
			if !slices.ContainsFunc(ops, func(op history.Operation) bool {
				return op.F == history.Write && op.Outcome != history.OK && op.CallTime > 1500*time.Millisecond
			}) {
				t.Errorf("%s, seed %d: the clients stopped writing during the outage", name, seed)
			}
		}
	}
}

func TestWriteGaps_Transactions(t *testing.T) {
	txn := func(value string) Op {
		return Op{F: history.Txn, Model: history.ModelMultiRegister, Value: history.Value(value)}
	}
	synctest.Test(t, func(t *testing.T) {
		r := &Runner{Generator: NewMultiRegister(Options{Keys: 3, Mix: map[string]int{history.Txn: 1}}),
			gaps: newWriteGaps()}
		done := func(value string) { r.gaps.note("n1", txn(value), Answer{Kind: history.OK}, 0) }
		wantRead := func(before, want string) {
			t.Helper()
			if read, needed := r.readBefore("n1", txn(before)); needed != (want != "") || string(read.Value) != want {
				t.Errorf("before %s, the client reads %q (%t), want %q", before, read.Value, needed, want)
			}
		}
		done(`[["w","x",1],["w","y",2],["w","z",3]]`)
		wantRead(`[["w","x",4]]`, "")

		r.gaps.note("n1", txn(`[["w","x",4]]`), Answer{Kind: history.Fail, Error: "refused"}, 0)
		time.Sleep(time.Second)
		wantRead(`[["w","x",5],["r","y",null],["w","z",6]]`, `[["r","x",null],["r","z",null]]`)
		wantRead(`[["r","x",null]]`, "")

		done(`[["w","x",5],["r","y",null],["w","z",6]]`)
		wantRead(`[["w","x",7],["w","z",8]]`, "")
		wantRead(`[["w","y",9]]`, `[["r","y",null]]`)
	})
}
