package recording

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cmd/internal/recording/guest"
	"schism/internal/lazy"
)

// language is an interpreter that needs more than its shared libraries.
type language struct {
	program string // its name, without a version at the end
	// ask are arguments that make it print what take needs. The program on the PATH may be a
	// wrapper, so the first line is the path of the real one.
	ask  []string
	take func(g *gatherer, lines []string)
}

func languages() []language {
	return []language{
		{"java", nil, (*gatherer).java},
		{"node", []string{"-p", "process.execPath"}, (*gatherer).node},
		{"perl", []string{"-le", "print for $^X, @INC"}, (*gatherer).perl},
		{"python", []string{"-c",
			`import os, sys; print(sys.executable, sys.prefix, os.path.dirname(os.__file__), *sys.path[1:], sep="\n")`},
			(*gatherer).python},
	}
}

// interpreter takes the interpreter of a language.
func (g *gatherer) interpreter(l language, path string) {
	if !g.first("language", path) {
		return
	}
	lines := []string{path}
	if l.ask != nil {
		out, err := exec.CommandContext(g.ctx, path, l.ask...).Output()
		if lines = strings.Split(strings.TrimSpace(string(out)), "\n"); err != nil {
			g.err = fmt.Errorf("%s does not say where its files are: %w", path, err)
			return
		}
	}
	if lines[0] != path {
		g.putLink(filepath.Join(guest.Bin, filepath.Base(path)), lines[0])
		g.file(filepath.Dir(path))
		g.putLink(path, lines[0])
	}
	g.ofLanguage(func() {
		g.take(lines[0])
		l.take(g, lines)
	})
}

func (g *gatherer) ofLanguage(take func()) {
	before := g.language
	g.language = true
	take()
	g.language = before
}

func (g *gatherer) perl(lines []string) {
	for _, folder := range lines[1:] {
		g.take(folder, "*.pod")
	}
}

func (g *gatherer) python(lines []string) {
	prefix, standard, search := lines[1], lines[2], lines[3:]
	g.take(filepath.Join(prefix, "pyvenv.cfg"))
	own := len(g.sources)
	g.take(standard, "*-packages", "*.opt-?.pyc", "config-*", "ensurepip", "idlelib", "lib2to3", "pydoc_data", "test",
		"tests", "tkinter", "turtledemo")
	g.sources = g.sources[:own] // the standard library imports only itself
	for _, folder := range search {
		g.file(folder)
		extensions, _ := filepath.Glob(filepath.Join(folder, "*.pth"))
		for _, file := range extensions {
			if text, _ := fs.ReadFile(os.DirFS(folder), filepath.Base(file)); !strings.Contains(string(text), "import ") {
				g.file(file)
			}
		}
	}
	g.modules = append(g.modules, search...)
}

var pythonImport = lazy.Regexp(`(?m)^\s*(?:import|from)\s+(\w+(?:\s*,\s*\w+)*)|import_module\(["'](\w+)`)

// imports takes the modules that Python's sources import: those beside them, and installed ones.
func (g *gatherer) imports() {
	for i := 0; i < len(g.sources) && len(g.modules) > 0; i++ {
		for _, m := range pythonImport().FindAllStringSubmatch(g.sources[i].text, -1) {
			for _, name := range pathWord().FindAllString(m[1]+m[2], -1) {
				g.module(g.sources[i].folder, name)
				for _, folder := range g.modules {
					g.ofLanguage(func() { g.module(folder, name) })
				}
			}
		}
	}
}

func (g *gatherer) module(folder, name string) {
	if !g.first("module", folder, name) {
		return
	}
	for _, pattern := range []string{"%s", "%s.py", "__pycache__/%s.*.pyc", "%s.*so", "%s*.libs", "%s-*-info"} {
		found, _ := fs.Glob(os.DirFS(folder), fmt.Sprintf(pattern, name)) // a name has only letters and digits
		for _, file := range found {
			if path := filepath.Join(folder, file); pattern != "%s" || !isFile(path) {
				g.take(path, "*.opt-?.pyc", "tests")
			}
		}
	}
}

func (g *gatherer) java(lines []string) {
	real, _ := filepath.EvalSymlinks(lines[0]) // it is on the PATH
	g.take(filepath.Dir(filepath.Dir(real)), "bin", "ct.sym", "demo", "docs", "include", "jmods",
		"legal", "man", "src.zip")
}

// classPath takes the archives that the manifest of one names.
func (g *gatherer) classPath(jar string) {
	archive, err := zip.OpenReader(jar)
	if err != nil {
		return // Java will report it
	}
	defer archive.Close()
	text, _ := fs.ReadFile(archive, "META-INF/MANIFEST.MF") // it is optional
	_, rest, _ := strings.Cut(strings.NewReplacer("\r\n ", "", "\n ", "").Replace(string(text)), "Class-Path:")
	names, _, _ := strings.Cut(rest, "\n")
	g.paths(filepath.Dir(jar), names)
}

// javaClasses takes the classes in the folder of a client program in Java.
func (g *gatherer) javaClasses(folder string, command *yaml.Node) {
	if slices.ContainsFunc(command.Content, func(word *yaml.Node) bool { return word.Value == "java" }) {
		classes, _ := fs.Glob(os.DirFS(folder), "*.class")
		for _, class := range classes {
			g.take(filepath.Join(folder, class))
		}
	}
}

// node takes the modules that Debian's Node.js loads when it starts.
func (g *gatherer) node([]string) {
	for _, module := range []string{"acorn", "acorn-walk", "cjs-module-lexer", "minimatch", "undici"} {
		g.take("/usr/share/nodejs/" + module)
	}
}

// nodeModules takes the packages beside a script of Node.js.
func (g *gatherer) nodeModules(script string) {
	if slices.Contains([]string{".cjs", ".js", ".mjs"}, filepath.Ext(script)) {
		g.file(filepath.Join(filepath.Dir(script), "package.json"))
		g.ofLanguage(func() { g.take(filepath.Join(filepath.Dir(script), "node_modules")) })
	}
}
