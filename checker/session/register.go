package session

import (
	"cmp"
	"context"
	"slices"

	"schism/checker"
	"schism/history"
)

// witness is the reason why one version is older than another: two operations of one session, in
// this order.
type witness struct {
	before, after *history.Operation
	reads         bool // the newer version is the one that after saw, not the one that it wrote
}

// place is the newest version that a session knows on one key.
type place struct {
	version int32
	op      *history.Operation // that showed or wrote it
	own     bool               // the session wrote it itself
	left    *history.Operation // a cas that has not found it since then, and so has seen a newer one
}

// miss is a place that its session has left, with the latest version at that time.
type miss struct {
	place
	latest int32
}

// register is the state of the check of one key. Version 0 is the initial value.
type register struct {
	key      *checker.Key
	versions map[string]int32 // by the text of the value
	latest   int32            // the writes of the versions up to this one have begun
	order    order
	at       map[history.Process]place
	misses   []miss
	found    []*finding
}

// registers decides a key with unique written values. Version a is older than b if one session
//
//   - read a, then b (monotonic reads), or wrote a, then read b (read your writes), where a and b
//     are different;
//   - wrote a, then b (monotonic writes), or read a, then wrote b (writes follow reads);
//   - changed a into b, by cas.
//
// Theorem: the four guarantees hold if and only if (1) these statements have no cycle, (2) none of
// them says that a version is older than the initial value, and (3) no read returns a value before
// its write begins.
//
// Only if: Terry's WriteOrder is total. Every replica holds the last of its writes in that order.
// Each guarantee states exactly these relations of that order.
//
// If: any total order that extends the statements is such a WriteOrder. Let each read be answered
// by a replica that has the write that the read returned, and all writes before it.
//
// It is not enough to check one session at a time. Counterexample: client 1 writes 1, then 2;
// client 2 reads 2, then 1. Each session alone is fine.
//
// Time decides which operation broke the promise. Each statement belongs to the operation of it
// that ends last. The first one that contradicts all earlier ones is reported. This is always a
// read, because the value of a write is new. A write that took effect too late shows only in reads
// of a register, and in the order of a list.
func registers(ctx context.Context, k *checker.Key) ([]*finding, string) {
	r := &register{key: k, versions: map[string]int32{string(k.Initial): 0}, at: make(map[history.Process]place)}
	if problem := r.assignVersions(); problem != "" {
		return nil, problem
	}
	r.order.grow(len(r.versions))
	for i, m := range moments(k.Ops) {
		if i%1024 == 0 && ctx.Err() != nil {
			return r.found, "time ran out before the whole key was checked"
		}
		if m.call {
			r.call(m.op)
		} else {
			r.answer(m.op)
		}
	}
	for _, m := range r.misses {
		r.checkMiss(m)
	}
	return r.found, ""
}

// assignVersions gives every value a version, in the order of the calls. It reports values that are
// written twice, because their versions are indistinguishable.
func (r *register) assignVersions() (problem string) {
	for _, o := range r.key.Ops {
		v, writes, err := checker.Written(o)
		if err != nil {
			return err.Error()
		}
		if !writes || o.Outcome == history.Fail {
			continue
		}
		text := history.Text(v)
		if _, twice := r.versions[text]; twice {
			return checker.ShowRepeated(r.key, o, v)
		}
		r.versions[text] = int32(len(r.versions))
	}
	return ""
}

// call adds the statements about a write. A read can see it from now on.
func (r *register) call(o *history.Operation) {
	value, writes, _ := checker.Written(o)
	if !writes || o.Outcome == history.Fail {
		return
	}
	v := r.versions[history.Text(value)]
	r.latest = v
	if last, known := r.at[o.Process]; known && last.version != 0 {
		r.order.add(last.version, v, &witness{last.op, o, false})
	}
	if o.F == history.CAS {
		from, _, _ := history.SplitPair(o.Input)
		if u, known := r.versions[history.Text(from)]; known && u != 0 {
			r.order.add(u, v, &witness{o, o, false})
		}
	}
	if o.Outcome != history.OK {
		return // the session is over
	}
	if o.F == history.Write || o.F == history.Delete {
		r.at[o.Process] = place{version: v, op: o, own: true}
	}
}

