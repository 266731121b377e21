package engine

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/checker/search"
	"schism/history"
)

// oddKey is a key with one operation. Its verdict and findings are set by the test.
type oddKey struct {
	Judgement
	verdict checker.Verdict
	found   []*Finding
	until   chan struct{} // the proof takes until this is closed
}

func (k *oddKey) Decide(context.Context)    { k.Verdict = k.verdict }
func (k *oddKey) Explain(Budget) []*Finding { <-k.until; return k.found }

// newOddKey returns a key that has a verdict, and for which Porcupine finds an order or not.
func newOddKey(verdict checker.Verdict, linearizable bool) *oddKey {
	k := &oddKey{verdict: verdict, until: make(chan struct{})}
	close(k.until)
	k.Name = "x"
	k.Problem = search.Problem{Size: 1, Bad: 1, Model: porcupine.Model{
		Init: func() any { return 0 }, Step: func(any, any, any) (bool, any) { return linearizable, 0 },
	}, Beginning: func(int) []porcupine.Operation { return []porcupine.Operation{{Call: 0, Return: 1}} }}
	return k
}

func TestCheck(t *testing.T) {
	h := &history.History{Operations: []history.Operation{{Key: "x", F: history.Read, Outcome: history.OK, Return: 1}}}
	wrong := []*Finding{{Name: checker.StaleRead, Focus: &h.Operations[0], Ops: []*history.Operation{&h.Operations[0]}}}
	for name, c := range map[string]struct {
		key   *oddKey
		found []*Finding
		want  checker.Verdict
		why   string
	}{
		"both say valid":                       {newOddKey(checker.Valid, true), nil, checker.Valid, ""},
		"both say invalid":                     {newOddKey(checker.Invalid, false), wrong, checker.Invalid, ""},
		"only Porcupine says invalid":          {newOddKey(checker.Valid, false), nil, checker.Unknown, "the opposite"},
		"only Porcupine says valid":            {newOddKey(checker.Invalid, true), wrong, checker.Unknown, "the opposite"},
		"Porcupine alone says valid":           {newOddKey(checker.Unknown, true), nil, checker.Valid, ""},
		"Porcupine alone says invalid":         {newOddKey(checker.Unknown, false), wrong, checker.Invalid, ""},
		"nothing proves it":                    {newOddKey(checker.Invalid, false), nil, checker.Unknown, "no operations"},
		"the nodes have lost something by now": {newOddKey(checker.Valid, true), wrong, checker.Invalid, ""},
	} {
		t.Run(name, func(t *testing.T) {
			c.key.found = c.found
			check := Check(t.Context(), checker.Limits{}, h, "thing", func(*history.History) []Key { return []Key{c.key} })
			if check.Verdict != c.want || !strings.Contains(check.Keys[0].Message, c.why) {
				t.Errorf("%v %q, want %v %q", check.Verdict, check.Keys[0].Message, c.want, c.why)
			}
			if (len(check.Anomalies) > 0) != (c.want == checker.Invalid) {
				t.Errorf("%v with %d anomalies", check.Verdict, len(check.Anomalies))
			}
		})
	}
}

// Keys that are too hard for Porcupine do not use up the time of a check. An easy key after them
// still gets its second opinion.
func TestConfirm_HardKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all []Key
		for range 20 {
			k := newOddKey(checker.Valid, true)
			k.Model.Step = func(any, any, any) (bool, any) { <-t.Context().Done(); return true, 0 }
			all = append(all, k)
		}
		easy, started := newOddKey(checker.Valid, false), time.Now()
		decide(t.Context(), &search.Pool{Jobs: 1, Guard: search.Unguarded()}, append(all, easy), true)
		if took := time.Since(started); took > 3*confirmTime || easy.Verdict != checker.Unknown {
			t.Errorf("it took %v, and the wrong verdict of the easy key became %v", took, easy.Verdict)
		}
	})
}

// A caller learns that a key is invalid while its proof takes long.
func TestCheck_Early(t *testing.T) {
	h := &history.History{Operations: []history.Operation{{Key: "x", F: history.Read, Outcome: history.OK, Return: 1}}}
	for name, k := range map[string]*oddKey{
		"without a search": newOddKey(checker.Invalid, false),
		"by Porcupine":     newOddKey(checker.Unknown, false),
	} {
		t.Run(name, func(t *testing.T) {
			k.until = make(chan struct{})
			read := &h.Operations[0]
			k.found = []*Finding{{Name: checker.StaleRead, Focus: read, Ops: []*history.Operation{read}}}
			said := ""
			ctx := checker.WithEarly(t.Context(), func(message string) {
				said = message
				close(k.until)
			})
			Check(ctx, checker.Limits{}, h, "thing", func(*history.History) []Key { return []Key{k} })
			if said != "the thing x is not linearizable" {
				t.Errorf("said %q", said)
			}
		})
	}
}

// The summary counts the keys of the worst verdict, and names the invalid ones.
func TestSentence(t *testing.T) {
	const valid, invalid, unknown = checker.Valid, checker.Invalid, checker.Unknown
	for want, verdicts := range map[string][]checker.Verdict{
		"The history has no operations on any key.":                            nil,
		"Every operation on 2 keys fits one order that a single thing allows.": {valid, valid},
		"1 key of 3 is not linearizable: y.":                                   {unknown, invalid, valid},
		"2 keys of 3 are not linearizable: x, z.":                              {invalid, valid, invalid},
		"2 of 3 keys could not be decided: x, z.":                              {unknown, valid, unknown},
	} {
		var keys []checker.KeyCheck
		for i, v := range verdicts {
			keys = append(keys, checker.KeyCheck{Key: "xyz"[i : i+1], Verdict: v})
		}
		if got := sentence("thing", keys); !strings.HasPrefix(got, want) {
			t.Errorf("%v: %q, want %q", verdicts, got, want)
		}
	}
}
