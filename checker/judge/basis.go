package judge

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"schism/checker"
	"schism/history"
)

// Pace is the load that a scenario plans.
type Pace struct {
	Rate float64 // operations per second; 0: no limit
	// For is how long the clients run at least. They also run until the last fault is over, but no
	// longer than Limit.
	For, Limit time.Duration
	// Paced reports whether the rate applies to a process. It does not to watchers, for example.
	Paced func(history.Process) bool
}

// Timing is when a scenario plans a fault.
type Timing struct {
	At      time.Duration // the latest time at which it should strike
	For     time.Duration // how long it should last at most; 0: the scenario does not say
	Instant bool          // it ends as soon as it has struck, like a restart
}

const (
	// lateBy is how much later than planned a fault must strike to be called late. It leaves time for
	// the measurements before a fault.
	lateBy = 2 * time.Second
	// longBy is how many times as long as planned a fault must last to be called long.
	longBy = 10
	// underWay is how long before a fault an operation may have begun, if the fault is to explain
	// that it hangs.
	underWay = 250 * time.Millisecond
	// fewestDue is how many operations must be due during a fault before silence is a surprise.
	fewestDue = 2
	// briefly is how long a node or a client may be away in what is just a restart.
	briefly = time.Second
)

// basis returns what the verdict on a run rests on, and the condition that clients met one of its
// faults. There is no such condition if the scenario ordered silence for all of them.
func (p Plan) basis(h *history.History) (*checker.Basis, []checker.Worth) {
	if !p.Whole && len(h.Faults) == 0 {
		return nil, nil
	}
	b, rates := &checker.Basis{}, ratesOf(h, p.Pace)
	sent, answered := make(map[int]bool), make(map[int]bool) // by operation, because faults overlap
	met, missed, over := 0, "", time.Duration(0)
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Active < 0 || f.Resolved().Load != "" {
			continue
		}
		over = max(over, endOf(h, f), f.Healed)
		t, planned := p.Timings[f.Resolved().Step]
		if planned {
			t.overruns(f, b)
		}
		m := meet(h, f, sent, answered)
		if b.Faults++; m.sent == 0 {
			b.Silent++
		}
		switch gone := p.Pace.deserted(h, f, m, rates); {
		case outlasts(h, f, t), m.hung, m.sent > 0 && (gone == 0 || t.Instant):
			met++
		case m.sent > 0:
			missed = cmp.Or(missed, fmt.Sprintf("no operation was sent during the last %s of %s, which lasted %s",
				checker.ShowSpan(gone), checker.FaultText(f), checker.ShowSpan(endOf(h, f)-f.Active)))
		case !t.Instant && rates.due(f.Active, endOf(h, f)) >= fewestDue:
			missed = cmp.Or(missed, "no operation was sent during "+checker.FaultText(f)+
				failures(h, func(o *history.Operation) bool { return f.Active <= o.CallTime && o.CallTime <= endOf(h, f) }))
		}
	}
	b.Sent, b.Answered, b.Load = len(sent), len(answered), p.Pace.load(h, rates)
	if p.Whole {
		b.Uncovered = p.uncovered(h)
	}
	if b.Faults > 0 {
		b.Unwritten = unwritten(h, over)
	}
	worstFirst := func(a, b checker.Overrun) int { return cmp.Compare(b.Actual-b.Planned, a.Actual-a.Planned) }
	slices.SortStableFunc(b.Late, worstFirst)
	slices.SortStableFunc(b.Long, worstFirst)
	const what = "clients met at least one fault"
	switch {
	case met > 0:
		return b, []checker.Worth{{What: what, Holds: true, Seen: fmt.Sprintf("%d of %d", met, b.Faults)}}
	case missed != "":
		return b, []checker.Worth{{What: what, Seen: missed}}
	}
	return b, nil
}

// unwritten returns how many writes were sent after a time, or 0 if the system served one of them.
func unwritten(h *history.History, after time.Duration) (n int) {
	for op := range h.Writes() {
		if op.CallTime <= after {
			continue
		}
		if n++; history.Served(op.Outcome, op.Error) {
			return 0
		}
	}
	return n
}

// endOf returns when schism began to undo a fault.
func endOf(h *history.History, f *history.FaultLife) time.Duration {
	if f.End < 0 {
		return h.End
	}
	return f.End
}

// meeting is what the clients did during one fault.
type meeting struct {
	sent   int
	hung   bool          // an operation that was just under way waited through the whole fault
	last   time.Duration // until then, some client was waiting for an answer
	others bool          // some operation went to a node that the fault neither killed nor paused
}

