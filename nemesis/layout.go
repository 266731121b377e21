package nemesis

import (
	"slices"
	"strings"
	"time"

	"schism/configs/strictyaml"
	"schism/history"
)

// withOutsiders is a fault of links whose ends can also be outsiders: the clients, and services
// that are no nodes. A fault must name them, because no selector picks them.
type withOutsiders interface {
	// checkWith is Check with outsiders.
	checkWith(nodes, outsiders []string, d *strictyaml.Document)
}

// outsiders returns the names that faults of links can use beside those of the nodes.
func outsiders(nodes []string, l history.Layout) []string {
	if slices.Contains(nodes, history.Clients) {
		return l.Services
	}
	return append(slices.Clone(l.Services), history.Clients)
}

// Outsiders returns the names in the schedule's faults of links that are neither selectors nor
// nodes: history.Clients, and services.
func (s Schedule) Outsiders(nodes []string) (names []string) {
	s.Each(func(step *Step) { names = append(names, step.outsiders(nodes)...) })
	slices.Sort(names)
	return slices.Compact(names)
}

func (s *Step) outsiders(nodes []string) (names []string) {
	if _, can := s.Fault.(withOutsiders); !can {
		return nil
	}
	for _, selector := range s.Selectors() {
		if !selector.isWord() && selector.step() == "" && !slices.Contains(nodes, string(*selector)) {
			names = append(names, string(*selector))
		}
	}
	return names
}

// Links returns the arrows by which the fault of a step names its links, if it does so.
func (s *Step) Links() Arrows {
	switch f := s.Fault.(type) {
	case *Cut:
		return f.Links
	case *Delay:
		return f.Links
	case *Disconnect:
		return f.Links
	case *LateData:
		return f.Links
	case *Loss:
		return f.Links
	case *RateLimit:
		return f.Links
	case *Corrupt:
		return f.Links
	}
	return nil
}

// The reasons why a step cannot choose a node.
const (
	noData    = "holds no data"
	noClients = "serves no clients"
)

// pool returns the nodes from which the step can choose, and what is wrong with the others.
func (s *Step) pool(nodes []string, l history.Layout) (pool []string, others string) {
	if _, disk := s.Fault.(OnDisk); disk || s.Until.moment.call() != "" {
		return l.Holding(nodes), noData
	}
	links := s.Links()
	ofNodes := func(a Arrow) bool { return a.From != history.Clients && a.To != history.Clients }
	if s.Ask != nil || slices.Contains(s.outsiders(nodes), history.Clients) && len(links) > 0 &&
		!slices.ContainsFunc(links, ofNodes) {
		return l.Serving(nodes), noClients
	}
	return nodes, ""
}

// Check reports what is impossible in a cluster of these nodes, and a run of this length.
func (s Schedule) Check(nodes []string, length time.Duration, d *strictyaml.Document) {
	s.CheckIn(nodes, history.Layout{}, length, d)
}

// checkFault reports a fault that is impossible in this cluster.
func (s *Step) checkFault(nodes []string, l history.Layout, d *strictyaml.Document) {
	f, can := s.Fault.(withOutsiders)
	if !can {
		s.Fault.Check(nodes, d)
		return
	}
	f.checkWith(nodes, outsiders(nodes, l), d)
	if slices.Contains(s.outsiders(nodes), history.Clients) && s.For == 0 && len(s.Meanwhile) == 0 {
		d.Errorf("add for: 2s", []any{s.Fault, s}, "%s lasts for no time, so no client can meet it", s)
	}
}

// checkPool reports nodes that do not suit the step, such as one without data for a disk fault.
func (s *Step) checkPool(nodes []string, l history.Layout, d *strictyaml.Document) {
	if len(l.DataAt) == 0 {
		return
	}
	pool, others := s.pool(nodes, l)
	for _, selector := range s.Selectors() {
		at, hint := []any{selector, s.Fault, s}, "choose from "+strings.Join(pool, ", ")
		switch name := string(*selector); {
		case slices.Contains(nodes, name) && !slices.Contains(pool, name):
			d.Errorf(hint, at, "%s: %s %s", s, name, others)
		case *selector == Leader && len(l.Holding(pool)) == 0:
			d.Errorf(hint, at, "%s: the leader %s", s, others)
		case randomK().MatchString(name) && selector.size(0) > len(pool):
			d.Errorf(hint, at, "%s: there are only %d such nodes", s, len(pool))
		case *selector == Minority && !slices.ContainsFunc(l.DataAt, func(g []string) bool { return len(g) > 2 }):
			d.Errorf("a minority needs a group of three nodes with data", at, "%s would pick 0 nodes", name)
		}
	}
}

// within limits the picker to the nodes that suit the step.
func (p *Picker) within(l history.Layout, step *Step) {
	p.outsiders = outsiders(p.nodes, l)
	var others string
	p.nodes, others = step.pool(p.nodes, l)
	if others == noClients {
		l.DataAt = nil // so that majority selects among the nodes that serve clients
	}
	p.layout = l
}
