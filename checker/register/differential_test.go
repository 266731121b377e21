package register

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/engine"
	"schism/checker/nodes"
	"schism/checker/search"
	"schism/history"
)

func kinds() []checkertest.Kind {
	names := []string{checker.StaleRead, checker.LostWrite, checker.DirtyRead, checker.Reordered, checker.NonLinearizable}
	all := []checkertest.Kind{
		{Name: "register", Definition: definition, Object: newRegister(false), Judge: judge, Histories: 2_500, Quick: 60,
			Finals: true},
		{Name: "cas-register", Definition: definition, Object: newRegister(true), Judge: judge, Histories: 7_500, Quick: 50,
			Anomalies: names, Finals: true},
	}
	for start := range 2 { // the first write writes 1, so with the initial value 1 this value recurs
		all = append(all, checkertest.Kind{
			Name: fmt.Sprint("cas-register that starts at ", start), Definition: startingAt(fmt.Sprint(start)),
			Object:  newRegisterAt(fmt.Sprint(start), true),
			Initial: history.Initial{Every: history.Int(int64(start))}, Judge: judge, Histories: 2_500,
			Quick: float64(50 - 50*start),
		})
	}
	return all
}

// TestEveryWayAgrees compares zones, Porcupine with and without tightening, and brute force on
// random small histories. In a linearizable history, no anomaly may be found.
func TestEveryWayAgrees(t *testing.T) { checkertest.Agree(t, kinds()) }

func FuzzEveryWayAgrees(f *testing.F) {
	f.Add(uint64(56), uint64(6), uint8(22)) // the proof needs the write that a cas saw
	checkertest.Fuzz(f, kinds())
}

func judge(h *history.History) (checkertest.Judgement, error) {
	k := split(h)[0]
	j := newJudgement(k)
	j.finals = nodes.EndOf(h).States
	j.Decide(context.Background())
	got := map[string]bool{"porcupine": mustSearch(k.ops), "porcupine, tightened": mustSearch(k.tighten())}
	if k.refute() != nil {
		got["refuted"] = false
	}
	if j.Verdict != checker.Unknown {
		got["without a search"] = j.Verdict == checker.Valid
	}
	for name, l := range map[string]limits{"frontier": usual, "narrow frontier": {narrow: 1, widest: 4096, apart: 2}} {
		s := newOrderSearch(k, l)
		linearizable, ok := s.decide(time.Now().Add(time.Minute))
		if got[name] = linearizable; !ok || linearizable && !s.legal() {
			return checkertest.Judgement{}, fmt.Errorf("%s: undecided, or a wrong order", name)
		}
	}
	quick := k.unique && k.exact
	return checkertest.Judgement{Linearizable: got, Quick: quick, Explain: func(valid bool) ([]checker.Anomaly, error) {
		if valid {
			return nil, j.nothingWrong()
		}
		j.Verdict = checker.Invalid
		for j.conflict == nil && j.Bad > 1 && !mustSearch(k.restrict(k.beginning(j.Bad-1)).tighten()) {
			j.Bad-- // as the search would have found it
		}
		return engine.Explain(h, "register", []engine.Key{j}, search.Unguarded(), time.Now().Add(time.Minute)), nil
	}}, nil
}

// nothingWrong checks that every beginning of a linearizable key is linearizable, and that no
// anomaly is found.
func (j *judgement) nothingWrong() error {
	for n := range j.key.ops {
		if !mustSearch(j.key.restrict(j.key.beginning(n)).tighten()) {
			return fmt.Errorf("linearizable, but its first %d operations are not", n)
		}
	}
	if found := append(j.dirty(), j.stale()...); len(found) > 0 {
		return fmt.Errorf("linearizable, but event %d is reported as %s", j.key.source(found[0].focus).Call, found[0].name)
	}
	return nil
}

func mustSearch(ops []op) bool { return checkertest.Ask(model(), forPorcupine(ops)) }

// If a history is invalid with nil as initial value, and valid with another one, InitialOf must
// find such a value.
func TestInitialOf(t *testing.T) {
	found, valid, rounds := 0, 0, checkertest.Rounds(10_000)
	c := Checker{Limits: checker.Limits{Jobs: 1}}
	for seed := range uint64(rounds) {
		r := rand.New(rand.NewPCG(seed, checkertest.Seed()))
		s := checkertest.RandomShape(r)
		s.Operations, s.Vague = 3+r.IntN(5), 0 // a mismatch without the found value suggests no initial value
		ops := s.Play(r, newRegisterAt([]string{"null", "0", "1", "2"}[r.IntN(4)], true)(r, s))
		h := &history.History{Operations: ops}
		check := c.Check(t.Context(), h)
		if check.Verdict != checker.Invalid {
			continue
		}
		fits := func(start string) bool { return startingAt(start).BruteForce(ops) }
		explained := slices.ContainsFunc([]string{"0", "1", "2", "3", "4", "5", "6", "7", "8"}, fits)
		initial := InitialOf(t.Context(), h, c, check)
		if explained != (initial.Stated() && fits(string(initial.Of("x")))) {
			t.Fatalf("seed %d: some initial value fits: %v, found is %s\n%s", seed, explained, initial, checkertest.Dump(ops))
		}
		if initial.Stated() {
			found++
		}
		if explained {
			valid++
		}
	}
	t.Logf("%d histories: %d show an initial value, and %d of them are valid with it", rounds, found, valid)
	if valid < rounds/20 || found-valid < rounds/20 {
		t.Errorf("of %d histories %d show an initial value, and %d of them are valid with it: too few of one kind", rounds,
			found, valid)
	}
}
