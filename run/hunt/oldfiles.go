package hunt

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/history"
	"schism/internal/lazy"
	"schism/run/hunt/internal/shrink"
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

// upgrade completes a finding that came back under an earlier version of schism. Its file may lack
// the folder of the client, and before the end, its count is that of a larger scenario.
func (fs findings) upgrade(f *Finding) {
	if f.Share > 0 || f.Failed == 0 {
		return
	}
	now, err := fs.read(f)
	if err == nil {
		now, err = shrink.Brief(now.Scenario)
	}
	if err == nil {
		if f.Examined {
			f.Share = float64(f.Failed) / float64(f.Of)
			f.Stage, f.Shows, f.Needs = controlling, slices.Clone(f.Anomalies), fs.traits(now)
		} else {
			f.Failed, f.Of, f.Rejected = 0, 0, nil
		}
		err = fs.write(f, now)
	}
	if err != nil {
		fs.o.Say("! %s: %v", f.Name, err)
	}
}
