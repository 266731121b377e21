package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"schism/internal/landmark"
)

// Format is the version of the history file that this package writes.
const Format = 1

// Header is the first line of a history.
type Header struct {
	Schism   int       `json:"schism"` // Format
	Scenario string    `json:"scenario,omitempty"`
	Run      string    `json:"run,omitempty"`
	Started  time.Time `json:"started,omitzero"` // wall clock at time 0, only for people
	Nodes    []string  `json:"nodes,omitempty"`
	Model    string    `json:"model,omitempty"` // what the keys are; one of the models of `schism check --model`
	Initial  Initial   `json:"initial,omitzero"`
	Layout   Layout    `json:"layout,omitzero"`
	Tested   []Tested  `json:"tested,omitempty"`
}

// Recorder appends the events of a run to one file. It assigns index and time under one lock, so
// the order in the file, of the indexes and of the times is the same.
//
// No caller waits for the disk; see Spool. Each event is written at once, while its caller goes on.
// So if schism dies, even by SIGKILL, the history lacks only the events of the last moment, or
// those since the disk began to hang. What is left is a beginning of the history, and as true as
// the whole. (After a power failure before Close, any part may be missing.)
type Recorder struct {
	start time.Time
	file  *os.File
	spool *Spool

	mu   sync.Mutex
	buf  bytes.Buffer
	enc  *json.Encoder // writes to buf
	next int64
	err  error // remains set: a history with a gap is useless
}

// Create creates a new history file. It returns an error if the file already exists.
func Create(path string, h Header) (*Recorder, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return nil, fmt.Errorf("create history: %w", err)
	}
	h.Schism = Format
	r := &Recorder{start: time.Now(), file: file}
	if h.Started.IsZero() {
		h.Started = r.start.UTC()
	}
	if err := r.writeLine(file, h); err != nil { // at once: checks may already follow the file
		return nil, errors.Join(err, file.Close())
	}
	r.spool = NewSpool(file)
	return r, nil
}

// Record gives e its index and time, and returns it as it will be written. After the first error of
// the disk, all further calls and Close return it: the run must end, and its verdict must not be
// valid.
func (r *Recorder) Record(e Event) (Event, error) {
	e.Value = orNull(e.Value)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.err != nil {
		return e, r.err
	}
	e.Index = r.next
	e.Time = int64(r.Now())
	landmark.Pass(e.At())
	if err := r.writeLine(r.spool, &e); err != nil {
		r.err = err
		return e, err
	}
	r.next++
	return e, nil
}

// Now is the time since the start of the run, on the clock of the events.
func (r *Recorder) Now() time.Duration { return time.Since(r.start) }

// Count is the number of events recorded so far.
func (r *Recorder) Count() int64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.next
}

// Hang returns how long the disk has been busy with the current write, or 0 if there is none.
func (r *Recorder) Hang() time.Duration { return r.spool.Hang() }

// Flush waits until readers of the file see all events so far. Close returns an error of the disk.
func (r *Recorder) Flush() { r.spool.flush() }

// Close makes the history durable, however long the disk takes. It returns the first error of
// Record, if there was one.
func (r *Recorder) Close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if errors.Is(r.err, errClosed) {
		return r.err
	}
	if err := r.spool.Close(); err != nil && r.err == nil {
		r.err = fmt.Errorf("history: %w", err)
	}
	err := errors.Join(r.err, r.file.Sync(), r.file.Close())
	r.err = errors.Join(r.err, errClosed)
	return err
}

var errClosed = errors.New("the history is closed")

func (r *Recorder) writeLine(to io.Writer, v any) error {
	if r.enc == nil {
		r.enc = json.NewEncoder(&r.buf)
		r.enc.SetEscapeHTML(false)
	}
	r.buf.Reset()
	if err := r.enc.Encode(v); err != nil {
		return fmt.Errorf("history: encode %+v: %w", v, err)
	}
	if _, err := to.Write(r.buf.Bytes()); err != nil {
		return fmt.Errorf("history: %w", err)
	}
	return nil
}
