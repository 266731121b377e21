package pack

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/docker/go-units"

	"schism/checker"
	"schism/checker/report"
	"schism/configs/strictyaml"
	"schism/history"
	"schism/run"
	"schism/scenario"
)

// describe writes the report and README.md, and looks for what the sender should know.
func (p *Pack) describe(s *scenario.Scenario, result *checker.Result, n *needed) error {
	if err := run.Report(p.dir); err != nil {
		return err
	}
	for _, page := range []string{p.dir.Report(), p.dir.Proof()} {
		text, err := os.ReadFile(page)
		if err == nil {
			err = os.WriteFile(page, []byte(p.hidden.hide(string(text))), 0o644)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	h, err := history.Load(p.dir.History())
	if err != nil {
		return err
	}
	for _, name := range append(slices.Sorted(maps.Keys(n.files)), "scenario.yaml") {
		p.examine(name, h.Header.Tested)
	}
	p.Text = p.hidden.hide(report.Markdown(report.Input{History: h, Result: result,
		Scenario: report.Scenario{Target: s.Cluster.Name(), Runtime: s.Cluster.Runtime}}))
	p.Text += p.again(n.scenario, result.Verdict)
	if err := p.list(); err != nil {
		return err
	}
	readme := p.Text + "\n### Files\n\n" + p.Listing("    ")
	return errors.Join(os.WriteFile(p.path("README.md"), []byte(readme), 0o644), p.list())
}

// variables returns a paragraph about the environment variables of a scenario, or "".
func variables(scenario []byte) string {
	names := slices.DeleteFunc(strictyaml.Variables(string(scenario)), func(name string) bool { return name == "PWD" })
	if len(names) == 0 {
		return ""
	}
	return "Set these environment variables first: " + checker.ShowList(names) + ".\n\n"
}

// examine warns of a file that has a path of the sender, or that is not the binary that was tested.
func (p *Pack) examine(name string, tested []history.Tested) {
	content, _ := os.ReadFile(p.path(name)) // it was just written
	for private, with := range p.hidden.with {
		if with == "~" && bytes.Contains(content, []byte(private+"/")) {
			p.Warnings = append(p.Warnings, fmt.Sprintf("%s has paths of yours, which schism cannot change", name))
			break
		}
	}
	for _, t := range tested {
		if name == path.Join("bin", t.Name) && t.Digest != fmt.Sprintf("sha256:%x", sha256.Sum256(content)) {
			p.Warnings = append(p.Warnings, name+" has changed since the run")
		}
	}
}

// Listing returns a line for each file, with its size.
func (p *Pack) Listing(indent string) string {
	var b strings.Builder
	for _, f := range p.Files {
		fmt.Fprintf(&b, "%s%8s  %s\n", indent, units.HumanSizeWithPrecision(float64(f.Size), 3), history.PlainLine(f.Name))
	}
	return b.String()
}
