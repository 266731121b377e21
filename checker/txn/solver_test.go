package txn

import (
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"schism/checker"
)

// orderProblem has edges and clauses for a few events.
type orderProblem struct {
	events  int
	edges   [][2]int32
	clauses [][][2]int32 // each clause is a list of pairs; in one of them, the first event must come before the second
}

func newOrderProblem(r *rand.Rand) orderProblem {
	p := orderProblem{events: 3 + r.IntN(4)}
	pair := func() [2]int32 {
		a := r.IntN(p.events)
		return [2]int32{int32(a), int32((a + 1 + r.IntN(p.events-1)) % p.events)}
	}
	for range r.IntN(4) {
		if e := pair(); e[0] < e[1] {
			p.edges = append(p.edges, e)
		}
	}
	for range 1 + r.IntN(5*p.events) {
		var c [][2]int32
		for range 1 + r.IntN(3) {
			c = append(c, pair())
		}
		p.clauses = append(p.clauses, c)
	}
	return p
}

// holds reports whether an order satisfies all edges and clauses. It is given by the places of the
// events.
func (p orderProblem) holds(place []int32) bool {
	before := func(e [2]int32) bool { return place[e[0]] < place[e[1]] }
	for _, e := range p.edges {
		if !before(e) {
			return false
		}
	}
	for _, c := range p.clauses {
		is := false
		for _, e := range c {
			is = is || before(e)
		}
		if !is {
			return false
		}
	}
	return true
}

// possible tries all orders.
func (p orderProblem) possible() (is bool) {
	order, place := make([]int, p.events), make([]int32, p.events)
	for i := range order {
		order[i] = i
	}
	permute(order, func(order []int) {
		for at, event := range order {
			place[event] = int32(at)
		}
		is = is || p.holds(place)
	})
	return is
}

func TestSolver_AgreesWithBruteForce(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	made := map[bool]int{}
	n := rounds(20_000)
	for range n {
		p := newOrderProblem(r)
		s := newSolver(newSequence(p.events, p.edges), defaultMemory)
		var wrong *clause
		for i, c := range p.clauses {
			one := &clause{events: []int32{int32(i)}}
			for _, e := range c {
				if l := s.earlier(e[0], e[1]); !slices.Contains(one.literals, l) {
					one.literals = append(one.literals, l)
				}
			}
			if wrong = s.add(one); wrong != nil {
				break
			}
			if r.IntN(3) == 0 { // add some clauses after others are decided
				if wrong, _ = s.solve(t.Context()); wrong != nil {
					break
				}
			}
		}
		if wrong == nil {
			wrong, _ = s.solve(t.Context())
		}
		if want := p.possible(); want != (wrong == nil) {
			t.Fatalf("possible: %v, contradiction: %v: %+v", want, wrong, p)
		}
		if wrong == nil && !p.holds(s.place) {
			t.Fatalf("the order %v breaks %+v", s.event, p)
		}
		if wrong != nil {
			alone := orderProblem{events: p.events, edges: p.edges}
			for _, c := range s.supportingClauses(wrong) {
				if !c.isCycle && len(c.learnedFrom) == 0 {
					alone.clauses = append(alone.clauses, p.clauses[c.events[0]])
				}
			}
			if alone.possible() {
				t.Fatalf("%+v is possible, without the others of %+v", alone, p)
			}
		}
		made[wrong == nil]++
	}
	t.Log(made)
	if made[true] < n/4 || made[false] < n/4 {
		t.Errorf("%v: want both kinds", made)
	}
}

// If the search reaches a limit, the verdict is unknown and no goroutine is left.
func TestSearch_Limits(t *testing.T) {
	workload := sessionWorkload{clients: 20, txns: 100, steps: 15, keys: 10_000, zipf: true, values: 5, sequential: true}
	hard := workload.history(1)
	before := runtime.NumGoroutine()
	for name, l := range map[string]checker.Limits{
		"time":   {Time: 500 * time.Millisecond},
		"memory": {Memory: 100_000},
	} {
		started := time.Now()
		check := RWRegister{Isolation: SnapshotIsolation, Limits: l}.Check(context.Background(), hard)
		if check.Verdict != checker.Unknown || time.Since(started) > 30*time.Second {
			t.Errorf("%s: %v after %v: %s", name, check.Verdict, time.Since(started), check.Message)
		}
		t.Log(time.Since(started), check.Message)
	}
	// A goroutine that has reported its end still counts until it has returned.
	for limit := time.Now().Add(10 * time.Second); runtime.NumGoroutine() > before; time.Sleep(time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("%d goroutines 10 s after the check, and %d before", runtime.NumGoroutine(), before)
		}
	}
}

// If the time is over before a proof is short, the proof stays long. Each of its thousands of
// transactions would need another search.
func TestProve_Limits(t *testing.T) {
	long := sessionWorkload{clients: 5, txns: 4_000, steps: 4, keys: 10, values: 5}.history(1)
	started := time.Now()
	check := RWRegister{Limits: checker.Limits{Time: time.Second}}.Check(t.Context(), long)
	if check.Verdict == checker.Valid || time.Since(started) > 30*time.Second {
		t.Errorf("%v after %v: %s", check.Verdict, time.Since(started), check.Message)
	}
	t.Log(check.Verdict, time.Since(started), check.Anomalies)
}
