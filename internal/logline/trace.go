package logline

import (
	"slices"
	"strings"

	"schism/internal/lazy"
)

// Many programs log an error with its stack trace, and then exit. The last frame is the same for
// all errors, so it would make one finding of them.

var (
	// goPlace matches the second line of a frame of Go. The first one names the function.
	goPlace = lazy.Regexp(`^\t\S+\.(go|s):\d+( \+0x[0-9a-f]+)?$`)
	// otherFrame matches a frame of Java, .NET, Node.js, Ruby, Rust, glog or gdb.
	otherFrame = lazy.Regexp(`^\s+(at \S|from \S+:\d+:in |\d+: +\S|@ +0x)|^#\d+ +0x`)
	// aroundFrames matches the other lines of a trace.
	aroundFrames = lazy.Regexp(`^(\s|\}?$|goroutine \d+ \[|Node\.js v\d|(?i:stack ?(back)?trace):$)`)
	timeOfDay    = lazy.Regexp(`\d\d:\d\d:\d\d`)
)

// AboveTrace returns the error above the stack trace with which a log ends, or "". An error may
// wrap others, each on a line of its own. Then the first one follows, as the cause.
func AboveTrace(log string) string {
	const mostWrapped = 8
	lines, traced := withoutTrace(strings.Split(log, "\n"))
	if !traced || len(lines) == 0 {
		return ""
	}
	last := lines[len(lines)-1]
	for range mostWrapped {
		if timeOfDay().MatchString(lines[len(lines)-1]) { // the entry of the log begins here
			break
		} else if lines, _ = withoutTrace(lines[:len(lines)-1]); len(lines) == 0 {
			return last
		}
	}
	switch first := lines[len(lines)-1]; {
	case first == last || !timeOfDay().MatchString(first) || !Complains(first):
		return last
	case Complains(last):
		return last + After + first
	default:
		return first
	}
}

// withoutTrace removes a stack trace from the end of some lines, and reports whether it had frames.
func withoutTrace(lines []string) (above []string, traced bool) {
	function := false
	for i, line := range slices.Backward(lines) {
		place := goPlace().MatchString(line)
		if place || otherFrame().MatchString(line) {
			traced = true
		} else if !function && !aroundFrames().MatchString(line) {
			return lines[:i+1], traced
		}
		function = place
	}
	return nil, traced
}
