package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/history"
)

// step is one event of a story, in words.
type step struct {
	at    time.Duration
	text  []fragment
	focus bool
	rank  int  // if there are too many steps, those with the highest rank are left out
	about bool // only a poll gives its time
}

func (s step) when() string {
	if s.about {
		return fmt.Sprintf("about %.1f s", s.at.Seconds())
	}
	return instant(s.at)
}

// fragment is a part of a sentence. Class is "", strong, old (for the value that should not be
// there), new (for the value that should be there), or a combination such as "strong old".
type fragment struct{ Text, Class string }

// maxSteps limits the steps to a readable number. The operations of the proof always stay.
const maxSteps = 11

func (c timeline) steps(s story) []step {
	var all []step
	for _, o := range s.ops {
		all = append(all, c.operationStep(s, o))
	}
	for _, f := range s.faults {
		all = append(all, c.faultSteps(s, f)...)
	}
	all = append(append(all, c.leaderSteps(s)...), c.leaseSteps(s)...)
	focus := focusOf(s.ops).CallTime
	slices.SortStableFunc(all, func(a, b step) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare((a.at-focus).Abs(), (b.at-focus).Abs()))
	})
	all = all[:min(len(all), max(maxSteps, len(s.ops)))]
	slices.SortStableFunc(all, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	return all
}

func (c timeline) operationStep(s story, o proofOp) step {
	switch {
	case o.focus && s.anomaly.Name == checker.Unavailable:
		return step{at: o.CallTime, focus: true, text: []fragment{{possessive(o), ""}, {o.words(), "strong"},
			{atNode(o) + " waits. ", ""}, {s.conclusion(), "strong"}}}
	case o.focus:
		return c.focusStep(s, o)
	case o.suspect:
		waits := " is answered after " + span(o.ReturnTime-o.CallTime)
		if o.noAnswer() {
			waits = " gets no answer"
		}
		return step{at: o.CallTime, text: []fragment{{possessive(o), ""}, {o.words(), "strong"},
			{atNode(o) + " begins, and" + waits + ". It may take effect twice.", ""}}}
	case o.F == history.FinalRead:
		return step{at: o.ReturnTime, text: []fragment{{"At the end ", ""}, {name(o.Node), "strong"}, {" holds ", ""},
			{o.equation(), o.class()}, {".", ""}}}
	case o.Outcome == history.Info:
		return step{at: o.CallTime, text: []fragment{{possessive(o), ""}, {o.words(), "strong"},
			{atNode(o) + " gets no answer: it may or may not have happened.", ""}}}
	case o.Outcome == history.Fail:
		return step{at: o.ReturnTime, text: []fragment{{possessive(o), ""}, {o.words(), "strong"}, {c.refused(o), ""}}}
	case o.F == history.Dequeue && o.holds() == nothing:
		return step{at: o.ReturnTime, text: []fragment{{upper(o.who()) + " ", ""},
			{"finds " + name(o.key) + " empty", o.class()}, {at(o) + ".", ""}}}
	case o.F == history.Read:
		return step{at: o.ReturnTime, text: []fragment{{upper(o.who()) + " ", ""}, {"reads " + o.equation(), o.class()},
			{from(o) + seen(s, o), ""}}}
	}
	return step{at: o.ReturnTime, text: []fragment{{possessive(o), ""}, {o.words(), o.class()},
		{" is acknowledged" + by(o) + c.leaderNote(o) + "." + consequence(s, o), ""}}}
}

