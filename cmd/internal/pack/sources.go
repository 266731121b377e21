package pack

import (
	"debug/buildinfo"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/scenario"
)

// isBuilt reports whether a file is a program that a compiler has made.
func isBuilt(file string) bool {
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || info.Mode()&0o111 == 0 && filepath.Ext(file) != ".jar" {
		return false
	}
	start, _ := scenario.ReadFile(file, 1<<10)
	return slices.Contains(start, 0)
}

// sourcesOf returns the sources of a built client program that runs in dir, as far as they can be
// found: its Go packages, its Cargo project, or a source file with its name.
func sourcesOf(program, dir string) (sources []string) {
	if info, err := buildinfo.ReadFile(program); err == nil && info.Main.Path != "" {
		if root := findModule(info.Main.Path, filepath.Dir(program), dir); root != "" {
			sources = goSources(root, info.Main.Path, info.Path)
		}
	}
	if project, _, ok := strings.Cut(program, "/target/"); ok && exists(filepath.Join(project, "Cargo.toml")) {
		sources = existing(project, projectFiles["cargo"]...)
	}
	if sources != nil {
		return sources
	}
	name := strings.TrimSuffix(filepath.Base(program), ".jar")
	for _, extension := range []string{".go", ".c", ".cc", ".cpp", ".rs", ".java"} {
		sources = slices.Concat(sources, existing(filepath.Dir(program), name+extension), existing(dir, name+extension))
	}
	return sources
}

// existing returns the paths of those files of a folder that exist.
func existing(folder string, names ...string) (files []string) {
	for _, name := range names {
		if file := filepath.Join(folder, name); !filepath.IsAbs(name) && exists(file) {
			files = append(files, file)
		}
	}
	return files
}

// findModule returns the folder of a Go module, or "". It looks in and above the given folders, up
// to two levels below them, and beside them.
func findModule(module string, near ...string) string {
	declaration := regexp.MustCompile(`(?m)^module\s+"?` + regexp.QuoteMeta(module) + `"?(\s|$)`)
	for _, folder := range near {
		var files []string
		for up := folder; up != filepath.Dir(up); up = filepath.Dir(up) {
			files = append(files, filepath.Join(up, "go.mod"))
		}
		files = slices.Concat(files, glob(folder, "*/go.mod"), glob(folder, "*/*/go.mod"),
			glob(filepath.Dir(folder), "*/go.mod"))
		for _, file := range files {
			if text, _ := os.ReadFile(file); declaration.Match(text) {
				return filepath.Dir(file)
			}
		}
	}
	return ""
}

func glob(folder, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(folder), pattern) // the pattern is valid
	return existing(folder, names...)
}

// goSources returns the files of a main package, and of the packages of its module that it needs.
func goSources(root, module, main string) (files []string) {
	ownImport := regexp.MustCompile(`"(` + regexp.QuoteMeta(module) + `(?:/[^"\s]+)?)"`)
	packages := []string{main}
	for i := 0; i < len(packages); i++ {
		for _, file := range glob(filepath.Join(root, strings.TrimPrefix(packages[i], module)), "*.go") {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			files = append(files, file)
			text, _ := os.ReadFile(file) // the copy reports it
			for _, m := range ownImport.FindAllStringSubmatch(string(text), -1) {
				if !slices.Contains(packages, m[1]) {
					packages = append(packages, m[1])
				}
			}
		}
	}
	if files == nil {
		return nil
	}
	return append(files, existing(root, projectFiles["go"]...)...)
}
