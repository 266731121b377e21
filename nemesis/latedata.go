package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// LateData holds back what nodes send on the connections that are open when it begins, and delivers
// it when it ends. New connections work, so newer data can arrive first.
type LateData struct {
	Links       Arrows `yaml:"links"`
	Connections int    `yaml:"connections,omitempty"` // of each link, the first ones to send data; 0: all
}

func (l *LateData) Kind() string              { return "late-data" }
func (l *LateData) String() string            { return "late-data: " + inOneLine(l) }
func (l *LateData) MarshalYAML() (any, error) { return flowFields(*l) }

// Check reports missing links, and links to nodes that do not exist.
func (l *LateData) Check(nodes []string, d *strictyaml.Document) {
	const example = "write late-data: {links: leader->one-follower, connections: 1}"
	switch {
	case len(l.Links) == 0:
		d.Errorf(example, []any{l}, "late-data needs links")
	case d.Has(&l.Connections) && l.Connections < 1:
		d.Errorf(example, []any{&l.Connections}, "connections must be 1 or more, found %d", l.Connections)
	default:
		l.Links.check(nodes, d)
	}
}

// Aim chooses the nodes at the ends of the links.
func (l *LateData) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := l.Links.links(ctx, pick, "→", "↔")
	return &holdData{impairLinks: impairLinks{
		fault: history.Fault{Targets: pick.Targets(), What: "on the open connections of " + what},
		links: links, how: cluster.Impairment{Hold: cmp.Or(l.Connections, math.MaxInt32)},
	}}, err
}

// holdData is the strike of LateData. It measures the nodes' own connections, and sends no load.
type holdData struct {
	impairLinks
	counter cluster.HoldCounter // nil: it was not applied
}

// Latent marks it as a fault that is only measured at its end, when the nodes have sent data.
func (s *holdData) Latent() {}

// Before returns an error if another hold would seem to prove this one.
func (s *holdData) Before(_ context.Context, e *Env) error {
	if e.holdsData(s.links) {
		return errors.New("another fault already holds back data on some of the links")
	}
	return nil
}

func (s *holdData) Apply(ctx context.Context, e *Env) error {
	var ok bool
	if s.counter, ok = e.Cluster.(cluster.HoldCounter); !ok {
		return errors.New("this runtime cannot hold back the data of connections")
	}
	return s.impairLinks.Apply(ctx, e)
}

const noOldData = "no TCP connection that was open before has sent data"

// Bites checks that data of a node waits on one of the links.
func (s *holdData) Bites(ctx context.Context, _ *Env) (bool, string, error) {
	held, err := s.count(ctx, s.links)
	if held.Connections == 0 {
		return false, noOldData, err
	}
	return true, fmt.Sprintf("the data of %s is held back, and newer data has passed %d",
		count(held.Connections, "connection"), held.Overtaken), err
}

// Gone waits until the data has reached its receivers, except on links that are cut.
func (s *holdData) Gone(ctx context.Context, e *Env) (bool, string, error) {
	if e.holdsData(s.links) {
		return true, "another fault holds back the data", nil
	}
	open := e.cuts.free(s.links)
	held, err := s.count(ctx, open)
	seen := fmt.Sprintf("%d of %s delivered late; newer data had passed %d", held.Delivered,
		count(held.Connections, "connection"), held.Overtaken)
	if held.Closed > 0 {
		seen += fmt.Sprintf("; the receiver had closed %d", held.Closed)
	}
	if cut := len(s.links) - len(open); cut > 0 {
		seen += fmt.Sprintf("; a cut stops the data of %s", count(cut, "link"))
	}
	return held.Delivered+held.Closed == held.Connections, seen, err
}

func (s *holdData) count(ctx context.Context, links []cluster.Link) (sum cluster.Held, err error) {
	if s.counter == nil {
		return sum, nil
	}
	held, err := s.counter.CountHeld(ctx)
	for _, l := range links {
		sum = sum.Plus(held[l])
	}
	return sum, err
}

// holdsData reports whether a fault holds back data on one of the links.
func (e *Env) holdsData(links []cluster.Link) bool {
	e.impairing.mu.Lock()
	defer e.impairing.mu.Unlock()
	return slices.ContainsFunc(e.impairing.strikes, func(s *impairLinks) bool {
		return s.how.Hold > 0 && slices.ContainsFunc(links, func(l cluster.Link) bool { return slices.Contains(s.links, l) })
	})
}
