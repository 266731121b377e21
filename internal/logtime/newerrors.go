package logtime

import (
	"io/fs"
	"time"

	"schism/internal/lazy"
)

// mild matches the level of a line, also as the first letter, as glog has it.
var mild = lazy.Regexp(`(?i:\b(wa?rn|warning)\b|\blevel"?[=:] ?"?(info|debug)\b)|\b(INFO?|DEBUG|NOTICE)\b|` +
	`\[Note\]|^[IW]\d{4,8} `)

// Mild reports whether a line calls itself a warning or less. A correct node also logs such lines
// after a crash.
func (l Line) Mild() bool { return mild().MatchString(l.Text) }

// NewErrors returns the first errors of an excerpt that appear at no other time, each kind once. A
// node that cannot load its data often says so once, and then keeps quiet. There are none if a node
// keeps repeating an error: that one says more. The query must have no moments.
func NewErrors(dir fs.FS, q Query) (lines []Line) {
	const most, burst = 3, 10 * time.Second
	first := make(map[*Kind]time.Duration)
	for _, l := range Read(dir, q).Lines {
		since, seen := first[l.Kind]
		switch {
		case !trouble().MatchString(l.Text):
		case seen && l.At-since > burst:
			return nil
		case !seen:
			first[l.Kind] = l.At
			if !l.Kind.Elsewhere && !l.Mild() && len(lines) < most {
				lines = append(lines, l)
			}
		}
	}
	return lines
}
