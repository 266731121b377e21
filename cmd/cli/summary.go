package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
)

// columns is the width of text.
const columns = 80

var headlines = map[checker.Verdict]string{
	checker.Valid:   "✓ No violation found",
	checker.Invalid: "✕ A promise was broken",
	checker.Unknown: "? Undecided",
	checker.Vacuous: "– The run did not test all that it should",
}

// summary describes the result of a run.
func summary(r *checker.Result, dir history.RunDir) string {
	shown := func(path string) string { return checker.ShowPath(history.PlainLine(filepath.Clean(path))) }
	again := "run " + shown(dir.Scenario())
	if dir.Recorded() {
		again = "replay " + shown(string(dir))
	}
	return conclusion(r) + fmt.Sprintf("  report   %s\n  again    schism %s\n",
		history.PlainLine(filepath.Clean(dir.Report())), again)
}

// conclusion describes the result of any history.
func conclusion(r *checker.Result) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n%s, %d operations checked in %.1f s\n", headlines[r.Verdict], r.Stats.Operations,
		r.Stats.CheckedIn)
	for _, name := range kinds(r.Anomalies) {
		b.WriteString(kindInWords(name, r.Anomalies))
	}
	if caveat := checker.Caveat(r.Anomalies); caveat != "" {
		b.WriteString(wrap("Note: "+caveat, "  "))
	}
	for _, note := range r.Notes {
		b.WriteString(wrap(note.Text, "  "))
	}
	if r.Verdict == checker.Valid {
		for _, line := range r.Basis.Sentences() {
			b.WriteString(wrap(line, "  "))
		}
	}
	for _, why := range r.Why {
		b.WriteString(wrap(why, "  - "))
	}
	expected := "as expected"
	if !r.AsExpected {
		expected = "not as expected; expected: " + r.Expected
	}
	fmt.Fprintf(&b, "\n  verdict  %s (%s)\n", r.Verdict, expected)
	if len(r.Choice) > 0 {
		b.WriteString(wrap(r.Choice.String(), "  choice   "))
	}
	return b.String()
}

// kinds returns the names of the anomalies in order, without duplicates.
func kinds(anomalies []checker.Anomaly) []string {
	var names []string
	for _, a := range anomalies {
		if !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
	}
	return names
}

// kindInWords describes the first anomaly of a kind with its proof, and lists the keys of the
// others.
func kindInWords(name string, anomalies []checker.Anomaly) string {
	var b strings.Builder
	var others []string
	for _, a := range anomalies {
		switch {
		case a.Name != name:
		case b.Len() == 0:
			b.WriteString(wrap(a.Message, "  "))
			named := func(fault string) bool { return strings.Contains(a.Message, fault) }
			if others := slices.DeleteFunc(slices.Clone(a.Faults), named); len(others) > 0 {
				b.WriteString(wrap("Meanwhile: "+strings.Join(others, "; ")+".", "    "))
			}
			for _, line := range append([]string{"Proven: " + a.Reason()}, a.Shown...) {
				b.WriteString(wrap(line, "    "))
			}
		default:
			others = append(others, a.Key)
		}
	}
	switch len(others) {
	case 0:
	case 1:
		b.WriteString(wrap("Also found on key "+others[0]+".", "    "))
	default:
		b.WriteString(wrap("Also found on keys "+strings.Join(others, ", ")+".", "    "))
	}
	return b.String()
}

// wrap breaks text at columns. The first line starts with indent, and the others are aligned with
// its text.
func wrap(text, indent string) string {
	var b strings.Builder
	hang := strings.Repeat(" ", len(indent))
	width := 0
	b.WriteString(indent)
	for k, word := range strings.Fields(history.Plain(text)) {
		n := len([]rune(word))
		switch {
		case k > 0 && len(hang)+width+1+n > columns:
			b.WriteString("\n" + hang)
			width = 0
		case k > 0:
			b.WriteString(" ")
			width++
		}
		b.WriteString(word)
		width += n
	}
	b.WriteString("\n")
	return b.String()
}
