package nemesis

import (
	"context"
	"fmt"
	"time"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// Delay makes everything on links arrive later.
type Delay struct {
	By     time.Duration `yaml:"by"`
	Jitter time.Duration `yaml:"jitter,omitempty"` // each packet takes up to this much more or less
	Links  Arrows        `yaml:"links"`
}

// Bounds on a delay. A shorter one could come from a busy machine, and the proof waits for
// messages that take the longest one.
const (
	leastDelay = 50 * time.Millisecond
	mostDelay  = 5 * time.Second
)

func (l *Delay) Kind() string              { return "delay" }
func (l *Delay) String() string            { return "delay: " + inOneLine(l) }
func (l *Delay) MarshalYAML() (any, error) { return flowFields(*l) }

// Check reports missing fields, links to nodes that do not exist, and delays that cannot be proved.
func (l *Delay) Check(nodes []string, d *strictyaml.Document) { l.checkWith(nodes, nil, d) }

func (l *Delay) checkWith(nodes, outsiders []string, d *strictyaml.Document) {
	const example = "write delay: {by: 100ms, jitter: 20ms, links: leader<->rest}"
	switch {
	case l.By == 0 || len(l.Links) == 0:
		d.Errorf(example, []any{l}, "delay needs both by and links")
	case l.Jitter < 0 || l.By-l.Jitter < leastDelay:
		d.Errorf(example, []any{&l.By, l}, "some packets would be less than %v late, which cannot be proved", leastDelay)
	case l.By+l.Jitter > mostDelay:
		d.Errorf("cut the links for longer times", []any{&l.By, l}, "some packets would be more than %v late", mostDelay)
	default:
		l.Links.check(nodes, d, outsiders...)
	}
}

// Aim chooses the nodes at the ends of the links.
func (l *Delay) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := l.Links.links(ctx, pick, "→", "↔")
	if err != nil {
		return nil, err
	}
	by := l.By.String()
	if l.Jitter > 0 {
		by += " ± " + l.Jitter.String()
	}
	about := history.Fault{Targets: pick.Targets(), What: fmt.Sprintf("of %s on %s", by, what)}
	return pick.withClients(links, about, l.By, l.Jitter, func(links []cluster.Link) Strike {
		return &impairLinks{
			fault: about, links: links, how: cluster.Impairment{Delay: l.By, Jitter: l.Jitter},
			load: cluster.Load{Messages: 10, Size: 100, Over: 50 * time.Millisecond, Wait: l.By + l.Jitter + time.Second},
			bites: func(a cluster.Arrivals) bool {
				return a.Messages > 0 && a.Fastest >= l.By-l.Jitter
			},
		}
	})
}
