package hunt

import (
	"fmt"
	"math"
	"slices"
	"time"

	"schism/history"
	"schism/run/hunt/internal/draw"
)

// pace is what the runs have shown about the speed of the system.
type pace draw.Pace

// learnLatency reads the writes before the first fault. The latest runs count most, because the
// machine may have become busier. If no write succeeded, a write may need more than its time-out.
func (p *pace) learnLatency(h *history.History) {
	calm, first := h.End, time.Duration(-1)
	if struck := h.Struck(); len(struck) > 0 {
		calm = struck[0].Start
	}
	var served, late []time.Duration
	for i := range h.Operations {
		op := &h.Operations[i]
		if op.CallTime > calm {
			break
		} else if op.Return < 0 || op.ReturnTime > calm || !history.Changes(op.F, op.Input) {
			continue
		}
		if took := op.ReturnTime - op.CallTime; history.Served(op.Outcome, op.Error) {
			if served = append(served, took); first < 0 {
				first = op.ReturnTime
			}
		} else if op.Outcome == history.Info {
			late = append(late, took)
		}
	}
	switch {
	case len(served) > 0:
		p.FirstWrite = max(p.FirstWrite, first.Round(time.Millisecond))
		if p.Latency == 0 {
			p.Latency = median(served)
		}
		p.Latency = max(time.Microsecond, ((3*p.Latency + median(served)) / 4).Round(time.Microsecond))
	case len(late) > 0:
		p.Latency = max(p.Latency, median(late)/2)
	}
}

// learnRecovery notes how long the system has needed to be back after a fault. The figure rises at
// once and falls slowly, because most faults leave little to recover from.
func (p *pace) learnRecovery(took time.Duration) {
	p.Recovery = max(took, (15*p.Recovery+took)/16, time.Millisecond).Round(time.Millisecond)
}

// learnCapacity reads a run at full speed. It says what it has learned the first time.
func (p *pace) learnCapacity(h *history.History) string {
	struck := h.Struck()
	if len(struck) == 0 || struck[0].End <= struck[0].Start {
		return ""
	}
	burst, known := struck[0], p.Capacity > 0
	var served []time.Duration
	for i := range h.Operations {
		op := &h.Operations[i]
		if history.Served(op.Outcome, op.Error) && burst.Start < op.ReturnTime && op.ReturnTime <= burst.End {
			served = append(served, op.ReturnTime-op.CallTime)
		}
	}
	p.Capacity = max(p.Capacity, math.Round(float64(len(served))/(burst.End-burst.Start).Seconds()))
	if known || len(served) == 0 {
		return ""
	}
	p.Saturated = median(served) > 2*p.Latency
	return fmt.Sprintf("a write takes %v, and the system serves %.0f operations a second; later runs take their "+
		"load and their time-outs from that", p.Latency.Round(100*time.Microsecond), p.Capacity)
}

func median(all []time.Duration) time.Duration { return slices.Sorted(slices.Values(all))[len(all)/2] }
