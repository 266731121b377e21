package program

import (
	"maps"
	"slices"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
)

// The values of Settings.Start.
const (
	together = "together"
	inOrder  = "in-order"
)

// Choices returns the values of fields, for the schema.
func (*Settings) Choices() map[string][]string {
	return map[string][]string{"start": {together, inOrder}}
}

func (p *Settings) checkStart(d *strictyaml.Document) {
	if known := p.Choices()["start"]; p.Start != "" && !slices.Contains(known, p.Start) {
		d.Errorf("write together or in-order", []any{&p.Start, p}, "unknown value %q for start", p.Start)
	}
}

// restart returns the arguments and the environment of a node that has run before.
func (p *Settings) restart(v cluster.View) cluster.Setup {
	v.Restart = true
	return cluster.Setup{Args: rendered(p.Command.Args(v)), Env: p.environment(v)}
}

// restartsDiffer reports whether a template depends on whether the node has run before.
func (p *Settings) restartsDiffer(views []cluster.View) bool {
	texts := append(slices.Collect(maps.Values(p.Env)), templates.Text(p.Command.String()))
	if !slices.ContainsFunc(texts, templates.Text.MayUseRestart) {
		return false
	}
	words := func(v cluster.View) []string {
		all, _ := p.Command.Args(v) // Check reports the errors
		for name, text := range p.Env {
			value, _ := text.Render(v)
			all = append(all, name+"="+value)
		}
		slices.Sort(all)
		return all
	}
	return slices.ContainsFunc(views, func(v cluster.View) bool {
		again := v
		again.Restart = true
		return !slices.Equal(words(v), words(again))
	})
}
