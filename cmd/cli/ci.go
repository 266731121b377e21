package cli

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
)

// ciFlags name the files in which a CI server gets the results. Each may be empty.
type ciFlags struct{ junit, summary string }

func (f *ciFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.junit, "junit", "", "write the results to this file as JUnit XML")
	cmd.Flags().StringVar(&f.summary, "summary", "", "append the results to this file as a Markdown table")
}

// check finds a file that cannot be written before the runs, and not after them.
func (f *ciFlags) check() error { return cmp.Or(writable(f.junit), writable(f.summary)) }

// writable returns an error if the file cannot be written. An empty path names no file.
func writable(path string) error {
	if path == "" {
		return nil
	}
	trial, err := os.CreateTemp(filepath.Dir(path), ".schism-*")
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	return errors.Join(trial.Close(), os.Remove(trial.Name()))
}

func (f *ciFlags) write(junit func(io.Writer) error, markdown string) error {
	return errors.Join(f.writeJUnit(junit), f.writeSummary(markdown))
}

func (f *ciFlags) writeJUnit(junit func(io.Writer) error) error {
	if f.junit == "" {
		return nil
	}
	var b bytes.Buffer
	err := junit(&b)
	if err == nil {
		err = os.WriteFile(f.junit, b.Bytes(), 0o644)
	}
	if err != nil {
		return fmt.Errorf("write the JUnit XML: %w", err)
	}
	return nil
}

// writeSummary appends, because other commands of the job may have written to the file.
func (f *ciFlags) writeSummary(markdown string) error {
	if f.summary == "" {
		return nil
	}
	file, err := os.OpenFile(f.summary, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = file.WriteString(markdown)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		return fmt.Errorf("write the summary: %w", err)
	}
	return nil
}
