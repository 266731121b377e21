package judge

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/history"
)

func TestUncovered_DequeueWithoutAnswer(t *testing.T) {
	model, err := FindModel(history.ModelBroker)
	if err != nil {
		t.Fatal(err)
	}
	p := Plan{Checkers: []checker.Checker{model.New(checker.Limits{})}}
	for _, outcome := range []history.Kind{history.OK, history.Fail, history.Info} {
		h := &history.History{Operations: []history.Operation{{F: history.Dequeue, Outcome: outcome}}}
		h.Header.Model = model.Name
		said := strings.Join(p.uncovered(h), " ")
		if strings.Contains(said, "dequeue without an answer") != (outcome == history.Info) {
			t.Errorf("after a dequeue that is %s: %s", outcome, said)
		}
	}
}
