package suite

import (
	"cmp"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/run/internal/ci"
)

// WriteJUnit writes the results of a suite as JUnit XML. Every result that is not as expected is a
// failure, including undecided runs. A run without a verdict is an error, and a scenario that was
// not run is skipped.
func WriteJUnit(w io.Writer, suite []*Entry, began time.Time) error {
	var cases []ci.Case
	var took time.Duration
	for _, r := range suite {
		cases, took = append(cases, newJUnitCase(r)), took+r.Took
	}
	return ci.WriteJUnit(w, cases, began, took)
}

func newJUnitCase(r *Entry) ci.Case {
	c := ci.Case{Name: r.Name(), Class: className(r.Path), File: filepath.ToSlash(r.Path), Time: ci.Seconds(r.Took)}
	why := r.complaint()
	failure := &ci.Failure{Message: firstLine(why), Type: r.Verdict(), Text: why}
	switch {
	case r.Err != nil:
		c.Error = failure
	case r.Outcome == nil:
		c.Skipped = &struct{}{}
	default:
		c.Output = "verdict " + r.Verdict() + "\nreport " + r.Outcome.Dir.Report() + "\n"
		if !r.Outcome.Result.AsExpected {
			c.Failure = failure
		}
	}
	if r.First != nil {
		c.Output += r.note() + "\n"
	}
	return c
}

// className is the folder of a scenario, written as a Java class. CI servers group the results by
// it. They split it at its last dot, so it has no folders called "." or "..".
func className(path string) string {
	folders := strings.Split(filepath.ToSlash(filepath.Dir(path)), "/")
	folders = slices.DeleteFunc(folders, func(name string) bool { return strings.Trim(name, ".") == "" })
	return cmp.Or(strings.Join(folders, "."), "schism")
}

func firstLine(s string) string {
	first, _, _ := strings.Cut(s, "\n")
	return first
}
