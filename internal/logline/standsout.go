package logline

import (
	"io"
	"os"
	"slices"
	"strings"
	"time"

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

// StandsOut reports whether the last line of a node shows why it has just exited, although it names
// no error. Some systems exit on purpose, for example after they have received a snapshot. Such a
// line is no chance if it is new, and the other nodes have lately logged none of its kind. own and
// others are the paths of the logs.
func StandsOut(line, own string, others []string) bool {
	const fresh = 2 * time.Second
	info, err := os.Stat(own)
	if err != nil || time.Since(info.ModTime()) > fresh || line == "" || Complains(line) || farewell().MatchString(line) {
		return false
	}
	kind, compared := Kind(line), false
	part := slices.MaxFunc(strings.Split(kind, Wildcard), func(a, b string) int { return len(a) - len(b) })
	for _, path := range others {
		text, err := recent(path)
		compared = compared || err == nil // a spare has no log
		for other := range strings.Lines(text) {
			if strings.Contains(other, part) && Kind(strings.TrimSpace(other)) == kind {
				return false
			}
		}
	}
	return compared
}

// recent returns the end of a log, without colours.
func recent(path string) (string, error) {
	const most = 1 << 20 // bytes
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	size, _ := f.Seek(0, io.SeekEnd)
	text, err := io.ReadAll(io.NewSectionReader(f, max(0, size-most), most))
	return WithoutColours(string(text)), err
}
