package run

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/checker/judge"
	"schism/checker/report"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/pending"
	"schism/run/internal/panics"
	"schism/scenario"
)

// Check judges the run in dir from its files, and writes its result and report. If it returns both
// a result and an error, the result is final, and the error says what could not be written. If ctx
// ends before the verdict, it writes nothing and returns the error of ctx.
func Check(ctx context.Context, dir history.RunDir) (*checker.Result, error) {
	judged, err := judgeRun(ctx, dir)
	if err != nil {
		return nil, err
	}
	return judged.result, judged.write(ctx)
}

// settling is a Checker that allows stale reads, but not for ever.
type settling interface {
	checker.Checker
	Complete(*history.History) func(key string, answer history.Value) bool
}

// complete returns the test for final.Reader.Complete: does a read have all acknowledged writes? It
// asks the checks, so that the run waits for exactly the writes that they would report as lost. The
// wait takes minutes, so complete returns nil for a run that has already found its anomaly.
func (r *run) complete(ctx context.Context) func(key string, answer history.Value) bool {
	var checks []settling
	for _, c := range r.s.Plan().Checkers {
		if s, ok := c.(settling); ok {
			checks = append(checks, s)
		} else if c.Name() == r.s.Model().New(judge.Limits()).Name() {
			return nil // the check of the model allows no stale read
		}
	}
	if len(checks) == 0 || r.kind().Drains || r.journal.halted.Load() {
		return nil
	}
	tests := sync.OnceValue(func() (all []func(string, history.Value) bool) {
		h, err := loadHistory(r.dir)
		if err != nil {
			return nil // judgeRun reports it
		}
		for _, c := range checks {
			if r.hasExpected(ctx, c, h) {
				return nil
			}
			all = append(all, c.Complete(h))
		}
		return all
	})
	return func(key string, answer history.Value) bool {
		for _, complete := range tests() {
			if !complete(key, answer) {
				return false
			}
		}
		return true
	}
}

// hasExpected reports whether a check finds all anomalies that the scenario expects.
func (r *run) hasExpected(ctx context.Context, c checker.Checker, h *history.History) bool {
	want := r.s.Expect.Anomalies
	if len(want) == 0 {
		return false
	}
	result := checker.Result{Anomalies: checker.Guarded(ctx, c, h).Anomalies}
	return !slices.ContainsFunc(want, func(name string) bool { return !slices.Contains(result.Found(), name) })
}

// writePage is a variable for a test with hundreds of runs.
var writePage = report.Write

// judgedRun has a verdict that is not written yet.
type judgedRun struct {
	dir    history.RunDir
	s      *scenario.Scenario
	h      *history.History
	result *checker.Result
}

func judgeRun(ctx context.Context, dir history.RunDir) (*judgedRun, error) {
	pending.Next(ctx, "the history to load")
	s, err := scenario.LoadRecorded(dir.Scenario())
	if err != nil {
		return nil, err
	}
	h, err := loadHistory(dir)
	if err != nil {
		return nil, err
	}
	result := judge.Judge(ctx, h, s.Plan())
	if err := ctx.Err(); err != nil {
		return nil, err // keys that an interrupt left undecided say nothing about the run
	}
	result.Notes = append(result.Notes, panics.Notes(string(dir), h)...)
	return &judgedRun{dir, s, h, result}, nil
}

func (j *judgedRun) write(ctx context.Context) error {
	pending.Next(ctx, "the report to be written")
	return errors.Join(logStacks(j.dir, j.result), writeResult(j.dir, j.result), writeReport(j.dir, j.s, j.h, j.result))
}

func writeResult(dir history.RunDir, r *checker.Result) error {
	data, err := r.Encode()
	if err == nil {
		err = writeFile(dir.Result(), data)
	}
	if err != nil {
		return fmt.Errorf("write the result: %w", err)
	}
	return nil
}

// writeFile replaces a file. It writes the new one beside it first, so that a full disk or a kill
// leaves the old one as it was.
func writeFile(path string, data []byte) error {
	beside := fmt.Sprintf("%s.%x.new", path, rand.Uint64())
	err := os.WriteFile(beside, data, 0o644)
	if err == nil {
		err = os.Rename(beside, path)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(beside))
	}
	return nil
}

// logStacks appends the stacks of checkers that panicked to the log of the run.
func logStacks(dir history.RunDir, r *checker.Result) (err error) {
	text := r.Stacks()
	if text == "" {
		return nil
	}
	f, err := os.OpenFile(dir.Log(), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = f.WriteString(text)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return fmt.Errorf("log a panic: %w", err)
	}
	return nil
}

// Report writes the report of the run in dir again, from its result.
func Report(dir history.RunDir) error {
	s, err := scenario.LoadRecorded(dir.Scenario())
	if err != nil {
		return err
	}
	h, err := loadHistory(dir)
	if err != nil {
		return err
	}
	result, err := LoadResult(dir)
	if err != nil {
		return err
	}
	return writeReport(dir, s, h, result)
}