func (c timeline) focusStep(s story, o proofOp) step {
	t := []fragment{{possessive(o), ""}, {o.words(), "strong old"}, {" is answered" + by(o), ""}}
	switch {
	case s.anomaly.Name == checker.MalformedAnswer:
	case o.F == history.FinalRead:
		t = []fragment{{"At the end ", ""}, {name(o.Node) + " holds " + o.equation(), "strong old"}}
		if state, ok := o.state(); ok && state.Applied > 0 {
			t = append(t, fragment{fmt.Sprintf(" (%s applied)", count(int(state.Applied), "log entry", "log entries")), ""})
		}
	case o.F == history.Dequeue && o.holds() == nothing:
		t = []fragment{{upper(o.who()) + " ", ""}, {"finds " + name(o.key) + " empty", "strong old"}, {at(o), ""}}
	case o.F == history.Read:
		t = []fragment{{upper(o.who()) + " ", ""}, {"reads " + o.equation(), "strong old"}, {from(o), ""}}
	}
	if rival, ok := rivalIn(s.ops); ok && rival.Outcome == history.OK && s.anomaly.Name != checker.Fractured {
		verb := " was acknowledged"
		if rival.weight() == 0 {
			verb = " was read"
		}
		what := rival.holds()
		switch rival.F {
		case history.Add:
			what = "an add"
		case history.Delete:
			what = "the delete"
		}
		t = append(t, fragment{", " + span(o.CallTime-rival.ReturnTime) + " after " + what + verb, ""})
	}
	t = append(t, fragment{". ", ""}, fragment{s.conclusion(), "strong"})
	return step{at: o.ReturnTime, text: t, focus: true}
}

// leaderNote says that the node that answered was the leader, if it was.
func (c timeline) leaderNote(o proofOp) string {
	if r := roleOf(c.strips, o.Node, o.ReturnTime); r.role == roleLeader {
		return ", leader" + ofTerm(" of", r.term) + " at about that time"
	}
	return ""
}

// ofTerm is " term 3" after the word before it, or empty in a system without terms.
func ofTerm(before string, term uint64) string {
	if term == 0 {
		return ""
	}
	return fmt.Sprintf("%s term %d", before, term)
}

func (c timeline) refused(o proofOp) string {
	if o.Error == history.Mismatch {
		if len(o.Found()) > 0 {
			return " does not match" + at(o) + ": it found " + valueOf(o.Found()) + "."
		}
		return " does not match" + at(o) + "."
	}
	return " is refused" + by(o) + ": it certainly did not happen."
}

func seen(s story, o proofOp) string {
	if rival, ok := rivalIn(s.ops); ok && !o.rival && rival.holds() == o.holds() {
		return ": the write is visible."
	}
	return "."
}

func (o proofOp) equation() string { return name(o.key) + " = " + o.holds() }

func (o proofOp) class() string {
	if o.rival {
		return "strong new"
	}
	return "strong"
}

func possessive(o proofOp) string { return upper(o.who()) + "’s " }

func from(o proofOp) string   { return preposition(" from ", o) }
func by(o proofOp) string     { return preposition(" by ", o) }
func at(o proofOp) string     { return preposition(" on ", o) }
func atNode(o proofOp) string { return preposition(" at ", o) }

func preposition(p string, o proofOp) string {
	if o.Node == "" {
		return ""
	}
	return p + name(o.Node)
}

