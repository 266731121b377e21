package history

import (
	"io"
	"slices"
	"sync"
	"time"
)

const (
	// maxSpooled limits what a Spool keeps in memory while the disk hangs, in bytes. This is about
	// half a million events: half a minute at 10,000 operations per second.
	maxSpooled = 64 << 20
	// maxWrite limits one write, in bytes, so that a disk that is only slow does not seem to hang.
	maxWrite = 16 << 10
)

// Spool writes to a file from a goroutine of its own, so that no caller waits for a disk that
// hangs. Callers wait only when maxSpooled bytes are not yet written.
type Spool struct {
	file io.Writer
	most int

	mu      sync.Mutex
	changed sync.Cond // signalled when any field below changes
	queue   []byte
	left    int       // bytes that are not yet written: the queue, and what run has taken from it
	written int64     // bytes
	writing time.Time // when the current write began; zero: none
	err     error     // the first error of the file; nothing is written after it
	closed  bool
	done    bool // the goroutine has ended
}

// NewSpool returns a Spool for file. Close ends its goroutine.
func NewSpool(file io.Writer) *Spool {
	s := &Spool{file: file, most: maxSpooled}
	s.changed.L = &s.mu
	go s.run()
	return s
}

// run writes at once whatever is queued.
func (s *Spool) run() {
	s.mu.Lock()
	defer s.mu.Unlock()
	var batch []byte
	for s.err == nil {
		for len(s.queue) == 0 && !s.closed {
			s.changed.Wait()
		}
		if len(s.queue) == 0 {
			break
		}
		batch, s.queue = s.queue, batch[:0]
		for part := range slices.Chunk(batch, maxWrite) {
			if s.err == nil {
				s.write(part)
			}
		}
	}
	s.done = true
	s.changed.Broadcast()
}

// write releases the lock while it writes.
func (s *Spool) write(b []byte) {
	s.writing = time.Now()
	s.mu.Unlock()
	_, err := s.file.Write(b)
	s.mu.Lock()
	s.err, s.writing = err, time.Time{}
	s.left, s.written = s.left-len(b), s.written+int64(len(b))
	s.changed.Broadcast()
}

// Write queues a copy of b. After the first error of the file it always returns that error.
func (s *Spool) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.err == nil && s.left > 0 && s.left+len(b) > s.most {
		s.changed.Wait()
	}
	if s.err != nil {
		return 0, s.err
	}
	s.queue, s.left = append(s.queue, b...), s.left+len(b)
	s.changed.Broadcast()
	return len(b), nil
}

// flush waits until the file has all that is queued now, or has failed.
func (s *Spool) flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for goal := s.written + int64(s.left); s.err == nil && s.written < goal; {
		s.changed.Wait()
	}
}

// Hang returns how long the current write has taken, or 0 if there is none.
func (s *Spool) Hang() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.writing.IsZero() {
		return 0
	}
	return time.Since(s.writing)
}

// Close waits until everything is written, and returns the first error of the file. It does not
// close the file. No call of Write may follow.
func (s *Spool) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.changed.Broadcast()
	for !s.done {
		s.changed.Wait()
	}
	return s.err
}
