package hunt

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
)

// controlRuns returns how many valid runs in a row make a control, if this share of the runs of
// the finding shows its anomaly. A scenario that still has the cause passes them once in twenty
// times, or more often if the anomaly is very rare.
func controlRuns(share float64) int {
	const least, most, luck = 5, 30, 0.05
	runs := least
	for runs < most && math.Pow(1-share, float64(runs)) > luck {
		runs++
	}
	return runs
}

// control writes a scenario that is valid in so many runs, and returns how it differs from now: it
// lacks as few faults as possible, or else a setting. It returns "" if there is none.
func (h *hunt) control(ctx context.Context, now *small, f *Finding, runs int) (string, error) {
	all := slices.Collect(changes(now, func(string) bool { return true }))
	lacks := func(c change) int { return cmp.Or(len(faults(now.s))-len(faults(c.s)), math.MaxInt) }
	slices.SortStableFunc(all, func(a, b change) int { return cmp.Compare(lacks(a), lacks(b)) })
	// A candidate that fails must not replace the report of the smallest scenario.
	aside := &Finding{Name: filepath.Join(trials, "control"), Anomalies: f.Anomalies}
	for _, c := range all {
		next, err := compact(c.text)
		if err != nil || bytes.Equal(next.text, now.text) {
			continue
		}
		t, err := h.repeat(ctx, next.s, aside, 1, runs)
		if err != nil || ctx.Err() != nil {
			return "", err
		}
		if t.valid == runs {
			h.o.Say("%s has a control: %s, all of %d runs are valid", f.Name, c.What, runs)
			head := comment(fmt.Sprintf("The control of %s.yaml: %s, all of %d runs were valid.", f.Name, c.What, runs))
			return c.What, os.WriteFile(h.controlFile(f), append([]byte(head), next.text...), 0o644)
		}
	}
	h.o.Say("%s has no control: no smaller scenario is valid %d times in a row", f.Name, runs)
	return "", nil
}

func (h *hunt) controlFile(f *Finding) string { return h.path(f.Name + "-control.yaml") }
