package hunt

import (
	"slices"
	"strings"

	"schism/internal/lazy"
)

// A node that crashes often says why. That sets causes apart better than the faults do.

var (
	lastWords = lazy.Regexp(`exited unexpectedly, exit status \d+: (.*?)(; |\. Earlier: |$)`)
	// Other last lines may be chance.
	complaint = lazy.Regexp(`(?i)panic|fatal|err|exception|assert|fail|corrupt|invalid|not\b`)
	// Quoted text after a space is a value. In a line of JSON, it follows a colon.
	values    = lazy.Regexp(` "[^"]*"| '[^']*'|[\w.-]*[\d/][\w./-]*`)
	plainWord = lazy.Regexp(`[A-Za-z]{3,}`)
)

// crashReason returns the first words of a crashed node in the message of an anomaly, without
// numbers, paths and values. It is "" if they name no cause.
func crashReason(message string) string {
	const enough = 12
	found := lastWords().FindStringSubmatch(message)
	if found == nil || !complaint().MatchString(found[1]) {
		return ""
	}
	return strings.Join(plainWord().FindAllString(values().ReplaceAllString(found[1], " "), enough), " ")
}

// sameCrash compares the messages of two anomalies. sure is false unless both name their cause.
func sameCrash(a, b string) (same, sure bool) {
	a, b = crashReason(a), crashReason(b)
	vague := slices.ContainsFunc([]string{"runtime error", "NullPointer"}, func(words string) bool {
		return a == b && strings.Contains(a, words) // any bug can end like this
	})
	return a == b, a != "" && b != "" && !vague
}
