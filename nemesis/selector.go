package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"gopkg.in/yaml.v3"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
)

// Selector chooses nodes when a fault strikes. It is the name of a node, or one of the words below.
// Within one fault, no node is chosen twice: each selector chooses from the nodes that the previous
// ones left.
type Selector string

// The words that a scenario can use. Selectors describes them. random(k) and NodesOf are selectors,
// too.
const (
	Leader       Selector = "leader"
	FormerLeader Selector = "former-leader"
	RegionLeader Selector = "region-leader"
	Followers    Selector = "followers"
	OneFollower  Selector = "one-follower"
	One          Selector = "one"
	Minority     Selector = "minority"
	Majority     Selector = "majority"
	All          Selector = "all"
	Rest         Selector = "rest"
)

var randomK = lazy.Regexp(`^random\((\d+)\)$`)

// SelectorKind is a selector that a scenario can name.
type SelectorKind struct {
	Name  Selector
	About string // one line for `schism list`
}

// Selectors returns the selectors that are words. Names of nodes and random(2) are selectors too.
func Selectors() []SelectorKind {
	return []SelectorKind{
		{Leader, "the node that reports itself as leader, with the highest term"},
		{FormerLeader, "the most recent leader other than the current one"},
		{RegionLeader, "the node that reports that it holds the region lease, with the highest epoch"},
		{Followers, "all nodes with data but the leader"},
		{OneFollower, "a random one of the followers"},
		{One, "a random node"},
		{Minority, "random nodes, the largest minority of those with data"},
		{Majority, "random nodes, the smallest majority of those with data"},
		{All, "every node"},
		{Rest, "all nodes that no other selector of the fault picked"},
	}
}

func selectorWords() []string {
	var words []string
	for _, s := range Selectors() {
		words = append(words, string(s.Name))
	}
	return words
}

// isWord reports whether s is one of the words above, or random(k).
func (s Selector) isWord() bool {
	return slices.Contains(selectorWords(), string(s)) || randomK().MatchString(string(s))
}

// size returns how many of n nodes s chooses, or -1 for rest.
func (s Selector) size(n int) int {
	switch s {
	case Leader, FormerLeader, RegionLeader, OneFollower, One:
		return 1
	case Followers:
		return n - 1
	case Minority:
		return (n - 1) / 2
	case Majority:
		return n/2 + 1
	case All:
		return n
	case Rest:
		return -1
	}
	if m := randomK().FindStringSubmatch(string(s)); m != nil {
		k, err := strconv.Atoi(m[1])
		if err != nil {
			return n + 1 // more than there can be
		}
		return k
	}
	return 1 // the name of a node; or the nodes of a step, at least one: see checkNodesOf
}

// check reports a selector that is neither a word nor the name of a node. If the selector has no
// position in the file, the error points to one of the values around it.
func (s *Selector) check(nodes []string, d *strictyaml.Document, around ...any) {
	at := append([]any{s}, around...)
	if !s.isWord() && s.step() == "" && !slices.Contains(nodes, string(*s)) {
		known := append(selectorWords(), nodes...)
		d.Errorf(hintFor(string(*s), nodes, known), at, "%q is neither a selector nor one of the %d nodes", string(*s),
			len(nodes))
		return
	}
	if n := s.size(len(nodes)); n > len(nodes) || n == 0 {
		d.Errorf(fmt.Sprintf("the cluster has %d nodes", len(nodes)), at, "%s would pick %d nodes", *s, n)
	}
}

var nodeLike = lazy.Regexp(`^n\d+$`)

func hintFor(name string, nodes, known []string) string {
	if nodeLike().MatchString(name) {
		return "the nodes are " + nodes[0] + " to " + nodes[len(nodes)-1]
	}
	return strictyaml.DidYouMean(name, known)
}

// Group is a list of selectors. In YAML a single one needs no brackets.
type Group []Selector

// DecodeYAML reads a selector or a list of selectors.
func (g *Group) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind == yaml.ScalarNode {
		*g = make(Group, 1)
		text := ""
		d.Value(n, &text)
		(*g)[0] = Selector(text)
		d.Place(&(*g)[0], n)
		return
	}
	var list []Selector
	d.Value(n, &list)
	if len(list) == 0 && n.Kind == yaml.SequenceNode {
		d.Fail(n, "name nodes, or a selector such as leader", "the group is empty")
	}
	*g = list
}

// MarshalYAML writes what DecodeYAML reads.
func (g Group) MarshalYAML() (any, error) {
	if len(g) == 1 {
		return string(g[0]), nil
	}
	return flow(g), nil
}

