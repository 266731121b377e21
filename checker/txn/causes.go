package txn

import (
	"context"
	"errors"
	"slices"

	"schism/checker"
	"schism/history"
)

// Causal consistency: a transaction sees all that the transactions saw which it depends on. It
// depends on the earlier ones of its client, and on those whose writes it read.
//
// Theorem (Biswas and Enea, On the Complexity of Checking Transactional Consistency, OOPSLA 2019):
// a history is causally consistent iff its transactions have an order that respects all
// dependencies, and this rule: if a transaction depends on a writer of a key, but read another
// version, then that version was written later. They call the order the commit order. It decides
// between writes that do not depend on each other, so that all clients agree on the last one.
//
// A list shows everything that was appended to it before, so its reader depends on all these
// transactions. The order must also agree with that of the elements.

// view is what a transaction read from one key, without its own writes.
type view struct {
	key     int32
	sources []int32 // the steps whose writes it shows, the last one is the version that it read
}

// causes checks the rule.
type causes struct {
	*record
	views    [][]view     // by transaction
	certain  [][2]int32   // edges of the order: those of each client, and of the elements of a list
	previous []int32      // by transaction: the last acknowledged one of its client before it, or none
	position []position   // by transaction
	clients  [][]int32    // by client: its committed transactions
	writers  [][]position // by key, sorted
	choose   func(read int32) []view

	pasts *pasts
	past  []past // by transaction: all that it depends on
}

// overwrite is an edge that follows from the rule: the reader depends on the transaction missed,
// but read another version.
type overwrite struct{ missed, version, reader int32 }

func newCauses(r *record, committed []bool) *causes {
	c := &causes{record: r, views: make([][]view, len(r.ops)), previous: slices.Repeat([]int32{none}, len(r.ops)),
		position: make([]position, len(r.ops)), writers: make([][]position, len(r.keys)), past: make([]past, len(r.ops))}
	for _, e := range sessionEdges(r, committed) {
		to, _ := target(e.to)
		c.previous[to] = e.from
		c.certain = append(c.certain, [2]int32{e.from, to})
	}
	for t := range int32(len(r.ops)) {
		if !committed[t] {
			continue
		}
		n := int32(len(c.clients))
		if c.previous[t] != none && r.ok(t) { // a transaction without an answer precedes none of its client
			n = c.position[c.previous[t]].client
		} else {
			c.clients = append(c.clients, nil)
		}
		c.clients[n] = append(c.clients[n], t)
		c.position[t] = position{n, int32(len(c.clients[n]))}
	}
	for _, t := range slices.Concat(c.clients...) {
		for _, s := range r.steps[r.firstStep[t]:r.firstStep[t+1]] {
			if s.action != reads {
				c.writers[s.key] = append(c.writers[s.key], c.position[t])
			}
		}
	}
	return c
}

// version returns the transaction whose version a view shows, or none for the initial one.
func (c *causes) version(v view) int32 {
	if len(v.sources) == 0 {
		return none
	}
	return c.steps[v.sources[len(v.sources)-1]].txn
}

// eachCause calls yield with the transactions that t depends on directly.
func (c *causes) eachCause(t int32, yield func(int32)) {
	if c.previous[t] != none {
		yield(c.previous[t])
	}
	for _, v := range c.views[t] {
		for _, s := range slices.Backward(v.sources) { // the last ones mostly depend on the others
			yield(c.steps[s].txn)
		}
	}
}

func (c *causes) dependsOn(t, cause int32) bool { return c.pasts.has(c.past[t], c.position[cause]) }

var (
	errNoMemory = errors.New("the check needs more memory than allowed")
	errNoTime   = errors.New("there was not enough time")
)

// limit returns an error if the time is over, or if the pasts and some edges exceed the memory.
func (c *causes) limit(ctx context.Context, edges int) error {
	const edgeSize = 64 // in all lists and graphs
	switch {
	case c.pasts.bytes()+uint64(edges)*edgeSize > c.memory:
		return errNoMemory
	case ctx.Err() != nil:
		return errNoTime
	}
	return nil
}

