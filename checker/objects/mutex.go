package objects

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/history"
)

// The operations on a lock.
const (
	lockAcquire int8 = iota
	lockRelease
)

// Mutex judges every key as a lock, with acquire (history.Acquire) and release (history.Release).
// It can be acquired while it is free, and only its holder can release it. The value of both
// operations names the owner. Without values, any client may release a held lock. Failed operations
// changed nothing.
//
// If every owner acquires the lock once, zones decide it in O(n log n). Otherwise it is decided as
// a register.
func Mutex(l checker.Limits) checker.Checker {
	return Checker{Limits: l, object: object{
		noun: "lock", parse: parseLock, decide: decideLock, observed: observedOfLock, explain: twoAtOnce,
		decidable:  func(k *key) *key { return k.withoutRepeats(lockAcquire) },
		decideMore: decideAsRegister,
		start:      func(*key) any { return int32(none) },
		showState: func(k *key, state any) string {
			if state.(int32) == none {
				return "free"
			}
			return "held" + lockKey{k}.asOwner(state.(int32))
		},
		step: func(_ *key, state any, o *op) (any, bool) {
			holder := state.(int32)
			switch {
			case o.kind == lockAcquire && holder == none:
				return o.value, true
			case o.kind == lockRelease && holder == o.value:
				return int32(none), true
			}
			return holder, o.unknown()
		},
		describe: func(k *key, o *op) string {
			return map[int8]string{lockAcquire: "acquired ",
				lockRelease: "released "}[o.kind] + checker.ShowKey(k.name) + lockKey{k}.asOwner(o.value)
		},
	}}
}

// lockKey has the methods that only locks need.
type lockKey struct{ *key }

func (k lockKey) asOwner(owner int32) string {
	if k.texts[owner] == "null" {
		return ""
	}
	return " as " + k.show(owner)
}

func parseLock(k *key, from *history.Operation, o *op) (bool, error) {
	o.changes, o.value = true, k.id(from.Input)
	switch from.F {
	case history.Acquire:
		o.kind = lockAcquire
	case history.Release:
		o.kind = lockRelease
	default:
		return false, fmt.Errorf("a lock supports only acquire and release, not %q", from.F)
	}
	return true, nil
}

// observedOfLock reports whether another operation can have observed an unknown one: the owner's
// release observes an acquire, and a release matters if its owner acquired the lock.
func observedOfLock(_ *key, unknown *op, among []op) bool {
	return slices.ContainsFunc(among, func(o op) bool {
		return o.value == unknown.value && o.kind != unknown.kind && (unknown.kind == lockRelease || !o.unknown())
	})
}

// hold is the time during which one owner had the lock.
type hold struct {
	owner            int32
	acquire, release int32 // or none
	f, s             int64 // the earliest return and the latest call of the two operations
	fOp, sOp         int32
}

func (h *hold) low() int64 { return min(h.f, h.s) }

// decideLock is the near-linear check of a lock that every owner acquires once.
//
// Theorem: an acquire and the release by the same owner form one block, because nothing can come
// between them. Let f be the earliest return in a block and s the latest call. Block A must come
// before block B iff f(A) < s(B). The history is linearizable iff
//
//   - no owner releases the lock without acquiring it, before acquiring it, or twice;
//   - no two blocks must each come before the other: no two forward blocks (f < s) overlap, and no
//     backward block lies inside a forward one.
//
// A hold without a release lasts forever, so its s is infinite. An unknown acquire counts only if
// its release is ok. If one release of an owner is ok, unknown ones are ignored. Otherwise the
// unknown release that was called first is taken, because it leaves the most freedom.
//
// Source: the zones of Gibbons and Korach, Testing shared memories (1997). A lock is a register in
// which a compare-and-set replaces every value.
//
// Examples for the conditions: release 1; acquire 1, release 1, release 1; acquire 1, acquire 2,
// release 1, release 2; and acquire 1, then acquire 2 and release 2 during a release 1 that began
// before them.
func decideLock(of *key) (reasons []*finding, whole bool) {
	k := lockKey{of}
	holds := make([]hold, len(k.texts))
	for v := range holds {
		holds[v] = hold{owner: int32(v), acquire: none, release: none}
	}
	for i := range k.ops {
		o := &k.ops[i]
		h := &holds[o.value]
		switch {
		case o.kind == lockAcquire:
			h.acquire = int32(i)
		case h.release == none || k.ops[h.release].unknown() && !o.unknown():
			h.release = int32(i)
		case !o.unknown() && !k.ops[h.release].unknown():
			return []*finding{k.releasedTwice(h.release, int32(i))}, true
		}
	}
	var blocks []hold
	for _, h := range holds {
		released := h.release != none && !k.ops[h.release].unknown()
		switch {
		case h.acquire == none && !released, h.acquire != none && k.ops[h.acquire].unknown() && !released:
			continue // it need not have happened
		case h.acquire == none:
			return []*finding{k.notHeldBy(h.release)}, true
		case h.release != none && k.ops[h.release].ret < k.ops[h.acquire].call:
			return []*finding{k.notYetHeld(h.release, h.acquire)}, true
		}
		h.setInterval(of)
		blocks = append(blocks, h)
	}
	return k.overlap(blocks), true
}

