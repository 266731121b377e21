package shrink

import (
	"slices"
	"time"

	"schism/history"
	"schism/nemesis"
)

func hasFault(step nemesis.Step) bool { return step.Fault != nil }

// isMoment reports whether a step only waits for a line or a call.
func isMoment(step nemesis.Step) bool { return step.Fault == nil && step.Until.Moment() != nil }

// isWait reports whether a step only waits: for a time, a condition or a moment.
func isWait(step nemesis.Step) bool {
	return isMoment(step) || step.Fault == nil && step.Ask == nil && step.End == ""
}

// isPlainWait reports whether a step waits for the cluster, and not for the moment of a fault.
func isPlainWait(step nemesis.Step) bool { return isWait(step) && !isMoment(step) }

// place is where a step stands: in a sequence, or inside a fault.
type place struct {
	list *[]nemesis.Step
	i    int
}

func (p place) step() *nemesis.Step { return &(*p.list)[p.i] }

// placesIn returns the places of the steps of a list, each before those inside it.
func placesIn(list *[]nemesis.Step) (all []place) {
	for i := range *list {
		all = append(append(all, place{list, i}), placesIn(&(*list)[i].Meanwhile)...)
	}
	return all
}

func (d *draft) places() (all []place) {
	for i := range d.schedule {
		all = append(all, placesIn(&d.schedule[i].Steps)...)
	}
	return all
}

// episodes returns the steps with faults, each together with those inside it.
func (d *draft) episodes() (all [][]*nemesis.Step) {
	for i := range d.schedule {
		sequence := &d.schedule[i].Steps
		for _, p := range placesIn(sequence) {
			if p.step().Fault == nil {
				continue
			}
			if p.list == sequence {
				all = append(all, nil)
			}
			all[len(all)-1] = append(all[len(all)-1], p.step())
		}
	}
	return all
}

// references returns the selectors that choose the nodes of the step with a name again.
func (d *draft) references(name string) (all []*nemesis.Selector) {
	d.schedule.Each(func(step *nemesis.Step) {
		all = append(all, step.Selectors()...)
		if step.Fault != nil { // it may last until a moment
			all = append(all, (&nemesis.Step{Until: step.Until}).Selectors()...)
		}
	})
	return slices.DeleteFunc(all, func(s *nemesis.Selector) bool { return *s != nemesis.NodesOfStep(name) })
}

func (d *draft) dropUnusedNames() {
	ended := make(map[string]bool)
	d.schedule.Each(func(step *nemesis.Step) { ended[step.End] = true })
	d.schedule.Each(func(step *nemesis.Step) {
		if !ended[step.Name] && len(d.references(step.Name)) == 0 {
			step.Name = ""
		}
	})
}

// victim returns the first selector by which a fault chooses nodes, or else any node.
func (d *draft) victim(fault *nemesis.Step) nemesis.Selector {
	for _, s := range fault.Selectors() {
		if *s != nemesis.Rest && *s != history.Clients && !slices.Contains(d.before.Layout().Services, string(*s)) {
			return *s
		}
	}
	return nemesis.One
}

// remove removes faults, with the waits that belong to them. The faults inside them stay, and
// choose their nodes as these did.
func (d *draft) remove(faults []*nemesis.Step) {
	gone := slices.Clone(faults)
	for _, fault := range faults {
		if fault.Name == "" {
			continue
		}
		for _, s := range d.references(fault.Name) {
			*s = d.victim(fault)
		}
		d.schedule.Each(func(step *nemesis.Step) {
			if step.End == fault.Name && isMoment(*step) {
				step.End = ""
			} else if step.End == fault.Name {
				gone = append(gone, step)
			}
		})
	}
	for i, e := range d.schedule {
		begin, left := firstWaits(e.Steps), withoutIdleRounds(remaining(e.Steps, gone, false))
		if len(begin) > 0 { // the cluster has nothing to recover from before the first fault
			left = slices.Concat(begin, left[len(firstWaits(left)):])
		}
		d.schedule[i].Steps = left
	}
	for i := range d.schedule {
		d.dropIdleMoments(&d.schedule[i].Steps)
	}
	d.dropIdleSteps()
	d.schedule = slices.DeleteFunc(d.schedule, func(e nemesis.Entry) bool {
		return !slices.ContainsFunc(e.Steps, hasFault)
	})
}

