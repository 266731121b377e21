package hunt

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"schism/checker"
	"schism/run/internal/ci"
)

// result is one line of what a hunt reports to a CI server.
type result struct {
	name, text, file string
	status           int // as the exit status
}

// results returns a line for each finding, and the last one for the search.
func (s *State) results(dir string) (all []result) {
	for _, f := range s.Ranked() {
		r := result{f.Name, strings.Join(append(f.Messages(), s.Status(f)), " "), filepath.Join(dir, f.Name+".yaml"),
			checker.ExitNotAsExpected}
		if s.mayBeKnown(f) != nil {
			r.status = checker.ExitUndecided
		}
		all = append(all, r)
	}
	for _, k := range s.Known {
		r := result{name: "known-" + k.Name, text: "It " + k.Status(), file: filepath.Join(s.KnownDir, k.File)}
		if k.isBack() {
			r.status = checker.ExitNotAsExpected
		}
		all = append(all, r)
	}
	search := result{name: "search", file: s.File, text: strings.TrimSpace(fmt.Sprintf("Runs in %v: %s. %s",
		s.Spent.Round(time.Second), cmp.Or(s.Counts(), "none"), s.Doubt()))}
	if s.TestedLittle() {
		search.status = checker.ExitUndecided
	}
	return append(all, search)
}

// WriteJUnit writes the results of the hunt in dir as JUnit XML. A new finding is a failure, and
// what is undecided an error.
func (s *State) WriteJUnit(w io.Writer, dir string) error {
	var cases []ci.Case
	for _, r := range s.results(dir) {
		c := ci.Case{Name: r.name, Class: "hunt." + s.Name, File: filepath.ToSlash(r.file), Time: ci.Seconds(0)}
		switch r.status {
		case checker.ExitNotAsExpected:
			c.Failure = &ci.Failure{Message: r.text, Type: checker.Invalid.String(), Text: r.text}
		case checker.ExitUndecided:
			c.Error = &ci.Failure{Message: r.text, Type: checker.Unknown.String(), Text: r.text}
		default:
			c.Output = r.text
		}
		cases = append(cases, c)
	}
	return ci.WriteJUnit(w, cases, time.Now(), s.Spent)
}

// Markdown returns the results as a table.
func (s *State) Markdown() string {
	marks := map[int]string{0: "✅", checker.ExitNotAsExpected: "❌", checker.ExitUndecided: "❓"}
	text := fmt.Sprintf("### Hunt of %s: %s\n\n| | | |\n|---|---|---|\n", ci.Markdown(s.Name),
		checker.ShowCount(len(s.Ranked()), "new finding"))
	for _, r := range s.results("") {
		text += fmt.Sprintf("| %s | %s | %s |\n", marks[r.status], ci.Markdown(r.name), ci.Markdown(r.text))
	}
	return text + "\n"
}
