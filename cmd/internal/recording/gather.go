package recording

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cavaliergopher/cpio"
	"gopkg.in/yaml.v3"

	"schism/cmd/internal/recording/guest"
	"schism/configs/strictyaml"
	"schism/internal/executable"
	"schism/internal/lazy"
	"schism/internal/yamlnode"
	"schism/scenario"
)

// gatherer finds the files of the host that a scenario needs. They have the same paths in the
// machine. It takes programs with their libraries or interpreters, and follows the names in
// commands and scripts.
type gatherer struct {
	*root
	ctx      context.Context
	seen     map[string]bool // by first
	loader   string          // of the first program that has one
	inImage  func(program string) bool
	taken    []string // for Manifest.Taken
	sources  []source // whose imports are not resolved yet
	modules  []string // the folders in which Python finds them
	data     bool     // the names in the files that come now do not count, except in scripts
	language bool     // the files that come now are part of a language
}

// source is a text that may import modules.
type source struct{ folder, text string }

// ofMachine matches the paths for which the machine has files of its own.
var ofMachine = lazy.Regexp(`^/((dev|proc|run|sys)(/|$)|etc/(g?shadow|group|hosts|nsswitch|passwd|resolv))`)

// first reports whether it gets these words for the first time.
func (g *gatherer) first(words ...string) bool {
	key := strings.Join(words, "\x00")
	defer func() { g.seen[key] = true }()
	return !g.seen[key]
}

// file takes a file or an empty folder, with the links that lead to it. It returns the real path,
// or "" if it has taken nothing.
func (g *gatherer) file(path string) string {
	real, err := filepath.EvalSymlinks(path)
	if err != nil || ofMachine().MatchString(real) || ofMachine().MatchString(path) {
		return ""
	}
	g.way(path)
	return real
}

// way takes each folder and link on the way to a path.
func (g *gatherer) way(path string) {
	if folder, _ := filepath.Split(strings.TrimSuffix(path, "/")); folder != "" {
		g.way(folder)
		folder, _ = filepath.EvalSymlinks(folder) // file has resolved the whole path
		path = filepath.Join(folder, filepath.Base(path))
		g.putAs(path, path)
		if target, err := os.Readlink(path); err == nil && filepath.IsAbs(target) {
			g.way(target)
		} else if err == nil {
			g.way(folder + "/" + target)
		}
	}
}

// take takes a file or a folder with all that it needs. In a folder, it leaves out what skip
// matches.
func (g *gatherer) take(path string, skip ...string) {
	real := g.file(path)
	if real == "" || g.err != nil || !g.first(append([]string{real}, skip...)...) {
		return
	}
	if entries, err := os.ReadDir(real); err == nil {
		for _, e := range entries {
			if !matches(skip, e.Name()) {
				g.take(filepath.Join(real, e.Name()), skip...)
			}
		}
	} else if isFile(real) && g.first("follow", real) {
		g.follow(real)
	}
}

func matches(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		ok, _ := filepath.Match(pattern, name) // the patterns are valid
		return ok
	})
}

// longestScript limits the files in which the gatherer looks for names.
const longestScript = 1 << 20

// follow takes what a file needs.
func (g *gatherer) follow(path string) {
	text, _ := scenario.ReadFile(path, longestScript) // isFile has opened it
	folder := filepath.Dir(path)
	if bytes.HasPrefix(text, []byte("\x7fELF")) {
		g.libraries(path)
		return
	}
	if !g.language {
		g.taken = append(g.taken, path)
	}
	if filepath.Ext(path) == ".jar" {
		g.classPath(path)
	}
	if len(text) > longestScript || bytes.Contains(text, []byte{0}) {
		return
	}
	interpreters, _ := executable.Shebang(path) // one that is missing fails in the machine, too
	if filepath.Ext(path) == ".py" || len(interpreters) > 0 {
		g.sources = append(g.sources, source{folder, string(text)})
	}
	if g.language || g.data && len(interpreters) == 0 {
		return
	}
	for _, program := range interpreters {
		g.program(program)
	}
	code := comment().ReplaceAllString(string(text), "")
	if filepath.Ext(path) == ".sh" || strings.HasSuffix(strings.Join(interpreters, " "), "sh") {
		g.commands(folder, code)
	} else {
		g.paths(folder, code)
	}
	g.nodeModules(path)
}

func (g *gatherer) libraries(object string) {
	if loader, _ := executable.Loader(object); loader != "" {
		g.loader = loader
		g.file(loader)
	}
	paths, _ := executable.Libraries(g.ctx, g.loader, object) // it may be static, or need a library that is optional
	for _, library := range paths {
		g.file(library)
		g.file(filepath.Join(filepath.Dir(library), "libgcc_s.so.1")) // the C library loads it when a thread ends
	}
}

