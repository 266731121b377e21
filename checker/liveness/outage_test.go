package liveness

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/history"
	"schism/internal/reasons"
)

// asking writes the lines of clients that ask the nodes n2 to n5 once a second.
func asking(from, to int, outcome string) (lines string) {
	for at := from; at < to; at++ {
		for node := 2; node <= 5; node++ {
			client := 10*at + node
			lines += fmt.Sprintf("%d.%d c%d n%d call\n%[1]d.%[2]d1 c%[3]d %[5]s\n", at, node, client, node, outcome)
		}
	}
	return lines
}

// The live nodes send each client on to the dead leader. The failure is still theirs.
func TestUnavailable_Redirected(t *testing.T) {
	h := script(t, asking(0, 1, "ok@n1")+"1 kill n1\n"+asking(1, 9, "fail@n1")+"9 heal\n"+asking(9, 10, "ok"))
	for limit, want := range map[time.Duration]checker.Verdict{5: checker.Invalid, 9: checker.Valid} {
		check := Checker{Limits{Unavailable: limit * time.Second}}.Check(t.Context(), h)
		if check.Verdict != want || check.Periods[0].Asked != 32 {
			t.Errorf("with a limit of %d s: %v, %+v", limit, check.Verdict, check.Periods[0])
		}
	}
}

func TestOutage(t *testing.T) {
	before, refused, after := asking(0, 1, "ok"), asking(1, 26, "fail"), asking(26, 27, "ok")
	const slowly = "0 c1 n2 call\n0.9 c1 ok\n1 kill n1\n"
	for name, c := range map[string]struct {
		lines string
		want  checker.Verdict
		named bool
	}{
		"a node is down":      {before + "1 kill n1\n" + refused + "26 heal\n" + after, checker.Invalid, true},
		"a node is cut off":   {before + "1 cut n1\n" + refused + "26 heal\n" + after, checker.Invalid, true},
		"a node is half cut":  {before + "1 link n1 n2\n" + refused + "26 heal\n" + after, checker.Valid, false},
		"clients are cut off": {before + "1 hold n1\n" + refused + "26 heal\n" + after, checker.Valid, false},
		"the load is lower":   {before + "1 kill n1\n1 load 3/s\n" + refused, checker.Invalid, true},
		"the load is higher":  {before + "1 kill n1\n1 load 50/s\n" + refused, checker.Valid, false},
		"the load is tiny":    {before + "1 kill n1\n1 load 0.2/s\n" + refused, checker.Valid, false},
		"two nodes are away":  {before + "1 kill n1\n1 kill n2\n" + refused, checker.Valid, true},
		"n1 is never asked":   {before + refused + after, checker.Valid, true},
		"nothing ever worked": {"1 kill n1\n" + refused + "26 heal", checker.Valid, true},
		"the machine stood":   {before + "1 kill n1\n" + refused + "25.9 stall 8\n26 heal", checker.Unknown, true},
		"it stood briefly, three times": {before + "1 kill n1\n" + asking(1, 6, "fail") + "5.9 stall 0.3\n" +
			asking(6, 12, "fail") + "11.9 stall 0.3\n" + asking(12, 20, "fail") + "19.9 stall 0.3\n" + asking(20, 26, "fail"),
			checker.Unknown, true},
		"it is short":         {before + "1 kill n1\n" + asking(1, 4, "fail") + after + "27 heal", checker.Valid, false},
		"it lasts to the end": {before + asking(1, 4, "fail"), checker.Valid, true},
		"a second fault begins": {before + "1 kill n1\n" + asking(1, 13, "fail") + "13 heal\n13.1 cut n1\n" +
			asking(13, 26, "fail") + "26 heal", checker.Valid, true},
		"nodes may back off": {before + "1 kill n1\n" + asking(1, 20, "ok") + "20 heal\n20.1 kill n1\n" +
			asking(20, 45, "fail") + "45 heal", checker.Valid, true},
		"clients give up early": {slowly + asking(1, 20, "fail") + "20 c2 n2 call\n21 c2 info\n" + asking(21, 26, "fail"),
			checker.Unknown, true},
		"only the first ones do": {slowly + "1 c2 n2 call\n2 c2 info\n" + asking(2, 26, "fail"), checker.Invalid, true},
		"errors come at once":    {slowly + asking(1, 26, "info"), checker.Invalid, true},
	} {
		h := script(t, c.lines)
		check := Checker{Limits{Outage: 20 * time.Second}}.Check(t.Context(), h)
		if note := Outage(h); check.Verdict != c.want || strings.HasPrefix(note, "Outage: no write") != c.named {
			t.Errorf("%s: %v: %s; the note is %q", name, check.Verdict, check.Message, note)
		}
	}
}

