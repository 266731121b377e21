package draw

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/nemesis"
	"schism/scenario"
)

// GroupSize is how many runs in turn use one cluster.
const GroupSize = 4

// draft is the settings of a run while they are drawn.
type draft struct {
	*Space
	lessons     Lessons
	number      int // of the run
	random      *rand.Rand
	combination int
	withDisks   bool // the runs of its group may have disks that can fail
	settings    []string
	base        *scenario.Scenario // with these settings, and without faults
	opened      *[]string          // see Run.Opens; all copies of the draft share it
}

// newDraft chooses everything but the faults.
func (s *Space) newDraft(l Lessons, seed uint64, n int) (d *draft, err error) {
	group := s.Shard.group((n - 1) / GroupSize)
	place := group*GroupSize + (n-1)%GroupSize + 1 // in the whole hunt
	ofGroup := rand.New(rand.NewPCG(seed+1, uint64(group)))
	d = &draft{Space: s, lessons: l, number: n, random: rand.New(rand.NewPCG(seed, uint64(place))),
		combination: s.combination(seed, group), opened: new([]string)}
	d.settings = []string{fmt.Sprintf("name=%s-%d", d.Name, n), fmt.Sprintf("seed=%d", 1+d.random.IntN(1_000_000))}
	if d.base, err = d.parse(d.combination, d.settings...); err != nil {
		return nil, err
	}
	for _, dim := range d.open {
		if dim.draw == nil || !d.isOpen(dim.path) {
			continue
		}
		random := d.random
		if within(dim.path, "cluster") {
			random = ofGroup
		}
		d.try(dim.path + "=" + dim.draw(random, d))
	}
	if l.Leader.Leads {
		d.guess()
	}
	d.expectFailover()
	// Disks that can fail make the whole run slower, so only half of the groups have them.
	d.withDisks = ofGroup.IntN(2) == 0 || len(d.kinds) == 0
	if len(d.faultKinds(d.withDisks)) == 0 {
		d.lessons.Without, d.lessons.Avoided = nil, nil
	}
	return d, nil
}

// isOpen reports whether the hunt may choose a setting in this run.
func (d *draft) isOpen(path string) bool { return d.Free(path) && !d.varies(path) }

// varies reports whether a setting has one of the values below vary.
func (d *draft) varies(setting string) bool {
	path, _, _ := strings.Cut(setting, "=")
	return decided(path, slices.Collect(maps.Keys(d.base.Choice)))
}

// try adds settings, and reports whether they suit the others. One that varies stays: without it,
// the combination would mean another cluster than that of the group.
func (d *draft) try(settings ...string) bool {
	if slices.ContainsFunc(settings, d.varies) {
		return false
	}
	next := slices.Concat(d.settings, settings)
	with, err := d.parse(d.combination, next...)
	if err == nil {
		d.settings, d.base = next, with
	}
	return err == nil
}

// drop removes settings that the hunt has chosen. The base has them until the next try.
func (d *draft) drop(paths ...string) {
	d.settings = filter(d.settings, func(s string) bool {
		path, _, _ := strings.Cut(s, "=")
		return !slices.Contains(paths, path)
	})
}

// propose is try for a setting that the user may have decided.
func (d *draft) propose(path string, value any) {
	if d.isOpen(path) {
		d.try(fmt.Sprintf("%s=%v", path, value))
	}
}

// faultKinds returns the kinds of faults that the run can have, with or without those of disks.
func (d *draft) faultKinds(withDisks bool) []nemesis.Kind {
	kinds := slices.Clone(d.kinds)
	if withDisks && !d.excludes(Disks) {
		kinds = append(kinds, d.diskKinds()...)
	}
	return slices.DeleteFunc(kinds, func(k nemesis.Kind) bool { return d.excludes(k.Name) })
}

func (d *draft) excludes(kind string) bool {
	return slices.Contains(d.Without, kind) || slices.Contains(d.lessons.Without, kind) ||
		slices.Contains(d.lessons.Avoided, kind) || d.lessons.tooEarly(kind)
}

// with returns the scenario with a schedule. The system must recover from it, if the run can prove
// that it has not.
func (d *draft) with(schedule nemesis.Schedule) (*scenario.Scenario, error) {
	text, err := yaml.Marshal(schedule)
	if err != nil {
		return nil, err
	}
	settings := append(slices.Clip(d.settings), "nemesis="+string(text))
	checks := slices.Clone(d.base.Checks)
	for _, check := range []string{"liveness", "recovery"} {
		if !slices.Contains(checks, check) {
			checks = append(checks, check)
		}
	}
	if d.writesEverywhere() && !d.varies("checks") && len(checks) > len(d.base.Checks) {
		settings = append(settings, "checks=["+strings.Join(checks, ", ")+"]")
	}
	return d.parse(d.combination, settings...)
}

// writesEverywhere reports whether clients write at each node that may come to lead.
func (d *draft) writesEverywhere() bool {
	w, serving := d.base.Workload, len(d.base.Layout().Serving(d.base.Nodes()))
	return w.Mix != scenario.Mix{Read: w.Mix.Read} && len(d.base.Writers()) == serving && w.Clients >= serving
}

// members returns the nodes that run from the start.
func (d *draft) members() []string { return d.base.Layout().Founders(d.base.Nodes()).Nodes }

// replicas returns the members that hold the same data and serve clients, without coordinators or
// proxies. It returns none if clients reach no whole group.
func (d *draft) replicas() []string {
	layout, members := d.base.Layout(), d.members()
	for _, group := range layout.Groups(members) {
		if len(layout.Serving(group)) == len(group) {
			return filter(members, func(node string) bool { return slices.Contains(group, node) })
		}
	}
	return nil
}

func (d *draft) chance(percent int) bool { return d.random.IntN(100) < percent }

func pick[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }
