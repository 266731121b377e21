package objects

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// A smaller fault must not hide a loss.
func TestHiddenLoss(t *testing.T) {
	for name, c := range map[string]struct {
		check   checker.Checker
		history string
		want    string // the anomalies
		says    string // by the message of the loss
	}{
		"a queue that delivers twice": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 enqueue 3
			6 7 dequeue - 1
			8 9 dequeue - 1
			10 11 dequeue - 3
			12 13 dequeue - null`, "duplicate-apply lost-write", "no client ever dequeued it"},
		"a queue that delivers twice and loses nothing": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			6 7 dequeue - 1
			8 9 dequeue - 1
			10 11 dequeue - 2
			12 13 dequeue - null`, "duplicate-apply", ""},
		"a queue that delivers out of order": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 enqueue 3
			6 7 enqueue 4
			8 9 dequeue - 4
			10 11 dequeue - 2
			12 13 dequeue - null`, "lost-write reordered", "2 acknowledged values are lost"},
		"a queue with a value that was never sent": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 dequeue - 7
			4 5 dequeue - null`, "dirty-read lost-write", ""},
		"a queue that was not emptied": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 enqueue 3
			6 7 dequeue - 1
			8 9 dequeue - 1
			10 11 dequeue - 3`, "duplicate-apply reordered", ""},
		"a queue that was not empty when it said so": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 dequeue - null
			6 7 dequeue - 2`, "reordered stale-read", ""},
		"a dequeue without an answer may have taken it": {Queue(checker.Limits{}), `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 dequeue - 1
			6 7 dequeue - 1
			8 - dequeue
			10 11 dequeue - null`, "duplicate-apply", ""},
		"a set that shows an element twice": {Set(checker.Limits{}), `
			0 1 add 1
			2 3 add 2
			4 5 read - [1,1]`, "duplicate-apply lost-write", ""},
		"a set with an element that was never added": {Set(checker.Limits{}), `
			0 1 add 1
			2 3 read - [7]`, "dirty-read lost-write", ""},
		"a stale set that shows an element twice": {SetFull{}, `
			0 1 add 1
			2 3 add 2
			4 5 read - [1,1]`, "duplicate-apply lost-write", ""},
	} {
		t.Run(name, func(t *testing.T) {
			check := c.check.Check(t.Context(), &history.History{Operations: script(t, c.history)})
			var found []string
			for _, a := range check.Anomalies {
				found = append(found, a.Name)
				if a.Name == checker.LostWrite && !strings.Contains(a.Message, c.says) {
					t.Errorf("%q does not say %q", a.Message, c.says)
				}
			}
			slices.Sort(found)
			if got := strings.Join(found, " "); got != c.want {
				t.Errorf("found %s, want %s", got, c.want)
			}
		})
	}
}

// A message counts the values of its own key. The extent counts those of all keys.
func TestQueue_LossesOfAllKeys(t *testing.T) {
	ops := script(t, `
		0 1 enqueue 1
		2 3 enqueue 2
		4 5 dequeue - null
		6 7 enqueue 3
		8 9 dequeue - null`)
	ops[3].Key, ops[4].Key = "y", "y"
	all := Queue(checker.Limits{}).Check(t.Context(), &history.History{Operations: ops}).Anomalies
	if want := "on 2 keys of 2, which have lost 3 values together"; len(all) != 2 || all[0].Extent != want {
		t.Errorf("got %+v, want two anomalies %s", all, want)
	}
}

// TestQueue_Losses empties random queues at the end. Then the values that never came out are lost,
// whatever else is wrong.
func TestQueue_Losses(t *testing.T) {
	losses, beside := 0, 0
	for seed := range uint64(checkertest.Rounds(4000)) {
		r := rand.New(rand.NewPCG(checkertest.Seed()+seed, 19))
		w := queueReference()
		s := checkertest.RandomShape(r)
		s.Unknown, s.Values, s.Lies = 0, 0, 0.3
		ops := s.Play(r, &generator{reference: w, Rand: r, Shape: s, holds: make(map[history.Process]string)})
		last := history.Operation{F: history.Dequeue, Key: "x", Outcome: history.OK, Output: history.Nil, Process: 99}
		missing := make(map[string]bool)
		for _, o := range ops {
			if last.Call = max(last.Call, o.Return+1); o.F == history.Enqueue && o.Outcome == history.OK {
				missing[string(o.Input)] = true
			}
		}
		last.Return = last.Call + 1
		for _, o := range ops {
			if o.F == history.Dequeue {
				delete(missing, string(o.Output))
			}
		}
		check := Queue(checker.Limits{}).Check(t.Context(), &history.History{Operations: append(ops, last)})
		at := slices.IndexFunc(check.Anomalies, func(a checker.Anomaly) bool { return a.Name == checker.LostWrite })
		if (at >= 0) != (len(missing) > 0) || len(missing) > 1 &&
			!strings.Contains(check.Anomalies[at].Message, fmt.Sprintf("; %d acknowledged values are lost", len(missing))) {
			t.Fatalf("%d values never came out, and the check says %+v\n%s", len(missing), check.Anomalies,
				checkertest.Dump(ops))
		}
		if at >= 0 {
			if losses++; len(check.Anomalies) > 1 {
				beside++
			}
		}
	}
	if t.Logf("%d losses, %d beside other anomalies", losses, beside); beside < 100 {
		t.Error("too few")
	}
}