func (g Group) String() string {
	if len(g) == 1 {
		return string(g[0])
	}
	return inBrackets(g)
}

// singles returns a group for each selector.
func (g Group) singles() []Group { return slices.Collect(slices.Chunk(g, 1)) }

func (g Group) check(nodes []string, d *strictyaml.Document) {
	for i := range g {
		g[i].check(nodes, d)
	}
}

// texts returns each item of a list as it prints.
func texts[T any](list []T) []string {
	words := make([]string, len(list))
	for i, item := range list {
		words[i] = fmt.Sprint(item)
	}
	return words
}

func inBrackets[T any](list []T) string { return "[" + strings.Join(texts(list), ", ") + "]" }

// flow encodes a list as YAML on one line.
func flow[T any](list []T) *yaml.Node {
	n, err := flowFields(list)
	if err != nil {
		panic(fmt.Sprintf("nemesis: encode %v: %v", list, err))
	}
	return n
}

// Picker chooses the nodes of one fault.
type Picker struct {
	nodes []string // from which it chooses
	// passed are those that it chooses only by their names or roles, because they are no members; for
	// add, because they are. In a fault of links, they are a part of the rest.
	passed []string
	// up returns the nodes that no fault keeps down. It is nil unless the step needs such a node.
	up     func(nodes []string) []string
	links  bool
	layout history.Layout
	length time.Duration // of the fault; 0: unknown
	// outsiders are names that stand for themselves, although they are no nodes.
	outsiders []string
	leaders   Leadership
	offers    Offers
	random    *rand.Rand
	leader    string // looked up only once for each fault, like former and region
	former    string
	region    string
	steps     *chosenNodes // of the schedule
	moment    *watch       // for which the step before has waited; may be nil
	again     []string     // the nodes of the step that the current selector names
	taken     map[string]bool
	targets   map[string][]string
	nests     bool // the step has a meanwhile
}

// NewPicker returns a picker. With the same leader and an equal random source it makes the same
// choices.
func NewPicker(nodes []string, leaders Leadership, random *rand.Rand) *Picker {
	return &Picker{nodes: nodes, leaders: leaders, random: random, steps: &chosenNodes{}, taken: make(map[string]bool),
		targets: make(map[string][]string)}
}

// Targets returns the nodes that each selector chose.
func (p *Picker) Targets() map[string][]string { return p.targets }

// Groups chooses the nodes of several groups. Regardless of their position, the names of nodes come
// first, so that no random selector takes those, and `rest` comes last.
func (p *Picker) Groups(ctx context.Context, groups []Group) ([][]string, error) {
	chosen := make([][]string, len(groups))
	if slices.Contains(slices.Concat(groups...), FormerLeader) {
		if err := p.findLeaders(ctx); err != nil {
			return nil, err
		}
	}
	turnOf := func(s Selector) int {
		switch {
		case slices.Contains(p.nodes, string(s)):
			return 0
		case s == Rest:
			return 2
		}
		return 1
	}
	for turn := range 3 {
		for i, g := range groups {
			for _, s := range g {
				if turnOf(s) != turn {
					continue
				}
				nodes, err := p.pick(ctx, s)
				if err != nil {
					return nil, err
				}
				chosen[i] = append(chosen[i], nodes...)
			}
		}
	}
	for i := range chosen {
		slices.SortFunc(chosen[i], p.order)
		if len(chosen[i]) == 0 {
			return nil, fmt.Errorf("no node is left for %s", groups[i])
		}
	}
	return chosen, nil
}

// Nodes chooses the nodes of one group.
func (p *Picker) Nodes(ctx context.Context, g Group) ([]string, error) {
	groups, err := p.Groups(ctx, []Group{g})
	if err != nil {
		return nil, err
	}
	return groups[0], nil
}

func (p *Picker) pick(ctx context.Context, s Selector) (chosen []string, err error) {
	if err := p.lookUp(ctx, s); err != nil {
		return nil, err
	}
	if slices.Contains(p.outsiders, string(s)) {
		return []string{string(s)}, nil
	}
	if named := !s.isWord() || s == Leader || s == FormerLeader || s == RegionLeader; named || s == Rest && p.links {
		return p.take(s, p.nodes)
	}
	if s != Minority && s != Majority {
		return p.take(s, p.usual())
	}
	for _, group := range p.layout.Groups(p.usual()) {
		part, err := p.take(s, group)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, part...)
	}
	return chosen, nil
}