// conflict returns some transactions that break the rule, or nil.
func (c *causes) conflict(ctx context.Context) (*conflict, error) {
	edges := slices.Clone(c.certain)
	for t, views := range c.views {
		for _, v := range views {
			if from := c.version(v); from != none { // the other elements of a list come before this one
				edges = append(edges, [2]int32{from, int32(t)})
			}
		}
	}
	order := newSequence(len(c.ops), edges)
	if order == nil {
		return &conflict{checker.G1c, c.cycle(edges, nil)}, nil
	}
	c.pasts = newPasts(len(c.clients))
	for _, t := range order.event {
		if err := c.limit(ctx, 0); err != nil {
			return nil, err
		}
		c.past[t] = 0
		c.eachCause(t, func(cause int32) { c.past[t] = c.pasts.with(c.past[t], c.position[cause], c.past[cause]) })
		c.pasts.freeze()
	}
	var overwrites []overwrite
	last, enough := slices.Repeat([]lastRead{{none, none}}, len(c.keys)), len(edges)
	for _, t := range slices.Concat(c.clients...) {
		if err := c.limit(ctx, len(overwrites)); err != nil {
			return nil, err
		}
		for _, v := range c.views[t] {
			overwrites = c.addOverwrites(overwrites, t, v, last[v.key])
			last[v.key] = lastRead{t, c.version(v)}
		}
		if len(overwrites) > enough { // a very wrong history has very many, and a few of them prove it
			if why := c.contradiction(edges, overwrites); why != nil {
				return why, nil
			}
			enough *= 4
		}
	}
	return c.contradiction(edges, overwrites), nil
}

// lastRead is the last read of a key so far.
type lastRead struct{ reader, version int32 }

// addOverwrites applies the rule to a read. It leaves out writers that come before the version
// anyway: those that the version or another of these writers depends on, and those that the client
// depended on when it last read the key. The version that it read then stands for them.
func (c *causes) addOverwrites(all []overwrite, reader int32, v view, last lastRead) []overwrite {
	const mostKnown = 32 // each one makes the search slower
	version, s := c.version(v), news{pasts: c.pasts, known: make([]past, 0, mostKnown)}
	add := func(missed int32) {
		if missed == none || missed == version || version != none && c.dependsOn(version, missed) {
			return
		}
		if all = append(all, overwrite{missed, version, reader}); len(s.known) < mostKnown {
			s.known = append(s.known, c.past[missed])
		}
	}
	if version != none {
		s.known = append(s.known, c.past[version])
	}
	if last.reader != none && c.position[last.reader].client == c.position[reader].client {
		s.known = append(s.known, c.past[last.reader])
		add(last.version)
	}
	s.found = func(w position) { add(c.clients[w.client][w.nth-1]) }
	s.search(int32(c.past[reader]), 0, c.pasts.top, c.writers[v.key])
	return all
}

// contradiction returns a conflict if no order respects the edges and the overwrites.
func (c *causes) contradiction(edges [][2]int32, overwrites []overwrite) *conflict {
	all := slices.Clip(edges)
	for _, o := range overwrites {
		if o.version == none {
			return &conflict{checker.MissingCause, c.path(o.missed, o.reader)}
		}
		all = append(all, [2]int32{o.missed, o.version})
	}
	if newSequence(len(c.ops), all) != nil {
		return nil
	}
	return &conflict{checker.MissingCause, c.cycle(edges, overwrites)}
}

// cycle returns the transactions of a cycle, and those that prove its overwrites.
func (c *causes) cycle(edges [][2]int32, overwrites []overwrite) (txns []int32) {
	all := make([]edge, 0, len(edges)+len(overwrites))
	for _, e := range edges {
		all = append(all, newEdge(e[0], e[1], wr))
	}
	for _, o := range overwrites {
		all = append(all, newEdge(o.missed, o.version, ww))
	}
	hops := (&classifier{budget: searchBudget}).findCycle(newGraph(len(c.ops), len(c.ops), all), setOf(ww, wr), noRW)
	var members []int32
	for i, h := range hops {
		members = append(members, h.from)
		if next := hops[(i+1)%len(hops)].from; h.kind == ww {
			at := slices.IndexFunc(overwrites, func(o overwrite) bool { return o.missed == h.from && o.version == next })
			txns = append(txns, c.path(h.from, overwrites[at].reader)...)
		}
	}
	return append(txns, c.withoutBystanders(members)...)
}

// path returns the transactions by which t depends on a cause, with both of them.
func (c *causes) path(cause, t int32) []int32 {
	txns := []int32{t}
	for t != cause {
		earliest := int32(len(c.ops))
		c.eachCause(t, func(from int32) {
			if from == cause || c.dependsOn(from, cause) {
				earliest = min(earliest, from)
			}
		})
		t, txns = earliest, append(txns, earliest)
	}
	slices.Reverse(txns)
	return c.withoutBystanders(txns)
}

