package failpoint

import (
	"sync"
	"time"
)

// Stream is one listener for announcements.
type Stream struct {
	// C receives the announcements. It is closed when the stream ends.
	C chan Pending
}

// Pending is an announcement that has not been sent yet. Its failpoint waits for that, but only for
// a short time.
type Pending struct {
	Announcement
	sent func()
}

// Told must be called when the announcement has left this process.
func (p Pending) Told() { p.sent() }

const (
	streamBuffer = 256
	// announceTimeout is how long a failpoint waits for its listeners. A slow listener must not change
	// the effect of the failpoint.
	announceTimeout = 200 * time.Millisecond
)

// Listen starts a stream.
func (s *Set) Listen() *Stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	stream := &Stream{C: make(chan Pending, streamBuffer)}
	s.streams[stream] = true
	if s.closed {
		s.end(stream)
	}
	return stream
}

// Unlisten ends a stream.
func (s *Set) Unlisten(stream *Stream) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.end(stream)
}

func (s *Set) end(stream *Stream) {
	if s.streams[stream] {
		delete(s.streams, stream)
		close(stream.C)
	}
}

// announce sends an announcement to every listener before the failpoint acts, and waits until the
// listeners have passed it on.
func (s *Set) announce(a Announcement) {
	var telling sync.WaitGroup
	s.mu.Lock()
	for stream := range s.streams {
		telling.Add(1)
		select {
		case stream.C <- Pending{a, sync.OnceFunc(telling.Done)}:
		default: // this listener does not read at all
			telling.Done()
			s.end(stream)
		}
	}
	s.mu.Unlock()
	all := make(chan struct{})
	go func() {
		telling.Wait()
		close(all)
	}()
	select {
	case <-all:
	case <-time.After(announceTimeout):
	}
}