func loadHistory(dir history.RunDir) (*history.History, error) {
	h, err := history.Load(dir.History())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir.History(), err)
	}
	return h, nil
}

// maxResult limits the size of result.json, in bytes. Anomalies on a hundred thousand keys fit in.
const maxResult = 256 << 20

// LoadResult reads result.json.
func LoadResult(dir history.RunDir) (*checker.Result, error) {
	data, err := scenario.ReadFile(dir.Result(), maxResult)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s has no result yet: run `schism check %s`", dir, checker.ShowPath(string(dir)))
	}
	if err != nil {
		return nil, err
	}
	if len(data) > maxResult {
		return nil, fmt.Errorf("%s is longer than %d bytes: run `schism check %s`", dir.Result(), maxResult, dir)
	}
	var r checker.Result
	if err := json.Unmarshal(data, &r); err != nil {
		return nil, fmt.Errorf("%s: %w", dir.Result(), err)
	}
	return &r, nil
}

// writeReport writes the HTML page, and beside it Porcupine's own picture of the first proof.
func writeReport(dir history.RunDir, s *scenario.Scenario, h *history.History, r *checker.Result) error {
	text, unread := scenario.ReadFile(dir.Scenario(), strictyaml.MaxBytes)
	about, err := aboutScenario(s)
	if err := errors.Join(err, unread); err != nil {
		return err
	}
	about.YAML = string(text) // its paths may be relative
	in := report.Input{History: h, Result: r, Scenario: about, Dir: string(dir), Recorded: dir.Recorded(),
		Recordable: s.NeedsContainers() == nil}
	// A directory can come from anywhere, so no link may lead out of it. And logs can have
	// passwords.
	if root, err := os.OpenRoot(string(dir)); err == nil {
		defer root.Close()
		if strictyaml.CanMask(about.YAML) {
			in.Logs, in.Mask = root.FS(), strictyaml.Mask
		}
	}
	var pictureErr error
	picture := drawProof(s, h, r)
	if picture != nil {
		pictureErr = writeFile(dir.Proof(), picture)
		if pictureErr != nil {
			pictureErr = fmt.Errorf("write the proof's picture: %w", pictureErr)
		} else {
			in.Picture = filepath.Base(dir.Proof())
		}
	}
	var page bytes.Buffer
	err = writePage(&page, in)
	if err == nil {
		err = writeFile(dir.Report(), page.Bytes())
	}
	if err != nil {
		return errors.Join(pictureErr, fmt.Errorf("write the report: %w", err))
	}
	if picture == nil {
		if err := os.Remove(dir.Proof()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove the picture of an older proof: %w", err)
		}
	}
	return pictureErr
}

// aboutScenario returns what the report shows about the scenario.
func aboutScenario(s *scenario.Scenario) (_ report.Scenario, err error) {
	system := ""
	if _, described := s.Cluster.Options.(interface{ Name() string }); !described { // else they are templates
		if system, err = settings(s.Cluster.Options); err != nil {
			return report.Scenario{}, err
		}
	}
	clients := ""
	if short, ok := s.Client.Options.(fmt.Stringer); ok {
		clients = " (" + short.String() + ")"
	} else if !s.Client.IsZero() {
		if clients, err = settings(s.Client.Options); err != nil {
			return report.Scenario{}, err
		}
	}
	w := s.Workload
	return report.Scenario{
		Name: s.Name, Description: s.Description, Seed: fmt.Sprint(s.Seed),
		Target:   s.Cluster.Name() + system,
		Runtime:  s.Cluster.Runtime,
		Workload: w.Name + ", " + checker.ShowCount(w.Clients, "client") + clients + ", " + checker.ShowCount(w.Keys, "key"),
		Nodes:    s.Nodes(),
	}, nil
}

// settings are the options of a system or driver in words: " (reads: local, pre-vote: true)".
func settings(options any) (string, error) {
	text, err := yaml.Marshal(options)
	if err != nil {
		return "", err
	}
	if words := strings.ReplaceAll(strings.TrimSpace(string(text)), "\n", ", "); words != "{}" {
		return " (" + words + ")", nil
	}
	return "", nil
}

// pictured is a Checker that can draw what it finds.
type pictured interface {
	Picture(w io.Writer, h *history.History, a checker.Anomaly) error
}

// drawProof returns the picture of the first anomaly that can be drawn, or nil. Porcupine cannot
// draw a final read, for example, because it is not one of its operations.
func drawProof(s *scenario.Scenario, h *history.History, r *checker.Result) []byte {
	artist, can := s.Model().New(judge.Limits()).(pictured)
	if !can {
		return nil
	}
	for _, a := range r.Anomalies {
		var b bytes.Buffer
		if err := artist.Picture(&b, h, a); err == nil {
			return b.Bytes()
		}
	}
	return nil
}