// prefer lets random selectors choose among the members; for add, among the other nodes.
func (p *Picker) prefer(r *Roster, step *Step) {
	_, p.links = step.Fault.(withOutsiders)
	p.links = p.links || len(step.Links()) > 0
	p.passed = r.with(spare, joining, leaving, removed)
	if step.Fault != nil && step.Fault.Kind() == kindAdd {
		p.passed = r.with(member)
	}
}

func (p *Picker) usual() []string {
	return slices.DeleteFunc(slices.Clone(p.nodes), func(n string) bool { return slices.Contains(p.passed, n) })
}

// inTurn chooses the nodes of a group, in the order of its selectors.
func (p *Picker) inTurn(ctx context.Context, g Group) ([]string, error) {
	groups, err := p.Groups(ctx, g.singles())
	return slices.Concat(groups...), err
}

// take chooses for s among some nodes.
func (p *Picker) take(s Selector, among []string) ([]string, error) {
	free := p.free(s, among)
	n := s.size(len(among))
	if s.step() != "" {
		n = len(p.again)
	}
	switch {
	case s == Rest || s == Followers || s == All:
		n = len(free)
	case s == Leader && !slices.Contains(among, p.leader):
		return nil, fmt.Errorf("%s is the leader, but this step is only for %s", p.leader, strings.Join(among, ", "))
	case n > len(free) && s == Leader:
		return nil, fmt.Errorf("%s is the leader, but another selector already picked it", p.leader)
	case n > len(free) && s == FormerLeader:
		return nil, fmt.Errorf("%s is the former leader, but another selector already picked it", p.former)
	case n > len(free) && s == RegionLeader:
		return nil, fmt.Errorf("%s is the region leader, but another selector already picked it", p.region)
	case len(among) == 0:
		return nil, fmt.Errorf("no node is left for %s", s)
	case n > len(free):
		return nil, fmt.Errorf("%s can pick only %d of %d nodes: other selectors have picked the rest", s, len(free), n)
	case n < len(free):
		p.random.Shuffle(len(free), func(i, j int) { free[i], free[j] = free[j], free[i] })
		if s == OneFollower && p.up != nil {
			free = slices.Concat(p.up(free), free)
		}
	}
	chosen := free[:n]
	slices.SortFunc(chosen, p.order)
	for _, node := range chosen {
		p.taken[node] = true
	}
	p.targets[string(s)] = append(p.targets[string(s)], chosen...)
	return chosen, nil
}

// free returns the nodes from which s can still choose.
func (p *Picker) free(s Selector, among []string) []string {
	var free []string
	for _, node := range among {
		fits := true
		switch {
		case s == Leader:
			fits = node == p.leader
		case s == FormerLeader:
			fits = node == p.former
		case s == RegionLeader:
			fits = node == p.region
		case s.step() != "":
			fits = slices.Contains(p.again, node)
		case s == Followers || s == OneFollower:
			fits = node != p.leader && p.layout.Holds(node)
		case slices.Contains(p.nodes, string(s)):
			fits = node == string(s)
		}
		if fits && !p.taken[node] {
			free = append(free, node)
		}
	}
	return free
}

// lookUp finds out which nodes s means, if that changes during a run.
func (p *Picker) lookUp(ctx context.Context, s Selector) (err error) {
	switch {
	case s.step() != "":
		p.again, err = p.steps.await(ctx, s.step())
		p.again = slices.DeleteFunc(slices.Clone(p.again), func(n string) bool { return !slices.Contains(p.nodes, n) })
	case (s == Leader || s == Followers || s == OneFollower) && p.leader == "":
		p.leader, err = p.leaders.Leader(ctx)
	case s == RegionLeader && p.region == "":
		p.region, err = p.leaders.RegionLeader(ctx)
	}
	return err
}

// findLeaders looks up the leader and the one before it, both at the same moment.
func (p *Picker) findLeaders(ctx context.Context) (err error) {
	if p.former == "" {
		p.leader, p.former, err = p.leaders.LastLeaders(ctx)
	}
	return err
}

// shuffled returns all members in a random order. They do not count as chosen.
func (p *Picker) shuffled() []string {
	nodes := p.usual()
	p.random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

// sorted returns the nodes in the order of the cluster.
func (p *Picker) sorted(nodes []string) []string {
	return slices.SortedFunc(slices.Values(nodes), p.order)
}

func (p *Picker) order(a, b string) int {
	all := slices.Concat(p.nodes, p.outsiders)
	return slices.Index(all, a) - slices.Index(all, b)
}
