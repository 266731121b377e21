package main

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"gopkg.in/yaml.v3"
)

// system is a folder with a manifest. README.md describes the fields.
type system struct {
	Findings string // a second folder of the system, relative to the first
	Debian   map[string]string
	Programs map[string]program
	Newer    []string // settings for the plain scenarios that an older schism may not know
	Bugs     map[string]*bug

	name, dir string
}

type bug struct {
	Aside   bool
	Finding string
	Plain   string
	Set     []string
	Signs   []sign

	name   string
	system *system
}

func (b *bug) String() string { return b.system.name + "/" + b.name }

// scenario returns the file that shows the bug, in the prepared folder of its system.
func (b *bug) scenario() string { return cmp.Or(b.Finding, b.name) + ".yaml" }

func (b *bug) sharesHunt(other *bug) bool {
	return b.system == other.system && b.Plain == other.Plain && slices.Equal(b.Set, other.Set)
}

func loadSystems(root string) (all []*system, err error) {
	files, _ := filepath.Glob(filepath.Join(root, "*", "system.yaml"))
	if len(files) == 0 {
		return nil, fmt.Errorf("%s has no systems: run this at the top of the checkout, or use -systems", root)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		s := &system{dir: filepath.Dir(file), name: filepath.Base(filepath.Dir(file))}
		decoder := yaml.NewDecoder(bytes.NewReader(text))
		decoder.KnownFields(true)
		if err := decoder.Decode(s); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		for name, b := range s.Bugs {
			if b == nil || len(b.Signs) == 0 {
				return nil, fmt.Errorf("%s: the bug %s needs signs", file, name)
			}
			b.name, b.system, b.Plain = name, s, cmp.Or(b.Plain, "plain.yaml")
		}
		all = append(all, s)
	}
	return all, nil
}

// choose returns the bugs with these names, or of the systems with these names. No name means all.
func choose(systems []*system, names []string, aside bool) (bugs []*bug, err error) {
	unused := slices.Clone(names)
	for _, s := range systems {
		for _, name := range slices.Sorted(maps.Keys(s.Bugs)) {
			b := s.Bugs[name]
			means := func(name string) bool { return name == s.name || name == b.String() }
			if (aside || !b.Aside) && (len(names) == 0 || slices.ContainsFunc(names, means)) {
				bugs, unused = append(bugs, b), slices.DeleteFunc(unused, means)
			}
		}
	}
	if len(unused) > 0 {
		return nil, fmt.Errorf("%s is no SYSTEM or SYSTEM/BUG, or it is put aside and needs -aside", unused[0])
	}
	return bugs, nil
}
