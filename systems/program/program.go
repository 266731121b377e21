// Package program runs any image, Dockerfile or binary as a system under test, as the scenario
// describes it.
package program

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/systems/commands"
)

// Settings are the system under test as the scenario describes it, directly under `cluster:`.
type Settings struct {
	Image  string `yaml:"image,omitempty"`
	Build  Path   `yaml:"build,omitempty"`  // a folder with a Dockerfile
	Binary Path   `yaml:"binary,omitempty"` // without a slash: a name on the PATH
	// Tools are more programs of this machine, which the nodes of a binary need for their commands.
	Tools []Path `yaml:"tools,omitempty,flow"`
	// Command is the command of the image, or the arguments of the binary.
	Command templates.Command         `yaml:"command,omitempty"`
	Ports   Ports                     `yaml:"ports,omitempty,flow"`
	Env     map[string]templates.Text `yaml:"env,omitempty"`
	Files   map[string]File           `yaml:"files,omitempty"` // by their paths on the node
	Data    string                    `yaml:"data,omitempty"`  // the folder in an image whose content survives a kill
	Ready   Ready                     `yaml:"ready,omitempty"`
	Start   string                    `yaml:"start,omitempty"` // together, or in-order: each node waits until the one before is ready

	// What follows is optional knowledge: commands that run on a node.
	Leader  templates.Command `yaml:"leader,omitempty"`
	State   templates.Command `yaml:"state,omitempty"`
	Settled templates.Command `yaml:"settled,omitempty"`
	Setup   commands.Setup    `yaml:"setup,omitempty"`

	nodes []string
}

// Ready is the readiness check. The zero value only waits until the ports accept connections.
type Ready struct {
	HTTP    string            `yaml:"http,omitempty"` // a port and a path: ":8222/healthz", "client/health"
	Command templates.Command `yaml:"command,omitempty"`
	Within  time.Duration     `yaml:"within,omitempty"`
}

// IsZero leaves it out of a written scenario.
func (r Ready) IsZero() bool { return r.HTTP == "" && r.Command.IsZero() && r.Within == 0 }

// New returns a program without settings for a cluster of these nodes.
func New(nodes []string) *Settings { return &Settings{nodes: nodes} }

// Name returns the name of the program for messages.
func (p *Settings) Name() string {
	return cmp.Or(p.Image, filepath.Base(string(cmp.Or(p.Build, p.Binary))))
}

// Commands are the optional knowledge.
func (p *Settings) Commands() commands.Set {
	return commands.Set{Leader: &p.Leader, State: &p.State, Settled: &p.Settled, Setup: &p.Setup}
}

// Check reports missing and invalid settings, and templates that fail for any of the nodes.
func (p *Settings) Check(d *strictyaml.Document) {
	switch given := p.sources(); {
	case len(given) == 0:
		d.Errorf("add image: NAME, build: FOLDER or binary: PATH", []any{p}, "the cluster has no program to run")
	case len(given) > 1:
		d.Errorf("keep one of them", []any{p}, "the cluster has %s", strings.Join(given, " and "))
	}
	if len(p.Ports) == 0 {
		d.Errorf("write ports: {client: 6379}, for example", []any{&p.Ports, p}, "the program has no ports")
		return // templates may ask for them
	}
	p.Ports.check(d)
	if p.Data != "" && (p.Binary != "" || !filepath.IsAbs(p.Data)) {
		d.Errorf("for an image, write the absolute path of the folder in which it keeps its data; a binary gets its "+
			"folder as {{.Data}}", []any{&p.Data}, "invalid data folder %q", p.Data)
	}
	for path := range p.Files {
		if p.Binary != "" && !filepath.IsLocal(path) {
			d.Errorf("write a relative path: it begins at the data folder", []any{strictyaml.Entry(&p.Files, path), p},
				"a binary cannot have the file %s", path)
		}
	}
	if len(p.Tools) > 0 && p.Binary == "" {
		d.Errorf("add them to the image", []any{&p.Tools, p}, "only a binary can bring tools")
	}
	p.checkStart(d)
	p.checkReady(d)
	p.checkTemplates(d)
}

func (p *Settings) sources() (given []string) {
	for _, s := range []struct{ name, value string }{
		{"image", p.Image}, {"build", string(p.Build)}, {"binary", string(p.Binary)},
	} {
		if s.value != "" {
			given = append(given, s.name)
		}
	}
	return given
}

