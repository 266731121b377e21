// Package judge chooses the checks for a history, runs them, and composes the verdict. The checks
// depend on the model, which says what a key is, and on the promises of the system.
//
// The verdict also depends on what a scenario requires and expects. Files without a scenario have
// neither.
package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/internal/eventual"
	"schism/checker/internal/sequential"
	"schism/checker/internal/settled"
	"schism/checker/liveness"
	"schism/checker/nodes"
	"schism/checker/session"
	"schism/checker/staleness"
	"schism/checker/txn"
	"schism/history"
)

// Promise is what a system must guarantee. It contains everything that a check can depend on.
type Promise struct {
	Model     Model // what the keys are; its checker knows the level of isolation
	Liveness  liveness.Limits
	Staleness staleness.Limits
}

// lists says whether the keys are lists, not registers.
func (p Promise) lists() bool { return p.Model.Name == history.ModelAppend }

// settles adds to a check that allows stale reads that they must end. The writes of a register keep
// this order.
func (p Promise) settles(c checker.Checker, order txn.Order) settled.Promise {
	return settled.Promise{Checker: c, Model: p.Model.Name, Order: order}
}

// orders is settles for a check that only compares the order or the age of values.
func (p Promise) orders(c checker.Checker, order txn.Order) checker.Checker {
	s := p.settles(c, order)
	s.Lax = true
	return s
}

// isolation returns the check of an isolation level, which has the name of that level.
func isolation(p Promise, l checker.Limits) checker.Checker {
	c := p.Model.New(l)
	if level, err := txn.ParseIsolation(c.Name()); err == nil && level.Level().Order != txn.RealTime {
		return p.settles(c, level.Level().Order)
	}
	return c
}

// CheckKind is one check that a scenario or `schism check --checks` can name.
type CheckKind struct {
	Name  string
	About string // one line for people
	New   func(Promise, checker.Limits) checker.Checker
	// Models lists the models that the check supports, if it needs only a history. nil means that it
	// needs a whole run, and does not depend on the model.
	Models []string
	// Asked checks run only if a scenario names them: they add nothing to the others, or ask for more
	// than a system may promise.
	Asked bool
	// Live checks can judge the beginning of a history: a later event cannot disprove their findings.
	Live bool
}

// Eventual is the check for which a run waits until the nodes agree.
const Eventual = "eventual"

