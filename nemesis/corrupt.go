package nemesis

import (
	"context"
	"fmt"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// Corrupt changes one bit in a share of the packets on links. Their checksums are right, so the
// nodes get the damaged data, as from a broken switch or memory.
type Corrupt struct {
	Of    Percent `yaml:"of"`
	Links Arrows  `yaml:"links"`
}

func (c *Corrupt) Kind() string              { return "corrupt" }
func (c *Corrupt) String() string            { return fmt.Sprintf("corrupt: {of: %s, links: %s}", c.Of, c.Links) }
func (c *Corrupt) MarshalYAML() (any, error) { return flowFields(*c) }

// Check reports a missing share, and links to nodes that do not exist.
func (c *Corrupt) Check(nodes []string, d *strictyaml.Document) {
	if c.Of == 0 || len(c.Links) == 0 {
		d.Errorf("write corrupt: {of: 10%, links: leader<->rest}", []any{c}, "corrupt needs both of and links")
		return
	}
	c.Links.check(nodes, d)
}

// Aim chooses the nodes at the ends of the links.
func (c *Corrupt) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := c.Links.links(ctx, pick, "→", "↔")
	if err != nil {
		return nil, err
	}
	strike := loseSome(history.Fault{Targets: pick.Targets(), What: fmt.Sprintf("%s of %s", c.Of, what)}, links,
		cluster.Impairment{Corrupt: c.Of.share()}, c.Of.share())
	strike.load.Size = 1400 // each message fills a packet, also where the links carry streams
	return strike, nil
}
