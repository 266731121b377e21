package draw

import (
	"cmp"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenario"
	"schism/systems"
)

// How long faults last, in beats.
const (
	unnoticed = 1.0 / 3
	nearly    = 3.0 / 4 // long enough to be noticed
	failover  = 2.5     // the others have taken over
	outage    = 20      // longer than the time-outs of clients, too
)

// enoughTime limits one fault. Nearly every known bug shows within ten seconds, if it shows at all.
const enoughTime = 7 * time.Second

// FewestNodes is the size of the smallest cluster that survives the loss of a node.
const FewestNodes = 3

// writer writes the steps of one run.
type writer struct {
	*draft
	elects   bool           // the others choose a new leader if one fails
	drawn    []nemesis.Kind // from which random faults come
	allowed  []nemesis.Kind // which recipes may name, besides those
	beat     time.Duration
	election time.Duration // the beat of an election; 0: unknown
	drift    float64       // of clocks, which the system tolerates
	named    int           // how many steps have names
	err      error         // the first bug in the recipe that writes now
}

func (d *draft) writer() *writer {
	kinds := d.faultKinds(d.withDisks)
	w := &writer{draft: d, drawn: kinds, allowed: kinds, drift: toleratedDrift(d.base)}
	w.beat = pick(w.random, 300*time.Millisecond, time.Second, 2*time.Second)
	if len(d.base.Nodes()) == 1 { // no other node has to notice a fault
		w.beat = 300 * time.Millisecond
	}
	failover := d.lessons.Leader.Failover
	if failover == 0 && d.lessons.Leader.Spared == 0 { // such a gap says nothing about the system's time-outs
		failover = d.base.Timeouts.Failover
	}
	if failover == 0 && d.Leads && d.lessons.Leader.Untimed() {
		failover = AssumedFailover
	}
	measured := (failover * 3 / 4).Round(10 * time.Millisecond) // time-outs have a random part, and elections take time
	if election := cmp.Or(d.base.ElectionTimeout(), measured); election > 0 {
		w.election = max(min(election, 5*time.Second), d.base.Timeouts.Election, 150*time.Millisecond)
	}
	// A system may notice other failures much later than those that were timed. But a longer beat
	// misses what a recipe aims at, so it waits until each recipe has had a turn.
	exact := d.lessons.Leader.AfterCut > 0 && d.lessons.Turns.Waiting()
	if d.base.ElectionTimeout() > 0 || measured > 0 && (measured > w.beat || w.chance(80) || exact) {
		w.beat = w.election
	}
	w.elects = w.election > 0 && d.aims() && len(d.base.Nodes()) >= FewestNodes
	return w
}

// forTheme prepares a run with a theme. Those need a failover, so they assume a slow one if its
// time is unknown.
func (w *writer) forTheme() {
	w.withoutExits()
	if w.base.ElectionTimeout() == 0 && !w.elects && len(w.base.Nodes()) > 1 {
		w.beat = max(w.beat, time.Second)
	}
}

// withoutExits leaves out the faults during which a correct node may exit, and returns them.
func (w *writer) withoutExits() []nemesis.Kind {
	exits := filter(w.drawn, func(k nemesis.Kind) bool { return k.Traits.MayExit })
	w.drawn = filter(w.drawn, func(k nemesis.Kind) bool { return !k.Traits.MayExit })
	w.allowed = w.drawn
	return exits
}

// allowAll lets a recipe name faults of disks in any group, and those during which a node may exit.
func (w *writer) allowAll() { w.allowed = w.faultKinds(true) }

// can reports whether a recipe may use all these kinds of faults.
func (w *writer) can(names ...string) bool {
	for _, name := range names {
		kind, _ := nemesis.Find(name)
		is := func(k nemesis.Kind) bool { return k.Name == name }
		possible := slices.ContainsFunc(w.allowed, is) || slices.ContainsFunc(w.drawn, is)
		if kind.Form.Text == "" { // only recipes name it
			possible = !w.excludes(name) && (kind.Traits.Includes == "" || w.can(kind.Traits.Includes))
		}
		if !possible {
			return false
		}
	}
	return true
}

