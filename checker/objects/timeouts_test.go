package objects

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/search"
	"schism/history"
)

// withoutPorcupine returns the verdict of the checks that stay fast with many time-outs. Their
// memory limits their work, so the test does not depend on the speed of the machine.
func withoutPorcupine(t *testing.T, c checker.Checker, h *history.History) (checker.Verdict, []*finding) {
	t.Helper()
	j := newJudgement(c.(Checker).normalize(h)[0], checker.Limits{Memory: 64 << 20, Jobs: 1})
	if j.Decide(t.Context()); j.Verdict == checker.Unknown {
		j.Own.Continue(&j.Problem, time.Now().Add(time.Minute))
	}
	return j.Verdict, j.found
}

// A correct object with recurring values and dozens of time-outs is valid. If it then loses its
// data, it is invalid.
func TestTimeOuts(t *testing.T) {
	for _, c := range []struct {
		reference
		wiped string // what follows, as a script
	}{
		{counterReference("counter", true), "0 1 read - 0"},
		{setReference(), "0 1 read - []"},
		{unorderedReference(), strings.Repeat("0 1 dequeue - 1\n", 100)},
		{mutexReference("lock", true), "0 1 acquire 1\n0 1 acquire 9\n0 1 acquire 8\n0 1 acquire 8"},
		{mutexReference("lock without owners", false), strings.Repeat("0 1 acquire\n", 60)},
		{kvReference(), `0 1 get - ""`},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(1, 2))
			s := checkertest.Shape{Operations: 400, Clients: 4, Values: 4, Unknown: 0.15}
			g := &generator{reference: c.reference, Rand: r, Shape: s, state: c.start, holds: map[history.Process]string{}}
			h := &history.History{Operations: s.Play(r, g)}
			if got, _ := withoutPorcupine(t, c.check(checker.Limits{}), h); got != checker.Valid {
				t.Fatalf("a correct object is %v", got)
			}
			for _, o := range script(t, c.wiped) {
				o.Call, o.Return = int64(2*len(h.Operations)), int64(2*len(h.Operations)+1)
				h.Operations = append(h.Operations, o)
			}
			if got, found := withoutPorcupine(t, c.check(checker.Limits{}), h); got != checker.Invalid || len(found) == 0 {
				t.Errorf("after the loss it is %v, with %d findings that need no search", got, len(found))
			}
		})
	}
}

// Any number of unanswered adds may have taken effect.
func TestTimeOuts_Counter(t *testing.T) {
	var adds strings.Builder
	for i := range 40 {
		fmt.Fprintf(&adds, "%d - add %d\n", i, 1+i%4)
	}
	for sum, want := range map[int]checker.Verdict{
		-1: checker.Invalid, 0: checker.Valid, 37: checker.Valid, 100: checker.Valid, 101: checker.Invalid,
	} {
		h := &history.History{Operations: script(t, adds.String()+"50 51 read - "+strconv.Itoa(sum))}
		if got, _ := withoutPorcupine(t, Counter(checker.Limits{}), h); got != want {
			t.Errorf("a read of %d is %v, want %v", sum, got, want)
		}
	}
}

// The limits of a counter are exact, and so is the time in which an add counts.
func TestRefute_Counter(t *testing.T) {
	const start = "0 - add 50\n1 2 add 2\n3 4 read - 52\n"
	const since = "client 2 read x = 52 at 0.000 s, and the adds since then make it "
	for text, want := range map[string]string{
		"5 6 add 3\n7 8 read - 55":                "",
		"5 6 add 3\n7 8 read - 54":                "stale-read: " + since + "at least 55",
		"5 8 add 3\n7 9 read - 52":                "",
		"5 8 add 3\n7 9 read - 51":                "reordered: client 2 read x = 52",
		"5 8 add 3\n7 9 read - 56":                "duplicate-apply: all adds that had been called by then have a sum of 55",
		"5 6 add -3\n7 8 read - 49":               "",
		"5 6 add -3\n7 8 read - 50":               "non-linearizable: the adds up to then make it at most 49",
		"5 6 add -3\n7 8 read - 48":               "non-linearizable: " + since + "at least 49",
		"5 6 read - 49\n7 8 add -3":               "reordered: client 2 read x = 52",
		"5 6 add -3\n7 8 read - -2":               "non-linearizable: the adds up to then make it at least -1",
		"5 6 read - 52\n7 8 read - 52\n9 - add 1": "",
	} {
		k := Counter(checker.Limits{}).(Checker).normalize(&history.History{Operations: script(t, start+text)})[0]
		got := ""
		for _, f := range refuteCounter(t.Context(), k) {
			_, why, _ := strings.Cut(f.Message, "although ")
			got = f.Name + ": " + why
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// The search gives up instead of guessing, if it has too little memory or too many open operations.
func TestOrderSearch_GivesUp(t *testing.T) {
	for open, memory := range map[int]int{3: 100, 65: 1 << 20} {
		var adds strings.Builder
		for i := range open {
			fmt.Fprintf(&adds, "%d %d add 2\n", i, 100+i)
		}
		k := Counter(checker.Limits{}).(Checker).normalize(&history.History{Operations: script(t, adds.String())})[0]
		var p search.Problem
		if newOrderSearch(k, k.ops, memory).Continue(&p, time.Now().Add(time.Minute)) || p.Verdict != checker.Unknown {
			t.Errorf("with %d open adds and %d bytes it goes on, or says %v", open, memory, p.Verdict)
		}
	}
}
