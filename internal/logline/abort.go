package logline

import (
	"strings"

	"schism/internal/lazy"
)

// abort matches the lines after which a program in C or C++ always ends: an assertion of glibc or
// musl, one of Redis, a fatal line of glog, and an exception that nothing has caught.
var abort = lazy.Regexp("(?m)^(.*: Assertion [`'‘].* failed|Assertion failed: |" +
	`.* # (==> .* is not true|Guru Meditation: )|F\d{4,8} \d\d:\d\d:\d\d|terminate called (.*\n +what\(\))?).*$`)

// Abort returns the first such message of a log as one line, or "".
func Abort(log string) string { return strings.Join(strings.Fields(abort().FindString(log)), " ") }

// abortReport matches the beginning of what a server prints when it catches its own abort.
var abortReport = lazy.Regexp(`(?mi)^(=== .* ===\n)?.*(crashed by signal: 6\b|got signal:? 6\b|\*\*\* SIGABRT|` +
	`Caught signal \(Aborted\))`)

// WithoutAbortReport cuts off the pages of details with which a server hides why it has aborted.
func WithoutAbortReport(log []byte) []byte {
	if at := abortReport().FindIndex(log); at != nil && at[0] > 0 {
		return log[:at[0]]
	}
	return log
}
