package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
)

// Arrow is the links from some nodes to others: n1->n2, or leader<->n2 for both directions. Within
// one fault, a selector means the same nodes in every arrow.
type Arrow struct {
	From, To Selector
	Both     bool
}

var arrow = lazy.Regexp(`^([^<>]+?)\s*(<?->)\s*([^<>]+)$`)

// UnmarshalText reads an arrow.
func (a *Arrow) UnmarshalText(text []byte) error {
	m := arrow().FindSubmatch(text)
	if m == nil {
		return fmt.Errorf("%q is not a link (write n1->n2, or n1<->n2 for both directions)", text)
	}
	*a = Arrow{From: Selector(m[1]), To: Selector(m[3]), Both: string(m[2]) == "<->"}
	return nil
}

func (a Arrow) String() string {
	if a.Both {
		return string(a.From) + "<->" + string(a.To)
	}
	return string(a.From) + "->" + string(a.To)
}

// Arrows is a list of arrows. In YAML a single one needs no brackets.
type Arrows []Arrow

// DecodeYAML reads an arrow or a list of arrows.
func (as *Arrows) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	var list []Arrow
	if n.Kind == yaml.ScalarNode {
		list = make([]Arrow, 1)
		d.Value(n, &list[0])
	} else {
		d.Value(n, &list)
	}
	if len(list) == 0 && n.Kind == yaml.SequenceNode {
		d.Fail(n, "write [n1->n2]", "the list of links is empty")
	}
	*as = list
}

// MarshalYAML writes what DecodeYAML reads.
func (as Arrows) MarshalYAML() (any, error) {
	if len(as) == 1 {
		return as[0].String(), nil
	}
	return flow(texts(as)), nil
}

func (as Arrows) String() string {
	if len(as) == 1 {
		return as[0].String()
	}
	return inBrackets(as)
}

func (as Arrows) check(nodes []string, d *strictyaml.Document, outsiders ...string) {
	before := d.Failures()
	outside := func(s Selector) bool { return slices.Contains(outsiders, string(s)) }
	for i := range as {
		a := &as[i]
		for _, end := range []*Selector{&a.From, &a.To} {
			if !outside(*end) {
				end.check(nodes, d, a)
			}
		}
		switch {
		case a.From == a.To && a.From.size(len(nodes)) == 1:
			d.Errorf("", []any{a}, "%s: a node has no link to itself", a)
		case outside(a.From) && outside(a.To) && (a.From == history.Clients || a.To == history.Clients):
			d.Errorf("name a node", []any{a}, "%s: clients only talk to nodes", a)
		}
	}
	total := 0
	for _, s := range as.ends() {
		if s != Rest && s != Followers && s != All && !outside(s) { // the first three take what is left
			total += s.size(len(nodes))
		}
	}
	if total > len(nodes) && d.Failures() == before {
		d.Errorf("", []any{&as[0]}, "the links need more nodes than the %d of the cluster", len(nodes))
	}
}

// ends returns the selectors of all arrows, each once, in the order in which they choose nodes.
// Selectors that leave no choice come first.
func (as Arrows) ends() []Selector {
	var ends []Selector
	for _, a := range as {
		ends = append(ends, a.From, a.To)
	}
	rank := func(s Selector) int {
		switch {
		case s == All, s == Rest:
			return 4
		case s == Followers:
			return 3
		case s == Leader, s == FormerLeader, s == RegionLeader:
			return 1
		case s.isWord():
			return 2
		}
		return 0
	}
	slices.SortStableFunc(ends, func(a, b Selector) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a, b))
	})
	return slices.Compact(ends)
}

// links chooses the nodes and returns the links between them, each once. what describes them, with
// the sign one for one direction and both for both directions.
func (as Arrows) links(
	ctx context.Context, pick *Picker, one, both string,
) (links []cluster.Link, what string, err error) {
	ends := as.ends()
	chosen, err := pick.Groups(ctx, Group(ends).singles())
	if err != nil {
		return nil, "", err
	}
	nodes := func(s Selector) []string { return chosen[slices.Index(ends, s)] }
	var words []string
	for _, a := range as {
		from, to := nodes(a.From), nodes(a.To)
		links = append(links, between(from, to)...)
		sign := one
		if a.Both {
			sign = both
			links = append(links, between(to, from)...)
		}
		words = append(words, strings.Join(from, " ")+" "+sign+" "+strings.Join(to, " "))
	}
	links = slices.DeleteFunc(links, func(l cluster.Link) bool { return l.From == l.To })
	if len(links) == 0 {
		return nil, "", fmt.Errorf("%s is not a link: %s has no link to itself", as, strings.Join(slices.Concat(chosen...),
			" "))
	}
	slices.SortFunc(links, compareLinks)
	return slices.Compact(links), strings.Join(words, ", "), nil
}

// Cut drops all packets on single links.
type Cut struct{ Links Arrows }

func decodeCut(n *yaml.Node, d *strictyaml.Document) Fault {
	c := &Cut{}
	d.Value(n, &c.Links)
	return c
}

func (c *Cut) Kind() string              { return "cut" }
func (c *Cut) String() string            { return "cut: " + c.Links.String() }
func (c *Cut) MarshalYAML() (any, error) { return c.Links.MarshalYAML() }

// Check reports links to nodes that do not exist.
func (c *Cut) Check(nodes []string, d *strictyaml.Document) { c.checkWith(nodes, nil, d) }

func (c *Cut) checkWith(nodes, outsiders []string, d *strictyaml.Document) {
	c.Links.check(nodes, d, outsiders...)
}

// Aim chooses the nodes at the ends of the links.
func (c *Cut) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	links, what, err := c.Links.links(ctx, pick, "↛", "↮")
	if err != nil {
		return nil, err
	}
	return pick.cut(&cutLinks{fault: history.Fault{Targets: pick.Targets(), What: what}, links: links})
}
