package txn

import "schism/checker"

func (rs *registers) links(from, to int32) []link { return rs.linksBy(from, to, rs.link) }

// link reports whether step a comes before step b, for which reason, and which third transaction
// proves it.
func (rs *registers) link(a, b int32) (k kind, by int32, is bool) {
	from, to := rs.steps[a].txn, rs.steps[b].txn
	readsA, readsB := rs.steps[a].action == reads, rs.steps[b].action == reads
	switch {
	case rs.recurs[rs.steps[a].key]:
	case readsA && !rs.isExternal(a) || readsB && !rs.isExternal(b):
	case readsB && !readsA:
		return wr, none, rs.source[b] == a
	case !rs.level.Forbidden(checker.GSingle): // at weaker levels, reads do not show the order of the writes
	case !readsA && !readsB:
		by, is = rs.wroteBefore(a, from, to)
		return ww, by, is
	case readsA && !readsB:
		v := rs.version(a)
		if v == none || rs.sawVersion(to, b, v) || rs.sawWriteOf(to, v) {
			return rw, none, true
		}
		return rw, v, rs.precedes(rs.level, v, to)
	}
	return 0, none, false
}

// wroteBefore reports whether from wrote a register before to did. There are three proofs: to read
// the version of from before it wrote; or from read the initial value; or a third transaction came
// after from and still read the version of to. The third transaction is returned.
func (rs *registers) wroteBefore(a, from, to int32) (by int32, is bool) {
	k := rs.steps[a].key
	for _, s := range rs.stepsOn(k) {
		if rs.steps[s].action != reads || !rs.ok(rs.steps[s].txn) || !rs.isExternal(s) {
			continue
		}
		switch t, v := rs.steps[s].txn, rs.version(s); {
		case t == to && v == from, t == from && v == none:
			return none, true
		case v == to && t != from && (rs.precedes(rs.level, from, t) || rs.sawWriteOf(t, from)):
			by, is = t, true
		}
	}
	return by, is
}

// sawVersion reports whether a transaction read version v of a step's register before it wrote the
// register.
func (rs *registers) sawVersion(t, step, v int32) bool {
	for s := rs.firstStep[t]; s < rs.firstStep[t+1]; s++ {
		if rs.steps[s].key == rs.steps[step].key && rs.steps[s].action == reads && rs.ok(t) && rs.isExternal(s) &&
			rs.version(s) == v {
			return true
		}
	}
	return false
}

// sawWriteOf reports whether a transaction read any value that the writer wrote.
func (rs *registers) sawWriteOf(t, writer int32) bool {
	for s := rs.firstStep[t]; s < rs.firstStep[t+1]; s++ {
		if k := rs.steps[s].key; rs.steps[s].action == reads && rs.ok(t) && !rs.recurs[k] && rs.isExternal(s) &&
			rs.version(s) == writer {
			return true
		}
	}
	return false
}

func (rs *registers) witnesses(l link) []int32 {
	all := append(rs.commitWitness(l.from), rs.commitWitness(l.to)...)
	if l.witness != none {
		all = append(all, l.witness)
	} else if l.kind == rw && l.a != none && rs.version(l.a) != none {
		all = append(all, rs.version(l.a))
	}
	return all
}

func (rs *registers) commitWitness(t int32) []int32 {
	for s := rs.firstStep[t]; s < rs.firstStep[t+1] && !rs.ok(t); s++ {
		k := rs.steps[s].key
		if rs.steps[s].action == reads || rs.recurs[k] {
			continue
		}
		for _, r := range rs.stepsOn(k) {
			if o := rs.steps[r].txn; rs.steps[r].action == reads && rs.ok(o) && rs.isExternal(r) && rs.version(r) == t {
				return []int32{o}
			}
		}
	}
	return nil
}
