package workload

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"schism/history"
)

// register is a system in memory.
type register struct {
	mu     sync.Mutex
	values map[string]history.Value
}

func (r *register) apply(op Op) Answer {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.values[op.Key]
	switch op.F {
	case history.Read:
		return Answer{Kind: history.OK, Value: now}
	case history.Write:
		r.values[op.Key] = op.Value
	case history.CAS:
		from, to, _ := history.SplitPair(op.Value)
		if history.Text(from) != history.Text(now) {
			return Answer{Kind: history.Fail, Error: history.Mismatch, Found: []byte(history.Text(now))}
		}
		r.values[op.Key] = to
	}
	return Answer{Kind: history.OK}
}

// clientFunc is a client that consists of its Do method.
type clientFunc func(context.Context, Op) Answer

func (f clientFunc) Do(ctx context.Context, op Op) Answer { return f(ctx, op) }
func (clientFunc) Close()                                 {}

// played runs the clients to their end, and returns the history of their recorder.
func played(ctx context.Context, t *testing.T, r *Runner, path string) *history.History {
	t.Helper()
	if err := r.Run(ctx); err != nil {
		t.Fatal(err)
	}
	if err := r.Recorder.(*history.Recorder).Close(); err != nil {
		t.Fatal(err)
	}
	h, err := history.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func recorder(t testing.TB) (*history.Recorder, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "history.jsonl")
	r, err := history.Create(path, history.Header{})
	if err != nil {
		t.Fatal(err)
	}
	return r, path
}

var someKeys = Options{Keys: 3, Mix: map[string]int{history.Read: 5, history.Write: 4, history.CAS: 1}}

func TestRegister_UniqueValues(t *testing.T) {
	g := NewRegister(someKeys)
	system := &register{values: make(map[string]history.Value)}
	r := rand.New(rand.NewPCG(1, 1))
	written := make(map[string]bool)
	matched, missed := 0, 0
	for range 20_000 {
		op := g.Next(r)
		a := system.apply(op)
		g.Done(op, a)
		value := op.Value
		switch {
		case op.F == history.Read:
			continue
		case op.F == history.CAS && a.Kind == history.OK:
			matched++
		case op.F == history.CAS:
			missed++
		}
		if op.F == history.CAS {
			_, value, _ = history.SplitPair(op.Value)
		}
		if written[string(value)] {
			t.Fatalf("%s writes %s a second time", op.F, value)
		}
		written[string(value)] = true
	}
	if matched == 0 {
		t.Errorf("not one of %d cas matched", missed)
	}
	if want := []string{"x", "y", "z"}; !slices.Equal(g.Keys(), want) {
		t.Errorf("keys %v, want %v", g.Keys(), want)
	}
}

func TestGenerator_Seed(t *testing.T) {
	draw := func(seed uint64) (ops []string) {
		g, r := NewRegister(someKeys), rand.New(rand.NewPCG(seed, 1))
		for range 100 {
			op := g.Next(r)
			ops = append(ops, fmt.Sprint(op.F, op.Key, string(op.Value)))
		}
		return ops
	}
	if !slices.Equal(draw(1), draw(1)) || slices.Equal(draw(1), draw(2)) {
		t.Error("one seed must give one run of operations, another one another")
	}
}

func TestRunner_RecordsEveryOperation(t *testing.T) {
	rec, path := recorder(t)
	system := &register{values: make(map[string]history.Value)}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	asked := map[string]*atomic.Int64{"n1": new(atomic.Int64), "n2": new(atomic.Int64), "n3": new(atomic.Int64)}
	var few atomic.Int64 // nodes that got fewer than 50 operations
	few.Store(3)
	r := &Runner{
		Nodes: []string{"n1", "n2", "n3"}, Clients: 8, Timeout: time.Second, Seed: 1,
		Generator: NewRegister(someKeys), Recorder: rec,
		Dial: func(node string) Client {
			return clientFunc(func(_ context.Context, op Op) Answer {
				if asked[node].Add(1) == 50 && few.Add(-1) == 0 {
					cancel()
				}
				return system.apply(op)
			})
		},
	}
	h := played(ctx, t, r, path)
	nodes := make(map[string]bool)
	for _, op := range h.Operations {
		nodes[op.Node] = true
		if op.Return < 0 {
			t.Fatalf("operation %d has no completion", op.Call)
		}
		if op.F == history.CAS && op.Outcome == history.Fail && len(op.Found()) == 0 {
			t.Fatalf("a cas that did not match does not tell what it found: %+v", op)
		}
	}
	if len(h.Operations) < 100 || len(nodes) != 3 {
		t.Errorf("%d operations on nodes %v", len(h.Operations), nodes)
	}
}

