package cli

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"

	"schism/checker"
	"schism/history"
	"schism/internal/pending"
	"schism/run"
)

// screen shows a run on a terminal. Events scroll by, and below them a few lines show the state of
// the run, redrawn in place. It is a schism.Viewer.
type screen struct {
	out   io.Writer
	width func() int
	paint paint
	title string // shown before the name of the scenario: "3 of 50"
	quiet bool   // print only waits; the other events are in the log of the run

	mu     sync.Mutex
	moment *run.Moment // nil: there is nothing to draw
	drawn  int         // number of lines on the terminal now
}

// newScreen returns nil if w is not a terminal that can move its cursor. Then the caller prints
// plain lines.
func newScreen(w io.Writer) *screen {
	file := fileOf(w)
	if file == nil || !term.IsTerminal(int(file.Fd())) || os.Getenv("TERM") == "dumb" {
		return nil
	}
	width := func() int {
		if n, _, err := term.GetSize(int(file.Fd())); err == nil && n > 0 {
			return n
		}
		return columns
	}
	return &screen{out: file, width: width, paint: paintFor(w)}
}

// Write prints events. Each call must have whole lines.
func (s *screen) Write(b []byte) (int, error) {
	if s.quiet && !bytes.HasPrefix(b, []byte(pending.Prefix)) {
		return len(b), nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := io.WriteString(s.out, s.erase()+history.Plain(string(b))+s.draw()); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Show draws a moment, in place of the previous one.
func (s *screen) Show(m run.Moment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.moment = &m
	_, _ = io.WriteString(s.out, s.erase()+s.draw()) // a closed terminal must not end the run
}

// Close erases the moment. The events stay.
func (s *screen) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _ = io.WriteString(s.out, s.erase())
	s.moment = nil
}

// erase returns the codes that go back to the first drawn line and clear the terminal from there
// on.
func (s *screen) erase() string {
	if s.drawn == 0 {
		return ""
	}
	n := s.drawn
	s.drawn = 0
	return fmt.Sprintf("\x1b[%dA\r\x1b[J", n)
}

// draw returns the lines of the moment. Each is narrower than the terminal. A line that wraps would
// take two rows, and the next erase would leave one of them.
func (s *screen) draw() string {
	if s.moment == nil {
		return ""
	}
	var b strings.Builder
	for _, line := range s.lines(s.moment, min(s.width(), columns)-1) {
		b.WriteString(line + "\n")
		s.drawn++
	}
	return b.String()
}

// maxFaults limits how many faults are shown.
const maxFaults = 3

func (s *screen) lines(m *run.Moment, width int) []string {
	lines := []string{s.paint.bold(cut(s.head(m, width), width))}
	if m.At > 0 {
		lines = append(lines, cut(rates(m), width))
	}
	if m.Reasons != "" {
		lines = append(lines, cut(m.Reasons, width))
	}
	for i, f := range m.Faults {
		if i == maxFaults {
			lines = append(lines, s.paint.warn(cut(fmt.Sprintf("▌ and %d more", len(m.Faults)-i), width)))
			break
		}
		lines = append(lines, s.paint.warn(cut("▌ "+f, width)))
	}
	return lines
}

// head returns a line such as "3 of 50  stale-read-local  ██████░░░░░░  14 of 60 s  running".
func (s *screen) head(m *run.Moment, width int) string {
	left := m.Scenario + "  "
	if s.title != "" {
		left = s.title + "  " + left
	}
	at := min(m.At, m.Length)
	right := fmt.Sprintf("  %.0f of %.0f s  %s", at.Seconds(), m.Length.Seconds(), m.Phase)
	room := width - len([]rune(left)) - len([]rune(right))
	return left + bar(at, m.Length, min(max(room, 0), maxBar)) + right
}

// maxBar is the maximum length of a progress bar. A longer one would not show more.
const maxBar = 30

func bar(at, length time.Duration, width int) string {
	full := 0
	if length > 0 {
		full = int(int64(width) * int64(at) / int64(length))
	}
	return strings.Repeat("█", full) + strings.Repeat("░", width-full)
}

// rates returns a line with the figures of the last second.
func rates(m *run.Moment) string {
	r := m.Rates
	text := fmt.Sprintf("ok %d/s  fail %d/s  info %d/s  p50 %s  p99 %s",
		r.OK, r.Fail, r.Info, checker.ShowSpan(r.P50), checker.ShowSpan(r.P99))
	if m.Leaders != "" {
		text += "  leader " + m.Leaders
	}
	return text
}

// cut returns the text as a single line that is not longer than width.
func cut(text string, width int) string {
	line := history.PlainLine(text)
	if r := []rune(line); len(r) > width {
		return string(r[:max(width-1, 0)]) + "…"
	}
	return line
}
