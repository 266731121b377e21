package objects

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/checker/nodes"
	"schism/history"
)

// SetFull judges every key as a set that only grows, by the weaker promise of Jepsen's set-full:
// from some time on, every read must show an element that was acknowledged or seen. Reads may be
// stale for a while, and the check measures for how long. An element that the last reads miss is
// lost. An element that no later read could show is only counted.
type SetFull struct{}

// Name returns the checker's name in results.
func (SetFull) Name() string { return "set-full" }

// Check is Unknown if no read of a key was called after an add of it was acknowledged. It is
// Vacuous if no element of any key had to be seen.
func (c SetFull) Check(ctx context.Context, h *history.History) checker.Check {
	set := Set(checker.Limits{}).(Checker)
	figures := map[string]float64{"elements": 0, "stale_elements": 0, "lost_elements": 0, "never_read": 0}
	// One key at a time, because they share the figures.
	check := engine.Check(ctx, checker.Limits{Jobs: 1, Once: true}, h, "set", func(h *history.History) []engine.Key {
		var all []engine.Key
		for _, k := range set.normalize(h) {
			all = append(all, &setFullKey{newJudgement(k, checker.Limits{}), figures})
		}
		return all
	})
	check.Name = c.Name()
	maps.Copy(check.Figures, figures)
	switch seen := figures["elements"] - figures["never_read"]; {
	case check.Verdict == checker.Valid && seen == 0:
		check.Verdict, check.Message = checker.Vacuous,
			"No element was acknowledged or seen, so no read had to show any."
	case check.Verdict == checker.Valid:
		check.Message = fmt.Sprintf("None of %.0f elements that were acknowledged or seen is lost; %.0f were missing for a "+
			"while, the longest for %.3f s.",
			seen, figures["stale_elements"], figures["stale_seconds"])
	}
	return check
}

// setFullKey is a key that is judged by the promise of SetFull.
type setFullKey struct {
	*judgement
	figures map[string]float64
}

// Decide implements engine.Key.
func (s *setFullKey) Decide(context.Context) {
	s.Why = s.key.unsupported
	if s.Why != "" {
		return
	}
	k := setKey{s.key}
	s.decided(checker.Valid, k.setFull(s.figures))
	if len(s.found) == 0 && k.unread() {
		s.Verdict = checker.Unknown
		s.Why = "no read was called after an add had been acknowledged, so no read had to show an element"
	}
}

func (k setKey) unread() bool {
	first := int64(never)
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == setAdd {
			first = min(first, o.ret)
		}
	}
	return first != never && !slices.ContainsFunc(k.ops, func(o op) bool { return o.kind == setRead && o.call > first })
}

// elementReads summarizes the reads of one element.
type elementReads struct {
	add     int32 // the first operation that may have added it, or none
	known   *op   // the first operation that proves that it is there
	present *op   // the last called read that shows it
	absent  *op   // the last called read that misses it, although it was known
}

// setFull returns the anomalies of a set, at most one of each name.
func (k setKey) setFull(figures map[string]float64) []*finding {
	lives := slices.Repeat([]elementReads{{add: none}}, len(k.texts))
	for i := range k.ops {
		if o := &k.ops[i]; o.kind == setAdd {
			l := &lives[o.value]
			if l.add == none {
				l.add = int32(i)
			}
			if !o.unknown() && (l.known == nil || o.ret < l.known.ret) {
				l.known = o
			}
		}
	}
	found := k.impossible(lives)
	k.findAbsent(lives)
	var lost *elementReads
	for v := range lives {
		l := &lives[v]
		if l.known == nil {
			continue
		}
		figures["elements"]++
		switch {
		case l.absent == nil && l.present == nil:
			figures["never_read"]++
		case l.absent == nil:
		case l.present == nil || l.present.call < l.absent.call:
			if !k.heldAtEnd(int32(v)) {
				figures["lost_elements"]++
				if lost == nil {
					lost = l
				}
			}
		default:
			figures["stale_elements"]++
			stale := k.source(l.absent).CallTime - k.source(l.known).ReturnTime
			figures["stale_seconds"] = max(figures["stale_seconds"], math.Round(stale.Seconds()*1e3)/1e3)
		}
	}
	if lost != nil {
		found = append(found, k.lostElement(lost))
	}
	return found
}

// impossible finds the first read with an element that is there twice, and the first with one that
// was never added. It also records which reads showed which element.
func (k setKey) impossible(lives []elementReads) []*finding {
	var twice, never *finding
	for i := range k.ops {
		o := &k.ops[i]
		if v := o.value; o.kind == setRead && v != none && twice == nil {
			twice = k.shownTwice(k.source(o), k.describe(o), v)
		}
		for _, v := range o.list {
			l := &lives[v]
			if l.add == none {
				if never == nil {
					never = k.neverAdded(k.source(o), k.describe(o), v)
				}
				continue
			}
			if l.known == nil || o.ret < l.known.ret {
				l.known = o
			}
			l.present = o // reads come in the order of their calls
		}
	}
	return slices.DeleteFunc([]*finding{twice, never}, func(f *finding) bool { return f == nil })
}

// findAbsent records, for each element, the last read that misses it although it was known. It is a
// loss if no later read shows the element. Otherwise the read was stale.
//
// It goes through the reads from the last one back, and is done with an element at the first read
// that misses it. So the cost is the total size of all reads, plus the number of elements.
func (k setKey) findAbsent(lives []elementReads) {
	shown := make([]int, len(lives)) // by which read, counted from 1
	var rest []int32                 // known elements that all reads so far show
	for v := range lives {
		if lives[v].known != nil {
			rest = append(rest, int32(v))
		}
	}
	for i := len(k.ops) - 1; i >= 0 && len(rest) > 0; i-- {
		o := &k.ops[i]
		if o.kind != setRead {
			continue
		}
		for _, v := range o.list {
			shown[v] = i + 1
		}
		rest = slices.DeleteFunc(rest, func(v int32) bool {
			l := &lives[v]
			switch {
			case shown[v] == i+1:
				return false
			case l.known.ret < o.call:
				l.absent = o
			}
			return true // otherwise no earlier read was called after it was known
		})
	}
}

func (k setKey) heldAtEnd(v int32) bool {
	return slices.ContainsFunc(k.final.States, func(s nodes.State) bool {
		list, _, err := k.elements(s.State[k.name])
		return err == nil && slices.Contains(list, v)
	})
}

func (k setKey) lostElement(l *elementReads) *finding {
	f := &finding{Name: checker.LostWrite, Focus: k.source(l.absent)}
	known := k.source(l.known)
	f.Ops = []*history.Operation{known, f.Focus}
	fate := proofs.Acknowledged(known)
	if l.known.kind == setRead {
		add := k.source(&k.ops[l.add])
		f.Ops = append(f.Ops, add)
		fate = fmt.Sprintf("%s was seen by client %v at %s", checker.ShowWrite(add), known.Process,
			checker.ShowTime(known.ReturnTime))
	}
	span := f.Focus.CallTime - max(known.ReturnTime, time.Duration(0))
	f.Message = fmt.Sprintf("%s, but %s %s, and no read that was called after that showed it", fate,
		checker.ShowGap(span, "later"), k.describe(l.absent))
	f.Proof = "from some time on, every read must show an element that was acknowledged or seen."
	return f
}
