package logline

import (
	"strings"

	"schism/internal/lazy"
)

// abort matches the lines after which a program in C or C++ always ends: an assertion of glibc or
// musl, a fatal line of glog, and an exception that nothing has caught.
var abort = lazy.Regexp("(?m)^(.*: Assertion [`'‘].* failed|Assertion failed: |" +
	`F\d{4,8} \d\d:\d\d:\d\d|terminate called (.*\n +what\(\))?).*$`)

// Abort returns the first such message of a log as one line, or "".
func Abort(log string) string { return strings.Join(strings.Fields(abort().FindString(log)), " ") }
