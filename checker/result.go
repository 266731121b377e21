package checker

import (
	"encoding/json"
	"fmt"
	"slices"

	"schism/history"
)

// Result is the content of result.json: all conclusions of a run or of `schism check`.
type Result struct {
	Verdict    Verdict   `json:"verdict"`
	AsExpected bool      `json:"as_expected"`
	Expected   string    `json:"expected"` // as text
	Choice     Choice    `json:"choice,omitempty"`
	Why        []string  `json:"why,omitempty"`       // why the result is not as expected, vacuous or unknown
	Incidents  []string  `json:"incidents,omitempty"` // what happened to the cluster without an order of the schedule
	Notes      []Note    `json:"notes,omitempty"`     // what the verdict does not say by itself, the worst first
	Anomalies  []Anomaly `json:"anomalies"`           // of all checks, worst first
	Checks     []Check   `json:"checks"`              // each checker's own verdict
	Worth      []Worth   `json:"worth"`               // the conditions that make the run meaningful
	Basis      *Basis    `json:"basis,omitempty"`     // nil for a bare history without faults
	Effects    []Effect  `json:"effects,omitempty"`
	// IncidentKinds says for each of Incidents what kind it is, such as history.NoService.
	IncidentKinds []string `json:"incident_kinds,omitempty"`
	// Settle is a command that can decide an undecided result, if there is one.
	Settle   string   `json:"settle,omitempty"`
	Stats    Stats    `json:"stats"`
	Versions Versions `json:"versions"`
	// Tested is what the nodes ran, with the system's name and version.
	Tested []history.Tested `json:"tested,omitempty"`
}

// Note is something that a reader must know beside the verdict of a run.
type Note struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
	// Panic is the beginning of a panic's message without its values, to compare it with others.
	Panic string `json:"panic,omitempty"`
}

// The kinds of notes.
const (
	NoteOutage        = "outage"         // a connected, healthy majority served nothing for long
	NoteNotUnderstood = "not-understood" // the scenario does not describe many of the answers
	NoteExits         = "exits"          // nodes exited, and a fault explains that
	NoteNotShown      = "not-shown"      // some nodes were not shown to hold new writes
	NotePanic         = "panic"          // nodes logged a panic, and did not exit
)

// Worth is one condition that makes a run meaningful. If one does not hold, the run is vacuous.
type Worth struct {
	What  string `json:"what"` // "links were silent during partition n1 n2 | n3 n4 n5"
	Holds bool   `json:"holds"`
	Seen  string `json:"seen"` // "12 of 12"

	// The other fields are for programs, and are empty if the condition holds.
	Code   history.Code `json:"code,omitempty"`   // why it does not hold; not every reason has a code
	Fault  string       `json:"fault,omitempty"`  // the kind of the fault that had no effect, or did not end
	Bypass string       `json:"bypass,omitempty"` // see history.Fault
}

// The codes that a Worth can have besides those of the history.
const (
	CodeNoSuccess    history.Code = "no-success"     // no operation of some kind succeeded
	CodeNotAllStruck history.Code = "not-all-struck" // fewer faults of some kind struck than were ordered
)

// Unmet returns the line of Result.Why for a condition that does not hold.
func (w Worth) Unmet() string { return fmt.Sprintf("not met: %s (seen: %s)", w.What, w.Seen) }

// Stats are counts over the history.
type Stats struct {
	Operations int            `json:"operations"`
	OK         int            `json:"ok"`
	Fail       int            `json:"fail"`
	Info       int            `json:"info"`
	ByF        map[string]Sum `json:"by_f"`
	Seconds    float64        `json:"seconds"`    // length of the history
	CheckedIn  float64        `json:"checked_in"` // seconds
}

// Sum counts outcomes.
type Sum struct {
	OK   int `json:"ok"`
	Fail int `json:"fail"`
	Info int `json:"info"`
}

// Versions are the versions that produced the result.
type Versions struct {
	Schism string `json:"schism"`
	Go     string `json:"go"`
	Format int    `json:"format"`
}

// Encode returns the result in the format of result.json.
func (r *Result) Encode() ([]byte, error) {
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("encode the result: %w", err)
	}
	return append(b, '\n'), nil
}

// Found returns the names of the anomalies, each once.
func (r *Result) Found() []string {
	var names []string
	for _, a := range r.Anomalies {
		names = append(names, a.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Focus returns the index of the first operation that broke a promise, or -1.
func (r *Result) Focus() int64 {
	for _, a := range r.Anomalies {
		if a.Focus >= 0 {
			return a.Focus
		}
	}
	return -1
}

// Stacks returns the stacks of the checks that panicked, for the log. It is empty if none did.
func (r *Result) Stacks() (text string) {
	for _, c := range r.Checks {
		if c.Stack != "" {
			text += fmt.Sprintf("the check %s panicked: %s\n%s\n", c.Name, c.Message, c.Stack)
		}
	}
	return text
}

// The exit statuses of every command that returns a verdict.
const (
	ExitAsExpected    = 0
	ExitNotAsExpected = 1
	ExitUndecided     = 2
	ExitHarness       = 3 // schism itself failed, perhaps during set-up: no verdict
)

// ExitStatus returns the exit status for r.
func (r *Result) ExitStatus() int {
	switch {
	case r.AsExpected:
		return ExitAsExpected
	case r.Verdict == Unknown || r.Verdict == Vacuous:
		return ExitUndecided
	}
	return ExitNotAsExpected
}
