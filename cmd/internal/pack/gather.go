package pack

import (
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/clients/exec"
	"schism/clients/inline"
	"schism/internal/lazy"
	"schism/internal/yamlnode"
	"schism/scenario"
	"schism/systems/commands"
	"schism/systems/compose"
)

// gather finds the files of this machine that a scenario needs, and rewrites the scenario for their
// places in a pack.
func gather(text []byte, s *scenario.Scenario, o Options) (*needed, error) {
	n, err := newNeeded(o)
	if err != nil {
		return nil, err
	}
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, err
	}
	root := document.Content[0] // the scenario has loaded
	cluster, client := yamlnode.Field(root, "cluster"), yamlnode.Field(root, "client")
	programs := []*yaml.Node{cluster}
	for name, upgrade := range yamlnode.Fields(yamlnode.Field(cluster, "upgrades")) {
		programs = append(programs, upgrade)
		if yamlnode.Field(upgrade, "compose") != nil {
			n.warn("the compose file of the upgrade %s is not in the pack", name.Value)
		}
	}
	for i, one := range programs {
		below := ""
		if i > 0 { // its files may have the same names
			below = fmt.Sprint("upgrade-", i)
		}
		for _, program := range slices.Concat(scalars(one, "binary"), scalars(one, "tools")) {
			n.move(program, path.Join(below, "bin"))
		}
		for _, folder := range scalars(one, "build") {
			n.move(folder, path.Join(below, "build"))
		}
	}
	for _, manifest := range scalars(yamlnode.Field(cluster, "kubernetes"), "manifests") {
		n.move(manifest, "manifests")
	}
	n.protos(leaves(anywhere("proto", client, cluster)...))
	for _, file := range leaves(anywhere("tls", client, cluster)...) {
		if !filepath.IsAbs(file.Value) {
			continue // the name of a field
		}
		if s.Cluster.Kubernetes.Namespace == "" {
			n.move(file, "tls")
		} else { // it opens a database that stays
			file.Value = path.Join("tls", filepath.Base(file.Value))
			n.warn("%s belongs to a database that stays, so it is not in the pack", file.Value)
		}
	}
	if project, ok := commands.As[*compose.Project](s.Cluster.Options); ok {
		n.stack(yamlnode.Field(cluster, "compose"), project)
	}
	if program, ok := s.Client.Options.(*exec.Driver); ok {
		n.client(client, program, o.With)
	} else if slices.Contains(slices.Collect(maps.Values(n.with)), false) {
		return nil, fmt.Errorf("--with adds private files that were left out, or files of a client program, "+
			"and the scenario %s has none", s.Name)
	}
	if yamlnode.Field(cluster, "binary") != nil && s.Cluster.Runtime == "process" {
		n.arguments(yamlnode.Field(cluster, "command"), yamlnode.Field(cluster, "env"))
	}
	if n.err == nil {
		n.scenario, n.err = yaml.Marshal(root)
	}
	return n, n.err
}

// Files returns the files of this machine that a scenario needs, with all values that it lets vary.
// file is that of the scenario.
func Files(s *scenario.Scenario, file string) ([]string, error) {
	all := mentioned([]string{file})[1:]
	for _, one := range s.Combinations() {
		text, err := one.Encode()
		if err != nil {
			return nil, err
		}
		n, err := gather(text, one, Options{})
		if err != nil {
			return nil, err
		}
		p := one.Program("")
		all = slices.Concat(all, slices.Collect(maps.Values(n.files)), p.Tools, []string{p.Binary})
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(path string) bool {
		return !filepath.IsAbs(path) || path == os.DevNull
	}), nil
}

// scalars returns the value of a key, or all values below it.
func scalars(n *yaml.Node, key string) []*yaml.Node { return leaves(yamlnode.Field(n, key)) }

func leaves(nodes ...*yaml.Node) (all []*yaml.Node) {
	for _, n := range nodes {
		if n != nil && n.Kind == yaml.ScalarNode {
			all = append(all, n)
		} else if n != nil {
			all = append(all, leaves(n.Content...)...)
		}
	}
	return all
}

// anywhere returns the values of a key at any depth. The names in the maps of a user do not count.
func anywhere(key string, nodes ...*yaml.Node) (all []*yaml.Node) {
	for _, n := range nodes {
		for name, value := range yamlnode.Fields(n) {
			if name.Value == key {
				all = append(all, value)
			} else if !slices.Contains([]string{"env", "files", "headers", "keep", "ports"}, name.Value) {
				all = append(all, anywhere(key, value)...)
			}
		}
	}
	return all
}

// protos takes the files of gRPC with those that they import, which must stay in the same order of
// folders.
func (n *needed) protos(values []*yaml.Node) {
	var named []string
	values = slices.DeleteFunc(values, func(value *yaml.Node) bool { return !filepath.IsAbs(value.Value) })
	for _, value := range values {
		named = append(named, value.Value)
	}
	if named == nil {
		return
	}
	base := filepath.Dir(named[0])
	folder := n.placeTogether(base, inline.ProtoFiles(named), nil, "proto")
	for _, value := range values {
		relative, _ := filepath.Rel(base, value.Value) // both are absolute
		value.Value = "./" + path.Join(folder, filepath.ToSlash(relative))
	}
}

