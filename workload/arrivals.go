package workload

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"schism/clock"
)

// Loop decides when a client sends its next operation.
type Loop string

const (
	// Closed: a client sends its next operation after the previous answer, but never faster than the
	// rate. A slow system gets fewer operations.
	Closed Loop = "closed"
	// Open: operations start at the rate, however slow the system is. If no client is free, an
	// operation starts late, and the result shows how late.
	Open Loop = "open"
)

// Loops returns all kinds of loops.
func Loops() []string { return []string{string(Closed), string(Open)} }

// arrivals computes when the operations of an open loop are due: number k at k/rate.
type arrivals struct {
	began time.Time
	rate  Rate

	mu    sync.Mutex
	taken int64
	ended time.Time       // zero: it goes on until the end of the run
	late  []time.Duration // by operation that has started
}

// wait takes the next arrival and waits until it is due. It returns false if ctx ends first.
func (a *arrivals) wait(ctx context.Context) bool {
	a.mu.Lock()
	due := a.due(a.taken)
	a.taken++
	a.mu.Unlock()
	clock.Sleep(ctx, due.Sub(clock.Now(ctx)))
	if ctx.Err() != nil {
		return false
	}
	late := max(0, clock.Since(ctx, due))
	a.mu.Lock()
	defer a.mu.Unlock()
	a.late = append(a.late, late)
	return true
}

func (a *arrivals) due(k int64) time.Time {
	return a.began.Add(time.Duration(float64(k) / float64(a.rate) * float64(time.Second)))
}

// Lateness says how far an open loop fell behind its rate.
type Lateness struct {
	Begun        int // number of operations that started
	Missed       int // operations that were due, but never started because no client was free
	Median, Most time.Duration
	P99          time.Duration
}

func (l Lateness) String() string {
	return fmt.Sprintf("%d operations started, late by %v (median), %v (p99), %v (max); %d skipped",
		l.Begun, short(l.Median), short(l.P99), short(l.Most), l.Missed)
}

func short(d time.Duration) time.Duration { return d.Round(10 * time.Microsecond) }

func (a *arrivals) end(now time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ended.IsZero() {
		a.ended = now
	}
}

// missed returns how many operations were due and did not begin.
func (a *arrivals) missed(end time.Time) int {
	if !a.ended.IsZero() {
		end = a.ended
	}
	if end.Before(a.began) {
		return 0
	}
	due := 1 + int(end.Sub(a.began).Seconds()*float64(a.rate)) // the first one is due at once
	return max(0, due-len(a.late))
}

// lateness returns the summary of all arrivals at the end of the run.
func lateness(all []*arrivals, end time.Time) (l Lateness) {
	var late []time.Duration
	for _, a := range all {
		a.mu.Lock()
		late = append(late, a.late...)
		l.Missed += a.missed(end)
		a.mu.Unlock()
	}
	if l.Begun = len(late); l.Begun > 0 {
		slices.Sort(late)
		l.Median, l.P99, l.Most = late[(l.Begun-1)/2], late[(l.Begun*99+99)/100-1], late[l.Begun-1]
	}
	return l
}
