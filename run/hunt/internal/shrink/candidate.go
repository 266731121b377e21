// Package shrink proposes smaller scenarios. It runs none of them: the hunt tries each Change in
// turn, and adopts one if the anomaly still comes back about as often.
//
// A finding starts from Struck: the scenario of its run, without the faults that struck only after
// the anomaly. The hunt then asks for changes in this order:
//
//   - OnlySuspect and InRounds make the anomaly come back sooner and more often. An episode is a
//     fault with all steps inside it.
//   - FewerFaults removes halves of the episodes, then single faults and waits for moments. Then it
//     makes faults milder, and removes features of the workload, such as retry.
//   - Controls each lack something that may be the cause: a fault, an entry of cluster.options, or
//     a feature of the workload. They have the same command, client and checks.
//   - SmallerSettings removes changes of the load, reduces nodes, clients, keys, the rate and long
//     times, and resets the settings that the hunt chose: all at once, and then in halves. The
//     settings of the user stay, and each node keeps a client.
//
// Changes edit the schedule as steps, and the settings as YAML. scenario.Parse then judges the
// result, so an edit need not know all rules: one that leaves an impossible scenario is skipped.
package shrink

import (
	"slices"
	"time"

	"schism/internal/yamlnode"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
	"schism/scenario"
	"schism/workload"
)

// Candidate is a scenario while it shrinks.
type Candidate struct {
	Scenario *scenario.Scenario
	Text     []byte // its shortest form
	// Suspect names the fault that most likely caused the anomaly. If no step has this name, it is the
	// last fault.
	Suspect string
}

// Brief writes a scenario in its shortest form. All steps keep their names.
func Brief(s *scenario.Scenario) (*Candidate, error) {
	tidy(s)
	text, err := s.Brief()
	return &Candidate{Scenario: s, Text: text}, err
}

// tidy removes what makes no difference to a run.
func tidy(s *scenario.Scenario) {
	if s.Workload.Retry == workload.RetryNone { // else it would count as an unusual setting
		s.Workload.Retry = ""
	}
	s.Description = ""
}

// WithoutUnusedNames returns the text without the names to which no step refers.
func (c *Candidate) WithoutUnusedNames() ([]byte, error) {
	d, err := newDraft(c.Text)
	if err != nil {
		return nil, err
	}
	d.dropUnusedNames()
	return d.encode()
}

// Identity returns a text that scenarios share if their runs count together. It lacks unused names,
// and the limits that Fit and Hurry set: those change with each cluster that the hunt times.
func Identity(s *scenario.Scenario) (string, error) {
	tidy(s)
	text, err := s.Encode()
	if err != nil {
		return "", err
	}
	d, err := newDraft(text)
	if err != nil {
		return "", err
	}
	d.dropUnusedNames()
	if d.before.Workload.Stop == scenario.StopAfterFaults {
		yamlnode.Drop(yamlnode.Field(d.doc, "workload"), "duration")
	}
	d.schedule.Each(func(step *nemesis.Step) {
		if waitsForSystem(step) {
			step.For = 0
		}
	})
	text, err = d.encode()
	return string(text), err
}

// Fit lowers the duration of a run that ends with its faults to what they can take. startup is how
// long a node needs to start.
func Fit(s *scenario.Scenario, startup time.Duration) {
	const slack, unit = 30 * time.Second, 10 * time.Second // to strike and to prove them on a busy machine
	if s.Workload.Stop != scenario.StopAfterFaults {
		return
	}
	var longest time.Duration
	for _, e := range s.Nemesis {
		longest = max(longest, e.At+time.Duration(max(1, e.Times))*e.Length())
	}
	restarts := time.Duration(len(causes.Faults(s))*len(s.Nodes())) * startup
	s.Workload.Duration = min(s.Workload.Duration, (longest + restarts + slack).Round(unit))
}

// Hurry shortens the waits for a system that may be stuck, and that is usually back after a time.
func Hurry(s *scenario.Scenario, usual time.Duration) {
	s.Nemesis.Each(func(step *nemesis.Step) {
		if waitsForSystem(step) && s.Workload.LargestValue == 0 && len(s.Limits.Service) == 0 {
			step.For = min(step.For, usual+min(usual, 5*time.Second)+s.Workload.Timeout)
		}
	})
}

// Impatient returns a copy of a scenario in which no step waits longer for the system than a limit.
// Unlike the waits of Hurry, these may be too short for a proof.
func Impatient(s *scenario.Scenario, limit time.Duration) (*scenario.Scenario, error) {
	text, err := s.Encode()
	if err == nil {
		s, err = scenario.Parse("", text)
	}
	if err != nil {
		return nil, err
	}
	s.Nemesis.Each(func(step *nemesis.Step) {
		if waitsForSystem(step) {
			step.For = min(step.For, limit)
		}
	})
	return s, nil
}

func waitsForSystem(step *nemesis.Step) bool {
	return slices.Contains([]nemesis.Condition{nemesis.UntilLeader, nemesis.UntilLeaderChanged, nemesis.UntilWritten,
		nemesis.UntilRecovered}, step.Until)
}
