// Package checker proves from a history alone whether a system kept its promises.
//
// A Checker tests one promise and returns a verdict with the anomalies that it found. An Anomaly
// names the few operations that prove it. A checker that cannot finish says Unknown, never Valid.
// The folders below this package have a checker for each promise; package judge chooses the right
// ones for a history.
package checker

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/history"
)

// Verdict is the conclusion of one checker, or of all of them. The zero value is Unknown, so a
// forgotten verdict never passes.
type Verdict uint8

const (
	Unknown Verdict = iota // undecided within the limits on time and memory
	Valid
	Invalid
	Vacuous // the run tested nothing
)

var verdictNames = [...]string{Unknown: "unknown", Valid: "valid", Invalid: "invalid", Vacuous: "vacuous"}

func (v Verdict) String() string { return verdictNames[v] }

func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

func (v *Verdict) UnmarshalText(b []byte) error {
	for i, name := range verdictNames {
		if name == string(b) {
			*v = Verdict(i)
			return nil
		}
	}
	return fmt.Errorf("verdict %q: want valid, invalid, unknown or vacuous", b)
}

// Compose returns the worst of several verdicts: invalid > unknown > vacuous > valid. Without any
// verdict it returns Unknown.
func Compose(verdicts ...Verdict) Verdict {
	if len(verdicts) == 0 {
		return Unknown
	}
	for _, worst := range []Verdict{Invalid, Unknown, Vacuous} {
		if slices.Contains(verdicts, worst) {
			return worst
		}
	}
	return Valid
}

// Anomaly is one broken promise and its proof.
type Anomaly struct {
	Name string `json:"name"`
	Key  string `json:"key,omitempty"`
	// Ops are the few operations that prove it: they fit no order on their own. Each is the index of
	// its invocation in the history, in that order. Focus is the operation that broke the promise.
	Ops   []int64 `json:"ops"`
	Focus int64   `json:"focus"` // -1: no operation did, the proof is in Events
	// Suspects are those of Ops that may have taken effect twice. The node that answered the focus is
	// not to blame then.
	Suspects []int64 `json:"suspects,omitempty"`
	// Events are the observer's events that prove it, as indexes in the history.
	Events []int64 `json:"events,omitempty"`
	// Message is the finding in one sentence: which client did what, where and when, and which fact
	// contradicts it. Proof says why no order of the operations explains it.
	Message string `json:"message"`
	Proof   string `json:"proof"`
	// Extent says how often similar anomalies were found: "on 3 keys of 5", "in 2 such groups of
	// transactions".
	Extent string `json:"extent,omitempty"`
	// Shown has one text for each of Ops, if the history has no report.
	Shown []string `json:"shown,omitempty"`
	// Faults are the texts of the faults that were active when the focus happened.
	Faults []string `json:"faults,omitempty"`
	// Caveat names a limit of schism that could cause the anomaly in a correct system.
	Caveat string `json:"caveat,omitempty"`
	// LastWords has the errors with which the nodes of a CrashedNode exited. See
	// history.Exit.Reason.
	LastWords []string `json:"last_words,omitempty"`
}

// Reason returns why no order of the operations explains the anomaly, and how often similar ones
// were found.
func (a Anomaly) Reason() string {
	if a.Extent == "" {
		return a.Proof
	}
	return a.Proof + " Found " + a.Extent + "."
}

// Caveat returns the first caveat of the anomalies, or "" if they have none.
func Caveat(anomalies []Anomaly) string {
	for _, a := range anomalies {
		if a.Caveat != "" {
			return a.Caveat
		}
	}
	return ""
}

// Check is the result of one checker.
type Check struct {
	Name      string    `json:"name"`
	Verdict   Verdict   `json:"verdict"`
	Message   string    `json:"message"` // one sentence
	Anomalies []Anomaly `json:"anomalies,omitempty"`
	// Figures are counts for readers and scripts: "operations", "keys", "seconds".
	Figures map[string]float64 `json:"figures,omitempty"`
	// Keys has the verdict on each key, if the checker works by key.
	Keys []KeyCheck `json:"keys,omitempty"`
	// Stack is the stack of a panic in the checker, for the log. It is empty if there was none.
	Stack string `json:"-"`
	// Periods describe how clients were served in each part of the run.
	Periods []Period `json:"periods,omitempty"`
}

// Period describes how one side of the cluster served clients in one part of a run. Times are in
// seconds.
type Period struct {
	What          string  `json:"what"` // "partition n5 | n1 n2 n3 n4", or "after partition …"
	Side          string  `json:"side"` // "n1 n2 n3 n4, with a majority"
	From          float64 `json:"from"` // since the start of the run
	To            float64 `json:"to"`
	Asked         int     `json:"asked"`       // operations invoked there
	OK            int     `json:"ok"`          // operations that succeeded there
	LongestGap    float64 `json:"longest_gap"` // the longest time in which clients waited and none was served
	FirstOK       float64 `json:"first_ok"`    // after the start of the period; -1: there was none
	LeaderChanges int     `json:"leader_changes"`
	Leaderless    float64 `json:"leaderless"` // time with a majority that could have had a leader
}

// KeyCheck is the verdict on one key.
type KeyCheck struct {
	Key        string  `json:"key"`
	Verdict    Verdict `json:"verdict"`
	Operations int     `json:"operations"`
	Message    string  `json:"message,omitempty"` // why it is undecided
	// Longest is set for registers and texts that are not valid, if the check was asked for it.
	Longest *Beginning `json:"longest,omitempty"`
}

// Beginning is the beginning of a history in which the operations on one key are linearizable.
type Beginning struct {
	Events int64 `json:"events"` // of the history, with those of other keys
	// Order has the operations on the key as they may have taken effect, by the indexes of their
	// invocations. It explains every answer in the beginning.
	Order []int64 `json:"order"`
}

// Limits limit a check. If it reaches one, it returns Unknown, together with the decided keys.
type Limits struct {
	Time   time.Duration // of the whole check; 0: DefaultLimits
	Memory uint64        // bytes that the check may add to the heap; 0: DefaultLimits
	Jobs   int           // keys at a time; 0: the number of processors
	Once   bool          // no second opinion by another method
	// Longest asks for the longest linearizable beginning of each key that is not valid.
	Longest bool
}

// Checker checks one promise.
type Checker interface {
	Name() string
	// Check must not change h. It returns soon after ctx ends.
	Check(ctx context.Context, h *history.History) Check
}