// move puts the file or folder that a value names into a folder of the pack. The name of a program
// on the PATH stays as it is.
func (n *needed) move(value *yaml.Node, folder string) {
	if filepath.IsAbs(value.Value) {
		value.Value = "./" + n.place(value.Value, folder)
	}
}

// stack takes a compose file with all that it builds from and reads. It leaves out the folders to
// which the user's own stack writes.
func (n *needed) stack(value *yaml.Node, p *compose.Project) {
	sources, err := p.Sources()
	if err != nil {
		n.err = err
		return
	}
	folder := filepath.Dir(p.File)
	own := []string{p.File}
	if env := filepath.Join(folder, ".env"); exists(env) {
		own = append(own, env)
	}
	text, _ := os.ReadFile(p.File) // Sources has read it
	for _, source := range sources {
		if !slices.Contains(absolutePaths(string(text)), source) {
			own = append(own, source)
		} else if isPrivate(source) {
			n.warn("%s names %s, which is not in the pack: write a relative path there", p.Name(), source)
		}
	}
	value.Value = path.Join(n.placeTogether(folder, own, mentioned([]string{p.File}), "stack"), p.Name())
}

// projectFiles are what a compiler or an interpreter reads, although no command names it.
var projectFiles = map[string][]string{
	"cargo":   {"Cargo.toml", "Cargo.lock", "src"},
	"go":      {"go.mod", "go.sum"},
	"node":    {"package.json"},
	"python3": {"requirements.txt"},
}

// client takes the files that the command of a client program names, and those that these name in
// turn. Its folder is mostly that of the scenario, which may have anything else.
func (n *needed) client(node *yaml.Node, program *exec.Driver, more []string) {
	var own, sources []string
	command := program.Exec.String()
	arguments := strings.FieldsFunc(command, func(r rune) bool { return strings.ContainsRune(" \t\n:;=", r) })
	for _, word := range pathWord().FindAllString(command, -1) {
		// Dots within an argument are no folder, but a part of a regular expression or the like.
		if strings.Trim(word, "./") != "" || slices.Contains(arguments, word) {
			own = append(own, existing(program.Dir, append(projectFiles[word], word)...)...)
		}
	}
	for _, file := range own {
		if isBuilt(file) {
			found := sourcesOf(file, program.Dir)
			sources = append(sources, found...)
			if found == nil && len(more) == 0 {
				n.warn("schism cannot find the source of the client program %s: add it with --with", filepath.Base(file))
			}
		}
	}
	for _, name := range more {
		file, _ := filepath.Abs(name) // place reports what it cannot read
		if real, _ := filepath.EvalSymlinks(file); !n.with[real] {
			own = append(own, file)
		}
	}
	if dir := yamlnode.Field(node, "dir"); dir != nil {
		dir.Value = n.placeTogether(program.Dir, own, mentioned(slices.Concat(own, sources)), "client")
	}
	if program.Image == "" {
		n.arguments(yamlnode.Field(node, "exec"), yamlnode.Field(node, "env"))
	}
}

// arguments takes the files that commands and variables name by absolute paths. Only the current
// folder can stand for the pack there.
func (n *needed) arguments(nodes ...*yaml.Node) {
	for _, value := range leaves(nodes...) {
		for _, file := range absolutePaths(value.Value) {
			if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() && isPrivate(file) {
				value.Value = strings.ReplaceAll(value.Value, file, "${PWD}/"+n.place(file, "files"))
			}
		}
	}
}

var (
	pathWord     = lazy.Regexp(`[\pL\pN_./+-]+`)
	absolutePath = lazy.Regexp(`(?:^|[\s"'=,\[])(/[\pL\pN_./+-]+)`)
	imported     = lazy.Regexp(`(?:\b(?:import|from|mod) +|["']\./)(\w+)`)
	plainName    = lazy.Regexp(`[^\w.-]`)
	ofSystem     = lazy.Regexp(`^/(bin|dev|etc|lib\w*|opt|proc|run|sbin|sys|usr|var/(lib|run))(/|$)`)
)

func absolutePaths(text string) (all []string) {
	for _, m := range absolutePath().FindAllStringSubmatch(text, -1) {
		all = append(all, m[1])
	}
	return all
}

// isPrivate reports whether a path is one of the sender's own, and not of the operating system.
func isPrivate(path string) bool { return !ofSystem().MatchString(path) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// longestSource limits the files in which mentioned looks for names.
const longestSource = 1 << 20

// mentioned adds the files that these files name or import, and so on.
func mentioned(files []string) []string {
	add := func(file string, folders bool) {
		info, err := os.Stat(file)
		if err == nil && (folders || info.Mode().IsRegular()) && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	for i := 0; i < len(files); i++ {
		text, err := scenario.ReadFile(files[i], longestSource)
		if err != nil || len(text) > longestSource || slices.Contains(text, 0) { // a folder, or a binary
			continue
		}
		folder := filepath.Dir(files[i])
		for _, word := range pathWord().FindAllString(string(text), -1) {
			if !filepath.IsAbs(word) && strings.Contains(word, ".") {
				add(filepath.Join(folder, word), false)
			}
		}
		for _, m := range imported().FindAllStringSubmatch(string(text), -1) {
			add(filepath.Join(folder, m[1]+filepath.Ext(files[i])), false)
			if module := filepath.Join(folder, m[1]); exists(filepath.Join(module, "__init__.py")) {
				add(module, true)
			}
		}
	}
	return files
}
