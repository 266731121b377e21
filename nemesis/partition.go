package nemesis

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/clock"
	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/history"
)

// probeWait is how long a probe waits for an answer before it reports a link as silent. On one
// machine an answer takes well under a millisecond, but a stalled machine needs more.
const probeWait = 300 * time.Millisecond

// Partition splits the nodes into groups that cannot reach each other.
type Partition struct{ Groups []Group }

// decodePartition reads groups, a shape, or a single selector, whose nodes are split from the rest.
func decodePartition(n *yaml.Node, d *strictyaml.Document) Fault {
	word := n.Kind == yaml.ScalarNode && n.Tag == "!!str"
	if word && slices.Contains(shapes(), n.Value) {
		p := &ShapedPartition{Shape: Shape(n.Value)}
		d.Place(p, n)
		return p
	}
	p := &Partition{}
	d.Place(p, n)
	switch {
	case !word:
		d.Value(n, &p.Groups)
	case isSelector(n.Value):
		p.Groups = make([]Group, 2)
		d.Value(n, &p.Groups[0])
		p.Groups[1] = Group{Rest}
	default:
		d.Unknown(n, "way to split the nodes", append(shapes(), selectorWords()...))
	}
	return p
}

// isSelector reports whether a word looks like a selector. The nodes are not known yet.
func isSelector(word string) bool {
	return Selector(word).isWord() || nodeLike().MatchString(word) || Selector(word).step() != ""
}

func (p *Partition) Kind() string { return "partition" }

func (p *Partition) String() string { return "partition: " + inBrackets(p.Groups) }

// MarshalYAML writes the groups.
func (p *Partition) MarshalYAML() (any, error) { return flow(p.Groups), nil }

// Check reports fewer than two groups, and nodes that are in no group or in several.
func (p *Partition) Check(nodes []string, d *strictyaml.Document) { p.checkWith(nodes, nil, d) }

func (p *Partition) checkWith(nodes, outsiders []string, d *strictyaml.Document) {
	if len(p.Groups) < 2 {
		d.Errorf("write [[n1, n2], [n3, n4, n5]] or [leader, rest]", []any{p}, "a partition needs two groups or more")
		return
	}
	checkDisjoint(p, p.Groups, nodes, outsiders, d)
	if total, rest := sizes(p.Groups, len(nodes), outsiders); !rest && total < len(nodes) {
		d.Errorf("add a group rest, or use cut for single links", []any{p},
			"the groups have only %d of %d nodes", total, len(nodes))
	}
}

// checkDisjoint reports selectors that are impossible, and nodes that are in two groups.
func checkDisjoint(at any, groups []Group, nodes, outsiders []string, d *strictyaml.Document) {
	seen := make(map[Selector]bool)
	for _, g := range groups {
		for i := range g {
			if !slices.Contains(outsiders, string(g[i])) {
				g[i].check(nodes, d)
			}
			if s := g[i]; s != One && seen[s] {
				d.Errorf("each node belongs to one group", []any{&g[i]}, "%s is in two groups", s)
			}
			seen[g[i]] = true
		}
	}
	total, rest := sizes(groups, len(nodes), outsiders)
	if all := slices.Concat(groups...); len(all) > 0 && slices.Contains(nodes, string(all[0])) && seen[Followers] {
		total-- // the first selector names a node, which followers then leaves out
	}
	if total > len(nodes) || rest && total == len(nodes) {
		d.Errorf("", []any{at}, "the groups need more nodes than the %d of the cluster", len(nodes))
	}
}

// sizes adds up the nodes of the groups without `rest`, and reports whether there is a `rest`.
func sizes(groups []Group, n int, outsiders []string) (total int, rest bool) {
	for _, g := range groups {
		for _, s := range g {
			if s == Rest {
				rest = true
			} else if !slices.Contains(outsiders, string(s)) {
				total += s.size(n)
			}
		}
	}
	return total, rest
}

// Aim chooses the nodes of each group, and cuts all links between groups in both directions.
func (p *Partition) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	groups, err := pick.Groups(ctx, p.Groups)
	if err != nil {
		return nil, err
	}
	return pick.cut(split(groups, pick.Targets()))
}

func sidesText(groups [][]string) string {
	sides := make([]string, len(groups))
	for i, g := range groups {
		sides[i] = strings.Join(g, " ")
	}
	return strings.Join(sides, " | ")
}

