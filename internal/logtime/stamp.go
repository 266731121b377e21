// Package logtime puts the nodes' logs on the time axis of a run, whatever their format. It notes
// when each log grew, and leaves the logs as the nodes wrote them.
package logtime

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"schism/internal/logline"
	"schism/internal/wait"
)

// File is in a run's directory. Each line has a time in microseconds since 1970, the size that a
// log had then, and its node.
const File = "logtimes.txt"

// tick is how often the logs are looked at. So a stamp is up to this much later than its line.
const tick = 10 * time.Millisecond

// Stamp notes the growth of those logs that exist now, until end is called.
func Stamp(dir string, nodes []string) (end func() error) {
	return StampCopies(dir, dir, nodes, func(string) int64 { return 0 })
}

// StampCopies is Stamp for a run whose nodes log to another directory. The run gets a copy of each
// log later, from an offset on.
func StampCopies(dir, logs string, nodes []string, offset func(node string) int64) (end func() error) {
	s := &stamper{start: time.Now()}
	for _, node := range nodes {
		if file, err := os.Open(logline.File(logs, node)); err == nil {
			s.logs = append(s.logs, &growing{node: node, file: file, offset: offset(node)})
		}
	}
	if len(s.logs) == 0 {
		return func() error { return nil }
	}
	stop, done := make(chan struct{}), make(chan error, 1)
	go func() { done <- s.write(filepath.Join(dir, File), stop) }()
	return func() error {
		close(stop)
		err := <-done
		for _, l := range s.logs {
			l.file.Close()
		}
		return err
	}
}

type stamper struct {
	start time.Time
	logs  []*growing
}

type growing struct {
	node   string
	file   *os.File
	offset int64
	size   int64 // from offset on
}

func (s *stamper) write(path string, stop <-chan struct{}) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	out, timer := bufio.NewWriter(file), time.NewTimer(wait.Beat(tick))
	defer timer.Stop()
	for {
		s.noteGrowth(out)
		select {
		case <-timer.C:
			timer.Reset(wait.Beat(tick))
		case <-stop:
			s.noteGrowth(out)
			return errors.Join(out.Flush(), file.Close())
		}
	}
}

func (s *stamper) noteGrowth(out *bufio.Writer) {
	for _, l := range s.logs {
		if size, err := l.file.Seek(0, io.SeekEnd); err == nil && size-l.offset > l.size {
			l.size = size - l.offset
			now := s.start.Round(0).Add(time.Since(s.start)) // the wall clock may jump
			fmt.Fprintln(out, now.UnixMicro(), l.size, l.node)
		}
	}
}
