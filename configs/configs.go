// Package configs embeds the scenarios that come with schism, so that the binary can run them
// without other files.
package configs

import (
	"embed"
	"io/fs"
	"path"
	"slices"
	"strings"
)

//go:embed calibration clients etcd all:findings mariadb nats own postgres promises raft redis zoo
var files embed.FS

// Read returns a file by its path in the repository: "configs/raft/lost-write.yaml".
func Read(path string) ([]byte, error) { return files.ReadFile(strings.TrimPrefix(path, root)) }

const root = "configs/"

// Findings returns the names of the scenarios in configs/findings. A finding is NAME/scenario.yaml,
// or SYSTEM/NAME.yaml if it shares its image with other findings.
func Findings() (names []string) {
	for _, s := range Find("findings") {
		names = append(names, s.Name)
	}
	slices.Sort(names)
	return names
}

// Scenario is a bundled scenario.
type Scenario struct {
	Name string // "lost-write"; with its folder if there are several: "raft/list-append"
	Path string // in the repository: "configs/raft/lost-write.yaml"
}

// Scenarios returns all scenarios, in the order of their paths.
func Scenarios() []Scenario {
	var all []Scenario
	count := make(map[string]int) // of scenarios with this last part of the name
	for _, file := range below(".") {
		if path.Ext(file) == ".yaml" {
			all = append(all, Scenario{Name: long(file), Path: root + file})
			count[path.Base(long(file))]++
		}
	}
	for i, s := range all {
		if short := path.Base(s.Name); count[short] == 1 {
			all[i].Name = short
		}
	}
	return all
}

// long is the name of a scenario with its folder. A finding has the name of its folder.
func long(file string) string {
	return strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(path.Clean(file), root), ".yaml"), "/scenario")
}

// Find returns the scenarios that a name or a path means: one; all of a folder; several of the same
// name; or none.
func Find(name string) []Scenario {
	var exact, inside, same []Scenario
	name = long(name)
	for _, s := range Scenarios() {
		switch full := long(s.Path); {
		case full == name:
			exact = append(exact, s)
		case strings.HasPrefix(full, name+"/"):
			inside = append(inside, s)
		case path.Base(full) == name:
			same = append(same, s)
		}
	}
	for _, found := range [][]Scenario{exact, inside} {
		if len(found) > 0 {
			return found
		}
	}
	return same
}

// Beside returns the paths of the files that a scenario uses, such as its client program: those
// files and folders beside it that its text names. The folder _NAME has the Go source of the
// program NAME.
func (s Scenario) Beside() []string {
	var all []string
	text, _ := Read(s.Path) // it is embedded
	folder := path.Dir(strings.TrimPrefix(s.Path, root))
	entries, _ := fs.ReadDir(files, folder)
	for _, e := range entries {
		if path.Ext(e.Name()) != ".yaml" && strings.Contains(string(text), strings.TrimPrefix(e.Name(), "_")) {
			for _, file := range below(path.Join(folder, e.Name())) {
				all = append(all, root+file)
			}
		}
	}
	return all
}

func below(folder string) (all []string) {
	_ = fs.WalkDir(files, folder, func(file string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() {
			all = append(all, file)
		}
		return nil
	})
	return all
}
