package scenario

import (
	"strings"
	"testing"
)

// A long schedule leaves the same settings as a short one, also if it needs one of them.
func TestBrief_LongSchedule(t *testing.T) {
	const settings = "name: a\ncluster: {nodes: 3, options: {control: true}}\nworkload: {keys: 7, duration: 1m}\n"
	for _, step := range []string{"{kill: one, for: 1s}", "{replace: one}", "{hold-elections: all, for: 1s}"} {
		var briefs []string
		for _, steps := range []int{1, 20} {
			s, err := Parse("", []byte(settings+"nemesis: [{at: 1s, sequence: ["+strings.Repeat(step+",", steps)+"]}]"))
			if err != nil {
				t.Fatal(err)
			}
			text, err := s.Brief()
			if err != nil {
				t.Fatal(err)
			}
			if doc, same, _ := s.asDocument(); s.pruneBesideSchedule(doc, same) != (steps > 1) {
				t.Errorf("%d times %s take the wrong way", steps, step)
			}
			before, schedule, _ := strings.Cut(string(text), "nemesis:")
			if kind, _, _ := strings.Cut(step, ":"); strings.Count(schedule, kind) != steps {
				t.Errorf("%d times %s have become:\n%s", steps, step, text)
			}
			briefs = append(briefs, before)
		}
		if briefs[0] != briefs[1] {
			t.Errorf("with %s, the settings are\n%s\nwant\n%s", step, briefs[1], briefs[0])
		}
	}
}
