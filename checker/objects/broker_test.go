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

// brokerReference tries every way in which the dequeues can have delivered the messages. It shares
// no code with Broker.
func brokerReference(ops []history.Operation) checker.Verdict {
	var sent, taken, open []history.Operation
	last := int64(-1) // the last call of a dequeue that took a message
	for _, o := range ops {
		switch {
		case o.F == history.Enqueue && o.Outcome == history.OK:
			sent = append(sent, o)
		case o.F == history.Dequeue && o.Outcome == history.Info:
			open = append(open, o)
		case o.F != history.Dequeue || o.Outcome == history.Fail:
		case string(o.Output) != "null":
			taken, last = append(taken, o), max(last, o.Call)
		}
	}
	for _, o := range taken {
		if !slices.ContainsFunc(ops, func(e history.Operation) bool {
			return e.F == history.Enqueue && e.Outcome != history.Fail && string(e.Input) == string(o.Output) &&
				e.Call < o.Return
		}) {
			return checker.Invalid
		}
	}
	end := history.Operation{Call: -1, Return: -1}
	for _, o := range ops {
		if o.F == history.Dequeue && o.Outcome == history.OK && string(o.Output) == "null" {
			end = o
		}
	}
	if end.Return < last {
		end.Call = -1
	}
	before := slices.DeleteFunc(slices.Clone(sent), func(o history.Operation) bool { return o.Return > end.Call })
	open = slices.DeleteFunc(open, func(o history.Operation) bool { return o.Call > end.Return })
	switch missing := undelivered(before, taken); {
	case missing > len(open):
		return checker.Invalid
	case len(sent) > 0 && undelivered(sent, taken) > missing:
		return checker.Unknown // they may still be in the queue
	case len(sent) == 0:
		return checker.Vacuous
	}
	return checker.Valid
}

// undelivered returns the least number of messages without a dequeue of their own.
func undelivered(sent, taken []history.Operation) int {
	if len(sent) == 0 {
		return 0
	}
	least := 1 + undelivered(sent[1:], taken)
	for i, d := range taken {
		if string(d.Output) == string(sent[0].Input) && d.Return > sent[0].Call {
			least = min(least, undelivered(sent[1:], slices.Delete(slices.Clone(taken), i, i+1)))
		}
	}
	return least
}

// brokerSummary returns the summary of a valid history.
func brokerSummary(ops []history.Operation) string {
	var acknowledged, sent, taken []history.Operation
	for _, o := range ops {
		switch {
		case o.F == history.Enqueue && o.Outcome == history.OK:
			acknowledged, sent = append(acknowledged, o), append(sent, o)
		case o.F == history.Enqueue && o.Outcome == history.Info:
			sent = append(sent, o)
		case o.F == history.Dequeue && o.Outcome == history.OK && string(o.Output) != "null":
			taken = append(taken, o)
		}
	}
	all := checker.ShowCount(len(acknowledged), "acknowledged message")
	again := len(taken) - len(sent) + undelivered(sent, taken)
	if unseen := undelivered(acknowledged, taken); unseen > 0 {
		return fmt.Sprintf("%d of %s came out, and %d came out again. Dequeues without an answer may have taken the others.",
			len(acknowledged)-unseen, all, again)
	}
	return fmt.Sprintf("All of %s came out, and %d came out again.", all, again)
}

