package run

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/reasons"
	"schism/run/internal/health"
)

// runLog writes the events of a run to schism.log, with times, and shows them to the user. No
// caller waits for the disk.
type runLog struct {
	mu      sync.Mutex
	file    *os.File
	spool   *history.Spool // writes to file
	people  io.Writer
	seconds io.Writer            // receives the line of each second
	now     func() time.Duration // the clock of the history; nil until it exists
	shown   func()               // is called with each line for the user
}

func openLog(path string, people io.Writer) (*runLog, error) {
	// append, because checks add the stacks of their panics
	file, err := os.OpenFile(path, os.O_CREATE|os.O_TRUNC|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("open the run's log: %w", err)
	}
	// The lock shows `schism serve` that the run goes on. Some file systems have no locks.
	_ = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if people == nil {
		people = io.Discard
	}
	l := &runLog{file: file, spool: history.NewSpool(file), people: people, seconds: people, shown: func() {}}
	if _, ok := people.(Viewer); ok {
		l.seconds = io.Discard
	}
	return l, nil
}

// Printf writes one line.
func (l *runLog) Printf(format string, args ...any) {
	l.show(l.people, fmt.Sprintf(format, args...))
}

// Quiet writes one line only to the file.
func (l *runLog) Quiet(format string, args ...any) { l.line(io.Discard, fmt.Sprintf(format, args...)) }

func (l *runLog) line(people io.Writer, text string) {
	text = strictyaml.Mask(text)
	l.mu.Lock()
	defer l.mu.Unlock()
	fmt.Fprintf(l.spool, "%s %s\n", time.Now().UTC().Format("15:04:05.000"), text)
	fmt.Fprintln(people, text)
}

// show writes a line that the user sees, as a line or in the live display.
func (l *runLog) show(people io.Writer, text string) {
	l.line(people, text)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shown()
}

// onLine sets the function that hears of each line for the user.
func (l *runLog) onLine(shown func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shown = shown
}

// clock sets the clock that Event uses.
func (l *runLog) clock(now func() time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.now = now
}

// Event writes one line with its time in the history.
func (l *runLog) Event(format string, args ...any) {
	l.show(l.people, l.timed(fmt.Sprintf(format, args...)))
}

func (l *runLog) timed(text string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return fmt.Sprintf("%5.1f s  %s", l.now().Seconds(), text)
}

// Tick writes the result of line as an event once a second until ctx ends.
func (l *runLog) Tick(ctx context.Context, line func() string) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			l.show(l.seconds, l.timed(line()))
		}
	}
}

// Close writes what is left, and closes the file. It is the last call.
func (l *runLog) Close() error { return errors.Join(l.spool.Close(), l.file.Close()) }

// tally records the events of clients, counts the outcomes of operations, and notes their keys.
type tally struct {
	rec     *history.Recorder
	service *health.Service

	mu           sync.Mutex
	calls        map[history.Process]int64 // process → time of its invocation
	counts       map[history.Kind]int
	fails, infos reasons.Count
	latency      []time.Duration // of the ok operations
	keys         map[string]bool // that operations used
}

func newTally(rec *history.Recorder, service *health.Service) *tally {
	return &tally{rec: rec, service: service, calls: make(map[history.Process]int64),
		counts: make(map[history.Kind]int), keys: make(map[string]bool)}
}

// Record records e and counts it.
func (t *tally) Record(e history.Event) (history.Event, error) {
	e, err := t.rec.Record(e)
	t.service.Note(e)
	t.mu.Lock()
	defer t.mu.Unlock()
	if e.Kind == history.Invoke {
		t.calls[e.Process] = e.Time
		t.use(&e)
		return e, err
	}
	t.counts[e.Kind]++
	switch e.Kind {
	case history.Fail:
		t.fails.Add("", e.Key, e.Error)
	case history.Info:
		t.infos.Add("", e.Key, e.Error)
	case history.OK:
		t.latency = append(t.latency, time.Duration(e.Time-t.calls[e.Process]))
	}
	delete(t.calls, e.Process)
	return e, err
}

func (t *tally) use(e *history.Event) {
	if e.F != history.Txn {
		t.keys[e.Key] = true
		return
	}
	all, _ := history.SplitTxn(e.Value) // the generator makes only valid ones
	for _, a := range all {
		t.keys[a.Register] = true
	}
}

// used returns the keys of all operations.
func (t *tally) used() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.keys))
}

// reasons returns the main reasons for fail and info since its last call.
func (t *tally) reasons() string {
	t.mu.Lock()
	fails, infos := t.fails, t.infos
	t.fails, t.infos = reasons.Count{}, reasons.Count{}
	t.mu.Unlock() // clients do not wait for the words
	var words []string
	if text := fails.String(); text != "" {
		words = append(words, "fail: "+text)
	}
	if text := infos.String(); text != "" {
		words = append(words, "info: "+text)
	}
	return strings.Join(words, "   ")
}

// second returns the counts since its last call.
func (t *tally) second() Rates {
	t.mu.Lock()
	defer t.mu.Unlock()
	r := Rates{OK: t.counts[history.OK], Fail: t.counts[history.Fail], Info: t.counts[history.Info]}
	if n := len(t.latency); n > 0 {
		slices.Sort(t.latency)
		r.P50, r.P99 = t.latency[(n-1)/2], t.latency[(n*99+99)/100-1]
	}
	clear(t.counts)
	t.latency = t.latency[:0]
	return r
}
