package checkertest

import (
	"errors"
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// Proves tests an anomaly of a promise that is weaker than linearizability. Its sentences must be
// true, and its operations must break the promise: alone, and also if the other writes may or may
// not have happened. The function breaks is the reference checker.
func Proves(h *history.History, a checker.Anomaly, breaks func(*history.History) bool) error {
	alone, among := &history.History{Header: h.Header}, &history.History{Header: h.Header}
	for _, o := range h.Operations {
		switch {
		case slices.Contains(a.Ops, o.Call):
			alone.Operations = append(alone.Operations, o)
		case o.Outcome == history.Fail || o.F == history.Read || o.F == history.Dequeue:
			continue
		default:
			o.Outcome, o.Output, o.Process = history.Info, nil, history.Process(1000+o.Call)
		}
		among.Operations = append(among.Operations, o)
	}
	err := Truthful(h, a)
	switch {
	case len(alone.Operations) != len(a.Ops) || !slices.Contains(a.Ops, a.Focus):
		err = errors.New("it names a missing operation, or its focus is not part of it")
	case !breaks(alone):
		err = errors.New("alone, its operations prove nothing")
	case !breaks(among):
		err = errors.New("the other writes can explain it")
	}
	if err != nil {
		return fmt.Errorf("%s, proved by %v: %w: %s\n%s", a.Name, a.Ops, err, a.Message, Dump(h.Operations))
	}
	return nil
}
