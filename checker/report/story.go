package report

import (
	"cmp"
	"slices"
	"time"

	"schism/checker"
	"schism/checker/judge"
	"schism/history"
)

// story is the explanation of one anomaly: the part of the run to draw, its lanes and its steps.
type story struct {
	anomaly       checker.Anomaly
	all           []proofOp // the whole proof
	ops           []proofOp // the part of the proof that is drawn and described
	window        interval
	folds         []interval
	lanes         []lane
	faults        []history.FaultLife  // faults that overlap the window
	causes        []*history.FaultLife // those that may have caused the anomaly, the likeliest first
	steps         []step
	contradiction *contradiction // nil if no two operations contradict each other by the clock
}

// lane is the row of one client. The lanes of the rival and the focus come last, next to each
// other, so the arrows between them cross no other lane.
type lane struct {
	who   string
	ops   []proofOp
	ticks []interval // the client's other operations on the key, in the window
	focus bool
}

// timeline is the common data of all parts of the report.
type timeline struct {
	h           *history.History
	net         network
	strips      []strip
	leaderships []history.Leadership
	// regionLeases are empty in a system without regions.
	regionLeases []regionLease
}

func newTimeline(h *history.History, nodes []string) timeline {
	c := timeline{h: h, net: newNetwork(h, nodes)}
	c.strips = strips(h, c.net)
	c.leaderships, c.regionLeases = leaderships(c.strips), regionLeases(h)
	return c
}

// windowPad is the margin before and after the story, as a share of the drawn length.
const windowPad = 0.08

// storyOf makes the story of an anomaly. ok is false if the history has none of its operations.
func (c timeline) storyOf(a checker.Anomaly) (s story, ok bool) {
	s = story{anomaly: a, all: proof(c.h, a)}
	s.ops = selectOperations(s.all)
	if len(s.ops) == 0 {
		return s, false
	}
	s.causes = judge.Causes(c.h, a)
	s.window = c.core(s.ops, s.causes)
	s.faults = c.faultsIn(s.window)
	s.steps = c.steps(s)
	s.folds = c.folds(s)
	s.window = c.pad(s.window, s.folds)
	s.contradiction = contradictionOf(s)
	s.lanes = lanes(s.ops)
	c.ticks(&s)
	return s, true
}

// mostDrawn is the number of operations that a reader can follow. The proof for a counter can need
// hundreds of similar adds.
const mostDrawn = 8

// selectOperations selects the two operations that contradict each other, the suspects, and the
// last ones that were called before the focus.
func selectOperations(all []proofOp) []proofOp {
	if len(all) <= mostDrawn {
		return all
	}
	focus := focusOf(all)
	var some []proofOp
	for _, o := range slices.Backward(all) {
		if o.focus || o.rival || o.suspect || o.Call == focus.Call {
			some = append(some, o)
		}
	}
	for _, o := range slices.Backward(all) {
		if len(some) < mostDrawn && o.Call < focus.Call && !o.rival && !o.suspect {
			some = append(some, o)
		}
	}
	slices.SortFunc(some, func(a, b proofOp) int { return cmp.Compare(a.Call, b.Call) })
	return some
}

// core is the time from the first call to the last return. It includes the start of the possible
// causes, and the last change of leader before the focus.
func (c timeline) core(ops []proofOp, causes []*history.FaultLife) interval {
	w := interval{ops[0].CallTime, ops[0].ReturnTime}
	for _, o := range ops {
		w.from = min(w.from, o.CallTime)
		w.to = max(w.to, o.CallTime, o.ReturnTime)
	}
	focus := focusOf(ops)
	for _, f := range causes {
		w.from = min(w.from, f.Start)
	}
	for _, r := range slices.Backward(c.leaderships) {
		if r.At > 0 && r.At <= focus.CallTime {
			w.from = min(w.from, r.At)
			break
		}
	}
	return w
}

// turningPoint is the time whose links and nodes explain most: that of the focus, or an earlier one
// if the likeliest cause that cut links or stopped nodes was over by then.
func (c timeline) turningPoint(s story) time.Duration {
	focus := focusOf(s.ops).CallTime
	for _, f := range s.causes {
		if r := f.Resolved(); len(cutLinks(r))+len(r.Effects.Any(history.Down, history.Paused)) > 0 {
			if _, to := inPlace(*f, c.h.End); to < focus {
				return to
			}
			break
		}
	}
	return focus
}

// focusOf is the operation that broke the promise, or the last one if the anomaly names none.
func focusOf(ops []proofOp) proofOp {
	for _, o := range ops {
		if o.focus {
			return o
		}
	}
	return ops[len(ops)-1]
}