func between(from, to []string) []cluster.Link {
	var links []cluster.Link
	for _, f := range from {
		for _, t := range to {
			links = append(links, cluster.Link{From: f, To: t})
		}
	}
	return links
}

// cutLinks is the strike of all faults that cut links.
type cutLinks struct {
	fault  history.Fault
	links  []cluster.Link
	length time.Duration // 0: unknown
	answer time.Duration // how long the links took to answer before the cut
}

// silence returns how long the links must be silent. A short cut is probed for as long as it lasts,
// if answers came much faster than that.
func (c *cutLinks) silence() time.Duration {
	const least, margin = 50 * time.Millisecond, 10
	return min(probeWait, max(cmp.Or(c.length, probeWait), least, margin*c.answer))
}

func (c *cutLinks) Describe() history.Fault {
	f := c.fault
	for _, l := range c.links {
		f.Cut = append(f.Cut, [2]string{l.From, l.To})
	}
	return f
}

// Before checks that an answer arrives over every link that is about to be cut: a link that was
// already silent would seem to prove the cut. A delay has shown that for its links. To wait for
// another answer there would let all messages arrive that the cut is to catch on their way.
func (c *cutLinks) Before(ctx context.Context, e *Env) error {
	delayed := func(l cluster.Link) bool { return e.lateness([]cluster.Link{l}, nil) > 0 }
	silent, began := slices.DeleteFunc(e.cuts.free(c.links), delayed), time.Now()
	defer func() { c.answer = time.Since(began) }()
	for range probeTries {
		var err error
		if silent, err = e.probe(ctx, silent, false, probeWait); err != nil || len(silent) == 0 {
			return err
		}
	}
	return fmt.Errorf("%s already silent before the cut", linksText(silent))
}

// probeTries is how often a doubtful measurement is made. On a loaded machine an answer may be
// late, but a link that is really cut never answers.
const probeTries = 4

func (c *cutLinks) Apply(ctx context.Context, e *Env) error { return e.cut(ctx, c.links, +1) }

func (c *cutLinks) Bites(ctx context.Context, e *Env) (bool, string, error) {
	open, err := c.open(ctx, e)
	if err != nil {
		return false, "", err
	}
	if len(open) > 0 {
		return false, fmt.Sprintf("%d of %d links silent; %s still open", len(c.links)-len(open), len(c.links),
			linksText(open)), nil
	}
	return true, fmt.Sprintf("%d of %d links silent", len(c.links), len(c.links)), nil
}

func (c *cutLinks) Undo(ctx context.Context, e *Env) error { return e.cut(ctx, c.links, -1) }

// open returns the links that still answer. While schism stalls it hears no answer, so a probe that
// met a stall is repeated.
func (c *cutLinks) open(ctx context.Context, e *Env) ([]cluster.Link, error) {
	for tries := 1; ; tries++ {
		before := clock.Stalls(ctx)
		open, err := e.probe(ctx, c.links, true, c.silence())
		if err != nil || len(open) > 0 || clock.Stalls(ctx) == before || tries == probeTries {
			return open, err
		}
	}
}

func (c *cutLinks) Gone(ctx context.Context, e *Env) (bool, string, error) {
	free := e.cuts.free(c.links)
	silent, err := e.probe(ctx, free, false, probeWait)
	if err != nil {
		return false, "", err
	}
	if len(silent) > 0 {
		return false, linksText(silent) + " still silent", nil
	}
	return true, fmt.Sprintf("%d of %d links work again", len(free), len(c.links)), nil
}

// probe returns those of the links that are open, or those that are silent.
func (e *Env) probe(ctx context.Context, links []cluster.Link, open bool, wait time.Duration) ([]cluster.Link, error) {
	answered, err := e.Cluster.Probe(ctx, links, wait+e.lateness(links, nil))
	return slices.DeleteFunc(slices.Clone(links), func(l cluster.Link) bool { return answered[l] != open }), err
}

func linksText(links []cluster.Link) string {
	var words []string
	for i, l := range links {
		if i == 3 {
			words = append(words, fmt.Sprintf("and %d more", len(links)-i))
			break
		}
		words = append(words, l.String())
	}
	verb := " is"
	if len(links) > 1 {
		verb = " are"
	}
	return strings.Join(words, ", ") + verb
}
