package cli

import (
	"path"
	"path/filepath"
	"strings"
	"testing"

	"schism/configs"
)

// TestBuiltin loads every scenario of the binary in a folder without other files.
func TestBuiltin(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	all := configs.Scenarios()
	if len(all) < 100 {
		t.Errorf("the binary has %d scenarios", len(all))
	}
	for _, s := range all {
		for _, name := range []string{s.Name, s.Path, "./" + s.Path} {
			if found := configs.Find(name); len(found) != 1 || found[0] != s {
				t.Errorf("%s means %v", name, found)
			}
		}
		entries, err := loadBuiltin(s)
		if err != nil {
			t.Error(err)
			continue
		}
		if entries[0].Path != s.Path {
			t.Errorf("%s has the path %s", s.Name, entries[0].Path)
		}
	}
	for folder, want := range map[string]string{"configs/own": "configs/own/image.yaml", "list-append": ""} {
		found := configs.Find(folder)
		if want != "" && (len(found) != 1 || found[0].Path != want) || want == "" && len(found) != 2 {
			t.Errorf("%s means %v", folder, found)
		}
	}
}

// TestExampleFiles checks that a scenario brings the files that it uses, and no others.
func TestExampleFiles(t *testing.T) {
	for name, want := range map[string][]string{
		"lost-write":         {"lost-write.yaml"},
		"redis-lock":         {"redis-lock.yaml"},
		"stale-read-python":  {"stale-read-python.yaml", "client.py"},
		"configs/own/image":  {"image.yaml", filepath.Join("etcd", "Dockerfile")},
		"seaweed-half-entry": {"seaweed-half-entry.yaml", "_kv/main.go", "_kv/go.mod", "_kv/go.sum"},
	} {
		s, err := builtin(name)
		if err != nil {
			t.Fatal(err)
		}
		files, err := exampleFiles(s)
		if err != nil {
			t.Fatal(err)
		}
		got := make(map[string]bool)
		for _, f := range files {
			got[f.name] = len(f.content) > 0
		}
		for _, file := range want {
			if !got[file] {
				t.Errorf("%s lacks %s: %v", path.Base(name), file, got)
			}
		}
		if len(got) != len(want) {
			t.Errorf("%s brings %v, want %v", name, got, want)
		}
	}
}

// Only a scenario with a server needs Go, and the list of findings compiles nothing.
func TestBuiltin_WithoutGo(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("PATH", "")
	if _, err := findingsListed(); err != nil {
		t.Error(err)
	}
	if _, err := loadScenario("dqlite-twice", "anomaly"); err != nil {
		t.Error(err)
	}
	_, alone := loadScenario("pogreb-gap", "anomaly")
	_, inSuite := loadSuite([]string{"pogreb-gap"})
	for _, err := range []error{alone, inSuite} {
		if err == nil || !strings.Contains(err.Error(), "the server of pogreb-gap, which needs Go") {
			t.Errorf("the error is %v", err)
		}
	}
}