// program takes a program by its path, or by its name on the PATH.
func (g *gatherer) program(name string) {
	path, err := exec.LookPath(name)
	if err != nil || g.inImage(name) {
		return
	}
	path, _ = filepath.Abs(path) // NewRecorder has asked for the current folder
	for _, l := range languages() {
		if l.program == strings.TrimRight(filepath.Base(path), "0123456789.") {
			g.interpreter(l, path)
			return
		}
	}
	g.take(path)
}

var (
	comment  = lazy.Regexp(`(?m)(^|\s)#.*`)
	variable = lazy.Regexp(`\$\w+`)
	pathWord = lazy.Regexp(`[\w.+@*/-]+`)
	// commandWord matches the first word of each command of a shell, roughly.
	commandWord = lazy.Regexp("(?m)(?:^|[;|&(`]|\\b(?:do|else|env|exec|if|nohup|then|until|while)\\s|-c\\s)" +
		`[\s"'!{]*(?:\w+=\S*\s+)*([\w.+/-]+)`)
)

// commands takes the programs and the files that the commands in a text name. Any word may be the
// name of a program, as in `timeout 5 sleep 9`. But a large one is taken only if it begins a
// command, so that `--role node` does not bring Node.js.
func (g *gatherer) commands(folder, text string) {
	for _, m := range commandWord().FindAllStringSubmatch(text, -1) {
		g.program(m[1])
	}
	for _, word := range pathWord().FindAllString(text, -1) {
		if path, err := exec.LookPath(word); err == nil && (filepath.IsAbs(word) || isSmallBinary(path)) {
			g.program(word)
		}
	}
	g.paths(folder, text)
}

func isSmallBinary(path string) bool {
	info, err := os.Stat(path)
	_, other := executable.Loader(path)
	return err == nil && other == nil && info.Size() < 1<<20
}

// paths takes the files that a text names, also by patterns. It takes no folders, because too many
// words are the name of one.
func (g *gatherer) paths(folder, text string) {
	for _, word := range pathWord().FindAllString(variable().ReplaceAllString(text, " "), -1) {
		candidates := []string{filepath.Join(folder, word)} // also for "$HERE/server"
		if filepath.IsAbs(word) {
			candidates = append(candidates, word)
		}
		if filepath.Base(word) == "*" && strings.Trim(word, "/*.") != "" { // in a class path
			jars, _ := filepath.Glob(word + ".jar")
			beside, _ := filepath.Glob(candidates[0] + ".jar")
			candidates = append(jars, beside...)
		}
		for _, path := range candidates {
			if isFile(path) && strings.ContainsAny(word, "./") {
				g.take(path)
			}
		}
	}
}

// scenario takes what the values below a node of a scenario name.
func (g *gatherer) scenario(n *yaml.Node, key, folder string) {
	if dir := yamlnode.Field(n, "dir"); dir != nil && yamlnode.Field(n, "exec") != nil { // of a client program
		folder = strictyaml.Expand(dir.Value)
		g.file(folder)
		g.javaClasses(folder, yamlnode.Field(n, "exec"))
	}
	text := strictyaml.Expand(n.Value)
	switch {
	case n.Kind == yaml.MappingNode:
		for name, value := range yamlnode.Fields(n) {
			g.scenario(value, name.Value, folder)
		}
	case n.Kind == yaml.SequenceNode:
		for _, item := range n.Content {
			g.scenario(item, key, folder)
		}
	case key == "description":
	default:
		if slices.Contains([]string{"binary", "tools", "command", "exec"}, key) {
			g.program(text)
			g.commands(folder, text)
		}
		if key == "exec" && !filepath.IsAbs(text) {
			text = filepath.Join(folder, text)
		}
		if filepath.IsAbs(text) && isFile(text) { // it may have spaces
			g.take(text)
		}
		g.paths(folder, text)
	}
}

// with takes a file or a folder that the user names.
func (g *gatherer) with(name string) error {
	path, _ := filepath.Abs(name) // NewRecorder has asked for the current folder
	if _, err := os.Stat(path); err != nil {
		if _, missing := exec.LookPath(name); missing != nil {
			return fmt.Errorf("--with: %w", err)
		}
	}
	g.program(name)
	g.data = true
	g.take(path, ".git")
	g.data = false
	return nil
}

// mounter takes the program with which other users than root mount a disk that can fail. In the
// machine it has the rights that it needs, whatever it has on the host.
func (g *gatherer) mounter() {
	path, _ := exec.LookPath("fusermount3") // root needs none, and for others the run reports it
	if code, err := os.ReadFile(path); err == nil {
		g.put(cpio.Header{Name: guest.Bin + "/fusermount3", Mode: cpio.TypeReg | cpio.ModeSetuid | 0o755,
			Size: int64(len(code))}, bytes.NewReader(code))
		g.libraries(path)
	}
}
