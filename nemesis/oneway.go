package nemesis

import (
	"context"
	"strings"

	"schism/configs/strictyaml"
	"schism/history"
)

// OneWay drops what From sends to To. What To sends to From still arrives. Connections break
// nevertheless, because TCP's acknowledgements are lost.
type OneWay struct {
	From Group `yaml:"from"`
	To   Group `yaml:"to"`
}

func (o *OneWay) Kind() string { return "one-way" }

func (o *OneWay) String() string {
	return "one-way: {from: " + o.From.String() + ", to: " + o.To.String() + "}"
}

func (o *OneWay) MarshalYAML() (any, error) { return flowFields(*o) }

// Check reports a missing group, and nodes that are in both.
func (o *OneWay) Check(nodes []string, d *strictyaml.Document) { o.checkWith(nodes, nil, d) }

func (o *OneWay) checkWith(nodes, outsiders []string, d *strictyaml.Document) {
	if len(o.From) == 0 || len(o.To) == 0 {
		d.Errorf("write one-way: {from: leader, to: rest}", []any{o}, "one-way needs both from and to")
		return
	}
	checkDisjoint(o, []Group{o.From, o.To}, nodes, outsiders, d)
}

// Aim chooses the nodes, and cuts the links from the first group to the second.
func (o *OneWay) Aim(ctx context.Context, pick *Picker) (Strike, error) {
	groups, err := pick.Groups(ctx, []Group{o.From, o.To})
	if err != nil {
		return nil, err
	}
	what := strings.Join(groups[0], " ") + " ↛ " + strings.Join(groups[1], " ")
	return pick.cut(&cutLinks{
		fault: history.Fault{Targets: pick.Targets(), What: what},
		links: between(groups[0], groups[1]),
	})
}
