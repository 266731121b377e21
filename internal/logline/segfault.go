package logline

import (
	"strings"

	"schism/internal/lazy"
)

// Segfault is the usual name of a wrong access to memory.
const Segfault = "Segmentation fault"

var (
	segfault = lazy.Regexp(Segfault + `|\*\*\* SIGSEGV|signal:? 11\b`)
	// frame matches a function in a stack trace, as gdb, glog and glibc print it. Servers with their
	// own format number the frames, and may log each one like any other line.
	frame = lazy.Regexp(`(?m)(?:#\d+ +0x\w+ in|@ +0x\w+) +([\w:~]+)|\((\w+)(?:\+0x\w+)?\) ?\[0x\w+]$|` +
		`(?:#\d+[:.]?|(?:^|\s)\d{1,2}[:.]) +\(?([A-Za-z_][\w:~]*)[(<]`)
	firstFrame = lazy.Regexp(`#0[:.]? +[\w/]`)
	// handler matches the functions that catch a signal and print the trace.
	handler = lazy.Regexp(`(?i)(back|stack)_?trace|fatal|signal_?handler|sigsegv|sigaction|restore_rt|killpg`)
)

// CaughtSegfault returns a line such as "Segmentation fault in wake, from commit" if a log has the
// stack trace of one, or else "". Many servers in C and C++ catch the signal, print pages of
// details, and then abort.
func CaughtSegfault(log string) string {
	const near, far, enough = 4 << 10, 64 << 10, 3 // bytes, functions
	at := segfault().FindStringIndex(log)
	if at == nil {
		return ""
	}
	trace := log[at[0]:]
	if i := firstFrame().FindStringIndex(trace[:min(len(trace), far)]); i != nil { // other threads may log before it
		trace = trace[i[0]:]
	}
	var functions []string
	for _, m := range frame().FindAllStringSubmatch(trace[:min(len(trace), near)], -1) {
		name := m[1] + m[2] + m[3]
		if handler().MatchString(name) {
			functions = nil
		} else if len(functions) == 0 || functions[len(functions)-1] != name {
			functions = append(functions, name)
		}
		if len(functions) == enough {
			break
		}
	}
	if len(functions) == 0 {
		return ""
	}
	return Segfault + " in " + strings.Join(functions, ", from ")
}

// NamesFunction reports whether CaughtSegfault has made a line.
func NamesFunction(line string) bool { return strings.HasPrefix(line, Segfault+" in ") }
