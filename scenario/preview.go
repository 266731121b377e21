package scenario

import (
	"fmt"

	"schism/checker"
	"schism/history"
	"schism/nemesis"
	"schism/workload"
)

// Preview is what scenario and seed determine of a run, before there is a cluster.
type Preview struct {
	Scenario *Scenario         // with the seed chosen
	Faults   []nemesis.Planned // all of them; selectors choose when they strike
	// Operations are the first ones, in the order in which clients send them. Only the run decides
	// which client sends an operation, and when. The value that a cas expects is nil here, because it
	// comes from an earlier answer.
	Operations []workload.Op
}

// Preview returns what a run will do, with this number of operations. The seed 0 means that of the
// scenario.
func (s *Scenario) Preview(seed uint64, operations int) *Preview {
	s = s.Resolve("", seed)
	p := &Preview{Scenario: s, Faults: s.Nemesis.Plan(s.Seed, s.Workload.Duration)}
	generator, random := s.Workload.generator(), workload.Random(s.Seed)
	for range operations {
		p.Operations = append(p.Operations, generator.Next(random))
	}
	return p
}

// Sketch is an operation of a preview in words: "write x = 1".
func Sketch(o workload.Op) string {
	if o.F == history.CAS {
		_, to, _ := history.SplitPair(o.Value) // a generator makes pairs
		return fmt.Sprintf("cas %s from the value seen last to %s", o.Key, checker.ShowValue(to))
	}
	if o.Abort {
		return checker.ShowAsked(o.F, o.Key, o.Value) + ", then abort"
	}
	return checker.ShowAsked(o.F, o.Key, o.Value)
}