// withoutBystanders shortens a path that leads through consecutive transactions of one client. The
// first and the last of them are enough.
func (c *causes) withoutBystanders(path []int32) (txns []int32) {
	for i, t := range path {
		if i == 0 || i == len(path)-1 || c.previous[t] != path[i-1] || c.previous[path[i+1]] != t {
			txns = append(txns, t)
		}
	}
	return txns
}

// try returns a conflict for every choice of the writers that the open reads saw, or nil.
func (c *causes) try(ctx context.Context, open []int32) (*conflict, error) {
	why, err := c.conflict(ctx)
	if err != nil || why != nil || len(open) == 0 {
		return why, err
	}
	reader, all := c.steps[open[0]].txn, &conflict{name: checker.G1c}
	views := c.views[reader]
	defer func() { c.views[reader] = views }()
	for _, v := range c.choose(open[0]) {
		if ctx.Err() != nil {
			return nil, errNoTime
		}
		c.views[reader] = append(views, v)
		if why, err = c.try(ctx, open[1:]); why == nil || !slices.Contains(why.txns, reader) {
			return why, err // another choice for this read would not change that
		}
		if all.txns = append(all.txns, why.txns...); why.name != checker.G1c {
			all.name = why.name
		}
	}
	slices.Sort(all.txns)
	all.txns = slices.Compact(all.txns)
	return all, nil
}

func (c *causes) conclude(
	ctx context.Context, h *history.History, l Level, open []int32, nameOnly bool, violation judge,
) (found []checker.Anomaly, undecided string) {
	switch why, err := c.try(ctx, open); {
	case err != nil:
		return nil, "Whether transactions missed a cause is unknown: " + err.Error() + "."
	case why != nil && nameOnly:
		return []checker.Anomaly{{Name: why.name}}, ""
	case why != nil:
		return c.prove(ctx, h, l, why, violation)
	}
	return nil, ""
}

// decideCauses judges causal consistency. The graph has the order of the elements.
func (ls *lists) decideCauses(ctx context.Context, h *history.History, g *graph, by ListAppend) (
	found []checker.Anomaly, undecided string,
) {
	c := newCauses(ls.record, ls.committed)
	for v := range int32(g.txns) {
		for _, e := range g.edges(v) {
			if to, k := target(e); k == ww {
				c.certain = append(c.certain, [2]int32{v, to})
			}
		}
	}
	for t := range ls.ops {
		appended := make(map[int32]int32) // by key: the number of appends so far
		for s := ls.firstStep[t]; s < ls.firstStep[t+1] && ls.ok(int32(t)); s++ {
			k := ls.steps[s].key
			if ls.steps[s].action != reads {
				appended[k]++
			} else if l := &ls.keys[k]; l.undecided == "" && !l.contradictory {
				c.views[t] = append(c.views[t], view{k, l.order[:ls.place[s]-appended[k]]})
			}
		}
	}
	return c.conclude(ctx, h, ls.level, nil, by.nameOnly, by.violation)
}

// decideCauses judges causal consistency. If values recur, it tries the writers that each read may
// have seen.
func (rs *registers) decideCauses(ctx context.Context, h *history.History, by RWRegister) (
	found []checker.Anomaly, undecided string,
) {
	c := newCauses(rs.record, rs.committed)
	var open []int32 // reads that may have seen several writes
	for s := range int32(len(rs.steps)) {
		t := rs.steps[s].txn
		if rs.steps[s].action != reads || !rs.precedesOwnWrites(s) {
			continue
		}
		if from := rs.possibleSources(s); len(from) == 1 {
			c.views[t] = append(c.views[t], rs.viewOf(s, from[0]))
		} else {
			open = append(open, s)
		}
	}
	if len(open) > 0 && keepsSnapshots(ctx, h, by.Limits) {
		return nil, ""
	}
	c.choose = func(read int32) (all []view) {
		for _, from := range rs.possibleSources(read) {
			all = append(all, rs.viewOf(read, from))
		}
		return all
	}
	return c.conclude(ctx, h, rs.level, open, by.nameOnly, by.violation)
}

func (rs *registers) viewOf(read, from int32) view {
	v := view{key: rs.steps[read].key}
	if from != initial {
		v.sources = []int32{from}
	}
	return v
}

// keepsSnapshots reports whether a history of registers keeps a stronger level, whose solver finds
// the writers of recurring values faster.
func keepsSnapshots(ctx context.Context, h *history.History, l checker.Limits) bool {
	some, cancel := partOfTime(ctx, 2)
	defer cancel()
	check := checker.Check{Figures: make(map[string]float64)}
	return RWRegister{l, StrongSessionSnapshot, true}.judge(some, h, &check) == nil && check.Verdict == checker.Valid
}
