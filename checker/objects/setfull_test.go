package objects

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/history"
)

// setFullReference checks the promise literally, for small histories. No read may show an element
// that was not added, or show one twice. For each element it looks for a read that misses the
// element after it was known, and for a later read that shows it.
func setFullReference(ops []history.Operation) (verdict checker.Verdict, stale int) {
	var reads, adds []history.Operation
	for _, o := range ops {
		switch {
		case o.F == history.Read && o.Outcome == history.OK:
			reads = append(reads, o)
		case o.F == history.Add && o.Outcome != history.Fail:
			adds = append(adds, o)
		}
	}
	shows := func(r history.Operation, v string) (times int) {
		for _, w := range parsed(r) {
			if w == v {
				times++
			}
		}
		return times
	}
	for _, r := range reads {
		for _, v := range parsed(r) {
			if shows(r, v) > 1 || !slices.ContainsFunc(adds, func(a history.Operation) bool { return string(a.Input) == v }) {
				return checker.Invalid, 0
			}
		}
	}
	lost, promised, read := false, false, false
	for _, v := range everyElement(adds) {
		known := int64(-1)
		learn := func(at int64) {
			if known < 0 || at < known {
				known = at
			}
		}
		for _, a := range adds {
			if string(a.Input) == v && a.Outcome == history.OK {
				learn(a.Return)
				read = read || slices.ContainsFunc(reads, func(r history.Operation) bool { return r.Call > a.Return })
				promised = true
			}
		}
		for _, r := range reads {
			if shows(r, v) > 0 {
				learn(r.Return)
			}
		}
		if known < 0 {
			continue
		}
		missing, back := false, true
		for _, r := range reads { // in the order of their calls
			if shows(r, v) > 0 {
				back = true
			} else if r.Call > known {
				missing, back = true, false
			}
		}
		lost = lost || missing && !back
		if missing && back {
			stale++
		}
	}
	switch {
	case lost:
		return checker.Invalid, 0
	case promised && !read:
		return checker.Unknown, 0
	}
	return checker.Valid, stale
}

func breaksSetFull(h *history.History) bool {
	verdict, _ := setFullReference(h.Operations)
	return verdict == checker.Invalid
}

// setFullSummary returns the summary of a valid history.
func setFullSummary(ops []history.Operation, stale int) string {
	ok := slices.DeleteFunc(slices.Clone(ops), func(o history.Operation) bool { return o.Outcome != history.OK })
	adds := slices.DeleteFunc(slices.Clone(ops), func(o history.Operation) bool { return o.F != history.Add })
	seen, longest := 0, time.Duration(0)
	for _, v := range everyElement(adds) {
		shows := func(o history.Operation) bool { return o.F == history.Read && slices.Contains(parsed(o), v) }
		if slices.ContainsFunc(ok, shows) {
			seen++
		}
		for _, known := range ok {
			for _, r := range ok {
				if (shows(known) || string(known.Input) == v) && r.F == history.Read && !shows(r) {
					longest = max(longest, r.CallTime-known.ReturnTime)
				}
			}
		}
	}
	return fmt.Sprintf("None of %d elements that were acknowledged or seen is lost; %d were missing for a while, the "+
		"longest for %.3f s.", seen, stale, longest.Seconds())
}

// vacuous reports whether no element had to be seen.
func vacuous(ops []history.Operation) bool {
	return !slices.ContainsFunc(ops, func(o history.Operation) bool {
		return o.Outcome == history.OK && (o.F == history.Add && slices.ContainsFunc(ops, func(r history.Operation) bool {
			return r.F == history.Read && r.Outcome == history.OK &&
				(r.Call > o.Return || slices.Contains(parsed(r), string(o.Input)))
		}) || o.F == history.Read && len(parsed(o)) > 0)
	})
}

// TestSetFull_Agrees compares the check with setFullReference on random small histories.
func TestSetFull_Agrees(t *testing.T) {
	rounds := checkertest.Rounds(4_000)
	r := rand.New(rand.NewPCG(checkertest.Seed(), 11))
	verdicts, names := make(map[checker.Verdict]int), make(map[string]int)
	for round := range rounds {
		s := checkertest.RandomShape(r)
		ops := s.Play(r, &generator{reference: setReference(), Rand: r, Shape: s, holds: make(map[history.Process]string)})
		checkertest.Stamp(ops)
		h := &history.History{Operations: ops}
		check := SetFull{}.Check(context.Background(), h)
		want, stale := setFullReference(ops)
		if want == checker.Valid && vacuous(ops) {
			want = checker.Vacuous
		}
		if check.Verdict != want || want == checker.Valid && check.Figures["stale_elements"] != float64(stale) {
			t.Fatalf("by the definition %v with %d stale elements, by the check %+v\n%s", want, stale, check,
				checkertest.Dump(ops))
		}
		if summary := setFullSummary(ops, stale); want == checker.Valid && check.Message != summary {
			t.Fatalf("%q, want %q\n%s", check.Message, summary, checkertest.Dump(ops))
		}
		verdicts[want]++
		for _, a := range check.Anomalies {
			names[a.Name]++
			if !checkertest.Closely(round) {
				continue
			}
			if err := checkertest.Proves(h, a, breaksSetFull); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Logf("%d histories: %v; findings: %v", rounds, verdicts, names)
	for _, v := range []checker.Verdict{checker.Valid, checker.Invalid} {
		if p := 100 * verdicts[v] / rounds; p < 20 { // a fifth of the histories promise nothing
			t.Errorf("%d%% of the histories are %v: want both kinds", p, v)
		}
	}
	for _, name := range []string{checker.DirtyRead, checker.DuplicateApply, checker.LostWrite} {
		if names[name] == 0 {
			t.Errorf("no history shows a %s", name)
		}
	}
}

// TestSetFull_EmptyReads must pay for each element once, not once per read. Otherwise it does not
// end.
func TestSetFull_EmptyReads(t *testing.T) {
	const elements = 50_000
	var ops []history.Operation
	add := func(f, in, out string) {
		at := int64(2 * len(ops))
		ops = append(ops, history.Operation{Process: 1, Key: "x", F: f, Outcome: history.OK, Input: history.Value(in),
			Output: history.Value(out), Call: at, Return: at + 1})
	}
	for v := range elements {
		add(history.Add, fmt.Sprint(v), "")
	}
	for range elements {
		add(history.Read, "", "[]")
	}
	check := SetFull{}.Check(context.Background(), &history.History{Operations: ops})
	if check.Verdict != checker.Invalid || check.Figures["lost_elements"] != elements {
		t.Errorf("%v with %v lost elements, want all of %d", check.Verdict, check.Figures["lost_elements"], elements)
	}
}

func parsed(r history.Operation) []string {
	return strings.FieldsFunc(string(r.Output), func(c rune) bool { return strings.ContainsRune("[], ", c) })
}

func everyElement(adds []history.Operation) (all []string) {
	for _, a := range adds {
		if !slices.Contains(all, string(a.Input)) {
			all = append(all, string(a.Input))
		}
	}
	return all
}
