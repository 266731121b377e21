package health

import (
	"strings"
	"testing"
	"time"

	"schism/history"
)

func TestSoleWriter(t *testing.T) {
	// A write succeeds at a node (1), is refused (1-), has no answer (1?), or is sent on (2>1).
	for writes, want := range map[string]string{
		"1 2- 1 3- 1":                        "1",
		"2>1 1 3>1":                          "1",
		strings.Repeat("1 2- ", 12) + "1- 2": "2",
		"1 2- 1?":                            "1",
		"1 1 1 1":                            "",
		"1 2 3- 1 2 3 1 1 1":                 "",
		"1 2- 1 1 1-":                        "",
		"1 2- 1 1 fault":                     "",
	} {
		s := Service{Direct: true}
		for write := range strings.FieldsSeq(writes) {
			if write == "fault" {
				s.Fault(history.Fault{}, time.Minute)
				continue
			}
			answer := history.Event{Kind: history.OK, F: history.Write, Node: write[len(write)-1:]}
			if answer.Node == "-" {
				answer.Kind, answer.Node, answer.Error = history.Fail, write[:1], "read-only"
			} else if answer.Node == "?" {
				answer.Kind, answer.Node = history.Info, write[:1]
			}
			s.Note(history.Event{Kind: history.Invoke, F: history.Write, Node: write[:1]})
			s.Note(answer)
		}
		if got := s.SoleWriter(); got != want {
			t.Errorf("after %q: got %q, want %q", writes, got, want)
		}
	}
}
