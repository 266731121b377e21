package list

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// gap is a read that misses a token. The token was certainly in the list before the read was
// called, or before the append of another token that the read shows was called.
type gap struct {
	read          *view
	token         int32
	after         int32 // a token that the read shows, appended when the missing one was there; or none
	presentBefore bool  // the missing token was there before the read was called
	delay         time.Duration
}

// missing finds the clearest stale read and the clearest lost write.
func (k *key) missing() []*finding {
	var stale, lost []gap
	for _, g := range k.gaps() {
		isLost, again := k.isLost(g), k.tokens[g.token].last >= g.read.op.Call
		switch {
		case isLost:
			lost = append(lost, g)
		case again && g.after != none:
			// The token was there before and after, but this list had gone on without it. So these two lists
			// contradict each other, and incompatible reports them.
		default:
			stale = append(stale, g)
		}
	}
	var found []*finding
	if len(lost) > 0 {
		found = append(found, k.lostWrite(k.nearer(checker.Clearest(lost, gap.duration))))
	}
	if len(stale) > 0 {
		found = append(found, k.staleRead(k.nearer(checker.Clearest(stale, gap.duration))))
	}
	return found
}

// nearer returns the same kind of gap of the same read, with the last token that is clearly older
// than the read.
func (k *key) nearer(g gap) gap {
	shown, last := make([]bool, len(k.tokens)), k.latest(g.read.list)
	for _, t := range g.read.list {
		shown[t] = true
	}
	for _, t := range slices.Backward(k.byAge()) {
		if shown[t] {
			continue
		}
		near, is := k.gap(g.read, t, last)
		if is && near.delay >= checker.ClearGap && near.after == g.after && k.isLost(near) == k.isLost(g) {
			return near
		}
	}
	return g
}

// isLost reports whether the token never appeared again: no later read showed it, and no node held
// it at the end. If the final states are unknown, a list that went on without the token is enough.
func (k *key) isLost(g gap) bool {
	if k.tokens[g.token].last >= g.read.op.Call {
		return false
	}
	if !k.endKnown {
		return g.after != none
	}
	return !k.tokens[g.token].heldAtEnd
}

func (g gap) duration() time.Duration { return g.delay }

// gaps finds, for each read, the token that was missing for the longest time.
func (k *key) gaps() []gap {
	if k.longest == nil {
		return nil
	}
	old := k.byAge()
	behind, latest := k.byPrefix(old)
	var all []gap
	for _, v := range k.reads {
		if !v.isList {
			continue
		}
		t, last := int32(none), int32(none)
		if v.isPrefix {
			t, last = behind[len(v.list)], latest[len(v.list)]
		} else {
			t, last = oldestMissing(old, v.list, len(k.tokens)), k.latest(v.list)
		}
		if t == none {
			continue
		}
		if g, is := k.gap(v, t, last); is {
			all = append(all, g)
		}
	}
	return all
}

func (k *key) gap(v *view, t, last int32) (gap, bool) {
	since := k.tokens[t].certainSince()
	g := gap{read: v, token: t, after: none}
	if call := k.appendCall(last); since < call && call < v.op.Return { // future reports a later append
		g.after = last
	}
	if since < v.op.Call {
		g.presentBefore = true
		g.delay = v.op.CallTime - k.tokens[t].witness(v.op.Call).ReturnTime
	} else if g.after == none {
		return gap{}, false
	}
	return g, true
}

// byAge returns the tokens that were certainly in the list at some time, the oldest first.
func (k *key) byAge() []int32 {
	var old []int32
	for t := range k.tokens {
		if k.tokens[t].certainSince() != never {
			old = append(old, int32(t))
		}
	}
	slices.SortFunc(old, func(a, b int32) int {
		return cmp.Compare(k.tokens[a].certainSince(), k.tokens[b].certainSince())
	})
	return old
}

// byPrefix returns two tokens for each prefix of the longest list, by its length: the oldest token
// that the prefix misses, and the one in it whose append was called last.
func (k *key) byPrefix(old []int32) (behind, latest []int32) {
	list := k.longest.list
	behind, latest = make([]int32, len(list)+1), make([]int32, len(list)+1)
	oldest := oldestMissing(old, list, len(k.tokens))
	for n := len(list); n >= 0; n-- {
		if n < len(list) && k.tokens[list[n]].certainSince() != never &&
			(oldest == none || k.tokens[list[n]].certainSince() < k.tokens[oldest].certainSince()) {
			oldest = list[n]
		}
		behind[n] = oldest
	}
	latest[0] = none
	for n, t := range list {
		latest[n+1] = k.later(latest[n], t)
	}
	return behind, latest
}

func oldestMissing(old, list []int32, tokens int) int32 {
	in := make([]bool, tokens)
	for _, t := range list {
		in[t] = true
	}
	for _, t := range old {
		if !in[t] {
			return t
		}
	}
	return none
}

// lostAtEnd finds a token that was certainly in the list, but that no node held at the end and no
// later read showed.
func (k *key) lostAtEnd() []*finding {
	if !k.endKnown {
		return nil
	}
	asked := slices.MinFunc(k.finals, func(a, b *view) int { return cmp.Compare(a.op.Call, b.op.Call) }).op
	for _, t := range k.byAge() {
		token := &k.tokens[t]
		if token.certainSince() < asked.Call && token.last < asked.Call && !token.heldAtEnd {
			return []*finding{k.notHeld(t, asked)}
		}
	}
	return nil
}

func (k *key) lostWrite(g gap) *finding {
	f := k.newFinding(checker.LostWrite, g.read.op)
	was := k.wasThere(g)
	f.Message = was + ", but "
	if g.presentBefore {
		f.Message += checker.ShowGap(g.delay, "later") + " "
	}
	f.Message += k.showRead(g.read)
	if g.after != none {
		f.Message += ", a list that had gone on to " + k.show(g.after)
	}
	if k.endKnown {
		f.Message += ", no later read showed " + k.show(g.token) + ", and no node held it at the end"
	}
	return k.proveGap(f, g)
}

func (k *key) staleRead(g gap) *finding {
	f := k.newFinding(checker.StaleRead, g.read.op)
	f.Message = k.showRead(g.read) + ", although "
	if g.presentBefore {
		f.Message += k.hadBeen(g) + " " + checker.ShowGap(g.delay, "earlier")
	} else {
		f.Message += k.wasThere(g) + ", before " + k.show(g.after) + " was asked to be appended"
	}
	return k.proveGap(f, g)
}

func (k *key) proveGap(f *finding, g gap) *finding {
	f.Ops = append(f.Ops, k.tokens[g.token].append, k.gapWitness(g), g.read.op)
	if !g.presentBefore {
		f.Ops = append(f.Ops, k.tokens[g.after].append)
		f.Proof = fmt.Sprintf("a list that shows %[1]s must show every token that was there before the append of %[1]s "+
			"began, whatever the other operations did.", k.show(g.after))
		return f
	}
	f.Proof = "a read must show every token that was in the list before it began, whatever the other operations did."
	return f
}

// gapWitness returns the operation that proves that the missing token was there.
func (k *key) gapWitness(g gap) *history.Operation {
	if g.presentBefore {
		return k.tokens[g.token].witness(g.read.op.Call)
	}
	return k.tokens[g.token].witness(k.appendCall(g.after))
}
