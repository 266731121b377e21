package draw

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
)

// An episode is a few faults that belong together, most of them at the same nodes. Independent
// faults seldom meet at one node within one time-out.
type episode struct {
	*writer
	recipe   string // that writes it
	victims  nemesis.Selector
	chosenBy string // the name of the fault that has chosen the victims
	mild     bool   // the cluster must still work under a strain
	lacking  string // why the recipe wrote no steps; may be empty
}

// same stands for the victims of the episode.
const same nemesis.Selector = ""

func (w *writer) newEpisode(victims nemesis.Selector) *episode {
	return &episode{writer: w, victims: victims}
}

// next returns another episode of the same recipe.
func (e *episode) next(victims nemesis.Selector) *episode {
	return &episode{writer: e.writer, recipe: e.recipe, victims: victims}
}

// lacks says why a recipe writes no steps.
func (e *episode) lacks(format string, args ...any) steps {
	e.lacking = fmt.Sprintf(format, args...)
	return nil
}

// newName returns a name for a step. RecipeOf reads it.
func (e *episode) newName() string {
	e.named++
	return fmt.Sprintf("%s-%d", e.recipe, e.named)
}

// strike returns a step with the fault that a text describes.
func (e *episode) strike(format string, args ...any) step {
	fault, err := nemesis.ParseFault(fmt.Sprintf(format, args...))
	e.err = cmp.Or(e.err, err)
	return step{Fault: fault, Name: e.newName()}
}

// A form is the text of a fault with choices and placeholders: "kill: $nodes".
type form string

func formOf(k nemesis.Kind) form { return form(k.Name + ": " + k.Form.Text) }

// isolating returns a form of a kind after which no other node hears the nodes.
func isolating(name string) form {
	k, _ := nemesis.Find(name)
	return form(name + ": " + cmp.Or(k.Traits.Isolation, "$nodes"))
}

// fault returns a step with a fault of some nodes, and of a random strength.
func (e *episode) fault(f form, nodes nemesis.Selector) step {
	text, chooses := decks{}.decide(string(f), e.random), false
	switch {
	case cmp.Or(nodes, e.victims) == nemesis.All && rest().MatchString(text):
		nodes = nemesis.One
	case nodes != same || !strings.Contains(text, "$nodes"):
	case e.chosenBy != "":
		nodes = nemesis.NodesOfStep(e.chosenBy)
	default:
		nodes, chooses = e.victims, true
	}
	s := e.strike("%s", e.fill(text, nodes))
	if chooses {
		e.chosenBy = s.Name
	}
	return s
}

// forAWhile lets a fault last just below or just above a time-out of the system.
func (e *episode) forAWhile(fault step) steps {
	beats := pick(e.random, unnoticed, 1, 1, failover)
	if e.chance(3) {
		beats = min(outage, max(2*failover, float64(enoughTime/e.beat)))
	}
	if slowest := e.base.Timeouts.Slowest; 0 < slowest && slowest <= enoughTime && e.chance(20) {
		beats = pick(e.random, 0.9, 1.2) * float64(slowest) / float64(e.beat)
	}
	return lasting(fault, e.beats(beats))
}

// second writes a failure inside the first one. It ends before that, or lasts longer: then the
// victims of the first one come back to a cluster that lacks other nodes.
func (e *episode) second(fault, first step) steps {
	if e.chance(25) {
		return e.forAWhile(fault)
	}
	return during(fault, end(first), wait(e.beats(failover/2)))
}

// secondLeader is second for a failure of the leader. It mostly stays until a write succeeds: a
// wrong vote may block the election only as long as a node is away.
func (e *episode) secondLeader(fault, first step) steps {
	if e.chance(40) {
		return e.second(fault, first)
	}
	return during(fault, end(first), e.takeover())
}

// opens reports whether a part of an opening has yet to come, and counts it as done.
func (e *episode) opens(part string) bool {
	key := e.recipe + "/" + part
	_, done := e.lessons.Turns[key]
	if !done {
		e.lessons.Turns[key], *e.opened = Turn{}, append(*e.opened, key)
	}
	return !done
}

// crashTime is how long a crash lasts after which the nodes start again at once.
const crashTime = 10 * time.Millisecond

func (e *episode) crash(nodes nemesis.Selector) steps {
	return lasting(e.fault(isolating(e.crashKind()), nodes), crashTime)
}

// hardestCrash is crash for a recipe that has few turns. A power loss also shows what a kill does.
func (e *episode) hardestCrash(nodes nemesis.Selector) steps {
	if !e.can("power-loss") {
		return e.crash(nodes)
	}
	return lasting(e.fault(isolating("power-loss"), nodes), crashTime)
}

// crashKind returns a kill or a power loss.
func (w *writer) crashKind() string {
	if w.can("power-loss") && w.chance(50) {
		return w.powerLoss()
	}
	return "kill"
}

// powerLoss returns one of the two kinds of a power loss.
func (w *writer) powerLoss() string {
	const torn = "torn-power-loss"
	if w.chance(40) && w.can(torn) {
		return torn
	}
	return "power-loss"
}

// deposing chooses a kind of failure after which the others need a new leader. A leader whose disk
// fails may stay.
func (w *writer) deposing() (kind string, ok bool) {
	k, ok := w.weighted(deposes)
	return k.Name, ok
}

func deposes(k nemesis.Kind) bool {
	return k.Traits.Isolation != "" || k.Form.Class == nemesis.StopsNodes && !k.Traits.MayExit
}

// kind chooses a fault of one of the classes, if the run has any.
func (w *writer) kind(classes ...nemesis.Class) (kind nemesis.Kind, ok bool) {
	return w.weighted(func(k nemesis.Kind) bool {
		return slices.Contains(classes, k.Form.Class) && (w.drift >= leastDrift || !drifts(k))
	})
}

// drifts reports whether a kind of fault uses the drift of clocks that the system tolerates.
func drifts(k nemesis.Kind) bool { return strings.Contains(k.Form.Text, "$rate") }

// weighted chooses one of the kinds that suit, each as often as its form says.
func (w *writer) weighted(suits func(nemesis.Kind) bool) (kind nemesis.Kind, ok bool) {
	var tickets []nemesis.Kind
	for _, k := range filter(w.drawn, suits) {
		tickets = append(tickets, slices.Repeat([]nemesis.Kind{k}, k.Form.Weight)...)
	}
	if len(tickets) == 0 {
		return kind, false
	}
	return pick(w.random, tickets...), true
}

// follower returns the selector of a node that does not lead, as far as that is known.
func (w *writer) follower() nemesis.Selector {
	if w.aims() {
		return nemesis.OneFollower
	}
	return nemesis.One
}

// leaderOr returns the selector of the leader in so many percent of the cases, and else another.
func (w *writer) leaderOr(other nemesis.Selector, percent int) nemesis.Selector {
	if w.aims() && w.chance(percent) {
		return nemesis.Leader
	}
	return other
}

// selector chooses the victims of an episode. Most bugs need a fault of the leader.
func (w *writer) selector() nemesis.Selector {
	switch {
	case w.chance(20) && len(w.base.Nodes()) > 1: // a single node has no followers
		return pick(w.random, w.selectors...)
	case w.chance(10):
		return nemesis.All
	case w.aims():
		return nemesis.Leader
	}
	return nemesis.One
}
