package sequential

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/engine"
	"schism/history"
)

// edge says that one version is older than another one, and which two operations show it.
type edge struct {
	from, to      *version
	first, second *history.Operation // first is nil for the value from before the first write
	session       bool               // one client sent both; otherwise first ended before second began
}

func inTime(from, to *version) edge {
	return edge{from: from, to: to, first: from.proven, second: to.write}
}

// chain is a version that a write has left, with those that cas operations made of it.
type chain struct {
	early, late *version // with the first until, and with the last since
	in, out     []edge   // of sessions
	waits       int      // for this many edges of in
	placed      bool
	due         bool // no chain that has yet to be placed is older by real time
}

// order finds a cycle, if the versions fit no order.
func (r *register) order(sessions []edge) {
	chains, cycle := r.chains()
	for _, e := range sessions {
		switch from, to := e.from.chain, e.to.chain; {
		case cycle != nil:
		case from != to:
			from.out, to.in, to.waits = append(from.out, e), append(to.in, e), to.waits+1
		case e.from.place > e.to.place:
			cycle = []edge{e}
		}
	}
	if cycle == nil {
		cycle = place(chains)
	}
	if cycle != nil {
		r.report(cycle)
	}
}

// chains returns the chains of all versions that were written, or what contradicts the order in
// one.
func (r *register) chains() (all []*chain, cycle []edge) {
	for _, root := range r.versions {
		if root.after != nil || root.until == never && root.next == nil {
			continue
		}
		c := &chain{early: root, late: root}
		for v, place := root, 0; v != nil; v, place = v.next, place+1 {
			v.chain, v.place = c, place
			if v.since > c.late.since {
				c.late = v
			}
			if v.until < c.late.since {
				return nil, []edge{inTime(v, c.late)}
			}
			if v.until < c.early.until {
				c.early = v
			}
		}
		all = append(all, c)
	}
	for _, v := range r.versions {
		if v.chain == nil && v.until != never { // cas operations in a ring have made it
			return nil, []edge{inTime(v, v)}
		}
	}
	return all, nil
}

// place takes away one chain after the other that no other one must precede. If some remain, it
// returns a cycle of them.
func place(chains []*chain) []edge {
	byEnd := slices.SortedFunc(slices.Values(chains),
		func(a, b *chain) int { return cmp.Compare(a.early.until, b.early.until) })
	byStart := slices.SortedFunc(slices.Values(chains),
		func(a, b *chain) int { return cmp.Compare(a.late.since, b.late.since) })
	var free []*chain
	release := func(c *chain) {
		if !c.due && c.waits == 0 {
			free = append(free, c)
		}
		c.due = true
	}
	for {
		for len(byEnd) > 1 && (byEnd[0].placed || byEnd[1].placed) { // the first two have yet to be placed
			if !byEnd[0].placed {
				byEnd[1] = byEnd[0]
			}
			byEnd = byEnd[1:]
		}
		if len(byEnd) < 2 {
			return nil
		}
		for ; len(byStart) > 0 && byStart[0].late.since < byEnd[0].early.until; byStart = byStart[1:] {
			release(byStart[0])
		}
		if byEnd[0].late.since < byEnd[1].early.until {
			release(byEnd[0])
		}
		if len(free) == 0 {
			return cycleOf(byEnd[0], byEnd[1])
		}
		c := free[0]
		c.placed, free = true, free[1:]
		for _, e := range c.out {
			if e.to.chain.waits--; e.to.chain.waits == 0 && e.to.chain.due {
				free = append(free, e.to.chain)
			}
		}
	}
}

// cycleOf goes back from chain to chain until it meets one again. Of the chains that remain, first
// and second end earliest.
func cycleOf(first, second *chain) (path []edge) {
	met := make(map[*chain]int)
	for c := first; ; c = path[len(path)-1].from.chain {
		if at, again := met[c]; again {
			return path[at:]
		}
		switch met[c] = len(path); {
		case c.due:
			path = append(path, c.in[slices.IndexFunc(c.in, func(e edge) bool { return !e.from.chain.placed })])
		case c == first:
			path = append(path, inTime(second.early, c.late))
		default:
			path = append(path, inTime(first.early, c.late))
		}
	}
}

// report blames the last read of a cycle that went back, or else its last write.
func (r *register) report(cycle []edge) {
	var ops []*history.Operation
	var reasons []string
	focus := cycle[0]
	for _, e := range cycle {
		ops = append(ops, e.first, e.second, e.from.write, e.to.write)
		reasons = append(reasons, e.reason())
		if e.session && !focus.session || e.session == focus.session && e.second.Call > focus.second.Call {
			focus = e
		}
	}
	if slices.ContainsFunc(cycle, func(e edge) bool { return e.from.chain == nil || e.from.chain.late.place > 0 }) {
		reasons = append(reasons, "a cas puts its value right after the value that it expected")
	}
	name, message := checker.NonLinearizable, engine.ShowAt(focus.second)+" fits no order of the writes"
	if focus.session {
		saw, _ := checker.Shown(focus.second)
		name, message = checker.MonotonicReads, fmt.Sprintf("%s saw %s, although this client had seen the newer %s",
			engine.ShowAt(focus.second), checker.ShowValue(saw), checker.ShowValue(focus.from.value))
		if focus.first == focus.from.write {
			name, message = checker.ReadYourWrites, strings.Replace(message, "had seen", "had written", 1)
		}
	}
	r.found.Add(name, "no order of the values has all of this: "+strings.Join(reasons, "; ")+".",
		func() string { return message }, focus.second, ops...)
}

func (e edge) reason() string {
	from, to := checker.ShowValue(e.from.value), checker.ShowValue(e.to.value)
	switch {
	case e.session:
		return fmt.Sprintf("client %v saw %s before %s", e.second.Process, from, to)
	case e.first == nil:
		return from + " is the first value"
	}
	return fmt.Sprintf("%s was there before the write of %s began", from, to)
}