// meet adds the operations that were sent during a fault to the sets. An operation that never left
// its client counts only at a node that the fault has stopped.
func meet(h *history.History, f *history.FaultLife, sent, answered map[int]bool) (m meeting) {
	ops, end := h.Operations, endOf(h, f)
	stopped := f.Resolved().Effects.Any(history.Down, history.Paused, history.Restarted)
	first := sort.Search(len(ops), func(i int) bool { return ops[i].CallTime >= f.Start-underWay })
	for i := first; i < len(ops) && ops[i].CallTime <= end; i++ {
		op := &ops[i]
		m.last = max(m.last, op.CallTime, op.ReturnTime)
		switch runs := !slices.Contains(stopped, op.Node); {
		case runs && strings.HasPrefix(op.Error, history.NotSent):
		case op.CallTime < f.Active:
			m.hung = m.hung || op.ReturnTime >= end
		default:
			m.sent, m.others, sent[i] = m.sent+1, m.others || runs, true
			if history.Served(op.Outcome, op.Error) && op.ReturnTime <= end {
				answered[i] = true
			}
		}
	}
	return m
}

// deserted returns for how long all clients were gone at the end of a fault, if that is a third of
// it or more; otherwise 0. A system shows its bugs after it has reacted to a fault, so the first
// few operations prove little. Clients of stopped nodes are not gone: they wait for a connection.
func (p Pace) deserted(h *history.History, f *history.FaultLife, m meeting, r rates) time.Duration {
	end := min(endOf(h, f), p.Limit)
	gone := end - m.last - h.Stalled(m.last, end)
	if !m.others || gone < max(briefly, (end-f.Active)/3) || r.due(m.last, end) < fewestDue {
		return 0
	}
	return gone
}

// outlasts reports whether the reads after a fault test it, which every run has at its end. That is
// so if it changed files, or if its point is that nodes start again: it kills all of them, or some
// only briefly. It is also so for anything that a fault without a length does to a node.
func outlasts(h *history.History, f *history.FaultLife, t Timing) bool {
	effects, length := f.Resolved().Effects, cmp.Or(t.For, endOf(h, f)-f.Active)
	down := len(effects[history.Down])
	return len(effects.Any(history.Damaged, history.PowerLost, history.Joined, history.Left)) > 0 ||
		down > 0 && (down >= len(h.Members(f.Start).Nodes) && len(h.Header.Nodes) > 0 || length < briefly) ||
		t.Instant && len(effects) > 0
}

// overruns adds the fault to b if it did not keep to its plan.
func (t Timing) overruns(f *history.FaultLife, b *checker.Basis) {
	overrun := func(planned, actual time.Duration) checker.Overrun {
		return checker.Overrun{Fault: checker.FaultText(f), Planned: planned.Seconds(), Actual: actual.Seconds()}
	}
	struck := f.Active
	if t.Instant { // it is active when its work is done, which may take long
		struck = f.Start
	}
	if struck > t.At+lateBy {
		b.Late = append(b.Late, overrun(t.At, struck))
	}
	if lasted := max(f.End, f.Healed) - f.Active; t.For > 0 && lasted/longBy >= t.For {
		b.Long = append(b.Long, overrun(t.For, lasted))
	}
}

// load compares the operations with the plan. It returns nil if the plan has no rate.
func (p Pace) load(h *history.History, r rates) *checker.Load {
	if p.Rate == 0 {
		return nil
	}
	end := p.For
	for _, f := range h.Faults {
		end = max(end, f.Healed)
	}
	end = min(end, p.Limit, h.End)
	l := &checker.Load{Planned: int(math.Round(r.due(0, end))), Seconds: end.Seconds()}
	for i := range h.Operations {
		if op := &h.Operations[i]; op.CallTime < end && (p.Paced == nil || p.Paced(op.Process)) {
			l.Sent++
		}
	}
	return l
}

// rates is the rate of the clients over time. Each one holds until the next.
type rates []rate

type rate struct {
	from      time.Duration
	perSecond float64
}

// ratesOf applies the changes of the load to the rate of the workload. If that is not known, the
// average of the history takes its place.
func ratesOf(h *history.History, p Pace) rates {
	usual := cmp.Or(p.Rate, float64(len(h.Operations))/max(h.End, time.Millisecond).Seconds())
	var loads []*history.FaultLife // in the order in which they began
	times := []time.Duration{0}
	for i := range h.Faults {
		if f := &h.Faults[i]; f.Active >= 0 && f.Resolved().Load != "" {
			loads, times = append(loads, f), append(times, f.Active, endOf(h, f))
		}
	}
	slices.Sort(times)
	all := make(rates, len(times))
	for i, t := range times {
		all[i] = rate{t, usual}
		for _, f := range loads { // the last one counts
			if f.Active <= t && t < endOf(h, f) {
				all[i].perSecond = f.Resolved().Rate()
			}
		}
	}
	return all
}

// due returns how many operations the clients should send between two times.
func (r rates) due(from, to time.Duration) (n float64) {
	for _, one := range slices.Backward(r) {
		if begin := max(from, one.from); begin < to {
			n, to = n+one.perSecond*(to-begin).Seconds(), begin
		}
	}
	return n
}
