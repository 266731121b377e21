package nemesis

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// Loss makes links lose a share of their packets. TCP sends them again, so the nodes see a slow and
// uneven link. The acknowledgements for one direction travel in the other direction.
type Loss struct {
	Of    Percent `yaml:"of"`
	Links Arrows  `yaml:"links"`
}

// Percent is a share, written as 30%.
type Percent int

// UnmarshalText reads a share that can be measured: with less, perhaps no loss is seen; with more,
// perhaps no packet arrives.
func (p *Percent) UnmarshalText(text []byte) error {
	digits, ok := strings.CutSuffix(string(text), "%")
	n, err := strconv.Atoi(digits)
	if !ok || err != nil || n < 5 || n > 90 {
		return fmt.Errorf("want a share from 5%% to 90%%, found %q", text)
	}
	*p = Percent(n)
	return nil
}

func (p Percent) share() float64 { return float64(p) / 100 }

func (p Percent) String() string { return strconv.Itoa(int(p)) + "%" }

// MarshalText writes what UnmarshalText reads.
func (p Percent) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

func (l *Loss) Kind() string              { return "loss" }
func (l *Loss) String() string            { return fmt.Sprintf("loss: {of: %s, links: %s}", l.Of, l.Links) }
func (l *Loss) MarshalYAML() (any, error) { return flowFields(*l) }

// Check reports a missing share, and links to nodes that do not exist.
func (l *Loss) Check(nodes []string, d *strictyaml.Document) {
	if l.Of == 0 || len(l.Links) == 0 {
		d.Errorf("write loss: {of: 30%, links: leader<->rest}", []any{l}, "loss needs both of and links")
		return
	}
	l.Links.check(nodes, d)
}

// Aim chooses the nodes at the ends of the links.
func (l *Loss) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := l.Links.links(ctx, pick, "→", "↔")
	if err != nil {
		return nil, err
	}
	return loseSome(history.Fault{Targets: pick.Targets(), What: fmt.Sprintf("of %s on %s", l.Of, what)}, links,
		cluster.Impairment{Loss: l.Of.share()}, l.Of.share()), nil
}

// loseSome is the strike of faults after which this share of the messages does not arrive
// unchanged.
func loseSome(about history.Fault, links []cluster.Link, how cluster.Impairment, share float64) *impairLinks {
	n := enoughToLose(share)
	return &impairLinks{
		fault: about, links: links, how: how,
		load:  cluster.Load{Messages: n, Size: 100, Over: 300 * time.Millisecond, Wait: 450 * time.Millisecond},
		bites: func(a cluster.Arrivals) bool { return a.Messages > 0 && a.Messages+a.Late < n },
	}
}
