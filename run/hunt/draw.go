package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
)

// maxDraws limits how many schedules are drawn until one fits the system. Most of them do.
const maxDraws = 1000

// groupSize is how many runs in turn use one cluster.
const groupSize = 4

// lessons is what a hunt has learned from its runs. The zero value knows nothing.
type lessons struct {
	start   time.Duration // how long the cluster needs to start
	slower  int           // how often to double the wait for a recovery
	set     []string      // settings that replace those which the hunt chooses: "workload.keys=20"
	without []string      // kinds of faults to leave out, unless no others are left
	moments moments       // at which to strike, the most urgent first
	leader  leadership
	lot     func() int // chooses the shape of the next episode; nil: chance does
	timing  bool       // this run is to time failovers
}

// draw returns the scenario of the nth run of a hunt that has learned nothing.
func (s *space) draw(seed uint64, n int) (*scenario.Scenario, error) {
	return s.drawWith(lessons{}, seed, n)
}

// drawWith returns the scenario of the nth run of a hunt. It depends on nothing but its arguments.
// All runs of a group have the same cluster.
func (s *space) drawWith(l lessons, seed uint64, n int) (*scenario.Scenario, error) {
	random := rand.New(rand.NewPCG(seed, uint64(n)))
	group := (n - 1) / groupSize
	ofGroup := rand.New(rand.NewPCG(seed+1, uint64(group)))
	d := &draft{space: s, lessons: l, random: random, combination: s.combination(seed, group)}
	if err := d.settle(n, ofGroup); err != nil {
		return nil, err
	}
	return d.withFaults(n, d.faultKinds(ofGroup))
}

// combination returns the combination of a group. Each one has its turn before any comes again, and
// the next one is least like those before it. So a short hunt meets most pairs of values.
func (s *space) combination(seed uint64, group int) (next int) {
	left := rand.New(rand.NewPCG(seed+3, uint64(group/len(s.combinations)))).Perm(len(s.combinations))
	paths := slices.Compact(slices.Sorted(slices.Values(s.varied)))
	having := make(map[[2]string]float64) // how many combinations have a value, or lack the setting
	for _, c := range s.combinations {
		for _, path := range paths {
			having[[2]string{path, c[path]}]++
		}
	}
	likeness := make([]float64, len(left))
	for range group%len(left) + 1 {
		next = slices.MinFunc(left, func(a, b int) int { return cmp.Compare(likeness[a], likeness[b]) })
		left = slices.DeleteFunc(left, func(c int) bool { return c == next })
		for _, c := range left {
			shared := 0.0
			for _, path := range paths {
				if value := s.combinations[c][path]; value == s.combinations[next][path] {
					shared += 1 / having[[2]string{path, value}]
				}
			}
			likeness[c] += shared * shared
		}
	}
	return next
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
		if !d.isOpen(dim.path) || dim.draw == nil {
			continue
		}
		of := d.random
		if strings.HasPrefix(dim.path, "cluster.") {
			of = ofGroup
		}
		d.try(dim.path + "=" + dim.draw(of, d.calm))
	}
	for _, setting := range d.lessons.set {
		d.try(setting)
	}
	if d.lessons.leader.Leads {
		d.guess()
	}
	d.expectFailover()
	return nil
}

// isOpen reports whether the hunt chooses a setting in this run.
func (d *draft) isOpen(path string) bool { return d.chooses(path) && !d.varies(path) }

// varies reports whether a setting has one of the values below vary.
func (d *draft) varies(setting string) bool {
	path, _, _ := strings.Cut(setting, "=")
	return dimension{path: path}.decidedBy(slices.Collect(maps.Keys(d.calm.Choice)))
}

// try adds settings, if they suit the others. One that varies stays: without it, the combination
// would mean another cluster than that of the group.
func (d *draft) try(settings ...string) {
	if slices.ContainsFunc(settings, d.varies) {
		return
	}
	next := slices.Concat(d.settings, settings)
	if with, err := d.parse(d.combination, next...); err == nil {
		d.settings, d.calm = next, with
	}
}

// choose is try for a setting that the user or a lesson may have decided.
func (d *draft) choose(path string, value any) {
	learned := slices.ContainsFunc(d.lessons.set, func(s string) bool { return strings.HasPrefix(s, path+"=") })
	if d.isOpen(path) && !learned {
		d.try(fmt.Sprintf("%s=%v", path, value))
	}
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
func (d *draft) withFaults(n int, kinds []nemesis.Kind) (one *scenario.Scenario, err error) {
	if d.lessons.timing {
		if one := d.withFailovers(kinds); one != nil {
			return one, nil
		}
	}
	if one := d.withTheme(n, kinds); one != nil {
		return one, nil
	}
	if one := d.withRecoveries(n, kinds); one != nil {
		return one, nil
	}
	if one := d.withMoments(n, kinds); one != nil {
		return one, nil
	}
	if one := d.withChanges(n, kinds); one != nil {
		return one, nil
	}
	if n%2 == 0 { // otherwise later writes cover what a node has lost
		d.writeOnce(30)
	} else if d.calm.Workload.Rate >= 100 {
		d.writeOnce(10)
	}
	for range maxDraws {
		if one, err = d.with(d.schedule(kinds)); err == nil {
			return one, nil
		}
	}
	return nil, fmt.Errorf("no random schedule suits the system; the last one: %w", err)
}

// with returns the scenario with a schedule. The system must recover from it, if the run can prove
// that it has not.
func (d *draft) with(schedule string) (*scenario.Scenario, error) {
	settings := append(slices.Clip(d.settings), "nemesis="+schedule)
	checks := union(slices.Clone(d.calm.Checks), []string{"liveness", "recovery"})
	if d.writesEverywhere() && !d.varies("checks") && len(checks) > len(d.calm.Checks) {
		settings = append(settings, "checks=["+strings.Join(checks, ", ")+"]")
	}
	return d.parse(d.combination, settings...)
}

// excuses reports whether a correct node may exit during a kind of fault.
func excuses(kind string) bool {
	return slices.Contains([]string{"full-disk", "broken-disk", "wall-clock"}, kind)
}

// writesEverywhere reports whether clients write at each node that may come to lead.
func (d *draft) writesEverywhere() bool {
	w, serving := d.calm.Workload, len(d.calm.Layout().Serving(d.calm.Nodes()))
	return w.Mix != scenario.Mix{Read: w.Mix.Read} && len(d.calm.Writers()) == serving && w.Clients >= serving
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }
