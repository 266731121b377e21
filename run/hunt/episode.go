package hunt

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"schism/internal/lazy"
	"schism/nemesis"
)

// An episode is a few faults that belong together, most of them at the same nodes. Independent
// faults seldom meet at one node within one time-out.
type episode struct {
	*writer
	victims  nemesis.Selector
	letter   rune   // of the names of its faults: a1, a2
	faults   int    // so far
	chosenBy string // the name of the fault that has chosen the victims
	mild     bool   // the cluster must still work under the strain
}

// same stands for the victims of the episode.
const same nemesis.Selector = ""

// How long faults last, in beats.
const (
	unnoticed = 1.0 / 3
	nearly    = 3.0 / 4 // long enough to be noticed
	failover  = 2.5     // the others have taken over
	outage    = 20      // longer than the time-outs of clients, too
)

func (w *writer) newEpisode(victims nemesis.Selector) *episode {
	w.episodes++
	return &episode{writer: w, victims: victims, letter: 'a' + rune((w.episodes-1)%26)}
}

// nested writes faults inside each other:
//
//	a strain, under which the cluster goes on    delay: {by: 200ms, links: rest->leader}
//	  a failure, to which it must react            partition: [the same nodes, rest]
//	    a second one, while it does so               kill: leader
//
// In another order, they would hide each other: a delay inside a cut has no effect.
func (e *episode) nested() string {
	w := e.writer
	strain, strained := w.kind(nemesis.StrainsNodes, nemesis.StrainsLinks)
	failure, fails := w.kind(nemesis.CutsLinks, nemesis.StopsNodes, nemesis.Maintains)
	twice := 10                                      // the percentage of failures under a strain that have a second one
	if strings.Contains(strain.Form.Text, "$rate") { // a node starts again with a clock that is right
		failure, fails = w.kind(nemesis.CutsLinks)
		twice = 0
	}
	switch {
	case !fails && !strained:
		return w.wait(failover)
	case !fails || strained && w.base.Flat && w.chance(40):
		return e.lasting(e.fault(strain, same))
	case !strained || w.base.Flat || w.chance(20):
		return e.failure(failure, 60)
	case failure.Form.Class == nemesis.StopsNodes: // a node that is down feels no strain: draw once more
		failure, _ = w.kind(nemesis.CutsLinks, nemesis.StopsNodes, nemesis.Maintains)
	}
	e.mild = failure.Form.Class == nemesis.Maintains
	outer := e.fault(strain, same)
	if e.chosenBy == "" { // a strain of all nodes, such as another load, needs time to have an effect
		return during(outer, e.wait(1), e.failure(failure, 50))
	}
	return during(outer, e.failure(e.sparing(outer, failure), twice))
}

// sparing replaces a cut that would hide a strain of one direction by a cut of the other one.
func (e *episode) sparing(strain string, failure nemesis.Kind) nemesis.Kind {
	i := slices.IndexFunc(e.space.kinds, func(k nemesis.Kind) bool { return k.Name == "one-way" })
	if i < 0 || failure.Form.Class != nemesis.CutsLinks || !strings.Contains(strain, "->") ||
		strings.Contains(strain, "<->") {
		return failure
	}
	oneWay := e.space.kinds[i]
	oneWay.Form.Text = "{from: rest, to: $nodes}"
	if strings.Contains(strain, "rest->") {
		oneWay.Form.Text = "{from: $nodes, to: rest}"
	}
	return oneWay
}

// failure writes a failure of the victims. percent is the chance of a second one during it.
func (e *episode) failure(kind nemesis.Kind, percent int) string {
	first := e.fault(kind, same)
	if kind.Form.Class == nemesis.Maintains {
		return "{" + first + "}"
	}
	second, ok := e.kind(nemesis.CutsLinks, nemesis.StopsNodes)
	down := kind.Form.Class == nemesis.StopsNodes && second.Form.Class == nemesis.StopsNodes
	if !ok || down || e.base.Flat || !e.chance(percent) { // a node that is down cannot be stopped
		return e.lasting(first)
	}
	name := e.name()
	nodes := pick(e.random, []nemesis.Selector{same, nemesis.Minority, nemesis.Majority, nemesis.All})
	return during(first, e.second(e.fault(second, nodes), name), e.wait(1))
}

// second writes a failure inside the one with the name first. It ends before that, or lasts longer:
// then the victims of the first one come back to a cluster that lacks other nodes.
func (e *episode) second(fault, first string) string {
	if e.chance(25) {
		return e.lasting(fault)
	}
	return during(fault, "{end: "+first+"}", e.wait(failover/2))
}

