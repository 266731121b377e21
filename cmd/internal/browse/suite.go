package browse

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"schism/checker/report"
)

// Suite is what the store keeps of a suite, beside its page.
type Suite struct {
	Title      string  `json:"title"`
	Runs       int     `json:"runs"`
	AsExpected int     `json:"as_expected"`
	ExitStatus int     `json:"exit_status"`
	Seconds    float64 `json:"seconds"`
}

// Write writes the suite and its page into a directory of their own.
func (s Suite) Write(dir string, page []byte) error {
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, pageFile), page, 0o644),
		os.WriteFile(filepath.Join(dir, suiteFile), append(text, '\n'), 0o644))
}

// WriteIndex writes the list of a store into it, and returns the path of this page.
func WriteIndex(dir string) (string, error) {
	s, err := Open(dir)
	if err != nil {
		return "", err
	}
	defer s.Close()
	var page bytes.Buffer
	if err := report.WriteIndex(&page, s.Index()); err != nil {
		return "", err
	}
	file := filepath.Join(dir, pageFile)
	return file, os.WriteFile(file, page.Bytes(), 0o644)
}
