package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/history"
	"schism/nemesis/internal/clientlink"
)

// clientsAround is the proof of a fault that delayed no client, although clients used its nodes.
const clientsAround = "the nodes served %s all the same. The clients use other addresses than schism gave them, " +
	"such as those that the nodes advertise"

// withClients returns the strike for links of which some may end at the clients. It calls strike
// for the links between nodes, which the runtime carries out. A delay of 0 is a cut.
func (p *Picker) withClients(
	links []cluster.Link, about history.Fault, delay, jitter time.Duration, strike func([]cluster.Link) Strike,
) (Strike, error) {
	s := &clientLinks{fault: about, delay: delay, jitter: jitter}
	for _, l := range links {
		node := l.From
		if node == history.Clients {
			node = l.To
		}
		switch {
		case !slices.Contains(p.outsiders, history.Clients) || l.From != history.Clients && l.To != history.Clients:
			s.between = append(s.between, l)
			continue
		case !slices.Contains(p.nodes, node) || !p.layout.Serves(node):
			continue
		}
		s.links, s.fault.Clients = append(s.links, l), append(s.fault.Clients, node)
	}
	if len(s.between) > 0 {
		s.rest = strike(s.between)
	}
	switch {
	case len(s.links) > 0:
		s.fault.Clients = slices.Compact(p.sorted(s.fault.Clients))
		return s, nil
	case s.rest == nil:
		return nil, fmt.Errorf("%s: these nodes serve no clients", about.What)
	}
	return s.rest, nil
}

// cut returns the strike that cuts the links of c.
func (p *Picker) cut(c *cutLinks) (Strike, error) {
	return p.withClients(c.links, c.fault, 0, 0, func(links []cluster.Link) Strike {
		return &cutLinks{fault: c.fault, links: links, length: p.length}
	})
}

// ClientLinks are the proxies between the clients of a run and its nodes, for Env.ClientLinks.
type ClientLinks = clientlink.Links

// NewClientLinks returns links without faults. report gets failures of the proxies themselves.
func NewClientLinks(report func(cluster.Incident)) *ClientLinks { return clientlink.New(report) }

// clientLinks is the strike of a fault that cuts or delays links between clients and nodes.
type clientLinks struct {
	fault         history.Fault
	links         []cluster.Link
	delay, jitter time.Duration
	hold          *clientlink.Hold

	between []cluster.Link // its other links
	rest    Strike         // strikes the other links; nil if there are none
}

func (s *clientLinks) Describe() history.Fault {
	if s.delay > 0 {
		return s.fault
	}
	return (&cutLinks{fault: s.fault, links: slices.Concat(s.between, s.links)}).Describe()
}

// Latent marks it as a fault that is only measured at its end, when clients have met it.
func (s *clientLinks) Latent() {}

func (s *clientLinks) struckLinks() []cluster.Link { return s.between }

func (s *clientLinks) Before(ctx context.Context, e *Env) error {
	if s.rest == nil {
		return nil
	}
	return s.rest.Before(ctx, e)
}

func (s *clientLinks) Apply(ctx context.Context, e *Env) (err error) {
	if s.rest != nil {
		err = s.rest.Apply(ctx, e)
	}
	if e.ClientLinks == nil {
		return errors.New("the clients have no proxies")
	}
	s.hold = e.ClientLinks.Hold(s.links, s.delay, s.jitter)
	return err
}

// Bites checks that messages of real clients had to wait, and that no operation bypassed that.
func (s *clientLinks) Bites(ctx context.Context, e *Env) (bool, string, error) {
	counts, _ := s.hold.Counts()
	where := "between the clients and " + strings.Join(s.fault.Clients, " ")
	switch {
	case counts.Around > 0:
		return false, fmt.Sprintf(clientsAround, count(counts.Around, "operation")), nil
	case counts.Held == 0:
		return false, "nothing was sent " + where, nil
	}
	return s.and(ctx, e, Strike.Bites, fmt.Sprintf("%s held up %s", count(counts.Held, "message"), where))
}

func (s *clientLinks) Undo(ctx context.Context, e *Env) error {
	if s.hold != nil {
		s.hold.Release()
	}
	if s.rest == nil {
		return nil
	}
	return s.rest.Undo(ctx, e)
}

// Gone waits until the messages have gone on, unless another fault still holds them.
func (s *clientLinks) Gone(ctx context.Context, e *Env) (bool, string, error) {
	if s.hold == nil {
		return s.and(ctx, e, Strike.Gone, "no message was held up")
	}
	counts, shared := s.hold.Counts()
	seen := fmt.Sprintf("%d of %s went on", counts.Passed, count(counts.Held, "message"))
	if counts.Late > 0 {
		seen += fmt.Sprintf(", %d after the client had given up", counts.Late)
	}
	if counts.Passed < counts.Held && !shared {
		return false, seen, nil
	}
	return s.and(ctx, e, Strike.Gone, seen)
}

// and adds the measurement of the other links to one that holds.
func (s *clientLinks) and(
	ctx context.Context, e *Env, measure func(Strike, context.Context, *Env) (bool, string, error), seen string,
) (bool, string, error) {
	if s.rest == nil {
		return true, seen, nil
	}
	holds, more, err := measure(s.rest, ctx, e)
	return holds, more + "; " + seen, err
}

// count is "1 message" or "2 messages".
func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
