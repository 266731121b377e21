package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// stateFile holds what a hunt knows, in its directory.
const stateFile = "hunt.json"

// State is all that a hunt needs to go on after an interrupt.
type State struct {
	Format  int      `json:"format"`
	File    string   `json:"file"` // of the user's scenario, for its relative paths
	Text    string   `json:"text"`
	Variant string   `json:"variant,omitempty"`
	Set     []string `json:"set,omitempty"`
	Without []string `json:"without,omitempty"`
	With    []string `json:"with,omitempty"`
	Runtime string   `json:"runtime"`
	Context string   `json:"context,omitempty"` // of kubectl
	Seed    uint64   `json:"seed"`

	For      time.Duration  `json:"for"`
	Spent    time.Duration  `json:"spent"`
	Runs     int            `json:"runs"` // the number of the last run
	Verdicts map[string]int `json:"verdicts"`
	Findings []*Finding     `json:"findings"`
	// Undecided are the runs with the verdict unknown, or without a verdict.
	Undecided []int `json:"undecided,omitempty"`
	// Bypassed is the first proof that the nodes go around a fault of links; empty: there is none.
	Bypassed string `json:"bypassed,omitempty"`
}

// Finding is one cause of anomalies.
type Finding struct {
	Name      string   `json:"name"` // "lost-write-1"
	Anomalies []string `json:"anomalies"`
	Message   string   `json:"message"` // of the first anomaly
	Runs      []int    `json:"runs"`    // that found it, the first of them first
	// Earlier are the runs that had used the cluster of the first one. Their faults may be a cause.
	Earlier []int `json:"earlier,omitempty"`
	// After is the time of the hunt at which the first of them found it.
	After time.Duration `json:"after"`
	// Examined is false until the hunt has the smallest scenario, or knows that there is none.
	Examined bool `json:"examined"`
	// Failed of Of runs of the smallest scenario found it. Failed is 0 if it was seen only once.
	// While it shrinks, they count the runs of the first scenario.
	Failed int `json:"failed"`
	Of     int `json:"of"`
	// Control is the change after which all runs are valid; empty: none is known.
	Control string `json:"control,omitempty"`
	// Rejected are the changes after which the anomaly did not come back, while it shrinks.
	Rejected []Attempt `json:"rejected,omitempty"`
}

// share is the part of the repetitions that found the anomaly.
func (f *Finding) share() float64 { return float64(f.Failed) / float64(f.Of) }

// format is the version of the state file.
const format = 1

// save writes the state beside the old one and renames it, so that no interrupt can destroy it.
func (s *State) save(dir string) error {
	text, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	next := filepath.Join(dir, stateFile+".new")
	if err := os.WriteFile(next, append(text, '\n'), 0o644); err != nil {
		return fmt.Errorf("save the state of the hunt: %w", err)
	}
	return os.Rename(next, filepath.Join(dir, stateFile))
}

// LoadState reads the state of a hunt from its directory.
func LoadState(dir string) (*State, error) {
	text, err := os.ReadFile(filepath.Join(dir, stateFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%s is not the directory of a hunt: it has no %s", dir, stateFile)
	}
	if err != nil {
		return nil, err
	}
	s := new(State)
	if err := json.Unmarshal(text, s); err != nil {
		return nil, fmt.Errorf("read %s: %w", filepath.Join(dir, stateFile), err)
	}
	if s.Format != format {
		return nil, fmt.Errorf("%s has format %d, and this schism knows format %d", filepath.Join(dir, stateFile), s.Format,
			format)
	}
	return s, nil
}
