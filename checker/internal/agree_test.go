package internal_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// subject is a check, an object that sometimes lies, and the definition of the promise.
type subject struct {
	name    string
	checker checker.Checker
	// object returns an object for a short history. With big it must stay fast for a million
	// operations.
	object func(r *rand.Rand, s checkertest.Shape, big bool) checkertest.Object
	// after changes a history that has been played. It may be nil.
	after func(*rand.Rand, checkertest.Shape, checkertest.Object, []history.Operation) []history.Operation
	keeps func([]history.Operation) bool // tries every order
	// anomalies must all occur.
	anomalies []string
}

func (s subject) play(r *rand.Rand, shape checkertest.Shape, big bool) *history.History {
	object := s.object(r, shape, big)
	ops := shape.Play(r, object)
	if s.after != nil {
		ops = s.after(r, shape, object, ops)
	}
	return &history.History{Operations: ops}
}

// TestAgree compares each check with the definition of its promise, on random histories. Use
// -histories 1000000 for more of them.
func TestAgree(t *testing.T) {
	for _, s := range subjects() {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			verdicts, found := make(map[checker.Verdict]int), make(map[string]int)
			rounds := checkertest.Rounds(4800)
			for n := range rounds {
				r := rand.New(rand.NewPCG(checkertest.Seed(), uint64(n)))
				shape := checkertest.RandomShape(r)
				shape.Operations, shape.Lies = 4+r.IntN(5), shape.Lies/2
				h := s.play(r, shape, false)
				check, keeps := s.checker.Check(t.Context(), h), s.keeps(h.Operations)
				if check.Verdict == checker.Unknown || keeps != (check.Verdict != checker.Invalid) {
					t.Fatalf("history %d is %v, but the definition says %v: %s %+v\n%s", n, check.Verdict, keeps, check.Message,
						check.Anomalies, checkertest.Dump(h.Operations))
				}
				verdicts[check.Verdict]++
				for _, a := range check.Anomalies {
					if found[a.Name]++; !slices.Contains(a.Ops, a.Focus) || a.Message == "" || a.Proof == "" {
						t.Fatalf("history %d: incomplete proof %+v", n, a)
					}
				}
			}
			t.Log(verdicts, found)
			if min(verdicts[checker.Valid], verdicts[checker.Invalid]) < rounds/50 {
				t.Errorf("the histories are one-sided: %v", verdicts)
			}
			for _, name := range s.anomalies {
				if found[name] == 0 {
					t.Errorf("no history has %s: %v", name, found)
				}
			}
		})
	}
}

// BenchmarkMillion judges a million operations of ten clients. One in a thousand has no answer.
func BenchmarkMillion(b *testing.B) {
	for _, s := range subjects() {
		b.Run(s.name, func(b *testing.B) {
			shape := checkertest.Shape{Operations: 1_000_000, Clients: 10, Unknown: 0.001}
			checkertest.Time(b, s.checker, s.play(rand.New(rand.NewPCG(1, 1)), shape, true), checker.Valid)
		})
	}
}

// inSomeOrder reports whether the operations fit an order. Those with an unknown outcome may be
// left out, and failed ones are, except for a mismatch. must says that a must come before b.
func inSomeOrder[S any](
	ops []history.Operation, state S, step func(S, *history.Operation) (S, bool), must func(a, b *history.Operation) bool,
) bool {
	counts := func(o history.Operation) bool { return o.Outcome == history.OK || o.Error == history.Mismatch }
	if !slices.ContainsFunc(ops, counts) {
		return true
	}
	for i := range ops {
		o := &ops[i]
		blocked := slices.ContainsFunc(ops, func(a history.Operation) bool { return counts(a) && must(&a, o) })
		if o.Outcome == history.Fail && !counts(*o) || blocked {
			continue
		}
		if next, ok := step(state, o); ok && inSomeOrder(slices.Delete(slices.Clone(ops), i, i+1), next, step, must) {
			return true
		}
	}
	return false
}

func inRealTime(a, b *history.Operation) bool { return a.Return < b.Call }

func number(v history.Value) int64 {
	n, _ := history.Whole(v)
	return n
}

// liar is what the objects have in common.
type liar struct {
	r     *rand.Rand
	shape checkertest.Shape
	big   bool
	asked int64
}

func (l *liar) lies() bool { return l.r.Float64() < l.shape.Lies }

// key returns x, or in a big history a new key after so many operations.
func (l *liar) key(after int64) string {
	if l.asked++; !l.big {
		return "x"
	}
	return fmt.Sprint("k", l.asked/after)
}

// happens chooses the outcome. A read without an answer has failed.
func (l *liar) happens(o *history.Operation) bool {
	happens := l.shape.Outcome(l.r, o)
	if o.Outcome == history.Info && !history.Changes(o.F, o.Input) {
		o.Outcome = history.Fail
	}
	return happens && o.Outcome != history.Fail
}

func answer(o *history.Operation, v history.Value) {
	if o.Outcome == history.OK {
		o.Output = v
	}
}
