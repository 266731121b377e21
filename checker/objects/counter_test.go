package objects

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
)

// One add failed, and the counter is too great by one. Either add may be the cause, so the message
// has both. An add that was sent several times decides the name.
func TestCounter_Surplus(t *testing.T) {
	for attempts, want := range map[int]string{0: checker.NonLinearizable, 3: checker.DuplicateApply} {
		add := history.Operation{Process: 1, Key: "x", F: history.Add, Input: history.Int(1), Outcome: history.OK, Call: 0,
			Return: 1}
		if attempts > 0 {
			add.Rare = &history.Rare{Attempts: attempts}
		}
		h := &history.History{Operations: []history.Operation{
			add,
			{Process: 2, Key: "x", F: history.Add, Input: history.Int(1), Outcome: history.Fail, Error: "refused", Call: 2,
				Return: 3},
			{Process: 2, Key: "x", F: history.Read, Output: history.Int(2), Outcome: history.OK, Call: 4, Return: 5},
		}}
		check := Counter(checker.Limits{}).Check(context.Background(), h)
		if len(check.Anomalies) != 1 || check.Anomalies[0].Name != want ||
			!strings.HasSuffix(check.Anomalies[0].Message, "a refused add counts, or another one took effect twice.") {
			t.Errorf("an add in %d attempts: %+v, want %s", attempts, check.Anomalies, want)
		}
	}
}