func upper(s string) string {
	if s == "" {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// faultSteps are the beginning and the end of a fault, if they are in the window.
func (c timeline) faultSteps(s story, f history.FaultLife) []step {
	var all []step
	begins, ends := 3, 5 // their ranks
	if slices.ContainsFunc(s.causes, func(g *history.FaultLife) bool { return g.ID == f.ID }) {
		begins, ends = 1, 2
	}
	if s.window.contains(f.Start) {
		all = append(all, step{at: f.Start, text: c.struck(f), rank: begins})
	}
	if down := f.Resolved().Effects[history.Down]; len(down) > 0 && s.window.contains(f.End) &&
		!s.window.contains(f.Healed) { // a node can answer before schism has seen that it runs
		all = append(all, step{at: f.End, text: []fragment{{"schism restarts ", ""}, {list(names(down)), "strong"},
			{".", ""}}, rank: ends})
	}
	if f.Healed >= 0 && s.window.contains(f.Healed) && !isCommand(f.Resolved()) {
		all = append(all, step{at: f.Healed, text: healed(f), rank: ends})
	}
	return all
}

// isCommand reports whether a fault is described best by its own text, and has no end to show.
func isCommand(f history.Fault) bool {
	return len(f.Effects.Any(history.Commanded, history.Maintained)) > 0
}

func (c timeline) struck(f history.FaultLife) []fragment {
	all := f.Resolved()
	t := []fragment{{upper(plain(f.F)) + ". ", "strong"}}
	switch {
	case refuted(f):
		t = append(t, fragment{"It was ordered (" + value(all.Text) + ") and had no effect.", ""})
	case len(cutLinks(all)) > 0:
		t = append(t, fragment{c.cutWords(f), ""})
	case all.Load != "":
		t = append(t, fragment{"The clients send at most " + plain(all.Load) + ".", ""})
	case len(all.Effects[history.Crashed]) > 0 && all.What != "":
		t = append(t, fragment{"It is set: " + ellipsis(plain(all.What), 80) + ".", ""})
	case len(all.Effects) > 0 && !isCommand(all):
		text := judge.ShowStruck(all)
		if moment, ok := strings.CutPrefix(all.What, strings.Join(all.Nodes, " ")+", "); ok {
			text += ", " + ellipsis(moment, 120)
		}
		t = append(t, fragment{plain(text) + ".", ""})
	default:
		rest := strings.TrimPrefix(checker.FaultText(&f), f.F) // " of 200ms on n1->n2"
		t = []fragment{{upper(plain(f.F)), "strong"}, {ellipsis(plain(rest), 80) + ".", ""}}
	}
	return t
}

// cutWords describes a partition: the nodes that cannot reach each other, and leaders without a
// majority.
func (c timeline) cutWords(f history.FaultLife) string {
	from, _ := inPlace(f, c.h.End)
	text := c.net.sentence(from, "can no longer")
	for _, s := range c.strips {
		if r := s.at(from); r.role == roleLeader && r.alone {
			text += " At about that time " + name(s.node) + " leads" + ofTerm("", r.term) + "."
		}
	}
	return text
}

func healed(f history.FaultLife) []fragment {
	all := f.Resolved()
	if stopped := all.Effects.Any(history.Down, history.Crashed, history.Paused, history.DiskFailed); len(stopped) > 0 {
		verb := " run again."
		if len(stopped) == 1 {
			verb = " runs again."
		}
		return []fragment{{list(names(stopped)), "strong"}, {verb, ""}}
	}
	if all.Load != "" {
		return []fragment{{"The clients send as before.", ""}}
	}
	if f.F == "partition" {
		return []fragment{{"The partition is healed.", ""}}
	}
	return []fragment{{"The fault is over: " + ellipsis(plain(checker.FaultText(&f)), 80) + ".", ""}}
}

// leaderSteps are the new leaders in the window, with the other nodes that claimed to lead.
func (c timeline) leaderSteps(s story) []step {
	var all []step
	for _, r := range c.leaderships {
		if r.At == 0 || !s.window.contains(r.At) {
			continue
		}
		t := []fragment{{name(r.Node) + " leads" + ofTerm("", r.Term) + ".", "strong"}}
		if r.Again {
			t[0].Text = name(r.Node) + " answers as leader" + ofTerm(" of", r.Term) + " again."
		}
		alone := roleOf(c.strips, r.Node, r.At).alone
		for _, other := range c.strips {
			o := other.at(r.At)
			if other.node == r.Node || o.role != roleLeader {
				continue
			}
			claim := " also claims to lead"
			if o.term < r.Term || o.term+r.Term == 0 && o.alone && !alone { // it is known to be outdated
				claim = " still believes it leads"
			}
			t = append(t, fragment{" " + name(other.node) + claim + ofTerm("", o.term) + ".", ""})
		}
		all = append(all, step{at: r.At, text: t, rank: 2, about: true})
	}
	return all
}

func names(nodes []string) []string {
	out := make([]string, len(nodes))
	for i, n := range nodes {
		out[i] = name(n)
	}
	return out
}
