package objects

import (
	"math/rand/v2"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// TestEveryWayAgrees compares queues that a choice makes valid with Porcupine. Here a choice must
// be found for every linearizable small queue, and for no other.
func TestQueue_Choice(t *testing.T) {
	c := Queue(checker.Limits{}).(Checker)
	found, none := 0, 0
	for seed := range uint64(4000) {
		r := rand.New(rand.NewPCG(seed, 17))
		w := queueReference()
		s := checkertest.RandomShape(r)
		s.Unknown, s.Values, s.Lies = max(s.Unknown, 0.2), 0, []float64{0, 0.1, 0.5}[r.IntN(3)]
		g := &generator{reference: w, Rand: r, Shape: s, state: w.start, holds: make(map[history.Process]string)}
		h := &history.History{Operations: s.Play(r, g)}
		for _, k := range c.normalize(h) {
			if k.withoutRepeats(queueEnqueue) != k || len(newQueueValues(k).unanswered) == 0 {
				continue
			}
			valid := mustAsk(k, k.ops)
			j := newJudgement(k, c.Limits)
			j.Decide(t.Context())
			if got := j.Verdict == checker.Valid; got != valid {
				t.Errorf("seed %d: a choice was found: %t, and the queue is linearizable: %t: %+v", seed, got, valid, k.ops)
			} else if valid {
				found++
			} else {
				none++
			}
		}
	}
	t.Logf("a choice was found for %d queues, and none for %d", found, none)
	if found < 300 || none < 300 {
		t.Errorf("%d and %d queues are too few", found, none)
	}
}

// A search over the dequeues without an answer, after the death of all nodes, takes more memory
// than allowed.
func TestQueue_UnknownDequeues(t *testing.T) {
	c := Queue(checker.Limits{Memory: 256 << 20})
	for seed := range uint64(5) {
		r := rand.New(rand.NewPCG(seed, 18))
		w := queueReference()
		s := checkertest.Shape{Operations: 2000, Clients: 10, Unknown: 0.05}
		g := &generator{reference: w, Rand: r, Shape: s, state: w.start, holds: make(map[history.Process]string)}
		h := &history.History{Operations: s.Play(r, g)}
		if got := c.Check(t.Context(), h); got.Verdict != checker.Valid {
			t.Errorf("seed %d: %v: %s", seed, got.Verdict, got.Message)
		}
	}
}