// Clients read at some nodes and write at others. Each stays at its two nodes.
func TestRunner_Places(t *testing.T) {
	rec, path := recorder(t)
	system := &register{values: make(map[string]history.Value)}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	asked := map[string]*atomic.Int64{"n1": new(atomic.Int64), "n2": new(atomic.Int64), "n3": new(atomic.Int64)}
	var few, open atomic.Int64 // nodes that got fewer than 50 operations; connections
	few.Store(3)
	r := &Runner{
		Nodes: []string{"n1", "n2", "n3"}, Readers: []string{"n2", "n3"}, Writers: []string{"n1"},
		Clients: 4, Timeout: time.Second, Seed: 1, Generator: NewRegister(someKeys), Recorder: rec,
		Dial: func(node string) Client {
			open.Add(1)
			return countedClient{&open, func(_ context.Context, op Op) Answer {
				if (op.F == history.Read) == (node == "n1") {
					t.Errorf("a %s at %s", op.F, node)
				}
				n := asked[node].Add(1)
				if n == 50 && few.Add(-1) == 0 {
					cancel()
				}
				if n%20 == 0 {
					return Answer{Kind: history.Info, Error: "reset"}
				}
				return system.apply(op)
			}}
		},
	}
	r.Open(ctx)
	h := played(ctx, t, r, path)
	at := make(map[string]string)
	for _, op := range h.Operations {
		client := fmt.Sprint(op.Process%4, history.Changes(op.F, op.Input))
		if before := at[client]; before != "" && before != op.Node {
			t.Errorf("client %s moved from %s to %s", client, before, op.Node)
		}
		at[client] = op.Node
	}
	if open.Load() != 0 {
		t.Errorf("%d connections are still open", open.Load())
	}
}

// countedClient says how many like it are open.
type countedClient struct {
	open *atomic.Int64
	clientFunc
}

func (c countedClient) Close() { c.open.Add(-1) }

// After an unknown outcome, the process number and the client are replaced.
func TestRunner_NewProcessAfterInfo(t *testing.T) {
	rec, path := recorder(t)
	var dialled atomic.Int64
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	r := &Runner{
		Nodes: []string{"n1"}, Clients: 2, Timeout: time.Second, Rate: 1000, FirstProcess: 5,
		Generator: NewRegister(Options{Keys: 1, Mix: map[string]int{history.Write: 1}}), Recorder: rec,
		Dial: func(string) Client {
			if dialled.Add(1) == 20 {
				cancel()
			}
			return clientFunc(func(context.Context, Op) Answer { return Answer{Kind: history.Info, Error: "reset"} })
		},
	}
	h := played(ctx, t, r, path)
	seen := make(map[history.Process]bool)
	for _, op := range h.Operations {
		if seen[op.Process] || op.Process < 5 {
			t.Fatalf("process %v is used after its info", op.Process)
		}
		seen[op.Process] = true
	}
	if n := int64(len(h.Operations)); n < 4 || dialled.Load() < n {
		t.Errorf("%d operations by %d clients", n, dialled.Load())
	}
	if next := r.NextProcess(); seen[next] {
		t.Errorf("NextProcess gives %v, which is used", next)
	}
}

type reusableClient struct{ clientFunc }

func (reusableClient) Reusable() bool { return true }

// A client that can go on after an info stays as another process, and pauses as after a refusal.
func TestRunner_ReusableAfterInfo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec, path := recorder(t)
		var dialled atomic.Int64
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		h := played(ctx, t, &Runner{
			Nodes: []string{"n1"}, Clients: 1, Timeout: time.Second, Recorder: rec,
			Generator: NewRegister(Options{Keys: 1, Mix: map[string]int{history.Write: 1}}),
			Dial: func(string) Client {
				dialled.Add(1)
				return reusableClient{func(context.Context, Op) Answer { return Answer{Kind: history.Info, Error: "503"} }}
			},
		}, path)
		if ops := h.Operations; len(ops) < 5 || len(ops) > 200 || dialled.Load() > 2 || ops[0].Process == ops[1].Process {
			t.Errorf("%d operations by %d clients", len(ops), dialled.Load())
		}
	})
}

func TestRunner_Rate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec := &counter{}
		r := &Runner{
			Nodes: []string{"n1"}, Clients: 10, Timeout: time.Second, Rate: 200,
			Generator: NewRegister(someKeys), Recorder: rec,
			Dial: func(string) Client {
				return clientFunc(func(context.Context, Op) Answer { return Answer{Kind: history.OK} })
			},
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := r.Run(ctx); err != nil {
			t.Fatal(err)
		}
		if n := rec.n.Load() / 2; n < 1990 || n > 2010 {
			t.Errorf("%d operations in 10 s, want 2000", n)
		}
	})
}

