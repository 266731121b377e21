package strictyaml

import (
	"bytes"
	"regexp"
	"slices"
	"sort"
	"strings"
	"unicode/utf8"

	"gopkg.in/yaml.v3"

	"schism/internal/lazy"
)

// stray is a character that looks like one that YAML needs. Editors, web pages and chats put it in
// place of that one.
type stray struct {
	name    string
	find    func() *regexp.Regexp // the character follows after the first group
	repair  string                // takes the place of what find finds; harmless where the character may stand
	instead string                // what to write
}

var strays = []stray{
	{"a tab", lazy.Regexp(`^([ -]*)\t+`), "$1 ", "write spaces: YAML has no tabs before the first word of a line"},
	{"a no-break space", lazy.Regexp(`()[\x{a0}\x{2007}\x{202f}]`), " ", "write an ordinary space"},
	{"a wide space", lazy.Regexp(`()[\x{2000}-\x{200a}\x{3000}]`), " ", "write an ordinary space"},
	{"an invisible character", lazy.Regexp(`()[\x{200b}-\x{200d}\x{2060}\x{feff}]`), "", "delete it"},
	{"a long dash", lazy.Regexp(`^( *)[–—−]`), "$1-", "write -"},
	{"a wide colon", lazy.Regexp(`()：`), ": ", "write : and a space"},
	{"a typographic quote", lazy.Regexp(`()[“”„][^“”]*[“”]?`), "x", `write "`},
	{"a typographic quote", lazy.Regexp(`()[‘’‚][^‘’]*[‘’]?`), "x", "write '"},
}

// column returns where the character stands in a line, from 1 on, or 0.
func (s stray) column(line string) int {
	at := s.find().FindStringSubmatchIndex(line)
	if at == nil {
		return 0
	}
	return utf8.RuneCountInString(line[:at[3]]) + 1
}

// maxRepairs is how many groups of tabs a line may begin with. All other characters are repaired at
// once.
const maxRepairs = 5

// repaired returns the text with its first n lines repaired.
func (s stray) repaired(lines []string, n int) []byte {
	lines = slices.Clone(lines)
	for i, line := range lines[:n] {
		for range maxRepairs {
			line = s.find().ReplaceAllString(line, s.repair)
		}
		lines[i] = line
	}
	return []byte(strings.Join(lines, "\n"))
}

// blameStray reports the stray character that causes a syntax error: without it, YAML does not have
// this error.
func (d *Document) blameStray(data []byte, cause error) bool {
	lines := strings.Split(string(data), "\n")
	for _, s := range strays {
		cured := func(n int) bool {
			dec := yaml.NewDecoder(bytes.NewReader(s.repaired(lines, n)))
			err := dec.Decode(new(yaml.Node))
			if err == nil { // as in parse: the error may come after the end of the first document
				err = dec.Decode(new(yaml.Node))
			}
			return err == nil || err.Error() != cause.Error()
		}
		if !cured(len(lines)) {
			continue
		}
		n := sort.Search(len(lines), cured)
		d.add(n, s.column(lines[n-1]), s.instead, "invalid YAML: "+s.name+" is not allowed here")
		return true
	}
	return false
}

// refuseStrays reports names that begin with a stray character. To YAML it is a part of the name.
func (d *Document) refuseStrays(n *yaml.Node) bool {
	ok := true
	for i, child := range n.Content {
		if s := leadingStray(child); s != nil && n.Kind == yaml.MappingNode && i%2 == 0 {
			d.Fail(child, "", "wrong name %q", child.Value)
			ok = false
		}
		ok = d.refuseStrays(child) && ok
	}
	return ok
}

// leadingStray returns the stray character with which a text without quotes begins.
func leadingStray(n *yaml.Node) *stray {
	if n.Kind != yaml.ScalarNode || n.Style != 0 || n.Value == "" || n.Value[0] < utf8.RuneSelf {
		return nil // the only stray in ASCII is the tab, and such a text cannot begin with one
	}
	for i, s := range strays {
		if s.column(n.Value) == 1 {
			return &strays[i]
		}
	}
	return nil
}