func (p *Settings) checkReady(d *strictyaml.Document) {
	if p.Ready.HTTP == "" {
		return
	}
	if !p.Ready.Command.IsZero() {
		d.Errorf("keep one of them", []any{&p.Ready}, "ready has both http and command")
	}
	if _, _, err := p.Ports.find(p.Ready.HTTP); err != nil {
		d.Errorf("write http: \":8222/healthz\" or http: client/healthz", []any{&p.Ready.HTTP}, "%v", err)
	}
}

// checkTemplates executes every template for every node.
func (p *Settings) checkTemplates(d *strictyaml.Document) {
	views := p.Program("").Sketch(p.nodes)
	p.Commands().Check(p, views, d)
	p.render(views, "", d)
}

// CheckAdded reports templates that fail for a node that is added to a cluster of one other node.
func (p *Settings) CheckAdded(d *strictyaml.Document) {
	views := p.Program("").Sketch(p.nodes)
	for i, v := range views {
		members := slices.Sorted(slices.Values([]string{v.Node, p.nodes[(i+1)%len(p.nodes)]}))
		views[i].Changes = &cluster.Changes{Members: members, Added: map[string]int{v.Node: 1}}
	}
	p.render(views, "when the members change: ", d)
}

func (p *Settings) render(views []cluster.View, when string, d *strictyaml.Document) {
	for _, v := range views { // a mistake may be in the part for restarts
		v.Restart = true
		views = append(views, v)
	}
	try := func(field any, render func(cluster.View) error) {
		for _, v := range views {
			if err := render(v); err != nil {
				d.Errorf(templates.Hint(err), []any{field, p}, "%s%v", when, err)
				return
			}
		}
	}
	tryText := func(field any, text templates.Text) {
		try(field, func(v cluster.View) error { _, err := text.Render(v); return err })
	}
	for _, c := range []*templates.Command{&p.Command, &p.Ready.Command} {
		try(c, func(v cluster.View) error { _, err := c.Args(v); return err })
	}
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		tryText(strictyaml.Entry(&p.Env, name), p.Env[name])
	}
	for _, path := range slices.Sorted(maps.Keys(p.Files)) {
		tryText(strictyaml.Entry(&p.Files, path), p.Files[path].Content)
	}
}

// Program returns how to run a node. It does not need the binary of schism.
func (p *Settings) Program(string) cluster.Program {
	ports, http, _ := p.Ports.find(p.Ready.HTTP) // Check has reported the error
	program := cluster.Program{
		Image: strictyaml.Expand(p.Image), Ports: ports, Data: p.Data, InOrder: p.Start == inOrder,
		Args:  func(v cluster.View) []string { return rendered(p.Command.Args(v)) },
		Env:   p.environment,
		Files: p.files,
		Ready: cluster.Readiness{Setup: p.Setup.Run(), HTTP: http, Within: p.Ready.Within},
	}
	if p.Build != "" {
		program.Build = folder(p.Build)
	}
	if p.Binary != "" {
		program.Binary = p.Binary.executable()
	}
	for _, tool := range p.Tools {
		program.Tools = append(program.Tools, tool.executable())
	}
	if p.restartsDiffer(program.Sketch(p.nodes)) {
		program.Restart = p.restart
	}
	if !p.Ready.Command.IsZero() {
		program.Ready.Check = func(ctx context.Context, n cluster.Node) error {
			_, err := commands.Run(ctx, n, p.Ready.Command)
			return err
		}
	}
	return program
}

func (p *Settings) environment(v cluster.View) []string {
	var all []string
	for _, name := range slices.Sorted(maps.Keys(p.Env)) {
		all = append(all, name+"="+rendered(p.Env[name].Render(v)))
	}
	return all
}

func (p *Settings) files(v cluster.View) map[string]string {
	all := make(map[string]string)
	for path, file := range p.Files {
		all[path] = rendered(file.Content.Render(v))
	}
	return all
}

// rendered panics on an error, because Check has executed the template for every node.
func rendered[T any](text T, err error) T {
	if err != nil {
		panic(fmt.Sprintf("program: a template failed that Check found correct: %v", err))
	}
	return text
}

// folder is an fs.FS whose errors have absolute paths.
type folder string

func (f folder) Open(name string) (fs.File, error) {
	return os.Open(filepath.Join(string(f), filepath.FromSlash(name)))
}

// executable returns the absolute path of a binary, or p itself if there is no such binary.
func (p Path) executable() string {
	if found, err := exec.LookPath(string(p)); err == nil {
		if path, err := filepath.Abs(found); err == nil {
			return path
		}
	}
	return string(p)
}
