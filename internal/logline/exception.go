package logline

import (
	"regexp"
	"strings"

	"schism/internal/lazy"
)

// bareException matches an exception without a message, such as a failed assert.
var bareException = lazy.Regexp(`^[\w.]+(Error|Exception)$`)

// WithPlace adds the function to a line that only names an exception of Java or Python, or a
// runtime error of Go, if the log has its stack trace. For Python, it also adds the statement.
func WithPlace(line, log string) string {
	if strings.HasPrefix(line, runtimeError) {
		_, trace, _ := strings.Cut(log, line)
		if name := panicking(trace); name != "" {
			return line + inFunction + name
		}
	}
	if !bareException().MatchString(line) {
		return line
	}
	name := regexp.QuoteMeta(line)
	trace := regexp.MustCompile(`(?m)` + name + `\n\tat (?:\S*\.)?([\w$]+\.[\w$<>]+)\(|` +
		`, line \d+, in (\S+)\n    (.*)\n(?:    .*\n)*` + name + `$`)
	all := trace.FindAllStringSubmatch(log, -1)
	if all == nil {
		return line
	}
	last := all[len(all)-1]
	if last[1] != "" {
		return line + " in " + last[1]
	}
	return line + " in " + last[2] + ": " + last[3]
}

const runtimeError, inFunction = "panic: runtime error", ", in "

// CutPlace splits a runtime error of Go from the function that WithPlace has added, if any.
func CutPlace(line string) (message, function string) {
	if !strings.HasPrefix(line, runtimeError) {
		return line, ""
	}
	message, function, _ = strings.Cut(line, inFunction)
	return message, function
}

// goFrame matches a function in a stack trace of Go, without the path of its package.
var goFrame = lazy.Regexp(`(?m)^(?:\S*/)?(\S+)\(.*\)\n\t`)

// panicking returns the function in which the first goroutine of a trace has failed, or "". Those
// above a call of panic have only passed the error on.
func panicking(trace string) (name string) {
	_, trace, _ = strings.Cut(trace, "\ngoroutine ")
	trace, _, _ = strings.Cut(trace, "\n\n")
	for _, m := range goFrame().FindAllStringSubmatch(trace, -1) {
		if m[1] == "panic" {
			name = ""
		} else if name == "" && !strings.HasPrefix(m[0], "runtime.") && !strings.HasPrefix(m[0], "internal/runtime/") {
			name = m[1]
		}
	}
	return name
}
