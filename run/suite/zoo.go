package suite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
	"schism/run"
	"schism/scenario"
	"schism/systems"
)

// ZooCase is a known defect and the scenarios that look for it.
type ZooCase struct {
	Defect string
	Own    *scenario.Scenario // finds the defect every time; nil: there is no such scenario
	// Control is the control of Own, if the two differ in more than the defect; nil: the control is
	// Own with the defect off.
	Control *scenario.Scenario
	Mixed   *scenario.Scenario // the same for all defects, tuned for none; nil: the defect cannot show in it
	// Simulate looks for the defect in a simulator, if there is no Own; nil: the simulator cannot
	// find it.
	Simulate func() (Simulated, error)
	// Missing is the error that explains why Own is nil, if the defect should have one.
	Missing error
}

// Simulated is the result of the simulator's search for a defect.
type Simulated struct {
	Found bool
	Runs  int    // how many schedules it tried
	What  string // the invariant that was broken
	Clean bool   // with the defect off, the same schedule breaks nothing
}

// ZooPlan says how many times to run the scenarios.
type ZooPlan struct {
	Tries int // maximum number of runs of Own, until one finds the defect
	Mixed int // number of runs of the mixed scenario
	Jobs  int // number of cases that run at the same time
}

// ZooRow is the result of a case.
type ZooRow struct {
	Case      ZooCase
	Found     bool     // by Own or the simulator
	Runs      int      // number of runs, or of simulated schedules, until then
	Anomalies []string // the anomalies of the run that found the defect
	// After is the time in that run at which the promise had been broken. For the simulator it is the
	// duration of the search.
	After     time.Duration
	Control   *Entry     // run of the control; nil: there is none
	Simulated *Simulated // nil: the simulator was not used
	Mixed     []*Entry
	Err       error // schism itself failed
}

// MixedFound returns in how many of the mixed runs an anomaly was found, and the names of the
// anomalies.
func (r *ZooRow) MixedFound() (n int, anomalies []string) {
	for _, m := range r.Mixed {
		if result := m.Outcome.Result; result.Verdict == checker.Invalid {
			n++
			anomalies = append(anomalies, result.Found()...)
		}
	}
	slices.Sort(anomalies)
	return n, slices.Compact(anomalies)
}

// ControlHolds reports whether nothing is found with the defect off, by the control or by the
// simulator's schedule.
func (r *ZooRow) ControlHolds() bool {
	if r.Simulated != nil {
		return r.Simulated.Clean
	}
	return r.Control != nil && r.Control.Outcome.Result.Verdict == checker.Valid
}

// RunZoo looks for every defect. It runs the defect's own scenario until that finds the defect,
// then the control, which must be valid, and then the mixed scenario. At the end it repeats the
// controls that tested nothing. It calls end for each complete row, one call at a time, and again
// after a repetition. If ctx ended before a case was complete, Err of its row says so.
func RunZoo(ctx context.Context, cases []ZooCase, o run.Options, p ZooPlan, end func(*ZooRow)) []*ZooRow {
	rows := make([]*ZooRow, len(cases))
	done := make(chan struct{}, 1)
	for i, c := range cases {
		rows[i] = &ZooRow{Case: c}
	}
	inParallel(rows, max(1, p.Jobs), func(r *ZooRow) {
		r.Err = r.run(ctx, o, p)
		done <- struct{}{}
		defer func() { <-done }()
		end(r)
	})
	for _, r := range rows {
		repeat(ctx, r.controls(), func(e *Entry) {
			e.run(ctx, o)
			r.Err = errors.Join(r.Err, e.Err)
			end(r)
		})
	}
	return rows
}

// controls returns the runs that must be valid.
func (r *ZooRow) controls() []*Entry {
	switch {
	case r.Err != nil:
		return nil
	case r.Case.Defect == "":
		return r.Mixed
	case r.Control == nil:
		return nil
	}
	return []*Entry{r.Control}
}

func (r *ZooRow) run(ctx context.Context, o run.Options, p ZooPlan) error {
	if r.Case.Own != nil {
		if err := r.runOwn(ctx, o, p.Tries); err != nil {
			return err
		}
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	if r.Case.Own == nil && r.Case.Simulate != nil {
		if err := r.simulate(); err != nil {
			return err
		}
	}
	if r.Case.Mixed == nil {
		return nil
	}
	mixed, err := r.Case.Mixed.WithDefects(r.defects()...)
	if err != nil {
		return err
	}
	o.StopOnAnomaly = true // one anomaly is enough
	for _, seed := range mixed.Seeds(o.Seed, p.Mixed) {
		m, err := runUntil(ctx, &Entry{Scenario: mixed, Seed: seed}, o)
		if err != nil {
			return err
		}
		r.Mixed = append(r.Mixed, m)
	}
	return nil
}

func (r *ZooRow) simulate() error {
	began := time.Now()
	found, err := r.Case.Simulate()
	r.Simulated, r.Found, r.Runs, r.After = &found, found.Found, found.Runs, time.Since(began)
	if found.Found {
		r.Anomalies = []string{found.What}
	}
	return err
}

// defects returns the defect to switch on, or none for the case that is the control of all others.
func (r *ZooRow) defects() []string {
	if r.Case.Defect == "" {
		return nil
	}
	return []string{r.Case.Defect}
}

// runOwn runs the defect's own scenario and its control.
func (r *ZooRow) runOwn(ctx context.Context, o run.Options, tries int) error {
	off, err := r.Case.control()
	if err != nil {
		return err
	}
	for r.Runs < tries && !r.Found {
		r.Runs++
		own, err := runUntil(ctx, &Entry{Scenario: r.Case.Own}, o)
		if err != nil {
			return err
		}
		r.Found = own.Outcome.Result.AsExpected
		if r.Found {
			r.Anomalies = own.Outcome.Result.Found()
			if r.After, err = brokenAt(own.Outcome); err != nil {
				return err
			}
		}
	}
	r.Control, err = runUntil(ctx, &Entry{Scenario: off}, o)
	return err
}

// runUntil runs an entry, unless ctx has ended.
func runUntil(ctx context.Context, e *Entry, o run.Options) (*Entry, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	e.run(ctx, o)
	return e, e.Err
}

// control returns the scenario in which nothing may be found.
func (c *ZooCase) control() (*scenario.Scenario, error) {
	off, err := c.Own.Without(c.Defect)
	if err != nil || c.Control == nil {
		return off, err
	}
	target, ok := c.Control.Cluster.Options.(systems.Defective)
	if !ok || len(target.SwitchedOn()) > 0 || c.Control.Expect.Verdict != checker.Valid {
		return nil, fmt.Errorf("the scenario %s cannot be the control of %s: it must expect valid and switch on no "+
			"defect", c.Control.Name, c.Own.Name)
	}
	return c.Control, nil
}

// brokenAt returns when the first promise had been broken, by the clock of the run.
func brokenAt(o *run.Outcome) (time.Duration, error) {
	h, err := history.Load(o.Dir.History())
	if err != nil {
		return 0, err
	}
	first := h.End
	for _, a := range o.Result.Anomalies {
		for _, ops := range [][]history.Operation{h.Operations, h.FinalReads} {
			for i := range ops {
				if ops[i].Call == a.Focus {
					first = min(first, max(ops[i].CallTime, ops[i].ReturnTime))
				}
			}
		}
		for _, e := range h.Roles {
			if slices.Contains(a.Events, e.Index) && len(a.Ops) == 0 && e.Time > 0 {
				first = min(first, e.At())
			}
		}
	}
	return first, nil
}
