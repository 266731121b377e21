// Package live judges a run while it goes on. It reads the history while it is written, and reports
// an anomaly as soon as no later event can disprove it.
package live

import (
	"context"
	"fmt"
	"time"

	"schism/checker"
	"schism/history"
)

// Judge checks the beginning of a history again and again while the run goes on.
//
// Theorem: if the checks below find an anomaly in a beginning, with pending operations counted as
// unknown, then every history that begins so has this anomaly. The reason depends on the check:
//
//   - Linearizability is closed under beginnings (Herlihy and Wing, Linearizability, TOPLAS 1990,
//     section 3). Take a linearization of the whole history and cut it where the beginning ends.
//     Keep the pending operations that took effect before the cut. The result is a linearization of
//     the beginning.
//   - A violation of a session guarantee is a contradiction between operations of the beginning.
//   - Isolation levels that respect real time are closed under beginnings too. In their order, no
//     transaction comes before one that had ended when it began.
//   - Only a fault that began before a node's exit can excuse it.
//
// Other isolation levels are not closed under beginnings. A read may return a value that is written
// only later. In the beginning the value comes from nowhere, but the whole history is serializable,
// with the writer first. And a transaction may be read first and fail later; then it does not count
// at the end.
//
// Other checks wait for the end of the run. Only then is it certain what the nodes hold, and what
// is lost.
//
// Judge reads the file that the run writes, so no client ever waits for it.
type Judge struct {
	checks   []checker.Checker
	limits   bounds
	found    func(checker.Anomaly)
	reported map[[2]string]bool // by check and key
	judged   int64              // events of the last beginning
}

// bounds limit the resources that live checking takes from the run.
type bounds struct {
	pause   time.Duration // the least pause between two judgements
	delay   time.Duration // the longest delay of a report, if possible
	rest    int           // the pause after a judgement, as a multiple of the time it took
	sparing bool          // the pause is never shortened to keep the delay
	events  int64         // the longest beginning that is judged
}

func usualBounds() bounds {
	return bounds{pause: 100 * time.Millisecond, delay: 2 * time.Second, rest: 9, events: 4_000_000}
}

// sparingBounds give up fast reports of long histories, and take a fortieth of a processor.
func sparingBounds() bounds {
	b := usualBounds()
	b.pause, b.rest, b.sparing = 500*time.Millisecond, 39, true
	return b
}

// restAfter returns the pause after a judgement. It grows with the age of the run, because each
// judgement checks the whole history again.
//
// An event right behind the beginning waits for this pause and for the next judgement. If a shorter
// pause, but at least as long as the judgement took, keeps the delay within the limit, restAfter
// shortens it.
func (b bounds) restAfter(took, age time.Duration) time.Duration {
	rest := max(time.Duration(b.rest)*took, min(age/20, b.delay/2))
	if inTime := b.delay - 2*took; inTime >= took && !b.sparing {
		rest = min(rest, inTime)
	}
	return max(rest, b.pause)
}

// New returns a Judge. The findings of its checks in a beginning must be final.
func New(checks []checker.Checker, found func(checker.Anomaly)) *Judge {
	return &Judge{checks: checks, limits: usualBounds(), found: found, reported: make(map[[2]string]bool)}
}

// Spare makes the Judge look less often, for runs that compete for the processors. Call it before
// Follow.
func (l *Judge) Spare() { l.limits = sparingBounds() }

// Follow judges the history at path until ctx ends.
func (l *Judge) Follow(ctx context.Context, path string) error {
	tail := &history.Tail{Path: path}
	for start := time.Now(); ; {
		began := time.Now()
		if err := l.look(ctx, tail); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(l.limits.restAfter(time.Since(began), time.Since(start))):
		}
	}
}

// look judges what the file has now. Its last line may be incomplete.
func (l *Judge) look(ctx context.Context, tail *history.Tail) error {
	h, err := tail.Load()
	if err != nil || h.Events == l.judged {
		return err
	}
	if h.Events > l.limits.events {
		return fmt.Errorf("the history is longer than %d events", l.limits.events)
	}
	l.judged = h.Events
	for _, c := range l.checks {
		l.report(checker.Guarded(ctx, c, h))
	}
	return nil
}

// report reports the first finding for each check and key.
func (l *Judge) report(check checker.Check) {
	for _, a := range check.Anomalies {
		if id := [2]string{check.Name, a.Key}; !l.reported[id] {
			l.reported[id] = true
			l.found(a)
		}
	}
}
