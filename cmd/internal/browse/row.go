package browse

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"

	"schism/checker"
	"schism/checker/report"
	"schism/history"
	"schism/internal/logline"
	"schism/run/hunt"
)

// The files by which a directory is known.
const (
	resultFile = "result.json"
	reportFile = "report.html"
	logFile    = "schism.log"
	huntFile   = "hunt.json"
	suiteFile  = "suite.json"
	pageFile   = "index.html"
)

// longest limits the files that are read for a row.
const longest = 64 << 20

// directory is a folder of the store, and its path in it.
type directory struct {
	*os.Root
	at string
}

// row returns false if the directory is no run, suite or hunt.
func (d directory) row() (row report.IndexRow, is bool) {
	var err error
	switch {
	case d.has(resultFile):
		row, err = d.finishedRun()
	case d.has(huntFile):
		row, err = d.hunt()
	case d.has(suiteFile):
		row, err = d.suite()
	case d.has(logFile), d.has("history.jsonl"), !began(d.at).IsZero():
		row = d.unfinishedRun()
	default:
		return row, false
	}
	if err != nil {
		row = broken(d.at, err)
	}
	if row.Name, row.Began = cmp.Or(row.Name, nameOf(d.at)), began(d.at); row.Began.IsZero() {
		if info, err := d.Stat("."); err == nil {
			row.Began = info.ModTime()
		}
	}
	return row, true
}

func broken(at string, err error) report.IndexRow {
	return report.IndexRow{Name: nameOf(at), Page: at + "/", Err: err, Broken: true}
}

// began returns the time after which history.NewRunDir has named a directory, or zero.
func began(at string) time.Time {
	t, _ := time.Parse(history.RunDirTime, path.Base(at))
	return t
}

// nameOf returns the name of the scenario, or the path that the user chose.
func nameOf(at string) string {
	if began(at).IsZero() || path.Dir(at) == "." {
		return at
	}
	return path.Dir(at)
}

func (d directory) has(file string) bool {
	_, err := d.Lstat(file)
	return err == nil
}

// page returns the path of the file, or that of the directory if the file is missing.
func (d directory) page(file string) string {
	if !d.has(file) {
		file = ""
	}
	return d.at + "/" + file
}

// open opens a file. It refuses a pipe, for which it could wait for ever.
func open(root *os.Root, name string) (*os.File, fs.FileInfo, error) {
	f, err := root.OpenFile(name, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		err = fmt.Errorf("%s is not a regular file", name)
	}
	if err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	return f, info, nil
}

func (d directory) decode(file string, into any) error {
	f, info, err := open(d.Root, file)
	if err != nil {
		return err
	}
	defer f.Close()
	if info.Size() > longest {
		return fmt.Errorf("%s is longer than %d MiB", file, longest>>20)
	}
	text := make([]byte, info.Size())
	if _, err = io.ReadFull(f, text); err == nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

func (d directory) finishedRun() (report.IndexRow, error) {
	var r struct { // what the list needs of a checker.Result
		Verdict    *checker.Verdict
		AsExpected bool `json:"as_expected"`
		Choice     checker.Choice
		Why        []string
		Anomalies  []struct{ Name string }
		Stats      struct{ Seconds float64 }
	}
	if err := d.decode(resultFile, &r); err != nil {
		return report.IndexRow{}, err
	}
	if r.Verdict == nil {
		return report.IndexRow{}, errors.New(resultFile + " has no verdict")
	}
	result := &checker.Result{Verdict: *r.Verdict, AsExpected: r.AsExpected, Choice: r.Choice, Why: r.Why}
	for _, a := range r.Anomalies {
		result.Anomalies = append(result.Anomalies, checker.Anomaly{Name: a.Name})
	}
	return report.IndexRow{Page: d.page(reportFile), Result: result,
		Took: time.Duration(r.Stats.Seconds * float64(time.Second))}, nil
}

func (d directory) unfinishedRun() report.IndexRow {
	row := report.IndexRow{Page: d.page(logFile)}
	switch line, running := d.lastLine(logFile); {
	case running:
		row.Now = line
	case line == "":
		row.Err = errors.New("the run has no result, and no log")
	default:
		row.Err = errors.New("the last line of its log: " + line)
	}
	return row
}

// lastLine returns the last line of a run's log, and whether the run goes on. A run holds a lock on
// its log, which ends with its process.
func (d directory) lastLine(log string) (line string, running bool) {
	f, _, err := open(d.Root, log)
	if err != nil {
		return "", false
	}
	defer f.Close()
	running = errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK)
	if line, _ = logline.LastOf(f); line == "" && running {
		line = "it starts"
	}
	return line, running
}

func (d directory) hunt() (report.IndexRow, error) {
	var h hunt.State
	if err := d.decode(huntFile, &h); err != nil {
		return report.IndexRow{}, err
	}
	result := &checker.Result{Verdict: checker.Valid, AsExpected: true}
	for _, f := range h.Findings {
		if f == nil {
			return report.IndexRow{}, errors.New(huntFile + " has an empty finding")
		}
		for _, name := range f.Anomalies {
			result.Anomalies = append(result.Anomalies, checker.Anomaly{Name: name})
		}
	}
	switch doubt := h.Doubt(); {
	case len(h.Findings) > 0:
		result.Verdict, result.AsExpected = checker.Invalid, false
	case doubt != "":
		result.Verdict, result.AsExpected, result.Why = checker.Unknown, false, []string{doubt}
	}
	row := report.IndexRow{Kind: "hunt", Page: d.page(pageFile), Result: result, Took: h.Spent,
		About: strings.TrimSuffix(checker.ShowCount(len(h.Findings), "finding")+"; runs: "+h.Counts(), "; runs: ")}
	runs, _ := fs.ReadDir(d.FS(), "runs") // a new hunt has none
	for _, r := range slices.Backward(runs) {
		if line, running := d.lastLine(path.Join("runs", r.Name(), logFile)); running {
			row.Now = "run " + r.Name() + ": " + line
			break
		}
	}
	return row, nil
}

func (d directory) suite() (report.IndexRow, error) {
	var s Suite
	if err := d.decode(suiteFile, &s); err != nil {
		return report.IndexRow{}, err
	}
	result := &checker.Result{Verdict: checker.Unknown}
	switch {
	case s.AsExpected == s.Runs:
		result.Verdict, result.AsExpected = checker.Valid, true
	case s.ExitStatus == checker.ExitNotAsExpected:
		result.Verdict = checker.Invalid
	}
	return report.IndexRow{Kind: "suite", Name: s.Title, Page: d.page(pageFile), Result: result,
		About: fmt.Sprintf("%d of %d as expected", s.AsExpected, s.Runs),
		Took:  time.Duration(s.Seconds * float64(time.Second))}, nil
}
