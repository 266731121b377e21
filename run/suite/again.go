package suite

import (
	"context"
	"fmt"
	"slices"

	"schism/checker"
)

// testedNothing reports whether a run should be repeated: it is vacuous or unknown, against the
// expectation, as happens on a busy machine. A run that found something is never repeated.
func (r *Entry) testedNothing() bool {
	if r.Outcome == nil || r.Outcome.Result.ExitStatus() != checker.ExitUndecided {
		return false
	}
	counted := func(e checker.Effect) bool { return len(e.Seen) > 0 && !e.Holds }
	return len(r.Outcome.Result.Anomalies) == 0 && !slices.ContainsFunc(r.Outcome.Result.Effects, counted)
}

// repeat runs the entries again that tested nothing, one by one. If ctx ends before the second run
// has a verdict, the first result stays.
func repeat(ctx context.Context, all []*Entry, one func(*Entry)) {
	for _, r := range all {
		if !r.testedNothing() || ctx.Err() != nil {
			continue
		}
		first := *r
		r.First = &first
		one(r)
		if r.Err != nil && ctx.Err() != nil {
			*r = first
		}
	}
}

// note says which run this one repeats, and why. It is empty for all other runs.
func (r *Entry) note() string {
	if r.First == nil {
		return ""
	}
	return fmt.Sprintf("repeated: the first run was %s, %s", r.First.Verdict(), r.First.dir())
}
