package register

import (
	"slices"
	"time"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/search"
)

const (
	// shrinkTime limits the search for a short proof on one key. A longer proof is correct too.
	shrinkTime = 2 * time.Second
	// proveTime limits one call of Porcupine for a proof of a few operations.
	proveTime = 100 * time.Millisecond
)

// finding is one anomaly of one key. toEngine turns it into a message.
type finding struct {
	name  string
	key   *key
	ops   []int32 // the proof, in the order of the calls
	focus int32
	with  int32 // the operation that contradicts the focus most directly, or none
	kind  conflictKind
	short bool // earlier writes are missing in the proof
	times int  // how often the value came back, for the kind cameBack
	// stale is set if the focus saw a value older than an acknowledged write (with).
	stale *stale
	// back is set if a second effect of its write explains the value that the focus saw.
	back *comeback
}

// Explain implements engine.Key.
func (j *judgement) Explain(b engine.Budget) (found []*engine.Finding) {
	if j.Verdict == checker.Invalid {
		for _, f := range j.explain(b.Guard, b.Time) {
			found = append(found, f.toEngine())
		}
	}
	return found
}

// explain returns the anomalies of one key that have names of their own. If there are none, it
// returns any proof that the key is invalid.
func (j *judgement) explain(g *search.Guard, limit time.Duration) []*finding {
	limit = min(limit, shrinkTime)
	p := newProver(j.key, g)
	var proved []*finding
	var twice *finding
	if j.chains != nil {
		j.comebacks = j.chains.comebacks()
		twice = j.chains.appliedTwice(j.comebacks)
	}
	certain := twice != nil && twice.name == checker.DuplicateApply
	for _, f := range append(j.dirty(), j.stale()...) {
		if (f.back == nil || !certain) && p.shorten(f, limit/4) {
			proved = append(proved, f)
		}
	}
	if certain || twice != nil && len(proved) == 0 {
		proved = append(proved, twice)
	}
	if len(proved) > 0 {
		return proved
	}
	if j.conflict != nil && j.conflict.kind == cameBack {
		return []*finding{j.key.cameBack(j.conflict)} // a search would have to try every order to confirm it
	}
	if j.conflict != nil {
		if f := j.toFinding(j.conflict); p.shorten(f, limit/4) {
			return []*finding{f}
		}
	}
	return j.searchProof(p, limit/2)
}

// shorten reports whether the operations of a finding prove it, and removes those that the proof
// does not need.
func (p *prover) shorten(f *finding, limit time.Duration) bool {
	p.short = f.short
	if !p.proves(f.ops, never, max(limit, proveTime)) {
		return false
	}
	f.ops = p.shrink(f.ops, never, limit, f.focus, f.with)
	return true
}

// longestList is the greatest number of operations in a proof that lists every write of the values
// in it, even those that came too early to matter.
const longestList = 12

// searchProof looks for a proof among all operations of a key. If there is no time to shorten it,
// the proof is the whole beginning that was judged. A verdict by zones needs a proof that a search
// confirms.
func (j *judgement) searchProof(p *prover, limit time.Duration) []*finding {
	if j.Own == nil { // otherwise Bad is the shortest already
		j.Bad = p.shortest(j.Bad, limit/2)
	}
	ats, now := j.key.beginning(j.Bad)
	p.short = true
	ats = p.shrink(p.latest(ats, now, limit/4), now, limit/4)
	for _, ofCAS := range []bool{false, true} { // mostly it does not matter what a cas saw
		if all := p.withWriters(ats, now, ofCAS); p.short && len(all) <= longestList {
			p.short = false
			p.short = !p.proves(all, now, max(limit/4, proveTime))
			if !p.short {
				ats = p.shrink(all, now, limit/4)
			}
		}
	}
	if !p.proves(ats, now, max(limit, proveTime)) {
		if j.chains != nil {
			return nil
		}
		ats, _ = j.key.beginning(j.Bad)
	}
	return []*finding{{name: checker.NonLinearizable, key: j.key, ops: ats, focus: lastReturn(j.key, ats), with: none,
		short: p.short}}
}