// TestBroker_Agrees compares the check with brokerReference on random small histories. Whatever a
// first-in, first-out queue may do, a broker may do too.
func TestBroker_Agrees(t *testing.T) {
	rounds := checkertest.Rounds(6000)
	r := rand.New(rand.NewPCG(checkertest.Seed(), 23))
	verdicts, names := make(map[checker.Verdict]int), make(map[string]int)
	for round := range rounds {
		s := checkertest.RandomShape(r)
		s.Operations, s.Unknown = min(s.Operations, 9), s.Unknown/2
		ops := s.Play(r, &generator{reference: queueReference(), Rand: r, Shape: s, holds: make(map[history.Process]string)})
		checkertest.Stamp(ops)
		h := &history.History{Operations: ops}
		check := Broker{}.Check(t.Context(), h)
		if want := brokerReference(ops); check.Verdict != want {
			t.Fatalf("by the definition %v, by the check %v: %s %+v\n%s", want, check.Verdict, check.Message, check.Anomalies,
				checkertest.Dump(ops))
		}
		if check.Verdict == checker.Invalid && Queue(checker.Limits{}).Check(t.Context(), h).Verdict == checker.Valid {
			t.Fatalf("a correct queue is refused: %+v\n%s", check.Anomalies, checkertest.Dump(ops))
		}
		if want := brokerSummary(ops); check.Verdict == checker.Valid && check.Message != want {
			t.Fatalf("%q, want %q\n%s", check.Message, want, checkertest.Dump(ops))
		}
		verdicts[check.Verdict]++
		for _, a := range check.Anomalies {
			names[a.Name]++
			if !checkertest.Closely(round) {
				continue
			}
			breaks := func(h *history.History) bool { return brokerReference(h.Operations) == checker.Invalid }
			if err := checkertest.Proves(h, a, breaks); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Logf("%d histories: %v; findings: %v", rounds, verdicts, names)
	for _, v := range []checker.Verdict{checker.Valid, checker.Invalid, checker.Unknown} {
		if 100*verdicts[v] < 5*rounds {
			t.Errorf("%d histories are %v: too few", verdicts[v], v)
		}
	}
	if names[checker.LostWrite] == 0 || names[checker.DirtyRead] == 0 || len(names) != 2 {
		t.Errorf("the findings are %v", names)
	}
}

func TestBroker(t *testing.T) {
	for name, c := range map[string]struct{ history, want string }{
		"twice and out of order": {`
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 dequeue - 2
			6 7 dequeue - 1
			8 9 dequeue - 2
			10 11 dequeue - null`, "valid: All of 2 acknowledged messages came out, and 1 came out again."},
		"empty for a while": {`
			0 1 enqueue 1
			2 3 dequeue - null
			4 5 dequeue - 1`, "valid"},
		"lost": {`
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 enqueue 3
			6 7 dequeue - 2
			8 9 dequeue - null`, "invalid lost-write: Lost write: client 0's enqueue of 1 on x was acknowledged"},
		"not emptied": {`
			0 1 enqueue 1
			2 3 enqueue 2
			4 5 dequeue - 2`, "unknown: The key x could not be decided. Why: 1 acknowledged message did not come out"},
		"a dequeue without an answer may have taken it": {`
			0 1 enqueue 1
			2 - dequeue
			8 9 dequeue - null`, "valid"},
		"an enqueue without an answer": {`
			0 1 enqueue 1
			2 - enqueue 2
			4 - enqueue 3
			6 7 dequeue - 3
			8 9 dequeue - 1
			10 11 dequeue - null`, "valid"},
		"never sent": {`
			0 1 enqueue 1
			2 3 dequeue - 7
			4 5 dequeue - 1`, "invalid dirty-read"},
		"the same message twice, and one is lost": {`
			0 1 enqueue 1
			2 3 dequeue - 1
			4 5 dequeue - 1
			6 7 enqueue 1
			8 9 dequeue - null`, "invalid lost-write"},
		"nothing was acknowledged": {`
			0 1 dequeue - null`, "vacuous"},
	} {
		check := Broker{}.Check(t.Context(), &history.History{Operations: script(t, c.history)})
		got := check.Verdict.String() + ": " + check.Message
		if len(check.Anomalies) > 0 {
			got = check.Verdict.String() + " " + check.Anomalies[0].Name + ": " + check.Anomalies[0].Message
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// A message may wait to be delivered again. If the run ended before it had waited for that, a queue
// that once looked empty has lost nothing.
func TestBroker_NoFinalRead(t *testing.T) {
	for name, h := range map[string]history.History{
		"interrupted": {Interrupted: "after 1 s of 4 s"},
		"torn":        {Torn: "the last line is incomplete"},
		"unread":      {Incidents: []string{"the final read of y did not end"}},
		"not read":    {FinalLooks: &history.Looks{Keys: 2, Read: 1}},
		"down":        {NotBack: []history.Exit{{Node: "n1"}}},
		"stuck":       {NotRecovered: []history.Exit{{Node: "n1"}}},
	} {
		h.Operations = script(t, `
			0 1 enqueue 1
			2 3 dequeue - null`)
		if check := (Broker{}).Check(t.Context(), &h); check.Verdict != checker.Unknown {
			t.Errorf("%s: %v, want unknown", name, check.Verdict)
		}
		h.Operations[1].Rare = &history.Rare{Name: history.Final}
		if check := (Broker{}).Check(t.Context(), &h); check.Verdict != checker.Invalid {
			t.Errorf("%s, with a final read: %v, want invalid", name, check.Verdict)
		}
		h.Operations[1].Rare, h.FinalLooks = nil, &history.Looks{Keys: 2, Read: 2}
		if check := (Broker{}).Check(t.Context(), &h); check.Verdict != checker.Invalid {
			t.Errorf("%s, after all keys were read: %v, want invalid", name, check.Verdict)
		}
	}
}