// A read with an impossible sum is explained by the adds that had been called by then.
func TestCounter_WrongSum(t *testing.T) {
	for name, c := range map[string]struct{ history, want string }{
		"negative, with no add acknowledged": {`
			0 5 add 2
			1 3 read - -1`, "dirty-read [1]: Dirty read: client 1 read x = -1 at 0.000 s, although no negative add had been called by then."},
		"negative, although adds were acknowledged": {`
			0 1 add 2
			2 3 read - -1`, "dirty-read [2]: Dirty read: client 1 read x = -1 at 0.000 s, although no negative add had been called by then."},
		"negative, before a negative add": {`
			0 1 read - -1
			2 3 add -1`, "dirty-read [0]: Dirty read: client 0 read x = -1 at 0.000 s, although no negative add had been called by then."},
		"0, although an add was acknowledged": {`
			0 1 add 2
			2 3 read - 0`, "stale-read [0 2]: Stale read: client 1 read x = 0 at 0.000 s, although adds with a sum of 2 had been acknowledged: the last was client 0's add of 2 to x, 0 µs earlier."},
		"positive, without any add": {`
			0 1 read - 1`, "dirty-read [0]: Dirty read: client 0 read x = 1 at 0.000 s, although no add had been called by then."},
		"positive, before the add": {`
			0 1 read - 1
			2 3 add 1`, "dirty-read [0]: Dirty read: client 0 read x = 1 at 0.000 s, although no add had been called by then."},
		"2, before the add of 2": {`
			0 1 read - 2
			2 3 add 2`, "dirty-read [0]: Dirty read: client 0 read x = 2 at 0.000 s, although no add had been called by then."},
		"twice the sum of the adds": {`
			0 1 add 1
			2 3 read - 2`, "duplicate-apply [0 2]: Duplicate apply: client 1 read x = 2 at 0.000 s, although only 1 add of 1 had been called by then."},
		"negative, after a negative add": {`
			0 5 add -1
			1 3 read - -1`, ""},
	} {
		got := ""
		for _, a := range Counter(checker.Limits{}).Check(t.Context(),
			&history.History{Operations: script(t, c.history)}).Anomalies {
			got += fmt.Sprintf("%s %d: %s", a.Name, a.Ops, a.Message)
		}
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

// If an order of the adds exceeds 64 bits, the verdict is unknown. The check must not wrap around.
func TestCounter_Overflow(t *testing.T) {
	for name, c := range map[string]struct {
		history string
		want    checker.Verdict
	}{
		"up": {`
			0 1 add 9223372036854775807
			2 3 add 1
			4 5 read - -9223372036854775808`, checker.Unknown},
		"down": {`
			0 1 add -9223372036854775808
			2 3 add -1
			4 5 read - 9223372036854775807`, checker.Unknown},
		"up, by an unknown add": {`
			0 1 add 9223372036854775807
			2 - add 1
			4 5 read - 9223372036854775807`, checker.Unknown},
		"not quite up": {`
			0 1 add 9223372036854775806
			2 3 add 1
			4 5 read - 9223372036854775807`, checker.Valid},
		"not quite down": {`
			0 1 add -9223372036854775807
			2 3 add -1
			4 5 read - -9223372036854775808`, checker.Valid},
		"up and down again": {`
			0 1 add 9223372036854775807
			2 3 add -9223372036854775808
			4 5 read - -1`, checker.Valid},
		"the greatest number, after a small add": {`
			0 1 add 1
			2 3 read - 9223372036854775807`, checker.Invalid},
	} {
		check := Counter(checker.Limits{}).Check(t.Context(), &history.History{Operations: script(t, c.history)})
		if check.Verdict != c.want {
			t.Errorf("%s: %v, want %v: %s", name, check.Verdict, c.want, check.Message)
		}
	}
	h := &history.History{Operations: script(t, "0 1 add 9223372036854775807\n2 3 add 1")}
	h.Operations[1].Outcome = history.Fail
	if check := Counter(checker.Limits{}).Check(t.Context(), h); check.Verdict != checker.Valid {
		t.Errorf("one add failed: %v: %s", check.Verdict, check.Message)
	}
}

// The amounts can rule out one of the two causes of a surplus. The second add is refused.
func TestCounter_OneCauseFits(t *testing.T) {
	for text, want := range map[string]string{
		"0 1 add 10\n2 3 add 3\n4 5 read - 13": checker.DirtyRead,
		"0 1 add 2\n2 3 add 3\n4 5 read - 5":   checker.DirtyRead,
		"0 1 add 2\n2 3 add 9\n4 5 read - 4":   checker.DuplicateApply,
	} {
		h := &history.History{Operations: script(t, text)}
		h.Operations[1].Outcome = history.Fail
		found := Counter(checker.Limits{}).Check(t.Context(), h).Anomalies
		if len(found) != 1 || found[0].Name != want || strings.Contains(found[0].Message, "Either") {
			t.Errorf("%s: got %+v, want %s", text, found, want)
		}
	}
}

func TestCounter_SuspectsAddThatHung(t *testing.T) {
	h := &history.History{Operations: script(t, "0 1 add 1\n2 3 add 1\n4 5 add 1\n6 7 add 1\n8 9 read - 5")}
	for i := range h.Operations {
		h.Operations[i].ReturnTime = time.Millisecond
	}
	h.Operations[1].ReturnTime = time.Second
	found := Counter(checker.Limits{}).Check(t.Context(), h).Anomalies
	if len(found) != 1 || found[0].Name != checker.DuplicateApply || fmt.Sprint(found[0].Suspects) != "[2]" {
		t.Errorf("got %+v", found)
	}
}

// Adds are lost if the reads of the whole system stay too low, even without final states.
func TestCounter_LostForGood(t *testing.T) {
	const low = "0 1 add 1\n2 3 add 1\n4 5 read - 1\n"
	const twoReads = "0 1 read - 0\n2 3 read - 0\n4 5 add 1\n6 7 read - 0\n8 9 read - 0"
	for name, c := range map[string]struct {
		history, nodes string // nodes: one letter for each operation
		looked         bool
		want           string
	}{
		"one read":               {history: low, want: "stale-read 4"},
		"one read after the run": {history: low, looked: true, want: "lost-write 4"},
		"made up for":            {history: low + "6 7 read - 1\n8 9 read - 2", want: "stale-read 6"},
		"goes on from too low":   {history: low + "6 7 add 1\n8 9 read - 2", want: "lost-write 4"},
		"one node of three":      {history: twoReads, nodes: "abccc", want: "stale-read 8"},
		"two nodes of three":     {history: twoReads, nodes: "abccb", want: "lost-write 6"},
		"hidden by an open add":  {history: low + "6 9 add 1\n7 8 read - 2\n10 11 read - 2", want: "lost-write 4"},
		"after a stale read": {history: low + "6 7 read - 2\n8 9 add 1\n10 11 read - 2\n12 13 read - 2",
			want: "lost-write 10"},
		"after an unknown add": {history: "0 - add 5\n1 2 read - 5\n3 4 add 2\n5 6 read - 5\n7 8 read - 5",
			want: "lost-write 5"},
	} {
		h := &history.History{Operations: script(t, c.history)}
		for i, node := range c.nodes {
			h.Operations[i].Node = string(node)
		}
		if c.looked {
			h.FinalLooks = &history.Looks{Keys: 1, Read: 1}
		}
		found := Counter(checker.Limits{}).Check(t.Context(), h).Anomalies
		if len(found) != 1 || fmt.Sprint(found[0].Name, " ", found[0].Focus) != c.want {
			t.Errorf("%s: got %+v, want %s", name, found, c.want)
		}
	}
}
