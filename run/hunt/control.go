package hunt

import (
	"context"
	"fmt"
	"math"
	"slices"

	"schism/run/hunt/internal/shrink"
)

// controlRuns returns how many valid runs in a row make a control. A scenario that still has the
// cause passes them once in twenty times. It returns 0 if the anomaly is too rare for that.
func (f *Finding) controlRuns() int {
	const least, most, luck = 5, 30, 0.05
	for runs := least; runs <= most; runs++ {
		if math.Pow(1-float64(f.Failed)/float64(f.Of), float64(runs)) <= luck {
			return runs
		}
	}
	return 0
}

// control looks for a scenario that is valid, and differs as little as possible from that of the
// finding. This ends the examination.
func (e *examiner) control(ctx context.Context, f *Finding, now *shrink.Candidate) error {
	runs := f.controlRuns()
	if runs == 0 {
		e.o.Say("%s has no control: its own scenario is valid too often", f.Name)
		e.update(func() { f.Examined = true })
		return nil
	}
	for c := range now.Controls() {
		if slices.Contains(f.Rejected, attemptOf(c)) {
			continue
		}
		e.locked(func() { // such runs are not valid, so they cannot make a control
			e.ends.anomaly = f.Anomalies[0]
			if f.stuck() {
				e.ends.giveUp = 3 * e.state.Learned.usualRecovery(c.Scenario)
			}
		})
		t, err := e.repeat(ctx, f, c.Scenario, "a control "+c.What, func(t tally) int {
			if t.valid+t.vacuous < t.runs || t.vacuous > runs/2 {
				return 0
			}
			return runs - t.valid
		})
		if err != nil {
			return err
		}
		if t.valid < runs {
			e.update(func() { f.Rejected = append(f.Rejected, attemptOf(c)) })
			continue
		}
		if err := e.writeControl(f, c, t); err != nil {
			return err
		}
		e.update(func() { f.Examined, f.Control, f.Rejected = true, c.What, nil })
		return nil
	}
	e.o.Say("%s has no control: without any one fault or setting, it is not valid %d times", f.Name, runs)
	e.update(func() { f.Examined, f.Rejected = true, nil })
	return nil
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
	outcome := fmt.Sprintf("all of %d runs were valid", t.runs)
	if t.vacuous > 0 {
		outcome = fmt.Sprintf("%d runs were valid, and %d vacuous", t.valid, t.vacuous)
	}
	e.o.Say("%s has a control: %s, %s", f.Name, c.What, outcome)
	head := comment(fmt.Sprintf("The control of %s.yaml: %s, %s.", f.Name, c.What, outcome))
	return replace(e.controlFile(f), append([]byte(head), text...))
}
