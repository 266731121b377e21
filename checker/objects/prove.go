package objects

import (
	"context"
	"time"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/search"
)

const (
	// shrinkTime limits the search for a short proof on one key. A longer proof is correct too.
	shrinkTime = 2 * time.Second
	// proveTime limits one search for a proof.
	proveTime = 250 * time.Millisecond
)

// prover decides whether some operations of a key prove on their own that it is not linearizable.
type prover struct {
	*judgement
	guard *search.Guard
}

// proves reports whether the operations at ats fit no order, whatever the other operations did.
// Other operations that change the object may have happened at any time after their call, or never,
// and their answers do not count. An order of all operations would also be an order of these. It
// follows that the operations are illegal on their own, because the others may never have happened.
// If no search decides within the limit, nothing is proved.
func (p *prover) proves(ats []int32, limit time.Duration) bool {
	k := p.key
	end, next := int64(0), 0
	for _, at := range ats {
		if o := &k.ops[at]; !o.unknown() {
			end = max(end, o.ret)
		}
	}
	ops := make([]op, 0, len(ats))
	for i, o := range k.ops {
		if o.call > end {
			break
		}
		switch {
		case next < len(ats) && ats[next] == int32(i):
			next++
		case o.changes:
			o.ret = never
		default:
			continue
		}
		ops = append(ops, o)
	}
	if s := p.search(ops); s != nil {
		var own search.Problem
		if s.Continue(&own, time.Now().Add(limit)); own.Verdict != checker.Unknown {
			return own.Verdict == checker.Invalid
		}
	}
	linearizable, ok, _ := p.guard.Ask(context.Background(), k.model(), forPorcupine(k.tighten(ops)), limit)
	return ok && !linearizable
}

// shorten returns a short proof from the first n operations, which are known to be illegal. It
// first removes answers that the proof does not need, in halves, quarters, down to single ones.
func (p *prover) shorten(n int, limit time.Duration) []int32 {
	ats := make([]int32, 0, n)
	now := int64(never)
	if n < len(p.key.ops) {
		now = p.key.ops[n].call
	}
	for i := range p.key.ops[:n] {
		if o := &p.key.ops[i]; o.changes || o.ret < now {
			ats = append(ats, int32(i))
		}
	}
	return engine.Shorten(ats, limit, func(part []int32, left time.Duration) bool {
		return p.proves(part, min(left, proveTime))
	})
}
