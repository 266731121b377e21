package hunt

import (
	"strings"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
)

// The files of 9345368a and earlier versions have sentences without codes. Only this file reads
// them, when a hunt is resumed. So it keeps the old wording, whatever later versions write.

var oldCrash = lazy.Regexp(`exited unexpectedly, exit status \d+: (.*?)(; |\. Earlier: |$)`)

// orOldWords returns the last words of a crash, or else those in its message.
func orOldWords(lastWords []string, message string) []string {
	if lastWords == nil {
		for _, found := range oldCrash().FindAllStringSubmatch(message, -1) {
			lastWords = append(lastWords, found[1])
		}
	}
	return lastWords
}

// upgradeState adds the fields that an old hunt.json lacks.
func upgradeState(s *State) {
	for _, f := range s.Findings {
		f.LastWords = orOldWords(f.LastWords, f.message(checker.CrashedNode))
	}
	for _, seen := range s.Seen {
		seen.LastWords = orOldWords(seen.LastWords, seen.Messages[checker.CrashedNode])
	}
}

// upgradeResult adds the fields that an old result lacks, as far as a resumed hunt reads them.
func upgradeResult(r *checker.Result) {
	for i, a := range r.Anomalies {
		if a.Name == checker.CrashedNode {
			r.Anomalies[i].LastWords = orOldWords(a.LastWords, a.Message)
		}
	}
	for i, w := range r.Worth {
		if _, way, found := strings.Cut(w.Seen, "but the nodes do not use these links: "); found && w.Code == "" {
			way, _, _ = strings.Cut(way, ". ")
			r.Worth[i].Code, r.Worth[i].Bypass = history.CodeBypassed, way
		}
	}
}