// Checks lists every check. To add one, write a file and an entry here. If two checks see the same
// loss, the first one reports it.
func Checks() []CheckKind {
	byModel := func(p Promise, l checker.Limits) checker.Checker { return p.Model.New(l) }
	models := modelsByCheck()
	simple := []string{history.ModelAppend, history.ModelCASRegister, history.ModelRegister}
	return []CheckKind{
		{
			Name: Linearizable, About: "each operation took effect at one moment between its call and its answer",
			New: byModel, Models: models[Linearizable], Live: true,
		}, {
			Name: Isolation, About: "transactions satisfy the isolation level of the scenario",
			New: isolation, Models: models[Isolation], Live: true,
		}, {
			Name: Delivery, About: "every acknowledged message is delivered at least once, and only sent ones are",
			New: byModel, Models: models[Delivery], // a missing message may still come out, so it is not Live
		}, {
			Name: Offsets, About: "each offset has one value, and consumers get the values in order, once and without a gap",
			New: byModel, Models: models[Offsets], Live: true,
		}, {
			Name: "final-reads", About: "at the end all nodes have the same state, and no acknowledged write is lost",
			New: func(p Promise, _ checker.Limits) checker.Checker { return p.settles(nodes.FinalReads{}, txn.RealTime) },
		}, {
			Name: "one-leader", About: "no two nodes acknowledge writes as leaders of the same term",
			New: func(Promise, checker.Limits) checker.Checker { return nodes.OneLeader{} },
		}, {
			Name: "liveness",
			About: "unavailability and leader changes stay within the limits of the scenario; without limits they " +
				"are only measured",
			New: func(p Promise, _ checker.Limits) checker.Checker { return liveness.Checker{Limits: p.Liveness} },
		}, {
			Name: "recovery", Asked: true,
			About: "after the last fault the system serves reads and writes again, and every node follows",
			New:   func(Promise, checker.Limits) checker.Checker { return nodes.Recovery{} },
		}, {
			Name: "sessions",
			About: "each client sees a consistent session: read your writes, monotonic reads and writes, writes " +
				"follow reads",
			New: func(p Promise, l checker.Limits) checker.Checker {
				return p.orders(session.Sessions{Limits: l, Lists: p.lists()}, txn.SessionOrder)
			},
			Models: simple, Asked: true, Live: true,
		}, {
			Name: "staleness",
			About: "stale reads stay within the limit of the scenario, in time and in versions; without a limit " +
				"staleness is only measured",
			New: func(p Promise, l checker.Limits) checker.Checker {
				return p.orders(staleness.Checker{Limits: p.Staleness, Bounds: l, Lists: p.lists()}, txn.RealTime)
			},
			Models: simple, Asked: true,
		}, {
			Name:   "ordered-sequential",
			About:  "writes are linearizable; reads may be stale but never go back, as in ZooKeeper",
			New:    func(p Promise, l checker.Limits) checker.Checker { return p.settles(sequential.Check(l), txn.RealTime) },
			Models: []string{history.ModelCASRegister, history.ModelRegister}, Asked: true,
		}, {
			Name: Eventual, About: "reads may show anything, but the final ones agree and have every acknowledged add",
			New: func(p Promise, l checker.Limits) checker.Checker {
				return eventual.Check(l, p.Model.Name == history.ModelSet)
			},
			Models: []string{history.ModelCounter, history.ModelSet}, Asked: true,
		},
	}
}

// Limits are the limits of every check.
func Limits() checker.Limits {
	return checker.Limits{Time: time.Minute, Memory: 2 << 30, Longest: true}
}

func FindCheck(name string) (CheckKind, bool) {
	all := Checks()
	at := slices.IndexFunc(all, func(c CheckKind) bool { return c.Name == name })
	if at < 0 {
		return CheckKind{}, false
	}
	return all[at], true
}

func CheckNames() []string {
	var names []string
	for _, c := range Checks() {
		names = append(names, c.Name)
	}
	return names
}

// BareCheckNames are the checks that need only a history.
func BareCheckNames() []string {
	var names []string
	for _, c := range Checks() {
		if c.Models != nil {
			names = append(names, c.Name)
		}
	}
	return names
}

// Supports names the models of a check, and the checks for another model.
func (c CheckKind) Supports(other string) string {
	var names []string
	for _, check := range Checks() {
		if slices.Contains(check.Models, other) {
			names = append(names, check.Name)
		}
	}
	return fmt.Sprintf("it supports %s; for %s, use %s", strings.Join(c.Models, ", "), other, strings.Join(names, " or "))
}

// UsualChecks are the checks of a scenario that names none. first is the check of its model.
func UsualChecks(first string) []string {
	var names []string
	for _, c := range Checks() {
		main := c.Name == Linearizable || c.Name == Isolation || c.Name == Delivery || c.Name == Offsets
		if !c.Asked && (!main || c.Name == first) {
			names = append(names, c.Name)
		}
	}
	return names
}

// checkers returns the named checks for a history without a scenario, or the check of the model if
// there are no names.
func (m Model) checkers(names []string) ([]checker.Checker, error) {
	if len(names) == 0 {
		names = []string{m.Check}
	}
	var made []checker.Checker
	for _, name := range names {
		c, _ := FindCheck(name)
		if c.Models == nil {
			return nil, fmt.Errorf("cannot run the check %q without a scenario: want %s", name,
				strings.Join(BareCheckNames(), ", "))
		}
		if !slices.Contains(c.Models, m.Name) {
			return nil, fmt.Errorf("the check %s does not support the model %s: %s", name, m.Name, c.Supports(m.Name))
		}
		made = append(made, c.New(Promise{Model: m}, Limits()))
	}
	return made, nil
}