// remaining returns the steps of a list that are not gone. Of the waits on both sides of a fault
// that is gone, the later ones stay, so a sequence keeps its end. Inside a fault that stays, a wait
// takes the place of a long one. Else a cut would end before the failover, and a control would
// blame the fault that only made it last.
func remaining(steps []nemesis.Step, gone []*nemesis.Step, inside bool) (left []nemesis.Step) {
	for i, step := range steps {
		stays := !slices.Contains(gone, &steps[i])
		if len(step.Meanwhile) > 0 {
			step.Meanwhile = remaining(step.Meanwhile, gone, inside || stays && step.Fault.Kind() != "load")
			kind, _ := nemesis.Find(step.Fault.Kind())
			if len(step.Meanwhile) == 0 && kind.Form.Class != nemesis.Changes { // these end by themselves
				step.For = time.Second
			}
		}
		first := slices.IndexFunc(step.Meanwhile, func(s nemesis.Step) bool { return hasFault(s) || isMoment(s) })
		var kept []nemesis.Step
		if first >= 0 { // earlier steps wait for an effect of the fault that is gone
			kept = step.Meanwhile[first:]
		}
		switch lost := shortest(step) - shortest(kept...); {
		case stays:
			left = append(left, step)
		case inside && lost > time.Second:
			left = slices.Concat(left, []nemesis.Step{{For: lost}}, kept)
		case first >= 0:
			left = append(left, kept...)
		case hasFault(step) && i+1 < len(steps) && isPlainWait(steps[i+1]):
			for len(left) > 0 && isWait(left[len(left)-1]) && !(inside && shortest(left[len(left)-1]) > time.Second) {
				left = left[:len(left)-1]
			}
		}
	}
	return left
}

// shortest returns how long some steps take if no condition keeps them waiting.
func shortest(steps ...nemesis.Step) time.Duration {
	return nemesis.Schedule{{Steps: steps}}.Shortest(0)
}

// withoutIdleRounds drops the reads and recoveries at the beginning of a sequence. Such reads have
// chosen the nodes or opened the connections for faults that are gone.
func withoutIdleRounds(steps []nemesis.Step) []nemesis.Step {
	rest := steps
	for i, step := range steps {
		if !isPlainWait(step) && (step.Ask == nil || step.Ask.F != history.Read || namesNodes(step.Ask, steps[i:])) {
			break
		} else if step.Until == nemesis.UntilRecovered {
			rest = steps[i+1:]
		}
	}
	return rest
}

// namesNodes reports whether one of some steps refers to the node of an operation.
func namesNodes(ask *nemesis.Ask, steps []nemesis.Step) bool {
	return len((&draft{schedule: nemesis.Schedule{{Steps: steps}}}).references(ask.Name)) > 0
}

// firstWaits returns the steps at the beginning of a list that wait for the cluster.
func firstWaits(steps []nemesis.Step) []nemesis.Step {
	return steps[:max(0, slices.IndexFunc(steps, func(step nemesis.Step) bool { return !isPlainWait(step) }))]
}

// dropIdleMoments removes the waits for moments at which no fault strikes any more, at once or a
// fixed time later.
func (d *draft) dropIdleMoments(list *[]nemesis.Step) {
	strikes := false
	for i, step := range slices.Backward(*list) {
		if isMoment(step) && !strikes {
			d.forgetMoment(place{list, i})
		}
		strikes = hasFault(step) || strikes && isWait(step) && step.Until == nemesis.Condition{}
	}
	for i := range *list {
		d.dropIdleMoments(&(*list)[i].Meanwhile)
	}
}

// forgetMoment removes the wait for a moment. If it ends a fault, or is the only step inside one, a
// simpler step takes its place.
func (d *draft) forgetMoment(p place) {
	step := p.step()
	for _, s := range d.references(step.Name) {
		*s = nemesis.One
	}
	switch {
	case step.End != "":
		*step = nemesis.Step{End: step.End}
	case len(*p.list) == 1:
		*step = nemesis.Step{For: time.Second}
	default:
		*p.list = slices.Concat((*p.list)[:p.i], (*p.list)[p.i+1:])
	}
}

// dropIdleSteps removes what is left of faults that are gone: a recovery right after another one,
// and the early end of a fault that is over anyway.
func (d *draft) dropIdleSteps() {
	for i, e := range d.schedule {
		var left, since []nemesis.Step // since the last fault or recovery
		back := false
		for _, step := range e.Steps {
			since = append(since, step)
			recovered := step.Fault == nil && step.Until == nemesis.UntilRecovered
			if back && recovered {
				since = nil
			} else if recovered || !isPlainWait(step) {
				left, since, back = append(left, since...), nil, recovered
			}
		}
		d.schedule[i].Steps = append(left, since...)
	}
	d.schedule.Each(func(step *nemesis.Step) {
		last := len(step.Meanwhile) - 1
		if last > 0 && step.Name != "" && step.Meanwhile[last].End == step.Name && !isMoment(step.Meanwhile[last]) {
			step.Meanwhile = step.Meanwhile[:last]
		}
	})
}
