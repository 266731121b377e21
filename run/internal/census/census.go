// Package census counts the kinds of log lines and disk calls of a run, and notes which fault came
// before each. A hunt learns from it at which moments it can strike.
package census

import (
	"encoding/json"
	"os"
	"path/filepath"

	"schism/history"
)

// Census is what the nodes of one run have done.
type Census struct {
	Kinds []*Kind `json:"kinds"`
	// Occasions has all causes, and how often each came.
	Occasions []Cause          `json:"occasions,omitempty"`
	Awaited   []history.Moment `json:"awaited,omitempty"` // by the schedule
}

// Kind is a kind of line or call.
type Kind struct {
	Line   string  `json:"line,omitempty"` // "* leads in term *"
	Call   string  `json:"call,omitempty"` // "fsync wal/*.log"
	Count  int     `json:"count"`
	Causes []Cause `json:"after"`
}

func file(dir history.RunDir) string { return filepath.Join(string(dir), "census.json") }

// Load reads the census of a run.
func Load(dir history.RunDir) (c Census, err error) {
	text, err := os.ReadFile(file(dir))
	if err == nil {
		err = json.Unmarshal(text, &c)
	}
	return c, err
}

func (c *Census) save(dir history.RunDir) error {
	text, err := json.MarshalIndent(c, "", " ")
	if err != nil {
		return err
	}
	return os.WriteFile(file(dir), append(text, '\n'), 0o644)
}
