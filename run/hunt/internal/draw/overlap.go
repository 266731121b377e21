package draw

import "schism/nemesis"

// overlap writes one sequence for links, and one for nodes beside it. Two faults of one class at
// the same link or node could not prove themselves. No step waits for the system or aims at its
// leader, because the other sequence may prevent that.
func (e *episode) overlap() steps {
	const faults = 5
	e.someWrittenOnce()
	e.withoutExits()
	sequence := func(classes ...nemesis.Class) (all steps) {
		for range faults {
			if kind, ok := e.kind(classes...); ok && !kind.Traits.Incidental && !drifts(kind) {
				all = join(all, e.forAWhile(e.fault(formOf(kind), nemesis.One)), e.wait(unnoticed, 1, failover))
			}
		}
		return all
	}
	links := sequence(nemesis.StrainsLinks, nemesis.CutsLinks)
	if e.beside = sequence(nemesis.StopsNodes); e.beside == nil {
		return nil
	}
	return links
}
