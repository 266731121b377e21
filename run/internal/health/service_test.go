package health

import (
	"testing"

	"schism/history"
)

func TestWritten(t *testing.T) {
	for _, c := range []struct {
		outcome             history.Kind
		why                 string
		unconditional, want bool
	}{
		{history.OK, "", true, true},
		{history.Fail, history.Mismatch, false, true},
		{history.Fail, history.Mismatch, true, false},
		{history.Fail, history.Aborted, false, false},
	} {
		s := Service{Unconditional: c.unconditional}
		s.Note(history.Event{Kind: history.Invoke, F: history.CAS, Node: "n1"})
		s.Note(history.Event{Kind: c.outcome, F: history.CAS, Node: "n1", Error: c.why})
		if s.written() != c.want {
			t.Errorf("not as expected: %+v", c)
		}
	}
}
