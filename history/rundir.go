package history

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"schism/internal/logline"
)

// RunDir is the directory with all files of one run. Commands that use a finished run read nothing
// else.
type RunDir string

func (d RunDir) Scenario() string { return filepath.Join(string(d), "scenario.yaml") }
func (d RunDir) History() string  { return filepath.Join(string(d), "history.jsonl") }
func (d RunDir) Result() string   { return filepath.Join(string(d), "result.json") }
func (d RunDir) Report() string   { return filepath.Join(string(d), "report.html") }
func (d RunDir) Proof() string    { return filepath.Join(string(d), "proof.html") }
func (d RunDir) Log() string      { return filepath.Join(string(d), "schism.log") }
func (d RunDir) Clients() string  { return filepath.Join(string(d), "clients") }

func (d RunDir) NodeLog(node string) string { return logline.File(string(d), node) }

// RecordingFolder has what `schism replay` needs, if the run was recorded.
const RecordingFolder = "recording"

// Recording is the path of RecordingFolder.
func (d RunDir) Recording() string { return filepath.Join(string(d), RecordingFolder) }

// Recorded reports whether the run has a recording.
func (d RunDir) Recorded() bool {
	_, err := os.Stat(d.Recording())
	return err == nil
}

// DataFolder has the nodes' data after an anomaly.
const DataFolder = "data"

// Data is the archive with the data of a node.
func (d RunDir) Data(node string) string { return filepath.Join(string(d), DataFolder, node+".tar.gz") }

// RunDirTime is the layout of the time after which a run directory is named.
const RunDirTime = "20060102T150405.000Z"

// NewRunDir creates store/<scenario>/<start time>/ under root, and points the link
// store/<scenario>/latest to it. If two runs start within the same millisecond, the later one gets
// the next free name.
func NewRunDir(root, scenario string, now time.Time) (RunDir, error) {
	parent := filepath.Join(root, scenario)
	if err := os.MkdirAll(parent, 0o755); err != nil {
		return "", fmt.Errorf("create the run directory: %w", err)
	}
	for {
		name := now.UTC().Format(RunDirTime)
		dir := filepath.Join(parent, name)
		err := os.Mkdir(dir, 0o755)
		switch {
		case err == nil:
			return RunDir(dir), pointLatest(parent, name)
		case !errors.Is(err, fs.ErrExist):
			return "", fmt.Errorf("create the run directory: %w", err)
		}
		now = now.Add(time.Millisecond)
	}
}

// MakeRunDir creates the directory dir. It may exist already, but must be empty.
func MakeRunDir(dir string) (RunDir, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("create the run directory: %w", err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return "", fmt.Errorf("create the run directory: %w", err)
	}
	if len(entries) > 0 {
		return "", fmt.Errorf("%s is not empty: name a directory that does not exist yet, or remove it", dir)
	}
	return RunDir(dir), nil
}

// pointLatest replaces the link atomically, so that two simultaneous runs leave a valid link.
func pointLatest(parent, name string) error {
	link := filepath.Join(parent, "latest")
	fresh := filepath.Join(parent, ".latest-"+name)
	if err := os.Symlink(name, fresh); err != nil {
		return fmt.Errorf("update the link latest: %w", err)
	}
	if err := os.Rename(fresh, link); err != nil {
		return fmt.Errorf("update the link latest: %w", err)
	}
	return nil
}
