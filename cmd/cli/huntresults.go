package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/run/hunt"
)

// huntResults has the flags that say where the results of a hunt go.
type huntResults struct {
	ciFlags
	memory, saveKnown string
}

func (f *huntResults) add(cmd *cobra.Command) {
	f.ciFlags.add(cmd)
	cmd.Flags().StringVar(&f.memory, "memory", "",
		"a file that carries what a hunt has learned to the next one; it need not exist")
	cmd.Flags().StringVar(&f.saveKnown, "save-known", "",
		"write the new findings of the hunt into this folder, and mark those that seem fixed")
}

func (f *huntResults) check() error { return cmp.Or(f.ciFlags.check(), writable(f.memory)) }

// conclude prints and writes the results of a hunt that has ended with err, and returns its exit
// status. The state is nil if the hunt has not begun.
func (f *huntResults) conclude(cmd *cobra.Command, state *hunt.State, dir string, err error) error {
	if state == nil {
		_ = os.Remove(dir) // only if it is empty
		return err
	}
	fmt.Fprint(cmd.OutOrStdout(), huntSummary(state, dir))
	if doubt := state.Doubt(); doubt != "" && err == nil {
		fmt.Fprintln(cmd.ErrOrStderr(), history.Plain(doubt))
	}
	err = errors.Join(err, f.write(func(w io.Writer) error { return state.WriteJUnit(w, dir) }, state.Markdown()))
	if f.memory != "" {
		err = errors.Join(err, state.SaveMemory(f.memory))
	}
	if f.saveKnown != "" {
		lines, saving := state.SaveKnown(dir, f.saveKnown)
		for _, line := range lines {
			fmt.Fprintln(cmd.OutOrStdout(), history.PlainLine(line))
		}
		err = errors.Join(err, saving)
	}
	switch {
	case err != nil:
		return err
	case cmd.Context().Err() != nil:
		return fmt.Errorf("interrupted; continue with `schism hunt --resume %s`", dir)
	}
	return exitWith(state.ExitStatus())
}

var leadingComment = lazy.Regexp(`^(#.*\n)*`)

// huntSummary returns what a hunt has found, with the best scenario and all that have a control.
func huntSummary(s *hunt.State, dir string) string {
	const longestShown = 50 // lines of a scenario; more would push the other findings off the screen
	var b strings.Builder
	for i, f := range s.Ranked() {
		fmt.Fprintf(&b, "\n%s\n", f.Name)
		status := s.Status(f)
		if f.Recipe != "" {
			status += " It comes from the recipe " + f.Recipe + "."
		}
		for _, text := range append(f.Messages(), status) {
			b.WriteString(wrap(history.Plain(text), "  "))
		}
		folder, file := filepath.Join(dir, f.Name), filepath.Join(dir, f.Name+".yaml")
		for _, command := range s.NextSteps(folder, folder) {
			fmt.Fprintf(&b, "  %s\n", command)
		}
		if text, err := os.ReadFile(file); err == nil {
			fmt.Fprintf(&b, "  schism run %s\n", checker.ShowPath(file))
			steps := leadingComment().ReplaceAllString(string(text), "") // it repeats the lines above
			if (i == 0 || f.Control != "") && strings.Count(steps, "\n") <= longestShown {
				b.WriteString("\n" + indent(steps))
			}
		}
	}
	if advice := s.Advice(); advice != "" {
		b.WriteString("\n" + wrap(advice, ""))
	}
	found := checker.ShowCount(len(s.Ranked()), "finding")
	if len(s.Known) > 0 {
		found = checker.ShowCount(len(s.Ranked()), "new finding")
		b.WriteString("\nknown findings\n")
	}
	for _, k := range s.Known {
		b.WriteString(wrap(k.Name+" "+k.Status(), "  "))
	}
	if len(s.Undecided) > 0 {
		found = checker.ShowCount(len(s.Undecided), "undecided run") + " and " + found
	}
	fmt.Fprintf(&b, "\n%s in %v: %s\npage     %s\n", found, s.Spent.Round(time.Second),
		cmp.Or(s.Counts(), "no run is over"), filepath.Join(dir, "index.html"))
	open := slices.ContainsFunc(s.Ranked(), func(f *hunt.Finding) bool { return !f.Examined })
	if open || len(s.Findings)+s.Verdicts[checker.Valid.String()] == 0 {
		fmt.Fprintf(&b, "go on    schism hunt --resume %s --for 30m\n", checker.ShowPath(dir))
	}
	return b.String()
}

func indent(text string) string {
	return "    " + strings.ReplaceAll(strings.TrimSuffix(text, "\n"), "\n", "\n    ") + "\n"
}
