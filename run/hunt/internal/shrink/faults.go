package shrink

import (
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"schism/internal/yamlnode"
	"schism/nemesis"
	"schism/run/hunt/internal/causes"
)

// FewerFaults returns changes that remove faults, the boldest first: all episodes but the suspect,
// the faults whose effects seem needless, halves of the episodes, and then single faults. The
// features of the workload for which free is true come last.
func (c *Candidate) FewerFaults(free func(path string) bool, needless []string) iter.Seq[Change] {
	return c.changes(func(d *draft) []edit {
		edits := slices.Concat(d.onlyRecipe(), d.onlyEpisode(), d.withoutEffects(needless))
		for _, some := range halves(d.episodes())[1:] {
			edits = append(edits, d.without(slices.Concat(some...)...))
		}
		features := d.resets(func(path string) bool { return causes.IsFeature(path) && free(path) })
		if edits = append(edits, d.withoutEach()...); len(slices.Concat(d.episodes()...)) == 1 {
			edits = append(edits, d.withoutAll()...)
		}
		return slices.Concat(edits, d.withoutMoments(), d.milderFaults(), features)
	})
}

// OnlySuspect returns the change that keeps only the faults around the suspect, if there are
// others: those that its recipe wrote together with it. If the schedule does not show where
// recipes end, it keeps its episode.
func (c *Candidate) OnlySuspect() iter.Seq[Change] {
	return c.changes(func(d *draft) []edit {
		for _, p := range d.places() {
			if p.step().Until == nemesis.UntilRecovered {
				return d.onlyRecipe()
			}
		}
		return d.onlyEpisode()
	})
}

// Blamed returns the step of the suspect. It has no fault if the scenario has none.
func (c *Candidate) Blamed() nemesis.Step {
	d := draft{schedule: c.Scenario.Nemesis, suspect: c.Suspect}
	if step := d.blamed(); step != nil {
		return *step
	}
	return nemesis.Step{}
}

// Without returns the change that removes all faults with one of these effects, if others remain.
func (c *Candidate) Without(effects []string) iter.Seq[Change] {
	return c.changes(func(d *draft) []edit { return d.withoutEffects(effects) })
}

func (d *draft) withoutEffects(effects []string) []edit {
	return d.keep(slices.DeleteFunc(slices.Concat(d.episodes()...), func(step *nemesis.Step) bool {
		return causes.Overlap(causes.Effects(step.Fault.Kind()), effects)
	}))
}

// Controls returns the changes that may remove the cause of an anomaly: one fault, all of them, or
// a setting. Fewer clients or checks would only hide it, and another command or client would test
// something else.
func (c *Candidate) Controls() iter.Seq[Change] {
	return c.changes(func(d *draft) []edit {
		return slices.Concat(d.withoutEach(), d.withoutAll(), d.resets(causes.MayCause))
	})
}

// InRounds returns the change that repeats the faults of a scenario, if one run takes so long. A
// change of members or versions cannot be repeated.
func (c *Candidate) InRounds(oneRun time.Duration) iter.Seq[Change] {
	rounds := Rounds(oneRun)
	return c.changes(func(d *draft) []edit {
		if len(d.schedule) == 0 || d.hasRounds() || d.schedule.ChangesMembers() || d.schedule.Upgrades() {
			return nil
		}
		return []edit{{fmt.Sprintf("its faults %d times in a row", rounds), func() {
			d.set("workload.duration", (time.Duration(rounds) * d.before.Workload.Duration).String())
			d.setRounds(rounds)
		}}}
	})
}

// Rounds returns how often InRounds repeats the faults.
func Rounds(oneRun time.Duration) int {
	const fewest, most, together = 2, 10, time.Minute
	return min(max(int(together/max(oneRun, time.Second)), fewest), most)
}

// oneRound undoes InRounds.
func (d *draft) oneRound() []edit {
	if !d.hasRounds() {
		return nil
	}
	return []edit{{"its faults only once", func() { d.setRounds(0) }}}
}

func (d *draft) hasRounds() bool { return len(d.schedule) > 0 && d.schedule[0].Times > 0 }

func (d *draft) setRounds(times int) {
	for i := range d.schedule {
		d.schedule[i].Times = times
	}
}

// blamed returns the suspect, or nil without faults.
func (d *draft) blamed() (step *nemesis.Step) {
	for _, step = range slices.Concat(d.episodes()...) {
		if step.Name == d.suspect && d.suspect != "" {
			break
		}
	}
	return step
}

// onlyEpisode keeps the episode of the suspect.
func (d *draft) onlyEpisode() []edit {
	for _, episode := range d.episodes() {
		if slices.Contains(episode, d.blamed()) {
			return d.keep(episode)
		}
	}
	return nil
}

