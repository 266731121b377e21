package hunt

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
	"schism/workload"
)

// maxDraws limits how many schedules are drawn until one fits the system. Most of them do.
const maxDraws = 1000

// maxAvoided limits how many scenarios are drawn until one is not to be avoided.
const maxAvoided = 30

// groupSize is how many runs in turn use one cluster.
const groupSize = 4

// lessons is what a hunt has learned from its runs. The zero value knows nothing.
type lessons struct {
	start   time.Duration // how long the cluster needs to start
	rate    workload.Rate // the highest one that the system takes; 0: any
	set     []string      // settings that replace those which the hunt chooses: "workload.keys=20"
	without []string      // kinds of faults to leave out, unless no others are left
	// avoid reports whether a scenario has what a known finding needs. It may be nil.
	avoid func(*scenario.Scenario) bool
}

// draw returns the scenario of the nth run of a hunt that has learned nothing.
func (s *space) draw(seed uint64, n int) (*scenario.Scenario, error) {
	return s.drawWith(lessons{}, seed, n)
}

// drawWith returns the scenario of the nth run of a hunt. It depends on nothing but its arguments.
// All runs of a group have the same cluster. If nearly all scenarios are to be avoided, it returns
// one of them.
func (s *space) drawWith(l lessons, seed uint64, n int) (one *scenario.Scenario, err error) {
	random := rand.New(rand.NewPCG(seed, uint64(n)))
	for range maxAvoided {
		ofGroup := rand.New(rand.NewPCG(seed+1, uint64((n-1)/groupSize)))
		d := &draft{space: s, lessons: l, random: random, combination: ofGroup.IntN(s.combinations)}
		if err := d.settle(n, ofGroup); err != nil {
			return nil, err
		}
		if one, err = d.withFaults(d.faultKinds(ofGroup)); err != nil || l.avoid == nil || !l.avoid(one) {
			break
		}
	}
	return one, err
}

// draft is a scenario while it is drawn.
type draft struct {
	*space
	lessons     lessons
	random      *rand.Rand
	combination int
	settings    []string
	calm        *scenario.Scenario // with these settings, and without faults
}

// settle chooses everything but the faults.
func (d *draft) settle(n int, ofGroup *rand.Rand) (err error) {
	d.settings = []string{fmt.Sprintf("name=%s-%d", d.name, n), fmt.Sprintf("seed=%d", 1+d.random.IntN(1_000_000))}
	if d.calm, err = d.parse(d.combination, d.settings...); err != nil {
		return err
	}
	for _, dim := range d.open {
		if !d.isOpen(dim.path) {
			continue
		}
		of := d.random
		if strings.HasPrefix(dim.path, "cluster.") {
			of = ofGroup
		}
		d.try(dim.path + "=" + dim.draw(of, d.calm))
	}
	if most := d.lessons.rate; most > 0 && d.calm.Workload.Rate > most {
		d.choose("workload.rate", most)
	}
	for _, setting := range d.lessons.set {
		d.try(setting)
	}
	return nil
}

// isOpen reports whether the hunt chooses a setting in this run.
func (d *draft) isOpen(path string) bool {
	return d.chooses(path) && !(dimension{path: path}).decidedBy(slices.Collect(maps.Keys(d.calm.Choice)))
}

// try adds settings, if they suit the others.
func (d *draft) try(settings ...string) (ok bool) {
	next := slices.Concat(d.settings, settings)
	with, err := d.parse(d.combination, next...)
	if err == nil {
		d.settings, d.calm = next, with
	}
	return err == nil
}

// choose is try for a setting that the user may have decided.
func (d *draft) choose(path string, value any) (ok bool) {
	return d.isOpen(path) && d.try(fmt.Sprintf("%s=%v", path, value))
}

// faultKinds returns the kinds of faults that the run can have.
func (d *draft) faultKinds(ofGroup *rand.Rand) []nemesis.Kind {
	kinds := d.kinds
	// Disks that can fail make the whole run slower, so only half of the groups have them.
	if ofGroup.IntN(2) == 0 && !d.diskless.Load() || len(kinds) == 0 {
		kinds = slices.Concat(kinds, d.ofDisks)
	}
	left := slices.DeleteFunc(slices.Clone(kinds), func(k nemesis.Kind) bool {
		return slices.Contains(d.lessons.without, k.Name)
	})
	if len(left) == 0 {
		return kinds
	}
	return left
}

// withFaults returns the scenario with a random schedule.
func (d *draft) withFaults(kinds []nemesis.Kind) (one *scenario.Scenario, err error) {
	for range maxDraws {
		schedule := "nemesis=" + d.schedule(d.random, d.calm, kinds)
		if one, err = d.parse(d.combination, append(slices.Clip(d.settings), schedule)...); err == nil {
			return one, nil
		}
	}
	return nil, fmt.Errorf("no random schedule suits the system; the last one: %w", err)
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