func (h *hold) setInterval(k *key) {
	a := &k.ops[h.acquire]
	h.f, h.fOp, h.s, h.sOp = a.ret, h.acquire, never, h.acquire
	if h.release == none {
		return
	}
	r := &k.ops[h.release]
	h.s, h.sOp = a.call, h.acquire
	if r.call > h.s {
		h.s, h.sOp = r.call, h.release
	}
	if r.ret < h.f {
		h.f, h.fOp = r.ret, h.release
	}
}

func (k lockKey) overlap(blocks []hold) []*finding {
	slices.SortFunc(blocks, func(a, b hold) int { return cmp.Compare(a.low(), b.low()) })
	open := none // the last forward block
	for i := range blocks {
		h := &blocks[i]
		if open >= 0 && h.f < blocks[open].s {
			return []*finding{k.twoHolders(&blocks[open], h)}
		}
		if h.f < h.s {
			open = i
		}
	}
	return nil
}

func (k lockKey) twoHolders(a, b *hold) *finding {
	late, early := b, a
	if k.ops[late.acquire].call < k.ops[early.acquire].call {
		late, early = early, late
	}
	f := &finding{Name: checker.SplitBrain, Focus: k.source(&k.ops[late.acquire])}
	for _, at := range []int32{early.acquire, early.release, late.acquire, late.release} {
		if at != none {
			f.Ops = append(f.Ops, k.source(&k.ops[at]))
		}
	}
	f.Message = fmt.Sprintf("%s, although %s%s", k.describeHold(late), k.describeHold(early), k.describeRelease(early))
	f.Proof = "a lock has one holder at a time, and neither of these two holds can come before the other."
	return f
}

func (k lockKey) describeHold(h *hold) string {
	a := k.source(&k.ops[h.acquire])
	if k.ops[h.acquire].unknown() {
		return fmt.Sprintf("client %v had acquired %s%s, which its release shows", a.Process, checker.ShowKey(k.name),
			k.asOwner(h.owner))
	}
	return fmt.Sprintf("client %v acquired %s%s%s at %s", a.Process, checker.ShowKey(k.name), k.asOwner(h.owner),
		checker.ShowPlace("at", a), checker.ShowTime(a.ReturnTime))
}

func (k lockKey) describeRelease(h *hold) string {
	if h.release == none {
		return " and never released it"
	}
	at := checker.ShowTime(k.source(&k.ops[h.release]).CallTime)
	if slices.ContainsFunc(k.ops[:h.release], func(o op) bool { return o.kind == lockRelease && o.value == h.owner }) {
		return " and released it only at " + at // so an earlier release without an answer had no effect
	}
	return " and asked to release it only at " + at
}

func (k lockKey) releasedTwice(first, again int32) *finding {
	f := k.pair(checker.DuplicateApply, [2]int32{again, first})
	f.Message = fmt.Sprintf("%s, although %s and this owner acquired it only once", k.describe(&k.ops[again]),
		k.describe(&k.ops[first]))
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == lockAcquire && o.value == k.ops[again].value {
			f.Ops = append(f.Ops, k.source(o))
		}
	}
	if len(f.Ops) == 2 {
		return k.notHeldBy(first) // it was not acquired at all
	}
	f.Proof = "a lock that was acquired once is released at most once."
	return f
}

func (k lockKey) notHeldBy(release int32) *finding {
	owner := k.ops[release].value
	f := &finding{Name: checker.DirtyRead, Focus: k.source(&k.ops[release])}
	f.Ops = []*history.Operation{f.Focus}
	f.Message = fmt.Sprintf("%s, although no client ever acquired it%s", k.describe(&k.ops[release]), k.asOwner(owner))
	if at := slices.IndexFunc(k.fails, func(o op) bool { return o.kind == lockAcquire && o.value == owner }); at >= 0 {
		acquire := k.source(&k.fails[at])
		f.Ops = append(f.Ops, acquire)
		f.Message = fmt.Sprintf("%s, although %s", k.describe(&k.ops[release]), checker.ShowRefused(acquire, f.Focus))
	}
	f.Proof = "only its holder can release a lock."
	return f
}

func (k lockKey) notYetHeld(release, acquire int32) *finding {
	f := k.pair(checker.NonLinearizable, [2]int32{release, acquire})
	f.Message = k.endedBefore(&k.ops[release], f.Ops[1])
	f.Proof = "only its holder can release a lock."
	return f
}
