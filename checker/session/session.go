// Package session decides whether each client saw its own session in order, on every key: its
// earlier reads, its own writes, and its writes in their order. Some systems promise this but not
// linearizability, for example replicas that answer from their own state.
//
// Source: Terry, Demers, Petersen, Spreitzer, Theimer and Welch, Session guarantees for weakly
// consistent replicated data (PDIS 1994). A session is the life of one process. An operation with
// an unknown outcome ends it. Each key is judged by itself, because reads of two keys do not show
// the same moment.
package session

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// Sessions checks the four guarantees. Keys are registers with read, write and cas, or lists with
// append and read. All written values must be unique.
type Sessions struct {
	Limits checker.Limits
	Lists  bool
}

// Name is the checker's name in results.
func (Sessions) Name() string { return "sessions" }

// Check judges one key after the other. Keys that it does not reach in time are Unknown.
func (c Sessions) Check(ctx context.Context, h *history.History) checker.Check {
	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Limits.Time, engine.DefaultTime))
	defer cancel()
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid, Figures: map[string]float64{}}
	for _, k := range checker.Keys(h) {
		judge := registers
		if c.Lists {
			judge = lists
		}
		one := checker.KeyCheck{Key: k.Name, Operations: len(k.Ops), Verdict: checker.Valid}
		found, problem := judge(ctx, k)
		switch {
		case len(found) > 0:
			one.Verdict = checker.Invalid
		case problem != "":
			one.Verdict, one.Message = checker.Unknown, problem
		}
		for _, f := range found {
			check.Figures[f.name]++
		}
		check.Anomalies = append(check.Anomalies, anomalies(h, k, found)...)
		check.Keys = append(check.Keys, one)
		check.Verdict = checker.Compose(check.Verdict, one.Verdict)
	}
	check.Message = summary(check)
	check.Figures["keys"] = float64(len(check.Keys))
	check.Figures["seconds"] = math.Round(time.Since(started).Seconds()*1e3) / 1e3
	return check
}

// finding is one violation of a guarantee.
type finding struct {
	name  string
	focus *history.Operation // the read that breaks it
	// before is the earlier operation of the session that the read contradicts. known is the value
	// that before read or wrote, and saw the value that focus read, both formatted for messages.
	before     *history.Operation
	known, saw string
	list       bool                 // the key is a list
	missed     bool                 // focus is a cas that did not find known, or before one that did not find saw
	since      string               // why known is newer than saw; empty if that needs no reason
	proof      []*history.Operation // the operations that prove it, in any order
}

// anomalies returns the first finding of each name.
func anomalies(h *history.History, k *checker.Key, found []*finding) []checker.Anomaly {
	var all []checker.Anomaly
	for _, f := range found {
		if slices.ContainsFunc(all, func(a checker.Anomaly) bool { return a.Name == f.name }) {
			continue
		}
		a := proofs.Anomaly(h, f.name, k.Name, f.focus, append(f.proof, f.focus, f.before)...)
		a.Message, a.Proof = f.message(k.Name), f.reason(k.Name)
		all = append(all, a)
	}
	return all
}

func summary(c checker.Check) string {
	var invalid []string
	for _, k := range c.Keys {
		if k.Verdict == checker.Invalid {
			invalid = append(invalid, checker.ShowKey(k.Key))
		}
	}
	switch {
	case len(c.Keys) == 0:
		return "The history has no operations on any key."
	case len(invalid) > 0:
		return fmt.Sprintf("On %d of %d keys a client did not see its own session in order: %s.", len(invalid), len(c.Keys),
			checker.ShowKeys(invalid))
	case c.Verdict == checker.Unknown:
		return checker.ShowUndecided(c.Keys, "On the others every session kept its order")
	}
	return "On every key, each client saw its earlier reads and writes, and its writes in their order."
}
