package objects

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

// A certain anomaly is found before Porcupine is called, with the shortest proof. The rest is left
// to Porcupine.
func TestRefute(t *testing.T) {
	queue, set, registers, text := Queue(checker.Limits{}), Set(checker.Limits{}), MultiRegister(checker.Limits{}),
		KV(checker.Limits{})
	for name, c := range map[string]struct {
		check   checker.Checker
		history string // one operation per line: call, return (- without an answer), f, input, output
		want    string // name and operations; empty: nothing is certain
	}{
		"two values are gone, and one dequeue has no answer": {queue, `
			0 1 enqueue 1
			2 3 enqueue 2
			4 - dequeue
			6 7 dequeue - null`, "lost-write [0 2 4 6]"},
		"one value is gone, and one dequeue has no answer": {queue, `
			0 1 enqueue 1
			4 - dequeue
			6 7 dequeue - null`, ""},
		"a value is gone, and the dequeue without an answer came later": {queue, `
			0 1 enqueue 1
			2 3 dequeue - null
			4 - dequeue`, "lost-write [0 2]"},
		"the enqueue may have come later": {queue, `
			0 3 enqueue 1
			2 4 dequeue - null
			5 - dequeue`, ""},
		"a later one came out": {queue, `
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 dequeue - 2
			6 - dequeue`, "reordered [0 2 4]"},
		"a later one came out, and one dequeue has no answer": {queue, `
			0 1 enqueue 1
			2 3 enqueue 2
			4 - dequeue
			6 7 dequeue - 2`, ""},
		"an enqueue without an answer need not have happened": {queue, `
			0 - enqueue 1
			2 - dequeue
			4 5 dequeue - null`, ""},
		"an enqueue without an answer happened if its value was dequeued": {queue, `
			0 1 enqueue 1
			2 - enqueue 2
			4 5 dequeue - 2
			6 7 dequeue - 1`, "reordered [0 2 4 6]"},
		"the same value twice": {queue, `
			0 1 enqueue 1
			2 3 enqueue 1
			4 - dequeue
			6 7 dequeue - null`, ""},
		"taken twice": {queue, `
			0 1 enqueue 1
			2 3 dequeue - 1
			4 5 dequeue - 1
			6 - dequeue`, "duplicate-apply [0 2 4]"},
		"a value that was never enqueued, and recurring values": {queue, `
			0 - enqueue 1
			2 - enqueue 1
			4 5 dequeue - 1
			6 7 dequeue - 77`, "dirty-read [6]"},
		"dequeued before the first of two enqueues": {queue, `
			0 1 dequeue - 1
			2 3 enqueue 1
			4 5 enqueue 1`, "non-linearizable [0 2]"},
		"dequeued between two enqueues": {queue, `
			0 1 enqueue 1
			2 3 dequeue - 1
			4 5 enqueue 1
			6 - dequeue
			8 9 dequeue - null`, ""},
		"a value that was never written, and recurring values": {registers, `
			0 - txn [["w","x",1]]
			2 - txn [["w","x",1]]
			4 5 txn [["r","x",null]] [["r","x",77]]`, "dirty-read [4]"},
		"a value that was written, and recurring values": {registers, `
			0 - txn [["w","x",1]]
			2 - txn [["w","x",1]]
			4 5 txn [["r","x",null]] [["r","x",1]]`, ""},
		"an element that was never added, and recurring adds": {set, `
			0 - add 1
			2 - add 1
			4 5 read - [1]
			6 7 read - [1,77]`, "dirty-read [6]"},
		"an element before the first of two adds of it": {set, `
			0 1 read - [1]
			2 3 add 1
			4 5 add 1`, "non-linearizable [0 2]"},
		"an element between two adds of it": {set, `
			0 1 add 1
			2 3 read - [1]
			4 5 add 1`, ""},
		"a register alone": {registers, `
			0 1 txn [["w","x",1],["w","y",1]]
			2 3 txn [["w","x",2]]
			4 5 txn [["r","y",null],["r","x",null]] [["r","y",1],["r","x",1]]`, "stale-read [0 2 4]"},
		"a read and a write are one step": {registers, `
			0 1 txn [["w","x",1]]
			2 5 txn [["r","x",null],["w","x",2]] [["r","x",1],["w","x",2]]
			3 4 txn [["r","x",null],["w","x",3]] [["r","x",1],["w","x",3]]`, "lost-update [0 2 3]"},
		"only two together": {registers, `
			0 9 txn [["w","x",1],["w","y",1]]
			2 3 txn [["r","x",null],["r","y",null]] [["r","x",1],["r","y",null]]`, "G-single [0 2]"},
		"a value that is written over at once": {registers, `
			0 1 txn [["w","x",1],["w","x",2]]
			2 3 txn [["r","x",null]] [["r","x",1]]`, "G1b [0 2]"},
		"a text without the appended one": {text, `
			0 1 put "a"
			2 3 append "b"
			4 5 get - "a"`, "stale-read [0 2 4]"},
		"a put may have come after it": {text, `
			0 3 put "a"
			2 4 append "b"
			5 6 get - "a"`, ""},
		"the append was not over": {text, `
			2 5 append "b"
			4 6 get - "a"`, ""},
		"written twice by one transaction": {MultiRegister(checker.Limits{}), `
			0 1 txn [["w","x",1],["w","x",2]]
			2 3 txn [["r","x",null]] [["r","x",2]]`, ""},
		"written, then read": {MultiRegister(checker.Limits{}), `
			0 1 txn [["w","x",1],["r","x",null]] [["w","x",1],["r","x",1]]
			2 3 txn [["r","x",null]] [["r","x",null]]`, "stale-read [0 2]"},
		"the append need not have happened": {text, `
			2 - append "b"
			4 6 get - "a"`, ""},
	} {
		h := &history.History{Operations: script(t, c.history)}
		got := ""
		for _, k := range c.check.(Checker).normalize(h) {
			if k.unsupported != "" {
				t.Fatalf("%s: %s", name, k.unsupported)
			}
			j := newJudgement(k, checker.Limits{})
			if j.Decide(t.Context()); len(j.found) == 0 {
				continue
			}
			var calls []int64
			for _, o := range j.found[0].Ops {
				calls = append(calls, o.Call)
			}
			slices.Sort(calls)
			got = j.found[0].Name + " " + strings.ReplaceAll(string(history.Encode(slices.Compact(calls))), ",", " ")
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// An anomaly that happens before a value recurs needs no search, and stays an anomaly.
func TestRefute_BeforeItRecurs(t *testing.T) {
	for name, c := range map[string]struct {
		check   func(checker.Limits) checker.Checker
		history string
		anomaly string
	}{
		"a queue": {Queue, `
			0 1 enqueue 1
			2 3 dequeue - 1
			4 5 dequeue - 1
			6 7 enqueue 1`, checker.DuplicateApply},
		"a queue with an open dequeue": {Queue, `
			0 1 enqueue 1
			2 3 enqueue 2
			4 9 dequeue - 1
			5 6 dequeue - null
			7 8 enqueue 1`, checker.LostWrite},
		"explained by the recurring value": {Queue, `
			0 1 enqueue 1
			2 3 dequeue - 1
			4 5 enqueue 1
			6 7 dequeue - 1`, ""},
		"wrong after it recurs": {Queue, `
			0 1 enqueue 1
			2 3 enqueue 1
			4 5 dequeue - 1
			6 7 dequeue - null`, ""},
		"before an add of 2": {Counter, `
			0 1 add 1
			2 3 read - 0
			4 5 add 2`, checker.StaleRead},
		"a lock": {Mutex, `
			0 1 acquire 1
			2 3 acquire 2
			4 5 release 2
			6 7 acquire 2`, checker.SplitBrain},
	} {
		t.Run(name, func(t *testing.T) {
			k := c.check(checker.Limits{}).(Checker).normalize(&history.History{Operations: script(t, c.history)})[0]
			j := newJudgement(k, checker.Limits{})
			j.Decide(t.Context())
			got := ""
			for _, f := range j.found {
				got += f.Name
			}
			if got != c.anomaly {
				t.Errorf("found %q, want %q", got, c.anomaly)
			}
		})
	}
}

func script(t *testing.T, text string) (all []history.Operation) {
	t.Helper()
	for i, line := range strings.Split(strings.TrimSpace(text), "\n") {
		part := append(strings.Fields(line), "", "")
		o := history.Operation{Process: history.Process(i), F: part[2], Key: "x", Outcome: history.OK,
			Call: number(t, part[0]), Return: -1}
		if part[1] == "-" {
			o.Outcome = history.Info
		} else {
			o.Return = number(t, part[1])
		}
		if part[3] != "" && part[3] != "-" {
			o.Input = history.Value(part[3])
		}
		if o.Output = history.Value(part[4]); o.F == history.Txn && part[4] == "" {
			o.Output = o.Input
		}
		all = append(all, o)
	}
	return all
}

func number(t *testing.T, text string) (n int64) {
	t.Helper()
	for _, c := range text {
		n = 10*n + int64(c-'0')
	}
	return n
}
