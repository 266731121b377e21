package judge

import (
	"fmt"

	"schism/checker"
	"schism/history"
	"schism/history/importers"
	"schism/internal/lazy"
)

// annotate adapts the messages of checkers to a history without a scenario. There is no report that
// shows the operations, so it lists the operations of each proof with their lines, after the
// initial values. If the history has no times, it removes them from the messages.
func annotate(in *importers.Import, initial history.Initial, r *checker.Result) {
	ops := make(map[int64]*history.Operation, len(in.History.Operations))
	for i := range in.History.Operations {
		o := &in.History.Operations[i]
		ops[o.Call] = o
	}
	show := func(a *checker.Anomaly) {
		if in.Untimed {
			a.Message, a.Proof = withoutTimes(a.Message), withoutTimes(a.Proof)
		}
		a.Shown = append(ShowStart(initial, a.Key), shown(in, ops, a.Ops)...)
	}
	for i := range r.Anomalies {
		show(&r.Anomalies[i])
	}
	for i := range r.Checks {
		for k := range r.Checks[i].Anomalies {
			show(&r.Checks[i].Anomalies[k])
		}
	}
}

// These match the times in messages if all times are 0.
var (
	noTime = lazy.Regexp(` at 0\.000 s\b`)
	noSpan = lazy.Regexp(`\b0 µs (earlier|later|before|after)\b`)
)

func withoutTimes(text string) string {
	return noSpan().ReplaceAllString(noTime().ReplaceAllString(text, ""), "$1")
}

// shown describes the operations of a proof. It lists only the first ones if there are many.
func shown(in *importers.Import, ops map[int64]*history.Operation, calls []int64) (all []string) {
	const most = 24
	for i, call := range calls {
		if i == most {
			return append(all, fmt.Sprintf("and %d more", len(calls)-most))
		}
		if o := ops[call]; o != nil {
			all = append(all, in.Place(o)+": "+operationText(o))
		}
	}
	return all
}

// operationText describes an operation and its outcome.
func operationText(o *history.Operation) string {
	text := checker.ShowWrite(o)
	switch shows := history.TraitsOf(o.F).Shows; {
	case shows && history.IsNil(o.Input):
		text = fmt.Sprintf("client %v's %s of %s: %s", o.Process, o.F, checker.ShowKey(o.Key), checker.ShowValue(o.Output))
	case shows || o.F != history.Txn && !history.IsNil(o.Output) && history.Text(o.Output) != history.Text(o.Input):
		text += ": " + checker.ShowValue(o.Output)
	}
	switch o.Outcome {
	case history.Fail:
		text += ", which failed"
	case history.Info:
		text += ", with an unknown outcome"
	}
	return text
}
