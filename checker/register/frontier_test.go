package register

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/search"
	"schism/history"
)

// TestFrontier_LongerHistories compares the frontier with Porcupine on histories that are too long
// for brute force. A few values recur, and some operations have no answer.
func TestFrontier_LongerHistories(t *testing.T) {
	linearizable, not := 0, 0
	for seed := range uint64(checkertest.Rounds(2000)) {
		r := rand.New(rand.NewPCG(seed, checkertest.Seed()))
		s := checkertest.Shape{
			Operations: 20 + r.IntN(100), Clients: 2 + r.IntN(8), Values: 2 + r.IntN(4), Fails: 0.05, Vague: 0.1,
			Unknown: []float64{0, 0.02, 0.05}[r.IntN(3)], Lies: []float64{0, 0.01, 0.1}[r.IntN(3)],
		}
		ops := play(r, s)
		k := split(&history.History{Operations: ops})[0]
		want, ok, _ := search.Unguarded().Ask(context.Background(), model(), forPorcupine(k.tighten()), time.Second)
		if !ok {
			continue
		}
		for _, l := range []limits{usual, {narrow: 1 + r.IntN(4), widest: 1 << 20, apart: 1 + r.IntN(8)}} {
			f := newOrderSearch(k, l)
			got, ok := f.decide(time.Now().Add(time.Minute))
			if !ok || got != want || got && !f.legal() {
				t.Fatalf("seed %d, limits %+v: the frontier says %v (decided: %v), Porcupine %v\n%s", seed, l, got, ok, want,
					checkertest.Dump(ops))
			}
		}
		if want {
			linearizable++
		} else {
			not++
		}
	}
	t.Logf("%d histories are linearizable, %d are not", linearizable, not)
	if min(linearizable, not) < checkertest.Rounds(2000)/10 {
		t.Error("too few of one kind")
	}
}

// Five values, 20 clients and a thousand unanswered operations: Porcupine needs gigabytes after a
// tenth of it.
func TestFrontier_ManyUnanswered(t *testing.T) {
	for lies, want := range map[float64]checker.Verdict{0: checker.Valid, 0.9: checker.Invalid} {
		s := checkertest.Shape{Operations: 20_000, Clients: 20, Values: 5, Unknown: 0.05, Lies: lies}
		h := &history.History{Operations: play(rand.New(rand.NewPCG(1, 2)), s)}
		if c := (Checker{}).Check(t.Context(), h); c.Verdict != want {
			t.Errorf("with %v lies: %v, want %v: %s", lies, c.Verdict, want, c.Message)
		}
	}
}

// During an outage, thousands of changes time out. Then a cas fails, and does not say what it
// found: any of them may be the reason. But the old value cannot come back after that.
func TestFrontier_OutageAndVagueCAS(t *testing.T) {
	for last, want := range map[string]checker.Verdict{"2500": checker.Valid, "1": checker.Invalid} {
		lines := []string{"c1 n write x 1", "c1 ok"}
		for v := 10; v < 3000; v++ {
			change := []string{"write x", "cas x 1"}[v%2]
			lines = append(lines, fmt.Sprintf("c%d n %s %d", v, change, v), fmt.Sprintf("c%d info", v))
		}
		lines = append(lines, "c1 n read x", "c1 ok 1", "c1 n cas x 1 2", "c1 mismatch", "c1 n read x", "c1 ok "+last)
		for i := range lines {
			lines[i] = fmt.Sprint(i+1, " ", lines[i])
		}
		if c := (Checker{}).Check(t.Context(), script(t, strings.Join(lines, "\n"))); c.Verdict != want {
			t.Errorf("the last read sees %s: %v, want %v: %s", last, c.Verdict, want, c.Message)
		}
	}
}
