package cli

import (
	"fmt"
	"io"
	"sync"
	"time"

	"schism/history"
)

// statusLine prints messages, and below them one line that shows how a long job is going. Without a
// terminal, that line appears once a minute.
type statusLine struct {
	out    io.Writer
	screen *screen // nil: there is no terminal
	began  time.Time

	mu    sync.Mutex
	last  string
	shown time.Time
}

func newStatusLine(w io.Writer) *statusLine {
	l := &statusLine{out: w, screen: newScreen(w), began: time.Now()}
	if l.screen != nil {
		l.out = l.screen.out
	}
	return l
}

// eraseLine erases the line, so that the next text takes its place.
const eraseLine = "\r\x1b[K"

// print prints a message with the time since the start.
func (l *statusLine) print(message string) {
	l.printLine(fmt.Sprintf("%7v  %s", time.Since(l.began).Round(time.Second), message))
}

func (l *statusLine) printLine(line string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text := history.Plain(line) + "\n"
	if l.screen != nil {
		text = eraseLine + text + l.last
	}
	_, _ = io.WriteString(l.out, text) // a closed terminal must not end the job
}

func (l *statusLine) show(status string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.screen != nil:
		l.last = cut(status, l.screen.width()-1)
		_, _ = io.WriteString(l.out, eraseLine+l.last)
	case time.Since(l.shown) >= time.Minute:
		l.shown = time.Now()
		_, _ = io.WriteString(l.out, status+"\n")
	}
}

func (l *statusLine) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.last = ""; l.screen != nil {
		_, _ = io.WriteString(l.out, eraseLine)
	}
}
