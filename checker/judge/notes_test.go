package judge

import (
	"strings"
	"testing"
	"time"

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

// The note would advise to call an I/O error a refusal.
func TestNotes_ErrorsOfAFailingDisk(t *testing.T) {
	disk := history.FaultLife{Start: 10, Active: 10, End: 20, Healed: 20}
	disk.Events = []history.Fault{{Effects: history.On([]string{"n1"}, history.DiskFailed)}}
	for at, noted := range map[time.Duration]bool{15: false, 25: true} {
		op := history.Operation{F: history.Write, CallTime: at, ReturnTime: at, Error: history.Unexpected + "I/O error"}
		h := &history.History{Faults: []history.FaultLife{disk}, Operations: []history.Operation{op, op, op}}
		if got := notUnderstood(h); (got != "") != noted {
			t.Errorf("at %v: %q", at, got)
		}
	}
}