// Without client.create, a cas of a new key never leaves its client. So it has asked no node.
func TestOutage_NotAsked(t *testing.T) {
	for why, want := range map[string]checker.Verdict{reasons.NoCreate: checker.Valid, "refused": checker.Invalid} {
		h := script(t, asking(0, 1, "ok")+"1 kill n1\n"+asking(1, 26, "fail")+"26 heal\n"+asking(26, 27, "ok"))
		for i, o := range h.Operations {
			if o.Outcome == history.Fail {
				h.Operations[i].Error = history.NotSent + why
			}
		}
		for _, limits := range []Limits{{Outage: 20 * time.Second}, {Unavailable: 20 * time.Second}} {
			if check := (Checker{limits}).Check(t.Context(), h); check.Verdict != want {
				t.Errorf("%s, with %+v: %v: %s", why, limits, check.Verdict, check.Message)
			}
		}
	}
}

// A node may stop writing after a disk error, but a majority without it must serve.
func TestOutage_AfterDiskError(t *testing.T) {
	for faults, want := range map[string]checker.Verdict{
		"1 eio n1\n1 heal":                                checker.Invalid,
		"1 eio n1\n1 heal\n1 eio n1\n1 heal":              checker.Invalid,
		"1 eio n1\n1 heal\n1.1 cut n1":                    checker.Invalid,
		"1 eio n1 n2\n1 heal":                             checker.Unknown,
		"1 eio n1\n1 heal\n1 eio n2\n1 heal":              checker.Unknown,
		"1 eio n2\n1 heal\n1.1 cut n1":                    checker.Unknown,
		"1 eio n2\n1 heal\n1 kill n2\n1 heal\n1.1 cut n1": checker.Invalid,
	} {
		h := script(t, asking(0, 1, "ok")+faults+"\n"+asking(2, 26, "fail")+"25.8 c1 n1 call\n25.9 c1 fail")
		for i := range h.Operations {
			if o := &h.Operations[i]; o.Outcome == history.Fail {
				o.Error = "append: input/output error"
			}
		}
		check := Checker{Limits{Outage: 20 * time.Second}}.Check(t.Context(), h)
		if check.Verdict != want {
			t.Errorf("%q: %v, want %v: %s", faults, check.Verdict, want, check.Message)
		}
		for _, a := range check.Anomalies {
			if restarted := strings.Contains(faults, "kill"); strings.Contains(a.Message, "disk error") == restarted {
				t.Errorf("%q: %s", faults, a.Message)
			}
		}
	}
}

// A node that commits nothing may still roll back, or compare with its own value.
func TestOutage_AnswersWithoutWrites(t *testing.T) {
	for _, c := range []struct {
		others, answer string
		want           checker.Verdict
	}{
		{history.Write, history.Aborted, checker.Invalid},
		{history.Write, history.Mismatch, checker.Invalid},
		{history.CAS, history.Mismatch, checker.Valid},
	} {
		h := script(t, asking(0, 1, "ok")+"1 kill n1\n"+asking(1, 26, "fail")+"26 heal")
		for i := range h.Operations {
			o := &h.Operations[i]
			if o.F = c.others; o.Outcome == history.Fail && i%3 == 0 {
				o.F, o.Error = history.CAS, c.answer
			}
		}
		if check := (Checker{Limits{Outage: 20 * time.Second}}).Check(t.Context(), h); check.Verdict != c.want {
			t.Errorf("%+v: %v: %s", c, check.Verdict, check.Message)
		}
	}
}
