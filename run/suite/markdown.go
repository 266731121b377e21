package suite

import (
	"fmt"
	"slices"
	"strings"

	"schism/run/internal/ci"
)

// Markdown returns the results of a suite as a table for the summary of a CI job. Runs that are not
// as expected come first.
func Markdown(suite []*Entry, title string) string {
	good := func(r *Entry) bool { return r.Outcome != nil && r.Outcome.Result.AsExpected }
	var first, last []string
	for _, r := range suite {
		if good(r) {
			last = append(last, markdownRow("✅", r))
		} else {
			first = append(first, markdownRow("❌", r))
		}
	}
	return fmt.Sprintf("### %s: %d of %d as expected\n\n| | scenario | verdict | time | |\n|---|---|---|--:|---|\n%s\n",
		ci.Markdown(title), len(last), len(suite), strings.Join(slices.Concat(first, last), ""))
}

func markdownRow(mark string, r *Entry) string {
	notes := []string{firstLine(r.complaint())}
	if r.Outcome != nil {
		notes = append(notes, strings.Join(r.Outcome.Result.Found(), ", "))
	}
	var lines []string
	for _, note := range append(notes, r.Notes()...) {
		if note != "" {
			lines = append(lines, ci.Markdown(note))
		}
	}
	return fmt.Sprintf("| %s | %s | %s | %.1f s | %s |\n", mark, ci.Markdown(r.Name()), r.Verdict(), r.Took.Seconds(),
		strings.Join(lines, "<br>"))
}