// In a cluster of 50 nodes, all but the leader reject operations. The leader's clients must still
// get a good part of the rate.
func TestRunner_RateOfRefusedClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var served atomic.Int64
		r := &Runner{
			Nodes: make([]string, 50), Clients: 100, Timeout: time.Second, Rate: 300,
			Generator: NewRegister(someKeys), Recorder: &counter{},
			Dial: func(node string) Client {
				return clientFunc(func(context.Context, Op) Answer {
					if node == "leader" {
						served.Add(1)
						return Answer{Kind: history.OK}
					}
					return Answer{Kind: history.Fail, Error: "not the leader"}
				})
			},
		}
		r.Nodes[7] = "leader"
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := r.Run(ctx); err != nil {
			t.Fatal(err)
		}
		if n := served.Load(); n < 300 { // an equal share for each client would be 60
			t.Errorf("the leader served %d of 3000 operations", n)
		}
	})
}

type counter struct{ n atomic.Int64 }

func (c *counter) Record(e history.Event) (history.Event, error) { c.n.Add(1); return e, nil }

func TestRunner_HistoryFails(t *testing.T) {
	full := errors.New("disk full")
	r := &Runner{
		Nodes: []string{"n1"}, Clients: 3, Timeout: time.Second, Generator: NewRegister(someKeys), Recorder: broken{full},
		Dial: func(string) Client {
			return clientFunc(func(context.Context, Op) Answer { return Answer{Kind: history.OK} })
		},
	}
	if err := r.Run(t.Context()); !errors.Is(err, full) {
		t.Errorf("got %v, want %v", err, full)
	}
}

type broken struct{ err error }

func (b broken) Record(e history.Event) (history.Event, error) { return e, b.err }

func TestRunner_NoReason(t *testing.T) {
	c := clientFunc(func(context.Context, Op) Answer { return Answer{Kind: history.Fail} })
	if _, err := Do(&counter{}, c, 0, "n1", Op{F: history.Read}, time.Second); err == nil {
		t.Error("a fail without a reason was taken")
	}
	c = func(context.Context, Op) Answer { return Answer{} }
	if _, err := Do(&counter{}, c, 0, "n1", Op{F: history.Read}, time.Second); err == nil {
		t.Error("an answer without a kind was taken")
	}
}

func TestRate_Text(t *testing.T) {
	for text, want := range map[string]Rate{"500/s": 500, "2k/s": 2000, "30/min": 0.5, "1.5/s": 1.5, "10 / s": 10,
		"1/h": 1.0 / 3600, "1000k/s": 1e6} {
		var r Rate
		if err := r.UnmarshalText([]byte(text)); err != nil || r != want {
			t.Errorf("%s reads as %v (%v), want %v", text, r, err, want)
		}
		var again Rate
		if err := again.UnmarshalText([]byte(r.String())); err != nil || again != r {
			t.Errorf("%v is written as %s, which reads as %v (%v)", r, r, again, err)
		}
	}
	for _, text := range []string{"500", "x/s", "5/parsec", "-5/s", "0/s", "NaN/s", "Inf/s", "1e308k/s", "1e-300/s",
		"1001k/s", "/s", ""} {
		var r Rate
		if err := r.UnmarshalText([]byte(text)); err == nil {
			t.Errorf("%q reads as %v", text, r)
		}
	}
}

// BenchmarkRunner measures the whole path of an operation, through the runner and into the file.
// The goal is 20,000 per second.
func BenchmarkRunner(b *testing.B) {
	rec, _ := recorder(b)
	system := &register{values: make(map[string]history.Value)}
	ctx, cancel := context.WithCancel(b.Context())
	defer cancel()
	left := atomic.Int64{}
	left.Store(int64(b.N))
	r := &Runner{
		Nodes: []string{"n1", "n2"}, Clients: 16, Timeout: time.Second,
		Generator: NewRegister(Options{Keys: 3, Mix: map[string]int{history.Read: 1, history.Write: 1}}), Recorder: rec,
		Dial: func(string) Client {
			return clientFunc(func(_ context.Context, op Op) Answer {
				if left.Add(-1) <= 0 {
					cancel()
				}
				return system.apply(op)
			})
		},
	}
	b.ResetTimer()
	if err := r.Run(ctx); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "op/s")
}
