// Package census counts the kinds of log lines and disk calls of a run, and notes which fault came
// before each. A hunt learns from it at which moments it can strike.
package census

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/history"
)

// Census is what the nodes of one run have done.
type Census struct {
	Kinds   []*Kind          `json:"kinds"`
	Awaited []history.Moment `json:"awaited,omitempty"` // by the schedule
}

// Kind is a kind of line or call.
type Kind struct {
	Line   string  `json:"line,omitempty"` // "* leads in term *"
	Call   string  `json:"call,omitempty"` // "fsync wal/*.log"
	Count  int     `json:"count"`
	Causes []Cause `json:"after"`
}

// Cause is the last thing that the schedule had done when a line or a call came.
type Cause struct {
	Fault string `json:"fault,omitempty"` // "kill: leader"; "": there had been none
	// Lasted is how long the fault had lasted when it ended; 0: it had begun, and not ended.
	Lasted time.Duration `json:"lasted_ns,omitempty"`
	// Within is the time from this beginning or end to the next one of any fault.
	Within time.Duration `json:"within_ns"`
	// Recovery means that it came from a node which the fault had killed, after its restart.
	Recovery bool `json:"recovery,omitempty"`
}

// IsMaintenance reports whether the cause is a task of maintenance.
func (c Cause) IsMaintenance() bool { return strings.HasPrefix(c.Fault, "maintain:") }

// mostCauses limits the causes of a kind.
const mostCauses = 4

// Add counts sightings, and keeps their causes as far as they are new and there is room. There is
// always room for one recovery, and for maintenance.
func (k *Kind) Add(count int, causes ...Cause) {
	k.Count += count
	for _, c := range causes {
		known := slices.ContainsFunc(k.Causes, func(old Cause) bool {
			return old.Fault == c.Fault && (old.Lasted == 0) == (c.Lasted == 0)
		})
		firstRecovery := c.Recovery && !slices.ContainsFunc(k.Causes, func(old Cause) bool { return old.Recovery })
		if firstRecovery || !known && (len(k.Causes) < mostCauses || c.IsMaintenance()) {
			k.Causes = append(k.Causes, c)
		}
	}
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
