package nemesis

import (
	"slices"
	"strings"

	"schism/configs/strictyaml"
	"schism/history"
)

// pool returns the nodes from which the step can choose, and what is wrong with the others.
func (s *Step) pool(nodes []string, l history.Layout) (pool []string, others string) {
	_, disk := s.Fault.(OnDisk)
	switch {
	case disk, s.Until.moment.call() != "":
		return l.Holding(nodes), "holds no data"
	case s.Ask != nil:
		return l.Serving(nodes), "serves no clients"
	}
	return nodes, ""
}

// CheckLayout reports steps for nodes that are not made for them, such as a disk fault at a node
// without data. Check reports everything else.
func (s Schedule) CheckLayout(nodes []string, l history.Layout, d *strictyaml.Document) {
	if len(l.DataAt) == 0 {
		return
	}
	s.Each(func(step *Step) {
		pool, others := step.pool(nodes, l)
		for _, selector := range step.selectors() {
			at, hint := []any{selector, step.Fault, step}, "choose from "+strings.Join(pool, ", ")
			switch name := string(*selector); {
			case slices.Contains(nodes, name) && !slices.Contains(pool, name):
				d.Errorf(hint, at, "%s: %s %s", step, name, others)
			case *selector == Leader && len(l.Holding(pool)) == 0:
				d.Errorf(hint, at, "%s: the leader %s", step, others)
			case randomK.MatchString(name) && selector.size(0) > len(pool):
				d.Errorf(hint, at, "%s: there are only %d such nodes", step, len(pool))
			case *selector == Minority && !slices.ContainsFunc(l.DataAt, func(g []string) bool { return len(g) > 2 }):
				d.Errorf("a minority needs a group of three nodes with data", at, "%s would pick 0 nodes", name)
			}
		}
	})
}