// possible returns those of these kinds that a recipe may use.
func (w *writer) possible(names ...string) []string {
	return filter(names, func(name string) bool { return w.can(name) })
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(one T) bool { return !keep(one) })
}

// beats is never shorter than the least delay that a scenario accepts, for a link or a disk.
func (w *writer) beats(n float64) time.Duration {
	const least = 50 * time.Millisecond
	return max(least, time.Duration(n*float64(w.beat)).Round(10*time.Millisecond))
}

// lag is beats for a delay under which the cluster must still work. However slow its elections are,
// it may give up on a new connection after a second.
func (w *writer) lag(n float64) time.Duration {
	const slowestBeat = 600 * time.Millisecond
	return w.beats(n * min(1, float64(slowestBeat)/float64(w.beat)))
}

// wait waits for one of these numbers of beats.
func (w *writer) wait(beats ...float64) steps { return wait(w.beats(pick(w.random, beats...))) }

// estimate returns about how long some steps take.
func (w *writer) estimate(list steps) (sum time.Duration) {
	each(list, func(s *step) {
		switch {
		case s.Until == nemesis.UntilLeaderChanged:
			sum += w.beats(failover)
		case s.Until.Moment() != nil, s.For == crashTime: // the nodes need time to start again
			sum += w.beat
		case s.Until == nemesis.Condition{}:
			sum += s.For
		}
	})
	return sum
}

// recovery lets the clients work for some beats, and waits until all nodes are back. If one is not,
// the run ends here: the next restart or election could repair it, and so could the next snapshot.
func (w *writer) recovery(beats float64) steps {
	serving := w.untilWritten()
	if serving == nil && w.Leads {
		serving = until(nemesis.UntilLeader, w.patience())
	}
	return join(serving, wait(w.beats(beats)), w.untilRecovered())
}

// untilWritten waits for a write, if the clients would send one.
func (w *writer) untilWritten() steps {
	if !w.writesEverywhere() {
		return nil
	}
	return until(nemesis.UntilWritten, w.patience()+w.base.Workload.Timeout)
}

// untilRecovered waits for the nodes that are not back after a write. The wait is long until the
// hunt has timed a recovery.
func (w *writer) untilRecovered() steps {
	if !w.writesEverywhere() {
		return nil
	}
	l := w.lessons
	within := (max(4*time.Second, 8*w.beat, l.Leader.AfterCut, 2*l.Startup) << l.Slower).Round(time.Second)
	within = max(within, (2 * l.Pace.Recovery).Round(time.Second))
	if w.base.Workload.LargestValue > 0 || l.Pace.Recovery == 0 {
		within = max(within, w.patience())
	}
	return until(nemesis.UntilRecovered, within+w.base.Workload.Timeout)
}

func (w *writer) untilReplaced() steps { return until(nemesis.UntilLeaderChanged, w.patience()) }

// patience is how long a step waits for the system. It outlasts the longest outage that is allowed.
func (w *writer) patience() time.Duration {
	outage := w.base.LivenessLimits().Outage * 5 / 4
	return max(30*time.Second, 10*w.beat, 2*w.lessons.Startup, 2*w.lessons.Leader.AfterCut, w.base.Timeouts.Slowest,
		outage).Round(time.Second)
}

// leastDrift is the smallest error of a clock that is worth an episode.
const leastDrift = 0.05

// toleratedDrift returns by which share a clock may run too fast or too slowly without harm to the
// system.
func toleratedDrift(s *scenario.Scenario) float64 {
	if system, ok := s.Cluster.Options.(systems.Drifting); ok {
		return system.ToleratedDrift()
	}
	return 0
}
