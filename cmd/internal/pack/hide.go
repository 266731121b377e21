package pack

import (
	"cmp"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/internal/logtime"
	"schism/internal/secrets"
)

// hider replaces the paths of the sender in texts.
type hider struct {
	paths *regexp.Regexp
	with  map[string]string
}

// anyHome also matches the home of another user, or on another machine, where the run may have
// been.
const anyHome = `/(?:home|Users)/[\w.-]+`

// newHider replaces the directories of the run and of the pack by a dot, the files that have moved
// into the pack by their names there, and the current and the home directory by a tilde.
func newHider(run, pack string, moved map[string]string) hider {
	h := hider{with: make(map[string]string)}
	add := func(path, with string) {
		path, err := filepath.Abs(path)
		if err == nil && path != "/" {
			real, _ := filepath.EvalSymlinks(path)
			h.with[path], h.with[cmp.Or(real, path)] = with, with
		}
	}
	add(".", "~")
	if home, err := os.UserHomeDir(); err == nil {
		add(home, "~")
	}
	for from, to := range moved {
		add(from, to)
	}
	add(run, ".")
	add(pack, ".")
	var patterns []string
	for _, path := range slices.SortedFunc(maps.Keys(h.with), func(a, b string) int { return len(b) - len(a) }) {
		patterns = append(patterns, regexp.QuoteMeta(path))
	}
	// A path is no part of a longer name. Before it may stand the \n of a quoted text, and after it a
	// full stop.
	h.paths = regexp.MustCompile(`(^|[^\w.-]|\\[nt])(` + strings.Join(append(patterns, anyHome), "|") +
		`)(\.?(?:$|[^\w.-]))`)
	return h
}

func (h hider) hide(text string) string {
	var hidden strings.Builder
	for strings.Contains(text, "/") {
		m := h.paths.FindStringSubmatchIndex(text)
		if m == nil {
			break
		}
		hidden.WriteString(text[:m[4]] + cmp.Or(h.with[text[m[4]:m[5]]], "~"))
		if text = text[m[5]:]; strings.HasPrefix(text, "/") { // the rest of this path is no new one
			hidden.WriteString("/")
			text = text[1:]
		}
	}
	return hidden.String() + text
}

// copy hides paths, and passwords if masked is set. It returns how the lines have moved.
func (h hider) copy(out io.Writer, in io.Reader, masked bool) (logtime.Shifts, error) {
	return logtime.Rewrite(out, in, func(line string) string {
		if masked {
			line = secrets.Mask(line)
		}
		return h.hide(line)
	})
}
