package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker/judge"
	"schism/history/importers"
	"schism/internal/pending"
)

// bareHistory has the flags for a history without a scenario.
type bareHistory struct{ judge.Options }

func (b *bareHistory) flags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&b.Model, "model", "", "the data type that the system stores; see Models")
	cmd.Flags().StringVar(&b.Isolation, "isolation", "",
		"the isolation level that transactions must satisfy (default: the strictest)")
	cmd.Flags().StringSliceVar(&b.Checks, "checks", nil,
		"the checks to run: "+strings.Join(judge.BareCheckNames(),
			", ")+" (default: the main check of the model)")
	cmd.Flags().StringVar(&b.Format, "format", "", "the format of FILE (default: detected)")
	cmd.Flags().StringVar(&b.Initial, "initial", "",
		"the values before the first operation: 0 for every key, or x=0,y=0 (default: nil)")
	cmd.Flags().BoolVar(&b.Overdraft, "negative-balances", false, "allow bank accounts to be overdrawn")
	completeWith(cmd, "model", modelChoices)
	completeWith(cmd, "isolation", isolationChoices)
	completeWith(cmd, "checks", judge.BareCheckNames)
	completeWith(cmd, "format", formatChoices)
}

// bareHelp lists the values of the flags.
func bareHelp() string {
	var b strings.Builder
	b.WriteString("\n\nModels:\n")
	for _, m := range judge.Models() {
		fmt.Fprintf(&b, "  %-15s %s\n", m.Name, m.About)
	}
	b.WriteString("\nFormats:\n")
	for _, f := range importers.Formats() {
		fmt.Fprintf(&b, "  %-15s %s\n", f.Name, f.About)
	}
	if models := judge.LeveledModels(); len(models) > 0 {
		fmt.Fprintf(&b, "\nIsolation levels, for the models %s:\n", strings.Join(models, ", "))
		for _, l := range judge.IsolationLevels() {
			fmt.Fprintf(&b, "  %-33s %s\n", l.Isolation, l.About)
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

// wanted reports whether path is a history without a scenario: a file, or any path if a flag for
// histories is set.
func (b *bareHistory) wanted(path string) bool {
	info, err := os.Stat(historyIn(path))
	return b.Model != "" || b.Format != "" || b.Isolation != "" || b.Initial != "" || len(b.Checks) > 0 ||
		b.Overdraft || importers.IsEtcdReport(path) ||
		err == nil && !info.IsDir()
}

// historyIn returns the history in a folder of Jepsen, such as store/latest. Other paths stay as
// they are.
func historyIn(path string) string {
	for _, name := range []string{"history.jsonl", "history.edn", "history.txt", "jepsen.log"} {
		if _, err := os.Stat(filepath.Join(path, name)); err == nil && name != "history.jsonl" {
			return filepath.Join(path, name)
		} else if err == nil {
			return path
		}
	}
	return path
}

func (b *bareHistory) check(cmd *cobra.Command, path string, asJSON bool) error {
	path = historyIn(path)
	if info, err := os.Stat(path); err == nil && info.IsDir() && !importers.IsEtcdReport(path) {
		return fmt.Errorf("%s is a run directory, and its scenario says how to check it: leave out --model, "+
			"--isolation, --format, --checks and --initial, or name the history.jsonl in it", path)
	}
	pending.Next(cmd.Context(), "the history to load")
	result, err := judge.File(cmd.Context(), path, b.Options)
	if err != nil {
		return err
	}
	fmt.Fprint(cmd.ErrOrStderr(), result.Stacks())
	if asJSON {
		err = printJSON(cmd, result)
	} else {
		text := conclusion(result) + wrap(judge.HowRead(result), "  history  ")
		for command := range strings.Lines(result.Settle) {
			text += "  settle   " + strings.TrimSuffix(command, "\n") + "\n" // on one line, so that it can be copied
		}
		err = printText(cmd, result, text)
	}
	if err != nil {
		return err
	}
	return status(result)
}
