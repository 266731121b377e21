package hunt

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenario"
	"schism/systems"
)

// The length of a sequence. Nearly every known bug shows within ten seconds, if it shows at all.
const (
	mostEpisodes = 8
	crashRounds  = 8
	enoughTime   = 7 * time.Second // for one fault
)

// writer writes the faults of one run as YAML.
type writer struct {
	*draft
	random *rand.Rand
	elects bool           // the others choose a new leader if one fails
	kinds  []nemesis.Kind // those that this run has
	all    []nemesis.Kind // before it left some out; a shape may need them
	// beat is the unit of all times: how long the system takes to notice that a node is gone. Bugs
	// hide just below and just above it.
	beat     time.Duration
	election time.Duration // the beat of an election; 0: unknown
	drift    float64       // of clocks, which the system tolerates
	episodes int           // so far
	length   time.Duration // of the sequence so far
	again    bool          // all episodes are the same
	round    int           // how often the hunt has been through all themes
}

func (d *draft) writer(kinds []nemesis.Kind) *writer {
	w := &writer{draft: d, random: d.random, kinds: kinds, all: kinds, drift: drift(d.calm)}
	w.beat = pick(w.random, []time.Duration{300 * time.Millisecond, time.Second, 2 * time.Second})
	// Time-outs have a random part, and the election takes time too.
	measured := (cmp.Or(d.lessons.leader.Failover, d.calm.Timeouts.Failover) * 3 / 4).Round(10 * time.Millisecond)
	if election := cmp.Or(d.calm.ElectionTimeout(), measured); election > 0 {
		w.election = max(min(election, 5*time.Second), d.calm.Timeouts.Election, 150*time.Millisecond)
	}
	// A system may notice other failures much later than the one that was timed.
	if d.calm.ElectionTimeout() > 0 || measured > 0 && (measured > w.beat || w.chance(80)) {
		w.beat = w.election
	}
	w.elects = w.election > 0 && d.aims() && len(d.calm.Nodes()) >= fewestNodes
	return w
}

// schedule writes a random sequence of episodes for a scenario. Sometimes a second sequence runs
// beside it, so that faults also overlap in ways that no episode has.
func (d *draft) schedule(kinds []nemesis.Kind) string {
	w := d.writer(kinds)
	for _, crash := range []string{"power-loss", "kill"} {
		if w.has(crash) && w.chance(w.crashShare()) {
			return "[" + w.crashes(crash) + "]"
		}
	}
	w.swarm()
	if !d.base.Flat && w.chance(6) {
		return "[" + w.sequenceOf(nemesis.StrainsLinks, nemesis.CutsLinks) + ", " +
			w.sequenceOf(nemesis.StrainsNodes, nemesis.StopsNodes) + "]"
	}
	return "[" + w.sequence() + "]"
}

// swarm leaves some kinds out, because faults hide the effects of others. Faults during which a
// node may exit hide most. So only every third run has them, but then more often.
func (w *writer) swarm() {
	var usual, excusing []nemesis.Kind
	for _, k := range w.all {
		if excuses(k.Name) {
			excusing = append(excusing, k)
		} else {
			usual = append(usual, k)
		}
	}
	w.kinds = slices.DeleteFunc(slices.Clone(usual), func(nemesis.Kind) bool { return w.chance(30) })
	if w.chance(33) {
		w.kinds = slices.Concat(w.kinds, excusing, excusing, excusing)
	}
	if len(w.kinds) == 0 {
		w.kinds = w.all
	}
	w.all = usual
}

func (w *writer) sequence() string { return w.inOrder(w.episodeSteps()) }

// sequenceOf writes a sequence with some classes of faults. Two of one class at the same link or
// node could not prove themselves.
func (w *writer) sequenceOf(classes ...nemesis.Class) string {
	kinds, all := w.kinds, w.all
	defer func() { w.kinds, w.all = kinds, all }()
	w.kinds, w.all = ofClasses(kinds, classes), ofClasses(all, classes)
	return w.sequence()
}

func ofClasses(kinds []nemesis.Kind, classes []nemesis.Class) []nemesis.Kind {
	other := func(k nemesis.Kind) bool { return !slices.Contains(classes, k.Form.Class) }
	return slices.DeleteFunc(slices.Clone(kinds), other)
}

