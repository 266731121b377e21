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
	"strconv"
	"strings"
	"testing"
)

// imports lists which packages of schism each package may import; docs/architecture.md explains
// why. A pattern that ends in /... includes all packages below.
var imports = []struct {
	pkg string
	may []string
}{
	{"schism/clock", []string{}},
	{"schism/docs/...", []string{"schism", "schism/cmd/cli"}},
	{"schism/internal/testenv", []string{}},
	{"schism/internal/lazy", []string{}},
	{"schism/internal/logline", []string{}},
	{"schism/cmd/internal/browse", []string{"schism/checker/...", "schism/history", "schism/internal/logline",
		"schism/run/hunt"}},
	{"schism/internal/logtime", []string{"schism/history", "schism/internal/logline"}},
	{"schism/cmd/internal/pack", []string{"schism/checker/...", "schism/clients/exec", "schism/configs/strictyaml",
		"schism/history", "schism/internal/logtime", "schism/run", "schism/scenario", "schism/systems/..."}},
	{"schism/internal/nodeset", []string{}},
	{"schism/internal/noproxy", []string{}},
	{"schism/internal/secrets", []string{}},
	{"schism/internal/reasons", []string{"schism/configs/strictyaml", "schism/history"}},
	{"schism/internal/wait", []string{}},
	{"schism/internal/pending", []string{}},
	{"schism/cluster/internal/netns", []string{"schism/cluster", "schism/cluster/disk", "schism/cluster/mesh",
		"schism/cluster/netagent"}},
	{"schism/clients/internal/trial", []string{"schism/history", "schism/workload"}},
	{"schism/clients/internal/inline", []string{"schism/clients", "schism/cluster", "schism/cluster/templates",
		"schism/configs/strictyaml", "schism/history", "schism/clients/internal/trial", "schism/workload"}},
	{"schism/nemesis/internal/clientlink", []string{"schism/cluster", "schism/history"}},
	{"schism/internal/models/...", []string{"schism/checker/...", "schism/history", "schism/internal/models/..."}},
	{"schism/history/importers", []string{"schism/history", "schism/internal/models"}},
	{"schism/history/...", []string{"schism/history"}},
	{"schism/configs/...", []string{}},
	{"schism/cluster", []string{"schism/internal/logline"}},
	{"schism/cluster/templates", []string{"schism/cluster", "schism/configs/strictyaml"}},
	{"schism/cluster/clustertest", []string{"schism/cluster/...", "schism/internal/testenv"}},
	{"schism/cluster/process", []string{"schism/cluster/...", "schism/cluster/internal/netns"}},
	{"schism/cluster/...", []string{"schism/cluster/...", "schism/internal/logline"}},
	{"schism/docker/...", []string{"schism/cluster", "schism/cluster/disk", "schism/cluster/wallclock",
		"schism/docker/...", "schism/internal/nodeset"}},
	{"schism/kubernetes/...", []string{"schism/cluster", "schism/cluster/mesh", "schism/cluster/netagent",
		"schism/kubernetes", "schism/internal/nodeset"}},
	{"schism/workload/...", []string{"schism/clock", "schism/history"}},
	{"schism/checker/judge", []string{
		"schism/history", "schism/history/importers", "schism/checker/...", "schism/configs/strictyaml",
		"schism/internal/models/...",
	}},
	{"schism/checker/report", []string{"schism/history", "schism/checker/...", "schism/internal/logtime",
		"schism/internal/logline"}},
	{"schism/checker/...", []string{"schism/history", "schism/checker/..."}},
	{"schism/nemesis/...", []string{
		"schism/clock", "schism/cluster", "schism/cluster/templates", "schism/configs/strictyaml", "schism/history",
		"schism/internal/logline", "schism/internal/nodeset",
		"schism/nemesis/internal/clientlink",
		"schism/workload", // the rate of the clients, which the schedule can change
	}},
	{"schism/targetnode/...", []string{"schism/targetnode/..."}},
	// Neither a client nor a system under test sees scenarios, runs or checks.
	{"schism/clients/...", []string{
		"schism/clients/...", "schism/cluster", "schism/cluster/templates", "schism/cluster/watchdog",
		"schism/configs/strictyaml", "schism/history", "schism/clients/internal/trial", "schism/workload",
	}},
	{"schism/systems/...", []string{
		"schism/systems", "schism/systems/commands", "schism/clients/...", "schism/cluster", "schism/cluster/templates",
		"schism/configs/strictyaml", "schism/clients/internal/inline",
		"schism/history", "schism/nemesis",
	}},
	{"schism/scenario", []string{
		"schism/systems/...", "schism/clients/...", "schism/checker/...", "schism/cluster/...", "schism/configs/strictyaml",
		"schism/docker", "schism/clients/internal/inline", "schism/kubernetes/...",
		"schism/history", "schism/history/importers", "schism/nemesis", "schism/workload",
	}},
	{"schism/run/runtest", []string{"schism/cluster/clustertest", "schism/docker", "schism/internal/testenv"}},
	{"schism/run/internal/memory", []string{
		"schism/clients", "schism/cluster", "schism/cluster/wallclock", "schism/configs/strictyaml", "schism/history",
		"schism/nemesis", "schism/scenario", "schism/systems", "schism/workload",
	}},
	{"schism/run/internal/...", []string{ // the parts of a run see no scenario
		"schism/configs/strictyaml", "schism/internal/logline", "schism/internal/logtime", "schism/clients/internal/trial",
		"schism/internal/nodeset",
		"schism/run/internal/...", "schism/checker/nodes", "schism/clock", "schism/cluster", "schism/history",
		"schism/nemesis", "schism/systems", "schism/workload",
	}},
	{"schism/run", []string{
		"schism/nemesis/internal/clientlink", "schism/internal/nodeset",
		"schism/run/internal/...", "schism/internal/logline", "schism/internal/logtime",
		"schism/clients", "schism/clients/exec", // client programs stay on this machine
		"schism/scenario", "schism/systems", "schism/checker/...", "schism/clock", "schism/cluster",
		"schism/configs/strictyaml", // to hide the values of environment variables
		"schism/docker", "schism/kubernetes/...",
		"schism/history", "schism/nemesis", "schism/workload",
	}},
	{"schism/run/suite", []string{
		"schism/run", "schism/scenario", "schism/systems", "schism/checker", "schism/checker/judge", "schism/checker/report",
		"schism/history",
	}},
	{"schism/run/hunt", []string{
		"schism/internal/logline", "schism/internal/logtime",
		"schism/run/internal/census", "schism/run/internal/health", "schism/run/internal/machine",
		"schism/run", "schism/scenario", "schism/checker", "schism/checker/judge", "schism/checker/report", "schism/cluster",
		"schism/configs/strictyaml", "schism/history", "schism/nemesis", "schism/systems", "schism/workload",
	}},
	{"schism", []string{"schism/run", "schism/scenario", "schism/clients", "schism/checker", "schism/checker/judge",
		"schism/checker/objects", "schism/history", "schism/internal/models", "schism/workload"}},
	// Only cmd links the tester and the target.
	{"schism/cmd/...", []string{
		"schism/cmd/cli", "schism/cmd/internal/browse", "schism/cmd/internal/pack",
		"schism/run/...", "schism/scenario", "schism/checker", "schism/checker/judge", "schism/history",
		"schism/clients/exec", "schism/cluster", "schism/clients/internal/inline", "schism/workload", // to check a client
		"schism/history/importers",
		"schism/docker", "schism/systems/compose", // to ask images and compose files for their ports
		"schism/cluster/netagent", "schism/cluster/internal/netns", "schism/kubernetes/...", "schism/targetnode",
		"schism/configs",            // the scenarios that come with the binary
		"schism/configs/strictyaml", // to say what was meant instead
	}},
}

