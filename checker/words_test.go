package checker

import (
	"os/exec"
	"strings"
	"testing"
	"time"

	"schism/history"
)

// A shell must interpret the text that ShowPath returns as the path itself.
func TestShowPath(t *testing.T) {
	for path, want := range map[string]string{
		"store/x/1/scenario.yaml": "store/x/1/scenario.yaml",
		"-dash/a.yaml":            "./-dash/a.yaml",
		"a b":                     "'a b'",
		"it's $HOME":              `'it'\''s $HOME'`,
		"~/*":                     "'~/*'",
		"":                        "''",
	} {
		shown := ShowPath(path)
		if shown != want {
			t.Errorf("%q: %s, want %s", path, shown, want)
		}
		out, err := exec.Command("sh", "-c", "printf %s "+shown).Output()
		if err != nil || strings.TrimPrefix(string(out), "./") != path {
			t.Errorf("%q: the shell makes %q of %s (%v)", path, out, shown, err)
		}
	}
}

func TestShowUndecided(t *testing.T) {
	for want, keys := range map[string][]KeyCheck{
		"The key x could not be decided. Why: it is not a list.": {{Key: "x", Message: "it is not a list"}},
		"The key x could not be decided.":                        {{Key: "x"}},
		"2 of 3 keys could not be decided: x, z. Why: for x, it is not a list. The others are fine.": {
			{Key: "x", Message: "it is not a list."}, {Key: "y", Verdict: Valid}, {Key: "z", Message: "no time"},
		},
		"1 of 2 keys could not be decided: x. Why: no time. The others are fine.": {{Key: "x", Message: "no time"},
			{Key: "y", Verdict: Valid}},
	} {
		if got := ShowUndecided(keys, "The others are fine"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestShowTxn(t *testing.T) {
	for _, c := range []struct {
		text     string
		answered bool
		want     string
	}{
		{`[["r","x",null],["w","y",2]]`, false, "read x, write y = 2"},
		{`[["r","x",1],["w","y",2]]`, true, "read x = 1, write y = 2"},
		{`[["append","x",1],["r","x",[1]],["r","",null]]`, true, `append 1 to x, read x = [1], read "" = nil`},
		{`5`, true, "5"},
		{`[["r","x",[1001,1002,1003,1004,1005,1006,1007,1008,1009]]]`, true,
			"read x = […,1003,1004,1005,1006,1007,1008,1009]"},
		{`[["w","x",[1001,1002,1003,1004,1005,1006,1007,1008,1009]]]`, true,
			"write x = [1001,1002,1003,1004,1005,1006,1007,1008…"},
	} {
		if got := ShowTxn(history.Value(c.text), c.answered); got != c.want {
			t.Errorf("%s: %s, want %s", c.text, got, c.want)
		}
	}
}

func TestShowGap(t *testing.T) {
	for d, want := range map[time.Duration]string{2 * time.Second: "2 s later", 0: "0 µs later",
		-time.Nanosecond: "later", -5 * time.Second: "later"} {
		if got := ShowGap(d, "later"); got != want {
			t.Errorf("%v: %q, want %q", d, got, want)
		}
	}
}

func TestClearest(t *testing.T) {
	for _, c := range []struct {
		wide []time.Duration
		want int
	}{
		{[]time.Duration{1, 5, 10, 9}, 1},
		{[]time.Duration{0, 0}, 0},
		{[]time.Duration{-3}, 0},
		{[]time.Duration{-9, -4, -5}, 1},
		{[]time.Duration{-9, 1, 0}, 1},
	} {
		all := make([]int, len(c.wide))
		for i := range all {
			all[i] = i
		}
		if got := Clearest(all, func(i int) time.Duration { return c.wide[i] }); got != c.want {
			t.Errorf("%d: number %d, want %d", c.wide, got, c.want)
		}
	}
}

func TestShowRefused(t *testing.T) {
	read := &history.Operation{Call: 10, Return: 13, ReturnTime: 2 * time.Second}
	for _, c := range []struct {
		call, ret int64
		at        time.Duration // of the call; the answer comes a second later
		want      string
	}{
		{1, 2, 0, "client 17's append of 5 to x had been refused by n2"},
		{11, 12, 500 * time.Millisecond, "client 17's append of 5 to x had been refused by n2"},
		{11, 14, 5200 * time.Millisecond, "client 17's append of 5 to x was refused by n2 4.2 s later"},
		{14, 15, 3 * time.Second, "client 17's append of 5 to x began 1 s later and was refused by n2"},
	} {
		w := &history.Operation{Process: 17, Node: "n2", F: history.Append, Key: "x", Input: history.Int(5),
			Outcome: history.Fail,
			Call:    c.call, Return: c.ret, CallTime: c.at, ReturnTime: c.at + time.Second}
		if got := ShowRefused(w, read); got != c.want {
			t.Errorf("events %d and %d: %q, want %q", c.call, c.ret, got, c.want)
		}
	}
}

func TestShowSpan(t *testing.T) {
	for d, want := range map[time.Duration]string{
		1880 * time.Millisecond: "1.88 s", 12345 * time.Millisecond: "12.3 s", 340 * time.Millisecond: "340 ms",
		1234 * time.Microsecond: "1.23 ms", 210 * time.Microsecond: "210 µs", 1500 * time.Nanosecond: "1.5 µs",
		123456 * time.Millisecond: "123 s", 20 * time.Second: "20 s", 0: "0 µs", -time.Second: "−1 s",
	} {
		if got := ShowSpan(d); got != want {
			t.Errorf("%v: got %q, want %q", d, got, want)
		}
	}
}
