package cli

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/history"
	"schism/run"
)

// status returns the exit status of a result as an error.
func status(r *checker.Result) error { return exitWith(r.ExitStatus()) }

func exitWith(code int) error {
	if code != checker.ExitAsExpected {
		return exitStatus(code)
	}
	return nil
}

func checkCommand() *cobra.Command {
	var asJSON bool
	var bare bareHistory
	cmd := &cobra.Command{
		Use:   "check DIR|FILE",
		Short: "Check a recorded run again, or a history from another tool",
		Long: `Check a recorded run again. The run directory DIR has both the history and the
scenario. The output is that of "schism run"; result.json and report.html are
written again.

Or check a history FILE against a model. The file may come from another tool and
may be compressed with gzip. Nothing is written.` + bareHelp(),
		Example: `  schism check store/stale-read-local/latest --json
  schism check history.edn --model cas-register
  schism check history.json.gz --model list-append --isolation serializable`,
		Args: cobra.ExactArgs(1),
		RunE: prompt(func(cmd *cobra.Command, args []string) error {
			cmd.SetContext(checker.WithEarly(cmd.Context(), func(message string) {
				fmt.Fprintf(cmd.ErrOrStderr(), "invalid: %s. schism looks for the proof\n", message)
			}))
			if bare.wanted(args[0]) {
				return bare.check(cmd, args[0], asJSON)
			}
			dir, err := runDir(args[0])
			if err != nil {
				return err
			}
			result, unwritten := run.Check(cmd.Context(), dir)
			if result == nil {
				return unwritten
			}
			if asJSON {
				err = printJSON(cmd, result)
			} else {
				err = printText(cmd, result, summary(result, dir))
			}
			if err != nil {
				return err
			}
			warnUnwritten(cmd, unwritten)
			return status(result)
		}),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON (result.json)")
	bare.flags(cmd)
	return cmd
}

// printText prints the text of a result, in colour on a terminal.
func printText(cmd *cobra.Command, r *checker.Result, text string) error {
	out := cmd.OutOrStdout()
	if p := paintFor(out); p.on {
		out, text = fileOf(out), p.head(history.Plain(text), r.Verdict)
	}
	_, err := io.WriteString(out, text)
	return err
}

// warnUnwritten reports files that could not be written. The exit status remains that of the
// verdict.
func warnUnwritten(cmd *cobra.Command, err error) {
	if err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(),
			"schism: the verdict is final, but some files are missing or out of date:\n%v\n", err)
	}
}

func printJSON(cmd *cobra.Command, r *checker.Result) error {
	data, err := r.Encode()
	if err != nil {
		return err
	}
	_, err = cmd.OutOrStdout().Write(data)
	return err
}

// runDir checks that path is a directory with a history.
func runDir(path string) (history.RunDir, error) {
	dir := history.RunDir(path)
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("%s does not exist", path)
	}
	if err != nil || !info.IsDir() {
		return "", fmt.Errorf("%s is not a run directory: name one, such as store/<scenario>/latest", path)
	}
	if _, err := os.Stat(dir.History()); err != nil {
		return "", fmt.Errorf("%s has no history: %w", path, err)
	}
	return dir, nil
}

func reportCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "report DIR",
		Short: "Regenerate the report.html of a run from the files in DIR",
		Args:  cobra.ExactArgs(1),
		RunE: prompt(func(cmd *cobra.Command, args []string) error {
			dir, err := runDir(args[0])
			if err != nil {
				return err
			}
			if err := run.Report(dir); err != nil {
				return err
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), dir.Report())
			return err
		}),
		ValidArgsFunction: folders,
	}
}
