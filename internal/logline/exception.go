package logline

import (
	"regexp"

	"schism/internal/lazy"
)

// bareException matches an exception without a message, such as a failed assert.
var bareException = lazy.Regexp(`^[\w.]+(Error|Exception)$`)

// WithPlace adds the function to a line that only names an exception of Java or Python, if the log
// has its stack trace. For Python, it also adds the statement.
func WithPlace(line, log string) string {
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
