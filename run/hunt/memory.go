package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/internal/executable"
	"schism/run/hunt/internal/draw"
	"schism/scenario"
)

// memoryFile is the file in which a hunt leaves what it has learned to the next one.
type memoryFile struct {
	Format   int               `json:"format"`
	File     string            `json:"file"` // the name of the scenario's file
	Binaries map[string]string `json:"binaries,omitempty"`
	Learned  experience        `json:"learned"`
}

// earlier is what the hunt before has measured. A figure is 0 once this hunt has compared its own.
type earlier struct {
	Binaries map[string]string `json:"binaries,omitempty"`
	Failover time.Duration     `json:"failover,omitempty"`
	AfterCut time.Duration     `json:"after_cut,omitempty"`
	Capacity float64           `json:"capacity,omitempty"`
}

// Remember lets a new hunt go on from a file that SaveMemory has written. It need not exist. After
// an error, the hunt can still begin from nothing.
func (s *State) Remember(path string) error {
	const mostBytes = 8 << 20
	text, err := scenario.ReadFile(path, mostBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var m memoryFile
	if err := json.Unmarshal(text, &m); err != nil || m.Format != format || slices.Contains(m.Learned.Moments, nil) {
		return fmt.Errorf("%s is not the memory of a hunt of this version", path)
	} else if m.File != filepath.Base(s.File) {
		return fmt.Errorf("%s is the memory of a hunt of %s", path, m.File)
	}
	l := m.Learned
	l.Earlier = &earlier{m.Binaries, l.Leader.Failover, l.Leader.AfterCut, l.Pace.Capacity}
	// A busy night or an old client must not weaken all later hunts.
	l.Client, l.Ease, l.Calm, l.Slower, l.Used, l.InVain, l.Leader.Tries, l.Pace.FirstWrite = nil, 0, 0, 0, nil, nil, 0, 0
	l.Leader.Missed, l.Leader.Waited, l.Leader.Late, l.Leader.AtRest, l.Pace.Recovery = "", 0, 0, 0, 0
	l.Leader.Spared = 0 // a hunt that has this limit would never measure it again
	l.Leader.Degraded = 0
	l.Clients = 0 // the system may take fewer by now
	s.Learned = l
	return nil
}

// SaveMemory writes what the hunt has learned.
func (s *State) SaveMemory(path string) error {
	m := memoryFile{format, filepath.Base(s.File), s.Binaries, s.Learned}
	m.Learned.Earlier, m.Learned.Stuck = nil, nil
	text, err := json.Marshal(m)
	if err == nil {
		err = replace(path, append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("save the memory of the hunt: %w", err)
	}
	return nil
}

// recall prepares the turns of a hunt that begins with a memory.
func (h *hunt) recall() {
	l := &h.state.Learned
	if l.Earlier == nil || h.state.Runs > 0 {
		return
	}
	// schism alone is in the list for the bundled store, and for images.
	changed := !maps.Equal(l.Earlier.Binaries, h.state.Binaries) || len(h.state.Binaries) < 2
	l.Turns = h.Continue(l.Turns, changed, h.state.Seed)
	tried := slices.DeleteFunc(slices.Clone(l.Moments), func(m *moment) bool { return m.Tried == 0 })
	h.o.Say("the hunt continues from its memory, which has tried %d of %d moments; it measures the system again",
		len(tried), len(l.Moments))
}

// compare says which new figures differ much from those of the earlier hunt, after a semicolon.
func (l *experience) compare() (said string) {
	e := l.Earlier
	if e == nil {
		return ""
	}
	// A busy machine changes these figures by half.
	differs := func(slowdown float64, before any) {
		if slowdown >= 2 {
			said += fmt.Sprintf("; the system has become slower: the hunt before measured %v", before)
		} else if slowdown <= 0.5 {
			said += fmt.Sprintf("; the system has become faster: the hunt before measured %v", before)
		}
	}
	for before, now := range map[*time.Duration]time.Duration{
		&e.Failover: l.Leader.Failover, &e.AfterCut: l.Leader.AfterCut,
	} {
		if *before > 0 && now > 0 && now != *before {
			differs(float64(now)/float64(*before), *before)
			*before = 0
		}
	}
	if now := l.Pace.Capacity; e.Capacity > 0 && now != e.Capacity {
		differs(e.Capacity/now, fmt.Sprintf("%.0f operations a second", e.Capacity))
		e.Capacity = 0
	}
	return said
}

// digests returns those of schism and of the programs of a hunt, by their names.
func digests(space *draw.Space) map[string]string {
	all := make(map[string]string)
	add := func(name, path string) {
		if digest, err := executable.Digest(path); err == nil { // else a run reports it
			all[name] = strings.TrimPrefix(digest, "sha256:")[:16]
		}
	}
	own, _ := os.Executable() // "" cannot be opened
	add("schism", own)
	if s, err := space.Parse(); err == nil {
		p := s.Program("")
		for _, path := range append(p.Tools, p.Binary) {
			add(filepath.Base(path), path)
		}
	}
	return all
}