func rivalIn(ops []proofOp) (proofOp, bool) {
	i := slices.IndexFunc(ops, func(o proofOp) bool { return o.rival })
	if i < 0 {
		return proofOp{}, false
	}
	return ops[i], true
}

func (c timeline) faultsIn(w interval) []history.FaultLife {
	var in []history.FaultLife
	for _, f := range c.h.Struck() {
		if f.Start <= w.to && faultEnd(f, c.h.End) >= w.from {
			in = append(in, f)
		}
	}
	return in
}

// faultEnd is the time when the fault was gone. It is the end of the run if that is unknown.
func faultEnd(f history.FaultLife, end time.Duration) time.Duration {
	if f.Healed >= 0 {
		return f.Healed
	}
	return end
}

// moments are the times of all events in the window. busy are the operations, which must not be
// folded.
func (c timeline) moments(s story) (at []time.Duration, busy []interval) {
	w := s.window
	at = append(at, w.from, w.to)
	for _, o := range s.ops {
		at = append(at, o.CallTime, o.ReturnTime)
		busy = append(busy, interval{o.CallTime, o.ReturnTime})
	}
	for _, f := range s.faults {
		at = append(at, f.Start, faultEnd(f, c.h.End))
	}
	for _, st := range c.strips {
		for _, x := range st.stretches {
			if x.role != roleFollower && x.role != "" {
				at = append(at, x.from)
			}
		}
	}
	for _, st := range s.steps {
		at = append(at, st.at)
	}
	at = slices.DeleteFunc(at, func(t time.Duration) bool { return !w.contains(t) })
	return sortedSet(at), busy
}

// A reader can easily follow two folds. There are more, up to five, only if the two contradicting
// operations would be too close to show which one came first.
const (
	goodFolds = 2
	mostFolds = 5
	tooClose  = 0.05 // share of the drawing
)

func (c timeline) folds(s story) []interval {
	moments, busy := c.moments(s)
	folds := fold(moments, busy, goodFolds)
	rival, ok := rivalIn(s.ops)
	if !ok {
		return folds
	}
	focus := focusOf(s.ops)
	for n := goodFolds + 1; n <= mostFolds; n++ {
		a := newAxis(s.window, folds, 0, 1, 0)
		if a.x(focus.CallTime)-a.x(rival.ReturnTime) >= tooClose {
			break
		}
		folds = fold(moments, busy, n)
	}
	return folds
}

func (c timeline) pad(w interval, folds []interval) interval {
	visible := w.to - w.from
	for _, f := range folds {
		visible -= f.to - f.from
	}
	p := max(time.Duration(windowPad*float64(visible)), time.Millisecond)
	return interval{max(0, w.from-p), min(max(c.h.End, w.to), w.to+p)}
}

func lanes(ops []proofOp) []lane {
	var all []lane
	var last, rival lane
	for _, o := range ops {
		switch {
		case o.focus:
			last = lane{who: o.who(), ops: []proofOp{o}, focus: true}
		case o.rival:
			rival = lane{who: o.who(), ops: []proofOp{o}}
		}
	}
	for _, o := range ops {
		if o.focus || o.rival {
			continue
		}
		if len(rival.ops) > 0 && rival.who == o.who() {
			rival.ops = append(rival.ops, o)
			continue
		}
		i := slices.IndexFunc(all, func(l lane) bool { return l.who == o.who() })
		if i < 0 {
			i, all = len(all), append(all, lane{who: o.who()})
		}
		all[i].ops = append(all[i].ops, o)
	}
	for _, l := range []lane{rival, last} {
		if len(l.ops) > 0 {
			slices.SortFunc(l.ops, func(a, b proofOp) int { return cmp.Compare(a.Call, b.Call) })
			all = append(all, l)
		}
	}
	return all
}

// ticks adds to each lane the other operations of its client on the key.
func (c timeline) ticks(s *story) {
	lanes := make(map[history.Process]int)
	inProof := make(map[int64]bool)
	for i, l := range s.lanes {
		for _, o := range l.ops {
			inProof[o.Call] = true
			if o.F != history.FinalRead {
				lanes[o.Process] = i
			}
		}
	}
	for i := range c.h.Operations {
		o := &c.h.Operations[i]
		if inProof[o.Call] || !s.window.contains(o.CallTime) || !s.touches(o) {
			continue
		}
		if i, ok := lanes[o.Process]; ok {
			s.lanes[i].ticks = append(s.lanes[i].ticks, interval{o.CallTime, o.ReturnTime})
		}
	}
}
