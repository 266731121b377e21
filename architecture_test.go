package schism_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// layers has the top folders, from the top down; "." is the package schism. A folder may import
// only those in later rows. docs/architecture.md explains them.
var layers = [][]string{
	{"docs"},
	{"cmd"},
	{".", "targetnode"}, // so only cmd links the tester and the bundled store
	{"run"},
	{"scenario"},
	{"checker", "docker", "kubernetes", "systems"},
	{"clients", "nemesis"},
	{"cluster", "workload"},
	{"clock", "configs", "history"},
	{"internal"},
}

// bans forbids imports that layers would allow. A pattern that ends in /... includes all packages
// below. No ban holds within one top folder.
var bans = []struct{ why, packages, except, imports string }{
	{
		why:      "the bundled store shares no code with the tester",
		packages: "schism/targetnode/...",
		imports:  "schism/...",
	},
	{
		why:      "the core of the bundled store is a pure function of its inputs",
		packages: "schism/targetnode/lease schism/targetnode/raft schism/targetnode/wire",
		imports:  "time net os io/fs sync syscall log log/slog",
	},
	{
		why:      "checks and reports read only the history",
		packages: "schism/checker/...",
		imports:  "schism/clients/... schism/nemesis schism/cluster/... schism/workload schism/clock",
	},
	{
		why:      "a runtime knows neither operations nor schedules",
		packages: "schism/cluster/... schism/docker/... schism/kubernetes/...",
		imports:  "schism/clients/... schism/nemesis schism/workload schism/history/... schism/clock",
	},
	{
		why:      "faults, drivers, systems and the parts of a run work with every runtime",
		packages: "schism/nemesis/... schism/clients/... schism/systems/... schism/run/internal/...",
		imports:  "schism/cluster/process schism/cluster/mesh schism/cluster/netagent schism/docker schism/kubernetes/...",
	},
	{
		why:      "the parts of a run see no scenario",
		packages: "schism/run/internal/...",
		except:   "schism/run/internal/memory",
		imports:  "schism/scenario",
	},
	{
		why:      "only tests and their helpers ask what the machine has",
		packages: "schism/...",
		except:   "schism/cluster/clustertest schism/run/runtest",
		imports:  "schism/internal/testenv",
	},
}

type source struct {
	path, pkg string
	file      *ast.File
}

func sources(t *testing.T) []source {
	t.Helper()
	var all []source
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && path != "." && (strings.ContainsAny(entry.Name()[:1], "._") || entry.Name() == "store" ||
			entry.Name() == "testdata") {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		pkg := strings.TrimSuffix("schism/"+filepath.ToSlash(filepath.Dir(path)), "/.")
		all = append(all, source{path: path, pkg: pkg, file: file})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 50 {
		t.Fatalf("only %d source files found: the test looks in the wrong place", len(all))
	}
	return all
}

// matches reports whether one of the patterns, which spaces separate, includes a package.
func matches(patterns, pkg string) bool {
	return slices.ContainsFunc(strings.Fields(patterns), func(pattern string) bool {
		base, deep := strings.CutSuffix(pattern, "/...")
		return pkg == base || deep && strings.HasPrefix(pkg, base+"/")
	})
}

// topFolder returns the top folder of a package of schism, and "" for any other package.
func topFolder(pkg string) string {
	parts := append(strings.Split(pkg, "/"), ".")
	if parts[0] != "schism" {
		return ""
	}
	return parts[1]
}

// layer returns the row of a top folder in layers, or -1.
func layer(folder string) int {
	return slices.IndexFunc(layers, func(row []string) bool { return slices.Contains(row, folder) })
}

func TestImportRules(t *testing.T) {
	for _, src := range sources(t) {
		for _, spec := range src.file.Imports {
			path := strings.Trim(spec.Path.Value, `"`)
			from, to := topFolder(src.pkg), topFolder(path)
			if from == to {
				continue
			}
			if to != "" && layer(to) <= layer(from) {
				t.Errorf("%s imports %s, but %s is not below %s", src.path, path, to, from)
			}
			for _, ban := range bans {
				if matches(ban.packages, src.pkg) && !matches(ban.except, src.pkg) && matches(ban.imports, path) {
					t.Errorf("%s imports %s, but %s", src.path, path, ban.why)
				}
			}
		}
	}
}

func TestSources_NoInitOrUtil(t *testing.T) {
	for _, src := range sources(t) {
		if name := src.file.Name.Name; slices.Contains([]string{"util", "utils", "common", "helpers", "misc"}, name) {
			t.Errorf("%s: a package named %s says nothing: name it after what it does", src.path, name)
		}
		for _, decl := range src.file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "init" {
				t.Errorf("%s registers something in init: use a table that can be read", src.path)
			}
		}
	}
}

// Each top folder has its place in layers. The folder store has the runs of a developer.
func TestFolders(t *testing.T) {
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") && e.Name() != "store" && layer(e.Name()) < 0 {
			t.Errorf("the top folder %s is not in layers", e.Name())
		}
	}
}

// A test that only judges histories must not bring the modules of Docker and of all databases.
func TestJudge_Modules(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}", "./checker/judge").Output()
	if err != nil {
		t.Fatal(err)
	}
	modules := strings.Fields(string(out))
	slices.Sort(modules)
	if modules = slices.Compact(modules); len(modules) != 4 {
		t.Errorf("schism/checker/judge needs %v: want schism and three others, as docs/go.md says", modules)
	}
}
