package hunt

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/checker"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/internal/lazy"
	"schism/internal/yamlnode"
	"schism/run/hunt/internal/shrink"
	"schism/scenario"
)

// A known finding is a scenario whose expect says whether it is fixed. Its first comments have what
// a scenario cannot say: how often it failed, and the last words of its crash.

const lastWordsLabel = "Last words: "

var (
	countInComment     = lazy.Regexp(`(\d{1,4}) of (\d{1,4}) runs? of this file found ([\w-]+)`)
	lastWordsInComment = lazy.Regexp(`(?m)^# ` + lastWordsLabel + `(.*)$`)
)

const mostKnown = 200

// ReadKnown reads the known findings in a folder, which need not exist yet.
func (s *State) ReadKnown(folder string) (err error) {
	if s.KnownDir, err = filepath.Abs(folder); err != nil {
		return err
	}
	entries, err := os.ReadDir(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool {
		return !slices.Contains([]string{".yaml", ".yml"}, strings.ToLower(filepath.Ext(e.Name()))) || e.Name()[0] == '.'
	})
	if len(entries) > mostKnown {
		return fmt.Errorf("%s has %d scenarios, and a hunt takes at most %d", folder, len(entries), mostKnown)
	}
	for _, e := range entries {
		k, err := readKnown(filepath.Join(folder, e.Name()))
		if err != nil {
			return err
		}
		s.Known = append(s.Known, k)
	}
	return err
}

func readKnown(path string) (*Known, error) {
	text, err := scenario.ReadFile(path, strictyaml.MaxBytes)
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(path, text)
	if err != nil {
		return nil, err
	}
	file := filepath.Base(path)
	k := &Known{Name: strings.TrimSuffix(file, filepath.Ext(file)), File: file,
		Fixed: s.Expect.Verdict != checker.Invalid,
		Text:  strings.ReplaceAll(strings.TrimPrefix(string(text), "\ufeff"), "\r\n", "\n"), Failed: 3, Of: 6}
	if !k.Fixed {
		k.Anomalies = union(slices.Clone(s.Expect.Anomalies), s.Expect.Allow)
	}
	comments := heading().FindString(k.Text)
	if m := countInComment().FindStringSubmatch(strings.ReplaceAll(comments, "\n#", "")); m != nil {
		failed, _ := strconv.Atoi(m[1]) // the pattern allows only digits
		of, _ := strconv.Atoi(m[2])
		if 0 < failed && failed <= of {
			k.Failed, k.Of = failed, of
		}
		if k.Anomalies == nil {
			k.Anomalies = m[3:]
		}
	}
	for _, m := range lastWordsInComment().FindAllStringSubmatch(comments, -1) {
		k.LastWords = append(k.LastWords, m[1])
	}
	return k, nil
}

// scenarioOfKnown returns the scenario of a known finding with the system and the client of the
// hunt. They may have changed since it was saved, and the question is whether it fails now.
func (h *hunt) scenarioOfKnown(k *Known) (*shrink.Candidate, error) {
	current, err := h.Parse()
	var theirs, ours yaml.Node
	if err == nil {
		err = errors.Join(ours.Encode(current), yaml.Unmarshal([]byte(k.Text), &theirs))
	}
	if err != nil {
		return nil, err
	}
	root := theirs.Content[0] // it has loaded before
	for _, key := range []string{"cluster", "client"} {
		h.takeOver(root, &ours, key, key)
	}
	yamlnode.Drop(root, "expect")
	text, err := yaml.Marshal(root)
	if err != nil {
		return nil, err
	}
	s, err := scenario.Parse(filepath.Join(h.state.KnownDir, k.File), text)
	if err != nil {
		return nil, err
	}
	h.state.ignoreIn(s)
	return shrink.Brief(s)
}

// takeOver gives a field of a known finding the value of the hunt's scenario, apart from the
// settings in it that a hunt chooses.
func (h *hunt) takeOver(known, current *yaml.Node, key, path string) {
	theirs, ours := yamlnode.Field(known, key), yamlnode.Field(current, key)
	isMap := func(n *yaml.Node) bool { return n == nil || n.Kind == yaml.MappingNode }
	switch {
	case h.Chooses(path) || path == "cluster.guess-leader" && ours == nil:
	case theirs != nil && isMap(theirs) && isMap(ours) || theirs == nil && ours != nil && isMap(ours):
		if theirs == nil {
			theirs = &yaml.Node{Kind: yaml.MappingNode}
		}
		var keys []string
		for _, n := range []*yaml.Node{ours, theirs} {
			for name := range yamlnode.Fields(n) {
				keys = union(keys, []string{name.Value})
			}
		}
		for _, name := range keys {
			h.takeOver(theirs, ours, name, path+"."+name)
		}
		if yamlnode.Drop(known, key); len(theirs.Content) > 0 || ours != nil {
			known.Content = append(known.Content, yamlnode.Scalar(key), theirs)
		}
	default:
		if yamlnode.Drop(known, key); ours != nil {
			known.Content = append(known.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: key}, ours)
		}
	}
}

