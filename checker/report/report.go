package report

import (
	"crypto/sha256"
	_ "embed" // for the page's template, style and script
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"schism/checker"
	"schism/history"
)

// Input is the data for a report, all from one run directory.
type Input struct {
	History  *history.History
	Result   *checker.Result
	Scenario Scenario
	// Dir is the path of the run directory, as the reader would type it where `schism` was called.
	// It only appears in the commands that repeat the run.
	Dir string
	// Recorded means that the run has a recording, and Recordable that `schism record` takes its
	// scenario.
	Recorded, Recordable bool
	// Picture names the file beside the report with Porcupine's picture of the proof. It may be
	// empty.
	Picture string
	// Logs is the run directory, from which the report takes the nodes' logs. nil: it shows none.
	Logs fs.FS
	// Mask hides passwords in a line of a log. It may be nil.
	Mask func(string) string
}

// Scenario is the part of a scenario that the report shows. Every field may be empty.
type Scenario struct {
	Name        string
	Description string
	Seed        string
	Target      string   // the system under test, with its options
	Runtime     string   // process, docker
	Workload    string   // in words: "register, 10 clients, 5 keys"
	Nodes       []string // in the order of the drawing; empty: as in the header of the history
	YAML        string   // scenario.yaml as it is on disk
}

//go:embed page.html
var pageHTML string

//go:embed story.html
var storyHTML string // the parts of a story that the page of a hunt shows too

//go:embed style.css
var styleCSS string

//go:embed script.js
var scriptJS string

// Write writes the page. The same input gives the same bytes.
func Write(w io.Writer, in Input) error {
	if in.History == nil || in.Result == nil {
		return errors.New("report: it needs a history and a result; run `schism check` on the run directory first")
	}
	page, err := framed(pageHTML, newPage(in))
	if err == nil {
		_, err = w.Write(page)
	}
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}

// policy allows the page only its own style and script, identified by their hashes. Even if a value
// of the history got past the escaping, it could neither run nor load anything.
func policy(script string) string {
	return fmt.Sprintf("default-src 'none'; style-src 'sha256-%s'; script-src 'sha256-%s'; img-src data:; base-uri "+
		"'none'; form-action 'none'",
		digest(styleCSS), digest(script))
}

func digest(s string) string {
	sum := sha256.Sum256([]byte(s))
	return base64.StdEncoding.EncodeToString(sum[:])
}