// episodeSteps writes episodes, with time between them in which the cluster recovers. Sometimes it
// is the same episode again and again, because a race needs many attempts. What an episode has left
// on a disk shows only at the next start, so some are followed by a crash.
func (w *writer) episodeSteps() (steps []string) {
	w.length = 0
	w.again = w.chance(10)
	seed := w.random.Uint64()
	// The other kinds of runs grow with the time-outs. Episodes would else get little of a slow
	// system's time.
	enough := min(max(16*w.beat, 10*time.Second), 25*time.Second)
	for i := 0; i < mostEpisodes && w.length < enough; i++ {
		if w.again {
			w.random = rand.New(rand.NewPCG(seed, 0))
		}
		steps = append(steps, w.episode(), w.recovery(1))
		if w.can("kill") && w.chance(20) {
			steps = append(steps, w.newEpisode(nemesis.All).crash(same), w.recovery(1))
		}
	}
	return steps
}

// crashShare is the percentage of runs that have only crashes of one kind. A slow system has few
// runs with few episodes in a hunt, so it needs a larger share for the same number of crashes.
func (w *writer) crashShare() int {
	if cmp.Or(w.election, w.beat) < time.Second {
		return 5
	}
	return 25
}

// crashes writes faults after which the nodes start again at once. They look for bugs of the
// recovery from disk, which depend on the moment of the crash, and on no time-out.
func (w *writer) crashes(kind string) string {
	var steps []string
	for range crashRounds {
		nodes := pick(w.random, []nemesis.Selector{nemesis.One, nemesis.All})
		if kind != "kill" {
			kind = w.powerLoss()
		}
		steps = append(steps, "{"+kind+": "+string(nodes)+", for: 100ms}")
		seconds := pick(w.random, []float64{0.2, 0.5, 1.5}) // of writes until the next crash
		if !w.writesEverywhere() {                          // nothing shows when they begin
			seconds = 3
		}
		steps = append(steps, w.recovery(seconds/w.beat.Seconds()))
	}
	return w.inOrder(steps)
}

// recovery writes the steps that let the clients work, and wait until all nodes are back. If one is
// not, the run ends here: the next restart or election could repair it, and so could the next
// snapshot.
func (w *writer) recovery(beats float64) string {
	steps := w.untilWritten()
	if steps == nil && w.leads {
		steps = []string{fmt.Sprintf("{until: leader, within: %v}", w.patience())}
	}
	return strings.Join(slices.Concat(steps, []string{w.wait(beats)}, w.untilRecovered()), ", ")
}

// untilWritten returns the step that waits for a write, if the clients would send one.
func (w *writer) untilWritten() []string {
	if !w.writesEverywhere() {
		return nil
	}
	return []string{fmt.Sprintf("{until: written, within: %v}", w.patience()+w.calm.Workload.Timeout)}
}

// untilRecovered returns the step that waits for the nodes that are not back after a write. It is
// short, until the hunt learns that the system needs longer.
func (w *writer) untilRecovered() []string {
	if !w.writesEverywhere() {
		return nil
	}
	within := (max(4*time.Second, 8*w.beat, 2*w.lessons.start) << w.lessons.slower).Round(time.Second)
	if w.calm.Workload.LargestValue > 0 {
		within = max(within, w.patience())
	}
	return []string{fmt.Sprintf("{until: recovered, within: %v}", within+w.calm.Workload.Timeout)}
}

// patience is how long a step waits for the system. It outlasts the longest outage that is allowed.
func (w *writer) patience() time.Duration {
	outage := w.calm.LivenessLimits().Outage * 5 / 4
	return max(30*time.Second, 10*w.beat, 2*w.lessons.start, w.calm.Timeouts.Slowest, outage).Round(time.Second)
}

// inOrder writes a sequence. It begins when the system has served a write: that shows what it owes
// later, and without a command for the leader the clients start before the first election.
func (w *writer) inOrder(steps []string) string {
	steps = append(w.untilWritten(), steps...)
	return fmt.Sprintf("{at: %v, sequence: [%s]}", w.beat, strings.Join(steps, ", "))
}

func (w *writer) wait(beats float64) string { return "{wait: " + w.spend(beats) + "}" }

// spend returns the time of a step, and counts it.
func (w *writer) spend(beats float64) string {
	w.length += w.time(beats)
	return w.time(beats).String()
}

func (w *writer) time(beats float64) time.Duration {
	return time.Duration(beats * float64(w.beat)).Round(10 * time.Millisecond)
}

// slight is time for a delay under which the cluster must still work. However slow its elections
// are, it may give up on a new connection after a second.
func (w *writer) slight(beats float64) time.Duration {
	const slowestBeat = 600 * time.Millisecond
	return w.time(beats * min(1, float64(slowestBeat)/float64(w.beat)))
}

func (w *writer) chance(percent int) bool { return w.random.IntN(100) < percent }

// drift returns by which share a clock may run too fast or too slowly without harm to the system.
func drift(s *scenario.Scenario) float64 {
	if system, ok := s.Cluster.Options.(systems.Drifting); ok {
		return system.ToleratedDrift()
	}
	return 0
}
