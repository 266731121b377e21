package logline

import (
	"io"
	"os"
	"slices"
	"strings"

	"schism/internal/lazy"
)

var (
	complaint = lazy.Regexp(`(?i)panic|fatal|err|exception|assert|fail|corrupt|invalid|n[o']t\b|segmentation|` +
		`unable|unexpected|missing|illegal|mismatch|broken`)
	// A program says such things after any error.
	farewell = lazy.Regexp(`(?i)\b(exit|stop|shut|clos|quit|terminat|abort|finish|done|(good)?bye)`)
)

// Complains reports whether a line names an error.
func Complains(line string) bool { return complaint().MatchString(line) }

// Unshared follows the last line of a program if StandsOut holds for it.
const Unshared = "; the other nodes have not logged that"

// enoughLines is the length from which a log is taken for more than a greeting.
const enoughLines = 50

// StandsOut reports whether the last line of a node shows why it has exited, although it names no
// error. Some systems exit on purpose, for example after they have received a snapshot. Such a
// line is no chance if the node logs much, and the other nodes have lately logged none of its kind.
// own and others are the paths of the logs.
func StandsOut(line, own string, others []string) bool {
	if line == "" || Complains(line) || farewell().MatchString(line) || len(recent(own)) < enoughLines {
		return false
	}
	var theirs []string
	for _, path := range others {
		theirs = append(theirs, recent(path)...)
	}
	kind := Kind(line)
	part := slices.MaxFunc(strings.Split(kind, Wildcard), func(a, b string) int { return len(a) - len(b) })
	alike := func(other string) bool {
		return strings.Contains(other, part) && Kind(strings.TrimSpace(other)) == kind
	}
	return len(theirs) >= enoughLines && !slices.ContainsFunc(theirs, alike)
}

// recent returns the last lines of a log, or none if it cannot be read.
func recent(path string) []string {
	const most = 1 << 20 // bytes
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close()
	size, _ := f.Seek(0, io.SeekEnd)
	text, _ := io.ReadAll(io.NewSectionReader(f, max(0, size-most), most))
	return slices.Collect(strings.Lines(WithoutColours(string(text))))
}