// onlyRecipe keeps the faults between the recoveries around the suspect. A recipe ends with one.
func (d *draft) onlyRecipe() []edit {
	blamed := d.blamed()
	for i := range d.schedule {
		var faults []*nemesis.Step
		for _, p := range placesIn(&d.schedule[i].Steps) {
			if step := p.step(); step.Fault != nil {
				faults = append(faults, step)
			} else if step.Until == nemesis.UntilRecovered && p.list == &d.schedule[i].Steps && !reliesNext(p) {
				if slices.Contains(faults, blamed) {
					break
				}
				faults = nil
			}
		}
		if slices.Contains(faults, blamed) {
			return d.keep(faults)
		}
	}
	return nil
}

// reliesNext reports whether the next step only makes a write depend on a node, by cutting off the
// other follower. That shows what the faults before it have done.
func reliesNext(p place) bool {
	if p.i+1 == len(*p.list) {
		return false
	}
	next := (*p.list)[p.i+1]
	_, cuts := next.Fault.(*nemesis.Partition)
	return cuts && next.Names(nemesis.OneFollower) && len(next.Meanwhile) == 1 &&
		next.Meanwhile[0].Until == nemesis.UntilWritten
}

// keep removes all faults but some, unless that leaves none or all.
func (d *draft) keep(some []*nemesis.Step) []edit {
	others := slices.DeleteFunc(slices.Concat(d.episodes()...), func(step *nemesis.Step) bool {
		return slices.Contains(some, step)
	})
	if len(some) == 0 || len(others) == 0 {
		return nil
	}
	return []edit{d.without(others...)}
}

func (d *draft) withoutAll() []edit {
	if len(d.schedule) == 0 {
		return nil
	}
	return []edit{{"without faults", func() { d.dropSchedule(d.before.Shortest()) }}}
}

// dropSchedule lets the clients work for at least as long as they did with the faults.
func (d *draft) dropSchedule(length time.Duration) {
	d.schedule = nil
	d.set("workload.duration", max(5*time.Second, length.Truncate(time.Second)+time.Second).String())
	yamlnode.Drop(yamlnode.Field(d.doc, "workload"), "stop")
}

// withoutEach removes one of several faults. It leaves the changes of the load beside other faults
// to withoutLoads: they are not the cause, and each attempt delays the control.
func (d *draft) withoutEach() (edits []edit) {
	all, loads := slices.Concat(d.episodes()...), d.loads()
	for _, step := range all {
		if len(all) > 1 && !slices.Contains(loads, step) {
			edits = append(edits, d.without(step))
		}
	}
	return edits
}

// withoutLoads removes all changes of the load, or else half of them, and so on.
func (d *draft) withoutLoads() (edits []edit) {
	if loads := d.loads(); len(loads) > 0 {
		for _, some := range halves(loads) {
			edits = append(edits, d.without(some...))
		}
	}
	return edits
}

// loads returns the changes of the load, if there are other faults.
func (d *draft) loads() []*nemesis.Step {
	all := slices.Concat(d.episodes()...)
	loads := slices.DeleteFunc(slices.Clone(all), func(step *nemesis.Step) bool { return step.Fault.Kind() != "load" })
	if len(loads) == len(all) {
		return nil
	}
	return loads
}

func (d *draft) without(faults ...*nemesis.Step) edit {
	var words []string
	for _, step := range faults {
		words = append(words, step.Fault.String())
	}
	return edit{"without " + strings.Join(words, ", "), func() { d.remove(faults) }}
}

// milderFaults replaces a fault by the one that it includes, if that is written in the same way. A
// change of members or versions stays, because later steps may depend on it.
func (d *draft) milderFaults() (edits []edit) {
	for _, step := range slices.Concat(d.episodes()...) {
		kind, _ := nemesis.Find(step.Fault.Kind())
		if kind.Traits.Includes == "" || kind.Form.Class == nemesis.Changes {
			continue
		}
		old := step.Fault.String()
		if milder, err := nemesis.ParseFault(kind.Traits.Includes + strings.TrimPrefix(old, kind.Name)); err == nil {
			edits = append(edits, edit{milder.Kind() + " in place of " + old, func() { step.Fault = milder }})
		}
	}
	return edits
}

// withoutMoments returns edits after which a fault strikes at any time, and at any node.
func (d *draft) withoutMoments() (edits []edit) {
	for _, p := range d.places() {
		if isMoment(*p.step()) {
			edits = append(edits, edit{"without until: " + p.step().Until.String(), func() { d.forgetMoment(p) }})
		}
	}
	return edits
}