// isolations are the forms of cuts after which no other node hears the victims.
var isolations = map[string]string{"partition": "[$nodes, rest]", "one-way": "{from: $nodes, to: rest}"}

// deposing chooses a failure after which the others need a new leader. One whose disk fails may
// stay.
func (e *episode) deposing() (kind nemesis.Kind, ok bool) {
	var kinds []nemesis.Kind
	for _, k := range e.kinds {
		if text, isolates := isolations[k.Name]; isolates || k.Form.Class == nemesis.StopsNodes && !excuses(k.Name) {
			k.Form.Text = cmp.Or(text, k.Form.Text)
			kinds = append(kinds, k)
		}
	}
	return e.weighted(kinds)
}

// name returns the name of the last fault.
func (e *episode) name() string { return fmt.Sprintf("%c%d", e.letter, e.faults) }

func during(fault string, steps ...string) string {
	return "{" + fault + ", meanwhile: [" + strings.Join(steps, ", ") + "]}"
}

// lasting writes a step without others inside.
func (e *episode) lasting(fault string) string {
	beats := pick(e.random, []float64{unnoticed, 1, 1, failover})
	if e.chance(3) {
		beats = min(outage, max(2*failover, float64(enoughTime/e.beat)))
	}
	if slowest := e.calm.Timeouts.Slowest; 0 < slowest && slowest <= enoughTime && e.chance(20) {
		beats = pick(e.random, []float64{0.9, 1.2}) * float64(slowest) / float64(e.beat)
	}
	return "{" + fault + ", for: " + e.spend(beats) + "}"
}

var choice = lazy.Regexp(`\$\(([^()]*)\)`)

// fault writes a fault of some nodes, with a random strength.
func (e *episode) fault(kind nemesis.Kind, nodes nemesis.Selector) string {
	text := kind.Name + ": " + kind.Form.Text
	for choice().MatchString(text) { // inner ones first
		text = choice().ReplaceAllStringFunc(text, func(choice string) string {
			return pick(e.random, strings.Split(choice[len("$("):len(choice)-1], "|"))
		})
	}
	e.faults++
	switch all := nodes == nemesis.All || nodes == same && e.victims == nemesis.All; {
	case all && strings.Contains(text, string(nemesis.Rest)):
		nodes = nemesis.One
	case nodes != same || !strings.Contains(text, "$nodes"):
	case e.chosenBy != "":
		nodes = nemesis.Selector("nodes of " + e.chosenBy)
	default:
		nodes, e.chosenBy = e.victims, e.name()
	}
	span := e.time(pick(e.random, []float64{unnoticed, nearly, nearly, nearly, 2}))
	if e.mild {
		span = e.slight(unnoticed)
	}
	drift := math.Floor(100*e.drift) * pick(e.random, []float64{-1, -1, -1, 1})
	return strings.NewReplacer(
		"$nodes", string(nodes),
		"$time", span.String(),
		"$rate", fmt.Sprint((100+drift)/100),
	).Replace(text) + ", name: " + e.name()
}

// leastDrift is the smallest error of a clock that is worth an episode.
const leastDrift = 0.05

// kind chooses a fault of one of the classes, if the run has any.
func (w *writer) kind(classes ...nemesis.Class) (kind nemesis.Kind, ok bool) {
	return w.weighted(slices.DeleteFunc(ofClasses(w.kinds, classes), func(k nemesis.Kind) bool {
		return w.drift < leastDrift && strings.Contains(k.Form.Text, "$rate")
	}))
}

// weighted chooses one of some kinds, each as often as its form says.
func (w *writer) weighted(kinds []nemesis.Kind) (kind nemesis.Kind, ok bool) {
	var lots []nemesis.Kind
	for _, k := range kinds {
		lots = append(lots, slices.Repeat([]nemesis.Kind{k}, k.Form.Weight)...)
	}
	if len(lots) == 0 {
		return kind, false
	}
	return pick(w.random, lots), true
}

// follower returns the selector of a node that does not lead, as far as that is known.
func (w *writer) follower() nemesis.Selector {
	if w.aims() {
		return nemesis.OneFollower
	}
	return nemesis.One
}

// selector chooses the victims of an episode. Most bugs need a fault of the leader.
func (w *writer) selector() nemesis.Selector {
	switch {
	case w.chance(20):
		return pick(w.random, w.selectors)
	case w.chance(10):
		return nemesis.All
	case w.aims():
		return nemesis.Leader
	}
	return nemesis.One
}
