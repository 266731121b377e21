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
var abortReport = lazy.Regexp(`(?mi)^(===.*===\n)?(.*\*\*\* SIGABRT|` +
	`(.*\b(crashed by|got|caught|received|fatal|error:) )?signal\W{1,4}(6\b|SIGABRT|Abort))`)

// AboveAbortReport returns the last entry of a log before the pages of details with which a server
// hides why it has aborted, or "".
func AboveAbortReport(log string) string {
	if at := abortReport().FindStringIndex(log); at != nil {
		return LastEntry(log[:at[0]])
	}
	return ""
}
