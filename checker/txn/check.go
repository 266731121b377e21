package txn

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"schism/checker"
	"schism/history"
)

// These limits apply if the caller sets none.
const (
	defaultTime   = time.Minute
	defaultMemory = 2 << 30
)

// checkWithin judges a whole history by an isolation level, within the time limit. If judge fails,
// the verdict is unknown.
func checkWithin(
	ctx context.Context, h *history.History, l checker.Limits, i Isolation,
	judge func(context.Context, *history.History, *checker.Check) error,
) checker.Check {
	started := time.Now()
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(l.Time, defaultTime))
	defer cancel()
	c := checker.Check{Name: i.name(), Figures: map[string]float64{"operations": float64(len(h.Operations))}}
	if err := judge(ctx, h, &c); err != nil {
		c.Verdict, c.Message = checker.Unknown, "The transactions could not be judged: "+err.Error()+"."
	}
	c.Figures["seconds"] = math.Round(time.Since(started).Seconds()*1e3) / 1e3
	return c
}

// name returns the name of the level's check in results.
func (i Isolation) name() string { return string(i.Level().Isolation) }

// conclude returns the verdict and a sentence that sums it up: the anomalies, or else why the
// history is undecided.
func (r *record) conclude(l Level, found []checker.Anomaly, undecided string) (checker.Verdict, string) {
	switch {
	case len(found) > 0:
		var words []string
		for _, a := range found {
			words = append(words, a.Name)
		}
		slices.Sort(words)
		return checker.Invalid, fmt.Sprintf("The transactions are not %s: %s.", l.Isolation,
			checker.ShowList(slices.Compact(words)))
	case undecided != "":
		return checker.Unknown, undecided
	}
	return checker.Valid, fmt.Sprintf("The history is %s. It has %s on %s.", l.Isolation,
		checker.ShowCount(len(r.ops), "transaction"), checker.ShowCount(len(r.keys), "key"))
}

// explainUndecided says of how many lists the order is unknown, and why that of the first one is.
// It is empty if all orders are known.
func (ls *lists) explainUndecided() string {
	n, first := 0, ""
	for _, l := range ls.keys {
		if l.undecided != "" {
			n++
			first = cmp.Or(first, l.undecided)
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("The order of %s of %d is unknown, and the others do not violate %s. Reason: %s.",
		checker.ShowCount(n, "key"), len(ls.keys), ls.level.Isolation, first)
}
