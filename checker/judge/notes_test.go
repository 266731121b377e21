package judge

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

func TestNotes_NotUnderstood(t *testing.T) {
	for misread, want := range map[int]string{9: "", 66: "Answers not understood: 66 of 100 of the kind write (n2: "} {
		h := new(history.History)
		for i := range 100 {
			op := history.Operation{F: history.Write, Node: "n2", Outcome: history.OK}
			if i < misread {
				op.Outcome, op.Error = history.Info, history.Unexpected+"503 not the leader"
			}
			h.Operations = append(h.Operations, op)
		}
		all := notes(h, checker.Valid)
		if (want == "") != (len(all) == 0) || want != "" && !strings.HasPrefix(all[0].Text, want) {
			t.Errorf("%d answers: the notes are %q, want %q", misread, all, want)
		}
	}
}
