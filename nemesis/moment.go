package nemesis

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"schism/cluster"
	"schism/configs/strictyaml"
)

// Moment is a condition that any program shows from outside: it writes a line to its log, or makes
// a call to its disk. The name of the step then stands for the node that was the first to do so.
// If the next step kills nodes, the disk holds the call until they are dead.
type Moment struct {
	Log    string `yaml:"log,omitempty"`    // a regular expression for a part of the line
	Before string `yaml:"before,omitempty"` // a call
	After  string `yaml:"after,omitempty"`
	Files  string `yaml:"files,omitempty"` // a pattern, as in DamageFiles; "": all
	Hit    int    `yaml:"hit,omitempty"`   // which of these calls of a node; 0: the first
	At     Group  `yaml:"at,omitempty"`    // nil: all nodes
	// Optional lets the sequence go on with a random node if the moment does not come.
	Optional bool `yaml:"optional,omitempty"`
}

// Choices lists the calls, for the schema.
func (*Moment) Choices() map[string][]string {
	return map[string][]string{"before": diskCalls(), "after": diskCalls()}
}

func diskCalls() []string {
	return []string{cluster.CallCreate, cluster.CallFsync, cluster.CallRename, cluster.CallTruncate, cluster.CallUnlink,
		cluster.CallWrite}
}

// MarshalYAML writes the moment on one line.
func (m *Moment) MarshalYAML() (any, error) { return flowFields(*m) }

// call returns the call of the moment, or "". The moment may be nil.
func (m *Moment) call() string {
	if m == nil {
		return ""
	}
	return cmp.Or(m.Before, m.After)
}

// selectors returns the selectors of the moment, which may be nil.
func (m *Moment) selectors() (all []*Selector) {
	for i := 0; m != nil && i < len(m.At); i++ {
		all = append(all, &m.At[i])
	}
	return all
}

func (m *Moment) check(nodes []string, d *strictyaml.Document) {
	const example = `write until: {log: "installing snapshot"}, or until: {before: rename, files: "*.snap"}`
	_, badLine := regexp.Compile(m.Log)
	switch call := m.call(); {
	case (m.Log == "") == (call == "") || m.Before != "" && m.After != "":
		d.Errorf(example, []any{m}, "until needs exactly one of log, before and after")
	case badLine != nil:
		d.Errorf(`escape special characters with a backslash, in single quotes: 'term \(new\)'`,
			[]any{&m.Log}, "log is a regular expression: %v", badLine)
	case call == "" && m.Files != "":
		d.Errorf(example, []any{&m.Files}, "files needs before or after")
	case d.Has(&m.Hit) && (call == "" || m.Hit < 1):
		d.Errorf("write until: {before: fsync, hit: 2}", []any{&m.Hit}, "hit counts the calls to a disk, from 1")
	case call != "":
		checkCall(call, []any{&m.Before, &m.After}, &m.Files, d)
	}
	m.At.check(nodes, d)
}

// checkCall reports an unknown call, which is written at a place, or a wrong pattern for its files.
func checkCall(call string, at []any, files *string, d *strictyaml.Document) {
	switch _, badFiles := path.Match(*files, "x"); {
	case !slices.Contains(diskCalls(), call):
		d.Errorf("the calls are "+strings.Join(diskCalls(), ", "), at, "unknown call %q", call)
	case badFiles != nil || path.IsAbs(*files):
		d.Errorf(`write the end of a path in the data directory: files: "wal/*.log"`, []any{files},
			"%q is not a pattern for files", *files)
	}
}
