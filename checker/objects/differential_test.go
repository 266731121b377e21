package objects

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/checker/checkertest"
	"schism/checker/engine"
	"schism/checker/search"
	"schism/history"
)

// TestEveryWayAgrees compares the near-linear check, Porcupine with and without tightening, and
// brute force on random small histories of each kind.
func TestEveryWayAgrees(t *testing.T) { checkertest.Agree(t, kinds()) }

func FuzzEveryWayAgrees(f *testing.F) { checkertest.Fuzz(f, kinds()) }

// ofTransactions matches the sentences of package txn, which number their transactions. That
// package tests them, also as they come out of this one.
var ofTransactions = regexp.MustCompile(`\bT\d`)

func kinds() (all []checkertest.Kind) {
	for _, w := range references() {
		all = append(all, checkertest.Kind{
			Name: w.name, Quick: w.quick, Histories: 500, Judge: w.judge, Unknown: w.unknown, Initial: w.initial,
			Finals:     w.name == "set" || strings.HasPrefix(w.name, "counter"),
			Borrowed:   func(a checker.Anomaly) bool { return ofTransactions.MatchString(a.Message + a.Proof) },
			Definition: checkertest.Definition{Start: w.start, Step: w.step},
			Object: func(r *rand.Rand, s checkertest.Shape) checkertest.Object {
				return &generator{reference: w, Rand: r, Shape: s, state: w.start, holds: make(map[history.Process]string)}
			},
		})
	}
	return all
}

// judge decides every key without a search if possible, and compares it with Porcupine.
func (w reference) judge(h *history.History) (checkertest.Judgement, error) {
	c := w.check(checker.Limits{}).(Checker)
	var judged []engine.Key
	plain, tightened, own := true, true, true
	quick := []checker.Verdict{checker.Valid}
	for _, k := range c.normalize(h) {
		if k.unsupported != "" {
			return checkertest.Judgement{}, errors.New(k.unsupported)
		}
		j := newJudgement(k, c.Limits)
		j.Decide(context.Background())
		quick = append(quick, j.Verdict)
		linearizable := mustAsk(k, k.ops)
		if plain = plain && linearizable; j.Verdict == checker.Unknown {
			j.Verdict = map[bool]checker.Verdict{true: checker.Valid, false: checker.Invalid}[linearizable]
		}
		var p search.Problem
		j.search(k.ops).Continue(&p, time.Now().Add(time.Minute))
		switch own = own && p.Verdict == checker.Valid; {
		case p.Verdict == checker.Unknown:
			return checkertest.Judgement{}, errors.New("undecided by its own search")
		case p.Verdict == checker.Invalid && (mustAsk(k, k.beginning(p.Bad)) || !mustAsk(k, k.beginning(p.Good))):
			return checkertest.Judgement{}, fmt.Errorf("wrong beginnings: %d are good, and %d bad", p.Good, p.Bad)
		}
		tightened = tightened && mustAsk(k, k.tighten(k.ops))
		judged = append(judged, j)
	}
	got := map[string]bool{"porcupine": plain, "porcupine, tightened": tightened, "own search": own}
	decided := checker.Compose(quick...)
	if decided != checker.Unknown {
		got["without a search"] = decided == checker.Valid
	}
	return checkertest.Judgement{Linearizable: got, Quick: decided != checker.Unknown,
		Explain: func(bool) ([]checker.Anomaly, error) {
			return engine.Explain(h, c.object.noun, judged, search.Unguarded(), time.Now().Add(time.Minute)), nil
		}}, nil
}

func mustAsk(k *key, ops []op) bool { return checkertest.Ask(k.model(), forPorcupine(ops)) }
