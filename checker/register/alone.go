package register

import (
	"cmp"
	"slices"
)

// alone returns some operations of a key as a key of its own. Any legal order of all operations
// stays legal if it is reduced to these:
//
//   - If an operation saw a value, all operations that may have written it by then must be among
//     them. A read of 1 alone proves nothing if a write of 1 was left out. Otherwise the read is
//     left out, and a cas counts as a plain write.
//   - If p.short is set, a write may be missing that the operation cannot have seen, because one of
//     the given changes came between the two: it was called after the write had returned, and had
//     returned itself before the operation was called.
//   - A failed cas that does not report what it found needs all writes by then.
//
// ats must be sorted. The operations count as they were known by the event now.
func (p *prover) alone(ats []int32, now int64) (sub *key, kept []int32) {
	sub = p.key.restrict(ats, now)
	ops := sub.ops
	sub.ops = sub.ops[:0]
	var hidden hiding
	if p.short {
		hidden = p.hiddenBy(ats)
	}
	for i, o := range ops {
		sees := p.writers[o.from]
		if o.kind == notFrom {
			sees = p.changes
		}
		// No other operation can explain this one.
		contradictsItself := o.kind == mismatch && o.from == o.to
		if o.kind != write && !contradictsItself && !p.complete(sees, ats, hidden.before(o.call), min(o.ret, now)) {
			if o.kind != cas {
				continue
			}
			o.kind, o.from = write, initial
		}
		sub.ops, kept = append(sub.ops, o), append(kept, ats[i])
	}
	return sub, kept
}

// complete reports whether ats contains all needed operations that were called before the event
// then, except those that had returned before the event since.
func (p *prover) complete(need, ats []int32, since, then int64) bool {
	for _, at := range need {
		o := &p.key.ops[at]
		if o.call >= then {
			return true // the others were called later too
		}
		if _, found := slices.BinarySearch(ats, at); !found && o.ret > since {
			return false
		}
	}
	return true
}

// withWriters adds to a short proof the writes that are missing in it. It adds those that a cas
// may have seen only if ofCAS is set.
func (p *prover) withWriters(ats []int32, now int64, ofCAS bool) []int32 {
	all := slices.Clone(ats)
	for _, at := range ats {
		o := &p.key.ops[at]
		need := p.writers[o.from]
		switch {
		case o.kind == write, o.kind == cas && !ofCAS:
			continue
		case o.kind == notFrom:
			need = p.changes
		}
		for _, w := range need {
			if p.key.ops[w].call < min(o.ret, now) {
				all = append(all, w)
			}
		}
	}
	return sorted(all)
}

// hiding says which changes are hidden by later ones.
type hiding struct {
	rets  []int64 // the returns of some answered changes, in order
	calls []int64 // the latest call of the changes up to this one
}

func (p *prover) hiddenBy(ats []int32) (h hiding) {
	var all []*op
	for _, at := range ats {
		if o := &p.key.ops[at]; o.writes() && !o.unknown() {
			all = append(all, o)
		}
	}
	slices.SortFunc(all, func(a, b *op) int { return cmp.Compare(a.ret, b.ret) })
	latest := int64(-1)
	for _, o := range all {
		latest = max(latest, o.call)
		h.rets, h.calls = append(h.rets, o.ret), append(h.calls, latest)
	}
	return h
}

// before returns an event. Changes that had returned by then are hidden from operations that are
// called at the given event or later.
func (h hiding) before(call int64) int64 {
	n, _ := slices.BinarySearch(h.rets, call)
	if n == 0 {
		return -1
	}
	return h.calls[n-1]
}
