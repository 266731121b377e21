package hunt

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"schism/checker"
	"schism/run/hunt/internal/shrink"
)

// controlRuns returns how many valid runs in a row make a control for a scenario that failed so
// often. One that still has the cause passes them once in twenty times. It returns 0 if the anomaly
// is too rare for that. A few runs may have been lucky, so it assumes that the next one is valid.
func controlRuns(failed, of int) int {
	const least, most, luck = 5, 30, 0.05
	if of < lastCheck {
		of++
	}
	for runs := least; runs <= most; runs++ {
		if math.Pow(1-float64(failed)/float64(of), float64(runs)) <= luck {
			return runs
		}
	}
	return 0
}

// awaitsControl reports whether only the control is missing for a finding to be ready. A slow
// one needs its count first.
func (f *Finding) awaitsControl() bool { return !f.Ready && f.Stage > shrinkingFaults && !f.slow() }

// control gives a finding its control, which makes it ready. After the count, it tests the control
// again if that needs more runs. This ends the examination.
func (e *examiner) control(ctx context.Context, f *Finding, now *shrink.Candidate) (err error) {
	runs, last := controlRuns(f.Failed, f.Of), f.Stage == controlling
	c, t, err := e.findControl(ctx, f, now, runs)
	if err != nil {
		return err
	}
	switch {
	case c.Scenario != nil:
		err = e.writeControl(f, c, t)
	case runs == 0:
		e.o.Say("%s has no control: its own scenario is valid too often", f.Name)
	case !f.Ready || f.Control != "":
		e.o.Say("%s has no control: without any one fault or setting, it is not valid %d times. Its last attempt: %s",
			f.Name, runs, cmp.Or(t.spoiled, "the runs proved nothing"))
	}
	if c.Scenario == nil {
		f.Control = ""
		e.remove(e.controlFile(f))
	}
	f.Ready, f.Examined = err == nil, last && err == nil
	if last {
		f.Rejected = nil
	}
	return err
}

// improve is adopt for a finding that may have a control. It then needs one for the new scenario,
// so the two files always belong together.
func (e *examiner) improve(ctx context.Context, f *Finding, s *shrink.Candidate, t tally) (done bool, err error) {
	if f.Control == "" {
		err = e.adopt(f, s, t)
		return err == nil, err
	}
	c, valid, err := e.findControl(ctx, f, s, controlRuns(t.found, t.runs))
	if err != nil || c.Scenario == nil {
		return false, err
	}
	if err := e.adopt(f, s, t); err != nil {
		return false, err
	}
	return true, e.writeControl(f, c, valid)
}

// findControl looks for a scenario that is valid so many times, and differs as little as possible
// from one that fails. It has no scenario if there is none.
func (e *examiner) findControl(
	ctx context.Context, f *Finding, now *shrink.Candidate, runs int,
) (none shrink.Change, t tally, err error) {
	for _, c := range e.controls(f, now) {
		e.ends.anomaly = f.Anomalies[0] // such runs are not valid, so they cannot make a control
		if f.slow() {
			e.ends.giveUp = 3 * e.state.Learned.usualRecovery(c.Scenario)
		}
		shrink.Fit(c.Scenario, e.state.Learned.Startup)
		t, err = e.repeat(ctx, f, c.Scenario, "a control "+c.What, func(t tally) int {
			if t.valid+t.vacuous+t.cut < t.runs || t.vacuous > runs/2 {
				return 0
			}
			return runs - t.valid
		})
		if err != nil || runs > 0 && t.valid >= runs && t.valid+t.vacuous+t.cut == t.runs {
			return c, t, err
		}
		if err = e.keepIfOther(f, c, t); err != nil {
			break
		}
	}
	return none, t, err
}

// controls returns the scenarios that may be a control, first the present one. Those come last
// whose runs were not all valid during the shrinking: another bug may leave them stuck for minutes.
// A control may have the anomalies that no run can avoid.
func (e *examiner) controls(f *Finding, now *shrink.Candidate) []shrink.Change {
	allowed := e.state.causes().Unavoidable(f.asCause(), slices.Index(e.state.Findings, f))
	var first, clean, troubled []shrink.Change
	for c := range now.Controls() {
		t, err := e.tallyOf(f, c.Scenario)
		c.Scenario.Expect.Allow = union(slices.Clone(allowed), c.Scenario.Expect.Allow)
		switch {
		case c.What == f.Control:
			first = append(first, c)
		case err == nil && (t.valid == t.runs || allowed != nil && t.found+t.cut == 0):
			clean = append(clean, c)
		default:
			troubled = append(troubled, c)
		}
	}
	return slices.Concat(first, clean, troubled)
}

func (e *examiner) writeControl(f *Finding, c shrink.Change, t tally) error {
	s, err := shrink.Brief(c.Scenario)
	if err != nil {
		return err
	}
	text, err := s.WithoutUnusedNames()
	if err != nil {
		return err
	}
	outcome := fmt.Sprintf("all of %d runs were valid", t.valid)
	if t.valid < t.runs {
		outcome = fmt.Sprintf("%d runs were valid, and %d proved nothing", t.valid, t.runs-t.valid)
	}
	f.Allows = slices.DeleteFunc(slices.Clone(c.Scenario.Expect.Allow), func(name string) bool {
		return slices.Contains(e.state.Ignore, name)
	})
	outcome += f.apart()
	if f.Control != c.What {
		e.o.Say("%s has a control: %s, %s", f.Name, c.What, outcome)
	}
	f.Control = c.What
	head := comment(fmt.Sprintf("The control of %s.yaml: %s, %s.", f.Name, c.What, outcome))
	return replace(e.controlFile(f), append([]byte(head), text...))
}

// apart names the anomalies of other findings that the control of this one may have.
func (f *Finding) apart() string {
	if len(f.Allows) == 0 {
		return ""
	}
	return ", apart from " + checker.ShowList(f.Allows)
}
