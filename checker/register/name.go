package register

import "schism/checker"

// toFinding turns a conflict into a finding. It is only used if no single stale value explains the
// anomaly better. If the zones found the conflict, the chains may give it a better name.
func (j *judgement) toFinding(c *conflict) *finding {
	f := &finding{name: checker.NonLinearizable, key: j.key, ops: c.ops, focus: c.focus, with: c.with, kind: c.kind}
	if j.chains != nil && f.kind == endedTooEarly {
		j.chains.focusOnRead(f)
	}
	if j.chains != nil && f.kind == zonesOverlap && f.with != none {
		j.chains.nameOldValue(f)
	}
	return f
}

// cameBack names a conflict that tooFewWrites found. If one acknowledged write is enough to prove
// it, the value is stale. If a cas replaced this value, the write is lost.
func (k *key) cameBack(c *conflict) *finding {
	f := &finding{name: checker.NonLinearizable, key: k, focus: c.focus, with: c.with, kind: c.kind}
	f.times = len(c.ops) / 2
	f.ops, f.short = k.withWritesOf(c.focus, c.ops...)
	if f.times == 1 && k.ops[c.with].writes() {
		f.name = checker.StaleRead
		if k.ops[c.focus].kind == cas {
			f.name, f.stale = checker.LostWrite, &stale{}
		}
	}
	return f
}

// focusOnRead changes the focus if an operation ended before a read that stands earlier in its
// chain was called. Then it is the read that went back to an old value.
func (s *valueChains) focusOnRead(f *finding) {
	focus, with := &s.key.ops[f.focus], &s.key.ops[f.with]
	if with.kind != read && with.kind != mismatch {
		return
	}
	if s.root[s.valueOf(f.focus)] == s.root[with.from] && s.valueOf(f.focus) != with.from && focus.kind != write {
		f.kind, f.focus, f.with = zonesOverlap, f.with, f.focus
	}
}

// nameOldValue names a read that saw an old value after another operation had seen a newer one. If
// the newer write was acknowledged by then, the read is stale. Otherwise only the other read proves
// the order.
func (s *valueChains) nameOldValue(f *finding) {
	focus, with := &s.key.ops[f.focus], &s.key.ops[f.with]
	if _, ok := focus.shows(); !ok || focus.unknown() {
		return
	}
	if w := s.writer[s.valueOf(f.with)]; w != none && s.key.ops[w].ret < focus.call {
		f.name, f.with = checker.StaleRead, w
		return
	}
	if with.kind == read || with.kind == mismatch {
		f.name = checker.Reordered
	}
}