// SaveKnown writes the new findings of the hunt in dir into a folder of known ones, and marks those
// that seem fixed. It returns a line for each thing that it has done, or could not do.
func (s *State) SaveKnown(dir, folder string) (lines []string, err error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return nil, err
	}
	for _, k := range s.Known {
		if path := filepath.Join(folder, k.File); !k.Fixed && k.seemsFixed() && exists(path) {
			text, err := rewrite(k.Text, func(root *yaml.Node) { yamlnode.Drop(root, "expect") })
			if err == nil {
				err = replace(path, text)
			}
			if err != nil {
				return lines, err
			}
			lines = append(lines, path+" now expects no anomaly")
		}
	}
	for _, f := range s.Ranked() {
		if f.Stage == shrinkingFaults { // it would claim the runs of other causes
			lines = append(lines, f.Name+" is not saved, because its faults have not shrunk yet: resume the hunt")
			continue
		}
		path, err := s.saveKnown(f, dir, folder)
		if err != nil {
			return lines, fmt.Errorf("save %s as known: %w", f.Name, err)
		}
		lines = append(lines, f.Name+" is now known, as "+path)
	}
	return lines, nil
}

func (s *State) saveKnown(f *Finding, dir, folder string) (path string, err error) {
	found, err := os.ReadFile(filepath.Join(dir, f.Name+".yaml"))
	if err != nil {
		return "", err
	}
	home := s.KnownDir // the folder as it was called on the machine of the hunt
	if home == "" {
		home, _ = filepath.Abs(folder) // it was just made
	}
	expect := checker.Expect{Verdict: checker.Invalid}
	for _, name := range union(slices.Concat(f.Anomalies[:1], f.Shows), slices.Concat(f.Aliases, s.Ignore)) {
		switch {
		case !slices.Contains(checker.AnomalyNames(), name): // a check has failed without one
		case name == f.Anomalies[0]:
			expect.Anomalies = []string{name}
		default:
			expect.Allow = append(expect.Allow, name)
		}
	}
	comments := heading().FindString(string(found))
	for _, words := range f.LastWords {
		comments += "# " + lastWordsLabel + history.PlainLine(words) + "\n"
	}
	text, err := rewrite(comments+string(found[len(heading().Find(found)):]), func(root *yaml.Node) {
		if exits := yamlnode.At(root, "expect.exits"); exits != nil {
			_ = exits.Decode(&expect.Exits) // the hunt has written them
		}
		var n yaml.Node
		_ = n.Encode(expect) // it has only texts
		yamlnode.Put(root, "expect", &n)
		relative(root, "", home)
	})
	for i := 1; err == nil; i++ {
		path = filepath.Join(folder, fmt.Sprintf("%s-%d.yaml", f.Anomalies[0], i))
		if old, missing := os.ReadFile(path); missing != nil || string(old) == string(text) {
			return path, replace(path, text)
		}
	}
	return "", err
}

// rewrite changes a scenario, and keeps its first comments.
func rewrite(text string, change func(root *yaml.Node)) ([]byte, error) {
	comments := heading().FindString(text)
	var doc yaml.Node
	if err := yaml.Unmarshal([]byte(text[len(comments):]), &doc); err != nil {
		return nil, err
	}
	change(doc.Content[0])
	changed, err := scenario.Layout(&doc)
	return append([]byte(comments), changed...), err
}

// relative makes the paths in a scenario relative to a folder, if they share one with it besides
// the root. The file then works in each checkout.
func relative(n *yaml.Node, key, folder string) {
	paths := []string{"binary", "tools", "build", "compose", "manifests", "dir", "proto", "ca", "cert", "key"}
	for name, value := range yamlnode.Fields(n) {
		if !slices.Contains([]string{"env", "files", "nemesis"}, name.Value) {
			relative(value, name.Value, folder)
		}
	}
	for i := 0; n.Kind == yaml.SequenceNode && i < len(n.Content); i++ {
		relative(n.Content[i], key, folder)
	}
	top := func(path string) string { return strings.SplitN(path+"/", "/", 3)[1] }
	if n.Kind != yaml.ScalarNode || !slices.Contains(paths, key) || !filepath.IsAbs(n.Value) ||
		top(n.Value) != top(folder) {
		return
	}
	if n.Value, _ = filepath.Rel(folder, n.Value); !strings.HasPrefix(n.Value, ".") { // both are absolute
		n.Value = "./" + n.Value
	}
}
