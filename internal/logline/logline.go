// Package logline sorts the lines of logs into kinds. Two lines are of one kind if they differ only
// in numbers, names, addresses, times and hashes: most likely, one statement has printed both.
package logline

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"schism/internal/lazy"
)

// File returns the path of a node's log in the directory of a run.
func File(dir, node string) string { return filepath.Join(dir, "nodes", node, node+".log") }

// Wildcard stands in a kind for all that was masked.
const Wildcard = "*"

// longest limits a kind, in bytes. The message of a line mostly comes before its details.
const longest = 160

var (
	colour = lazy.Regexp(`\x1b(\[[0-9;:?]*[A-Za-z]|\(B)`)
	word   = lazy.Regexp(`[\pL\pN]+`)
	// wildcards matches masked words with nothing but signs between them, such as a time or a list.
	wildcards = lazy.Regexp(`-?\*(?:[^\pL\pN*]*\*)*`)
	uuid      = lazy.Regexp(`(?i)\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`)
	numbered  = lazy.Regexp(`^(\pL{3,})\d+$`)
	mainField = lazy.Regexp(`"@?(?:level|msg|message|err|error)": ?"(?:[^"\\]|\\.)*"?`)
	calendar  = strings.Fields("Mon Tue Wed Thu Fri Sat Sun Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec AM PM")
)

// Clean returns a line as a terminal shows it: without colours and without its line break.
func Clean(line string) string { return strings.TrimRight(WithoutColours(line), "\r\n") }

// WithoutColours removes the codes that colour a text in a terminal.
func WithoutColours(text string) string {
	if !strings.Contains(text, "\x1b") {
		return text
	}
	return colour().ReplaceAllString(text, "")
}

// Kind masks what varies in a line or in the name of a file: "n2 leads in term 7" is of the kind
// "* leads in term *". It also masks the given names, such as those of nodes.
func Kind(line string, names ...string) string {
	kind := masked(line, names)
	if len(kind) > longest {
		if gist := Gist(line); gist != line {
			kind = masked(gist, names)
		}
	}
	if len(kind) > longest {
		kind = strings.ToValidUTF8(kind[:longest], "") + Wildcard
	}
	return strings.TrimSpace(kind)
}

// Gist puts wildcards in place of the fields before the level, the message and the error of a line
// of JSON. Many loggers sort their fields, so that these come after a dozen that all lines have. It
// returns other lines as they are.
func Gist(line string) string {
	if !strings.HasPrefix(line, "{") || !strings.Contains(line, `msg"`) && !strings.Contains(line, `message"`) {
		return line
	}
	gist, end := "", 0
	for _, at := range mainField().FindAllStringIndex(line, -1) {
		gist, end = gist+Wildcard+line[at[0]:at[1]], at[1]
	}
	return gist + line[end:]
}

func masked(line string, names []string) string {
	line = line[:min(len(line), 4*longest)]
	if strings.Count(line, "-") >= 4 { // some of its groups may have only letters
		line = uuid().ReplaceAllString(line, Wildcard)
	}
	for _, name := range names {
		line = withoutName(line, name)
	}
	line = strings.Map(func(r rune) rune {
		if r == unicode.ReplacementChar || unicode.IsControl(r) {
			return '*'
		}
		return r
	}, line)
	return wildcards().ReplaceAllString(word().ReplaceAllStringFunc(line, mask), Wildcard)
}

// withoutName masks a name wherever it is not part of a longer word.
func withoutName(line, name string) string {
	parts := strings.Split(line, name)
	for i := 1; i < len(parts); i++ {
		inWord := strings.TrimRightFunc(parts[i-1], unicode.IsLetter) != parts[i-1] ||
			strings.TrimLeftFunc(parts[i], unicode.IsLetter) != parts[i]
		if inWord {
			parts[i] = name + parts[i]
		} else {
			parts[i] = Wildcard + parts[i]
		}
	}
	return strings.Join(parts, "")
}

// mask returns a word, or a wildcard if the word is a value.
func mask(word string) string {
	hex := strings.Trim(word, "0123456789abcdefABCDEF") == ""
	if strings.ContainsFunc(word, unicode.IsNumber) {
		if m := numbered().FindStringSubmatch(word); m != nil && !hex {
			return m[1] + Wildcard // segment12
		}
		return Wildcard
	}
	if hex && len(word) >= 8 || random(word) || slices.Contains(calendar, word) {
		return Wildcard
	}
	return word
}

// random reports whether a word has more capitals than a name in a program would: "xKjWqPzb".
func random(word string) bool {
	capitals := 0
	for _, r := range word {
		if unicode.IsUpper(r) {
			capitals++
		}
	}
	return len(word) >= 8 && 3*capitals > len(word) && capitals < len(word)
}

// Pattern returns a regular expression that matches all lines of a kind.
func Pattern(kind string) string {
	parts := strings.Split(strings.Trim(kind, Wildcard+" "), Wildcard)
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(part)
	}
	return strings.Join(parts, ".*")
}

// Glob returns the kind of a path, as a pattern for path.Match.
func Glob(path string, names ...string) string {
	parts := strings.Split(strings.NewReplacer("[", Wildcard, `\`, Wildcard).Replace(path), "/")
	for i, part := range parts {
		parts[i] = Kind(part, names...)
	}
	return strings.Join(parts, "/")
}