// answer adds the statements about a value that a session read.
func (r *register) answer(o *history.Operation) {
	if o.Outcome == history.Info {
		delete(r.at, o.Process) // the session is over, even if its number is used again
		return
	}
	value, saw := checker.Shown(o)
	if saw {
		r.see(o, value)
	}
	if expected, missed := checker.Missed(o); missed {
		r.noteMiss(o, expected)
	}
	if to, writes, _ := checker.Written(o); writes && o.F == history.CAS && o.Outcome == history.OK {
		r.at[o.Process] = place{version: r.versions[history.Text(to)], op: o, own: true}
	}
}

func (r *register) see(o *history.Operation, value history.Value) {
	v, known := r.versions[history.Text(value)]
	if !known || v > r.latest {
		r.found = append(r.found, &finding{name: checker.DirtyRead, focus: o, saw: checker.ShowValue(value)})
		return
	}
	last, began := r.at[o.Process]
	if !began {
		r.at[o.Process] = place{version: v, op: o}
		return
	}
	if last.version == v && last.left != nil {
		r.found = append(r.found, &finding{name: checker.MonotonicReads, focus: o, before: last.left, missed: true,
			saw: checker.ShowValue(value), proof: []*history.Operation{last.op}})
	}
	if last.version == v {
		return // a value that the session wrote stays its own
	}
	var path []edge
	contradicts := v == 0
	if v != 0 && last.version != 0 {
		path, contradicts = r.order.add(last.version, v, &witness{last.op, o, true})
	}
	if contradicts {
		r.found = append(r.found, r.wentBack(o, last, value, path))
		return
	}
	r.at[o.Process] = place{version: v, op: o}
}

// noteMiss notes a cas that did not find the newest version of its session.
func (r *register) noteMiss(o *history.Operation, expected history.Value) {
	last := r.at[o.Process]
	if v, known := r.versions[history.Text(expected)]; known && v == last.version && last.left == nil {
		last.left = o
		r.at[o.Process], r.misses = last, append(r.misses, miss{last, r.latest})
	}
}

// checkMiss requires a version that the cas can have seen: its write had begun, and no statement
// makes it older. If there is only one, the cas states that it is newer. Choices among several
// versions are not tried together.
func (r *register) checkMiss(m miss) {
	const most = 64 // of the latest versions are tried
	var newer []int32
	for w := m.latest; w > 0; w-- {
		if w != m.version && !r.order.isOlder(w, m.version) {
			newer = append(newer, w)
		}
		if len(newer) > 1 || w == m.latest-most {
			return
		}
	}
	if newer != nil {
		r.order.add(m.version, newer[0], &witness{m.op, m.left, true})
		return
	}
	expected, _ := checker.Missed(m.left)
	f := &finding{name: checker.MonotonicReads, focus: m.left, before: m.op, missed: true,
		known: checker.ShowValue(expected)}
	if m.own {
		f.name = checker.ReadYourWrites
	} else if m.op == nil {
		f.name = checker.DirtyRead
	}
	for w := m.latest; w > 0; w-- {
		for _, e := range r.order.path(w, m.version) {
			f.proof = append(f.proof, e.by.before, e.by.after)
		}
	}
	r.found = append(r.found, f)
}

// wentBack is the finding for a session that read an older version than it knew.
func (r *register) wentBack(o *history.Operation, last place, value history.Value, path []edge) *finding {
	f := &finding{name: checker.MonotonicReads, focus: o, before: last.op, saw: checker.ShowValue(value),
		known: r.text(last)}
	if last.own {
		f.name = checker.ReadYourWrites
	}
	for _, e := range path {
		f.proof = append(f.proof, e.by.before, e.by.after)
	}
	f.since = because(path)
	return f
}

// text formats the value of a version for messages.
func (r *register) text(p place) string {
	if v, writes, _ := checker.Written(p.op); writes && p.own {
		return checker.ShowValue(v)
	}
	v, _ := checker.Shown(p.op)
	return checker.ShowValue(v)
}

// moment is a call or a return.
type moment struct {
	event int64
	op    *history.Operation
	call  bool
}

func moments(ops []*history.Operation) []moment {
	all := make([]moment, 0, 2*len(ops))
	for _, o := range ops {
		all = append(all, moment{o.Call, o, true})
		if o.Return >= 0 {
			all = append(all, moment{o.Return, o, false})
		}
	}
	slices.SortFunc(all, func(a, b moment) int { return cmp.Compare(a.event, b.event) })
	return all
}