// anywhere has the small packages that any part of the tester may import.
var anywhere = []string{"schism/internal/lazy", "schism/internal/noproxy", "schism/internal/reasons",
	"schism/internal/secrets", "schism/internal/wait", "schism/internal/pending"}

// The core is a pure function of its inputs: no clock, no disk, no network.
var pure = map[string][]string{
	"schism/targetnode/lease": {"time", "net", "os", "io/fs", "sync", "syscall", "log", "log/slog"},
	"schism/targetnode/raft":  {"time", "net", "os", "io/fs", "sync", "syscall", "log", "log/slog"},
	"schism/targetnode/wire":  {"time", "net", "os", "io/fs", "sync", "syscall", "log", "log/slog"},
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
		if entry.IsDir() && path != "." && (strings.HasPrefix(entry.Name(), ".") || entry.Name() == "store" ||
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

func matches(pattern, pkg string) bool {
	if base, deep := strings.CutSuffix(pattern, "/..."); deep {
		return pkg == base || strings.HasPrefix(pkg, base+"/")
	}
	return pkg == pattern
}

func TestImportRules(t *testing.T) {
	for _, src := range sources(t) {
		rule := slices.IndexFunc(imports, func(r struct {
			pkg string
			may []string
		}) bool {
			return matches(r.pkg, src.pkg)
		})
		if rule < 0 {
			t.Errorf("%s: no rule says what %s may import: add one to this test", src.path, src.pkg)
			continue
		}
		for _, spec := range src.file.Imports {
			path, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				t.Fatal(err)
			}
			if slices.Contains(pure[src.pkg], path) {
				t.Errorf("%s imports %s: %s must stay pure", src.path, path, src.pkg)
			}
			if path != "schism" && !strings.HasPrefix(path, "schism/") {
				continue
			}
			if slices.Contains(anywhere, path) && !matches("schism/targetnode/...", src.pkg) {
				continue
			}
			if !slices.ContainsFunc(imports[rule].may, func(p string) bool { return matches(p, path) }) {
				t.Errorf("%s imports %s, which %s may not", src.path, path, src.pkg)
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

// A newcomer finds these and no other rooms at the top.
func TestFolders(t *testing.T) {
	entries, err := os.ReadDir(".")
	if err != nil {
		t.Fatal(err)
	}
	known := []string{"checker", "clients", "clock", "cluster", "cmd", "configs", "docker", "docs", "history",
		"internal", "kubernetes", "nemesis", "run", "scenario", "store", "systems", "targetnode", "workload"}
	for _, e := range entries {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") && !slices.Contains(known, e.Name()) {
			t.Errorf("%s is no room of this house: known are %v", e.Name(), known)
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
		t.Errorf("schism/checker/judge needs %v: want schism and three others, as the README says", modules)
	}
}
