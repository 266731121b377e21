package judge

import (
	"context"
	"fmt"
	"strings"

	"schism/checker"
	"schism/history"
)

// Answers finds malformed-answer: an answer that arrived completely, but that the client could not
// understand. Every history gets this check, because the other checks treat such an operation as
// failed or unknown. Without it, a system that only answers nonsense would be valid.
type Answers struct{}

// Name returns the checker's name in results.
func (Answers) Name() string { return "answers" }

// Check returns at most one anomaly for each key.
func (c Answers) Check(_ context.Context, h *history.History) checker.Check {
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid, Message: "Every complete answer made sense."}
	if check.Anomalies = malformed(h, h.Operations); check.Anomalies == nil {
		check.Anomalies = malformed(h, h.FinalReads)
	}
	if len(check.Anomalies) > 0 {
		check.Verdict, check.Message = checker.Invalid, "Some complete answers made no sense."
	}
	return check
}

func malformed(h *history.History, ops []history.Operation) []checker.Anomaly {
	var found []checker.Anomaly
	count := make(map[string]int) // number of malformed answers by key
	for i := range ops {
		op := &ops[i]
		why, is := strings.CutPrefix(op.Error, history.Malformed)
		if !is {
			continue
		}
		if count[op.Key]++; count[op.Key] > 1 {
			continue
		}
		request := checker.ShowWrite(op)
		if op.F == history.FinalRead {
			request = "the final read"
		}
		if n := op.Attempts(); n > 1 {
			request += fmt.Sprintf(" (the last of %d attempts)", n)
		}
		found = append(found, checker.Anomaly{
			Name: checker.MalformedAnswer, Key: op.Key, Ops: []int64{op.Call}, Focus: op.Call, Faults: checker.FaultsAt(h, op),
			Message: fmt.Sprintf("Malformed answer: %s's answer to %s at %s cannot be understood: %s.",
				op.Node, request, checker.ShowTime(op.ReturnTime), strings.TrimSuffix(why, ".")),
			Proof: "the answer arrived completely. Truncated and missing answers do not count.",
		})
	}
	for i := range found {
		found[i].Extent = "in " + checker.ShowCount(count[found[i].Key], "answer")
	}
	return found
}
