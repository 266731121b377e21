package draw

import (
	"slices"
	"testing"

	"schism/nemesis"
	"schism/run/internal/census"
)

func TestRewrites(t *testing.T) {
	s := surveyOf(t, Base{Text: []byte(store), Only: []string{"rewrites"}})
	l := Lessons{Turns: make(Turns), Leader: Leadership{Known: true}}
	for call, count := range map[string]int{"truncate term": 5, "write term": 5, "truncate members": 2,
		"write members": 4, "truncate log": 5, "write log": 900, "truncate lock": 5} {
		kind := census.Kind{Call: call, Count: count, Causes: []census.Cause{{}}}
		l.Moments = append(l.Moments, Moment{Kind: kind}, Moment{Kind: kind, After: true})
	}
	var got []string
	for n := 1; n <= 16; n++ {
		if run, err := s.Draw(l, 1, n); err == nil {
			run.Nemesis.Each(func(s *nemesis.Step) {
				if m := s.Until.Moment(); m != nil {
					got = append(got, m.After+" "+m.Files)
				}
			})
		}
	}
	want := []string{"truncate members", "truncate members", "truncate term", "truncate term"}
	if !slices.Equal(got, want) {
		t.Errorf("the runs wait for %q, want %q", got, want)
	}
}
