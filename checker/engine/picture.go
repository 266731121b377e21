package engine

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/history"
)

// PictureOps is the greatest number of operations that Porcupine draws. The page of a whole key
// would have gigabytes.
const PictureOps = 60

// pictureSteps limits the search for the orders to draw. It takes some hundredths of a second, and
// unlike a time it gives the same picture on a busy machine.
const pictureSteps = 200_000

// ErrNoOrders means that Porcupine gave up. It may find an answer for fewer operations.
var ErrNoOrders = errors.New("no picture: the operations have too many orders")

// Draw writes Porcupine's own picture of an anomaly: a page that shows the operations, how far an
// order of them gets, and the state of the object at that point. The metadata of each operation is
// its *history.Operation. describe returns a short text for the input of an operation.
func Draw(
	w io.Writer, a checker.Anomaly, m porcupine.Model, ops []porcupine.Operation, describe func(input any) string,
) error {
	m.DescribeOperation = func(input, _ any) string { return describe(input) }
	m.DescribeOperationMetadata = func(metadata any) string { return circumstances(metadata.(*history.Operation)) }
	end := int64(0)
	for _, o := range ops {
		if end = max(end, o.Call+1); o.Metadata.(*history.Operation).Outcome != history.Info {
			end = max(end, o.Return+1)
		}
	}
	rows := make(map[history.Process]int) // one row for each process, in the order of their first calls
	var marks []porcupine.Annotation      // they mark the proof in a row of its own
	for i := range ops {
		o := &ops[i]
		process := o.Metadata.(*history.Operation).Process
		if _, known := rows[process]; !known {
			rows[process] = len(rows)
		}
		o.ClientId, o.Return = rows[process], min(o.Return, end) // an operation that never returned is drawn to the end
		if !slices.Contains(a.Ops, o.Call) {
			continue
		}
		mark := porcupine.Annotation{
			Tag: "proof", Start: o.Call, End: o.Call, Description: describe(o.Input), Details: a.Reason()}
		if o.Call == a.Focus {
			mark.Description, mark.Details = a.Name, a.Message
			mark.TextColor, mark.BackgroundColor = "#FFFFFF", "#AD4400"
		}
		marks = append(marks, mark)
	}
	limited, steps := m, 0
	limited.Step = func(state, input, output any) (bool, any) {
		if steps++; steps > pictureSteps {
			return false, state // the search ends when no operation fits
		}
		return m.Step(state, input, output)
	}
	_, info := porcupine.CheckOperationsVerbose(limited, ops, 0)
	if steps > pictureSteps {
		return ErrNoOrders
	}
	info.AddAnnotations(marks)
	return porcupine.Visualize(m, info, w)
}

// circumstances returns the client, the node, and the times of an operation.
func circumstances(o *history.Operation) string {
	text := fmt.Sprintf("client %v%s, event %d, called at %s", o.Process, checker.ShowPlace("at", o), o.Call,
		checker.ShowTime(o.CallTime))
	if o.Outcome == history.Info {
		return text + ", never answered: drawn up to where its value was seen, or to the end"
	}
	return text + ", answered at " + checker.ShowTime(o.ReturnTime)
}
