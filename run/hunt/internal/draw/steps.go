package draw

import (
	"slices"
	"time"

	"schism/nemesis"
)

// A step is a fault whose end is still open. The functions here give it one, and return a list, so
// that recipes can join their results. An empty list stands for steps that a system does not need.
type (
	step  = nemesis.Step
	steps = []nemesis.Step
)

func join(lists ...steps) steps { return slices.Concat(lists...) }

// during lets a fault last as long as some steps. Without any, the fault must end by itself.
func during(fault step, inner ...steps) steps {
	fault.Meanwhile = join(inner...)
	return steps{fault}
}

func lasting(fault step, d time.Duration) steps {
	fault.For = d
	return steps{fault}
}

// end ends a fault from among the steps inside it.
func end(fault step) steps { return steps{{End: fault.Name}} }

func wait(d time.Duration) steps { return steps{{For: d}} }

func until(c nemesis.Condition, within time.Duration) steps { return steps{{Until: c, For: within}} }

func nodesOf(s step) nemesis.Selector { return nemesis.NodesOfStep(s.Name) }

func schedule(list steps) nemesis.Schedule { return nemesis.Schedule{{Sequence: true, Steps: list}} }

// each visits steps, and those inside them.
func each(list steps, visit func(*step)) { schedule(list).Each(visit) }

// kindOf returns the kind of a step's fault, or the zero value if it has none.
func kindOf(s step) (kind nemesis.Kind) {
	if s.Fault != nil {
		kind, _ = nemesis.Find(s.Fault.Kind())
	}
	return kind
}
