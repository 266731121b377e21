package draw

import (
	"slices"

	"schism/nemesis"
)

// nested writes faults inside each other:
//
//	a strain, under which the cluster goes on    delay: {by: 200ms, links: rest->leader}
//	  a failure, to which it must react            partition: [the same nodes, rest]
//	    a second one, while it does so               kill: leader
//
// In another order, they would hide each other: a delay inside a cut has no effect.
func (e *episode) nested() steps {
	strain, strained := e.kind(nemesis.StrainsNodes, nemesis.StrainsLinks)
	failure, fails := e.kind(nemesis.CutsLinks, nemesis.StopsNodes, nemesis.Maintains)
	twice := 10         // the percentage of failures under a strain that have a second one
	if drifts(strain) { // a node starts again with a clock that is right
		failure, fails = e.kind(nemesis.CutsLinks)
		twice = 0
	}
	switch {
	case !fails && !strained:
		return nil
	case !fails:
		return e.forAWhile(e.fault(formOf(strain), same))
	case !strained || e.chance(20):
		return e.failure(failure, 60)
	case failure.Form.Class == nemesis.StopsNodes: // a node that is down feels no strain: draw once more
		failure, _ = e.kind(nemesis.CutsLinks, nemesis.StopsNodes, nemesis.Maintains)
	}
	e.mild = failure.Form.Class == nemesis.Maintains
	outer := e.fault(formOf(strain), same)
	if e.chosenBy == "" { // a strain of all nodes, such as another load, needs time to have an effect
		return during(outer, wait(e.beat), e.failure(failure, 50))
	}
	return during(outer, e.failure(e.sparing(outer, failure), twice))
}

// sparing replaces a cut that would hide a strain of one direction by a cut of the other one.
func (e *episode) sparing(strain step, failure nemesis.Kind) nemesis.Kind {
	links := strain.Links()
	oneWay, _ := nemesis.Find("one-way")
	if !e.can(oneWay.Name) || failure.Form.Class != nemesis.CutsLinks || len(links) == 0 ||
		slices.ContainsFunc(links, func(a nemesis.Arrow) bool { return a.Both }) {
		return failure
	}
	oneWay.Form.Text = "{from: rest, to: $nodes}"
	if links[0].From == nemesis.Rest {
		oneWay.Form.Text = oneWay.Traits.Isolation
	}
	return oneWay
}

// failure writes a failure of the victims. percent is the chance of a second one during it.
func (e *episode) failure(kind nemesis.Kind, percent int) steps {
	first := e.fault(formOf(kind), same)
	if kind.Form.Class == nemesis.Maintains {
		return during(first)
	}
	second, ok := e.kind(nemesis.CutsLinks, nemesis.StopsNodes)
	down := kind.Form.Class == nemesis.StopsNodes && second.Form.Class == nemesis.StopsNodes
	if !ok || down || !e.chance(percent) { // a node that is down cannot be stopped
		return e.forAWhile(first)
	}
	nodes := pick(e.random, same, nemesis.Minority, nemesis.Majority, nemesis.All)
	return during(first, e.second(e.fault(formOf(second), nodes), first), wait(e.beat))
}