// lastReturn returns the operation whose answer completed the contradiction.
func lastReturn(k *key, ats []int32) int32 {
	last := int32(none)
	for _, at := range ats {
		if o := &k.ops[at]; !o.unknown() && (last == none || o.ret > k.ops[last].ret) {
			last = at
		}
	}
	return last
}

// dirty finds the first operation that saw a value that was never written, or whose write failed.
func (j *judgement) dirty() []*finding {
	k := j.key
	written := k.firstWriters()
	first := int32(none)
	for i := range k.ops {
		o := &k.ops[i]
		if v, ok := o.shows(); ok && v != initial && !o.unknown() && written[v] == none {
			j.Figures["dirty_reads"]++
			if first == none {
				first = int32(i)
			}
		}
	}
	if first == none {
		return nil
	}
	return []*finding{{name: checker.DirtyRead, key: k, ops: k.withSameValueCAS(first), focus: first, with: none,
		kind: neverWritten}}
}

// stale finds the clearest stale read and the clearest lost write. A comeback is no stale read, and
// only counts as a loss if there is no other one.
func (j *judgement) stale() []*finding {
	var reads, losses []stale
	back := func(s stale) *comeback { return j.comebacks[j.key.ops[s.read].from] }
	for _, s := range j.key.staleness(j.chains, j.finals, j.progress) {
		j.Figures["stale_reads"]++
		switch ownCAS := j.key.ops[s.read].kind == cas; {
		case s.vanished, s.overwritten && ownCAS:
			losses = append(losses, s)
		case back(s) != nil:
		case s.left: // the proof is weaker than the final states, so it is a stale read too
			losses, reads = append(losses, s), append(reads, s)
		case !s.overwritten:
			reads = append(reads, s)
		}
	}
	if others := slices.DeleteFunc(slices.Clone(losses), func(s stale) bool { return back(s) != nil }); len(others) > 0 {
		losses = others
	}
	var found []*finding
	for _, of := range []struct {
		name string
		all  []stale
	}{{checker.LostWrite, losses}, {checker.StaleRead, reads}} {
		if len(of.all) > 0 {
			s := j.key.nearer(j.key.clearest(of.all))
			f := &finding{name: of.name, key: j.key, focus: s.read, with: s.write, stale: &s, back: back(s)}
			f.ops, f.short = j.proofOf(s)
			found = append(found, f)
		}
	}
	return found
}

// clearest picks the anomaly that readers understand most easily. It prefers those that need no
// evidence except the two writes and the read, and then decides by time.
func (k *key) clearest(all []stale) stale {
	if plain := slices.DeleteFunc(slices.Clone(all), func(s stale) bool { return !s.plain }); len(plain) > 0 {
		all = plain
	}
	return checker.Clearest(all, k.outdatedFor)
}

// nearer replaces the newer write by the last one that is clearly older than the read. It began
// after the write that it replaces, so all that holds for that one holds for it too.
func (k *key) nearer(s stale) stale {
	first := k.ops[s.write].call
	for i := range s.read {
		o, near := &k.ops[i], s
		near.write = i
		if s.plain && !s.left && o.kind == write && !o.unknown() && o.call > first && o.ret < k.ops[s.read].call &&
			k.outdatedFor(near) >= checker.ClearGap {
			s = near
		}
	}
	return s
}

// outdatedFor returns how long the value had been outdated when the read was called.
func (k *key) outdatedFor(s stale) time.Duration {
	return k.source(s.read).CallTime - k.source(s.write).ReturnTime
}

// proofOf returns the read, the newer write, and the operations that show that the value is older.
func (j *judgement) proofOf(s stale) (ats []int32, short bool) {
	if j.chains == nil {
		return j.key.withWritesOf(s.read, s.read, s.write)
	}
	v, _ := j.key.ops[s.read].shows()
	if s.plain {
		return sorted(append(j.chains.withEvidence(s.read, j.chains.writer[v]), s.write)), false
	}
	return j.chains.withEvidence(s.read, s.write, j.chains.provenBy[v]), false
}
