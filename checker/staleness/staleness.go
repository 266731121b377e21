// Package staleness measures how late reads were, in time and in versions.
//
// It counts only what is certain. A read is stale if a write that is certainly newer than the value
// it returned was acknowledged before the read began. The age of the oldest such acknowledgement is
// its staleness in time, and the number of such writes its staleness in versions. Concurrent writes
// do not count. A history is linearizable only if no read is stale.
//
// Source: the k and the Δ of Golab, Li and Shah, Analyzing consistency properties for fun and
// profit (PODC 2011), measured here for each read by itself.
package staleness

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"time"

	"schism/checker"
	"schism/checker/engine"
	"schism/checker/internal/proofs"
	"schism/history"
)

// Limits are how stale a read may be. 0 means no limit.
type Limits struct {
	Time     time.Duration `yaml:"time,omitempty"`
	Versions int           `yaml:"versions,omitempty"`
}

// Checker measures the staleness of reads and compares it with the limits. Keys are registers with
// read, write and cas, or lists with append and read. All written values must be unique.
type Checker struct {
	Limits Limits
	Bounds checker.Limits
	Lists  bool
}

// Name is the checker's name in results.
func (Checker) Name() string { return "staleness" }

// Check measures every key. A key that it cannot measure, or not in time, is Unknown.
func (c Checker) Check(ctx context.Context, h *history.History) checker.Check {
	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.Bounds.Time, engine.DefaultTime))
	defer cancel()
	check := checker.Check{Name: c.Name(), Verdict: checker.Valid, Figures: make(map[string]float64)}
	var all measured
	for _, k := range checker.Keys(h) {
		m, problem := measure(ctx, k, c.Lists)
		one := checker.KeyCheck{Key: k.Name, Operations: len(k.Ops), Verdict: checker.Valid}
		if problem != "" {
			one.Verdict, one.Message = checker.Unknown, problem
		}
		if worst := c.Limits.exceeded(m); worst != nil {
			one.Verdict = checker.Invalid
			check.Anomalies = append(check.Anomalies, c.Limits.anomaly(h, k, worst))
		}
		all.add(m)
		check.Keys = append(check.Keys, one)
		check.Verdict = checker.Compose(check.Verdict, one.Verdict)
	}
	check.Message = c.sentence(check, all)
	check.Figures["reads"], check.Figures["stale_reads"] = float64(all.reads), float64(all.stale)
	if all.latest != nil {
		check.Figures["most_stale_seconds"] = all.latest.time.Seconds()
		check.Figures["most_versions"] = float64(all.oldest.versions)
	}
	check.Figures["seconds"] = math.Round(time.Since(started).Seconds()*1e3) / 1e3
	return check
}

// measured is the result for some reads.
type measured struct {
	reads, stale   int
	latest, oldest *staleRead // the worst reads, in time and in versions; nil if none was stale
}

// staleRead is one stale read.
type staleRead struct {
	seen
	missed   *history.Operation // the newer write that was acknowledged first
	time     time.Duration
	versions int
}

func (m *measured) add(o measured) {
	m.reads, m.stale = m.reads+o.reads, m.stale+o.stale
	if o.latest != nil && (m.latest == nil || o.latest.time > m.latest.time) {
		m.latest = o.latest
	}
	if o.oldest != nil && (m.oldest == nil || o.oldest.versions > m.oldest.versions) {
		m.oldest = o.oldest
	}
}

// exceeded returns a read that exceeds a limit, and nil if there is none.
func (l Limits) exceeded(m measured) *staleRead {
	switch {
	case m.latest == nil:
		return nil
	case l.Time > 0 && m.latest.time > l.Time:
		return m.latest
	case l.Versions > 0 && m.oldest.versions > l.Versions:
		return m.oldest
	}
	return nil
}

func (l Limits) String() string {
	var parts []string
	if l.Time > 0 {
		parts = append(parts, checker.ShowSpan(l.Time))
	}
	if l.Versions > 0 {
		parts = append(parts, versions(l.Versions))
	}
	return checker.ShowList(parts)
}

func (l Limits) anomaly(h *history.History, k *checker.Key, worst *staleRead) checker.Anomaly {
	r, w := worst.op, worst.missed
	ops := []*history.Operation{w, r}
	if worst.by != nil {
		ops = append(ops, worst.by, worst.writer)
	}
	a := proofs.Anomaly(h, checker.StaleRead, k.Name, r, ops...)
	a.Message = fmt.Sprintf("Stale read: client %v read %s%s and got a value that was %s and %s old, although the "+
		"limit is %s.", r.Process, checker.ShowKey(k.Name), proofs.Call("from", r), checker.ShowSpan(worst.time),
		versions(worst.versions), l)
	a.Proof = fmt.Sprintf("%s is newer than the value that was read, and had been acknowledged%s %s the read began.",
		checker.ShowWrite(w), checker.ShowPlace("by", w), checker.ShowGap(r.CallTime-w.ReturnTime, "before"))
	return a
}

func (c Checker) sentence(check checker.Check, m measured) string {
	unknown := 0
	for _, k := range check.Keys {
		if k.Verdict == checker.Unknown {
			unknown++
		}
	}
	text := "No read was stale."
	if m.latest != nil {
		text = fmt.Sprintf("Reads were at most %s stale and %s old; %d of %d were stale.",
			checker.ShowSpan(m.latest.time), versions(m.oldest.versions), m.stale, m.reads)
	}
	if limit := c.Limits.String(); limit != "" && m.latest != nil {
		text += " The limit is " + limit + "."
	}
	if unknown > 0 {
		text += fmt.Sprintf(" %d of %d keys could not be measured.", unknown, len(check.Keys))
	}
	return text
}

func versions(n int) string {
	if n == 1 {
		return "one version"
	}
	return fmt.Sprintf("%d versions", n)
}
