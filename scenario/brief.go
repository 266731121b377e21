package scenario

import (
	"bytes"
	"slices"
	"time"

	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
	"schism/nemesis"
)

// elsewhere is a file in a folder that no scenario names. A path whose default is the scenario's
// folder then stays, even if it is the working directory.
const elsewhere = "/schism/elsewhere/scenario.yaml"

// Brief returns the shortest YAML that reads as this scenario: without everything that has its
// usual value. Paths in it are absolute, so the file can stand anywhere.
func (s *Scenario) Brief() ([]byte, error) {
	c := *s
	c.Choice, c.combinations = nil, nil
	doc, same, err := c.asDocument()
	if err != nil {
		return nil, err
	}
	if !c.pruneBesideSchedule(doc, same) {
		prune(doc.Content[0], same)
	}
	return Layout(doc)
}

// asDocument returns the whole scenario as YAML. same reports whether that still reads as the
// scenario, after it was changed.
func (s *Scenario) asDocument() (doc *yaml.Node, same func() bool, err error) {
	want, err := s.Encode()
	doc = new(yaml.Node)
	if err == nil {
		err = yaml.Unmarshal(want, doc)
	}
	return doc, func() bool {
		text, err := yaml.Marshal(doc)
		if err != nil {
			return false
		}
		shorter, err := Parse(elsewhere, text)
		if err != nil || shorter.byChecks { // a reader should not have to work that out
			return false
		}
		got, err := shorter.Encode()
		return err == nil && bytes.Equal(got, want)
	}, err
}

// pruneBesideSchedule prunes the document of a scenario with a long schedule, which would be read
// again for each field. It prunes a scenario with one short step instead, and then puts the
// schedule back. It changes nothing and returns false if the schedule needs more of the fields.
func (s *Scenario) pruneBesideSchedule(doc *yaml.Node, same func() bool) bool {
	const long = 12 // steps
	steps := 0
	s.Nemesis.Each(func(*nemesis.Step) { steps++ })
	if steps < long {
		return false
	}
	pause, err := nemesis.ParseFault("pause: one")
	if err != nil {
		return false
	}
	short := *s
	short.Nemesis = nemesis.Schedule{{Steps: []nemesis.Step{{Fault: pause, For: time.Millisecond}}}}
	pruned, sameAsShort, err := short.asDocument()
	if err != nil || !sameAsShort() {
		return false
	}
	whole := doc.Content[0]
	prune(pruned.Content[0], sameAsShort)
	*yamlnode.Field(pruned.Content[0], "nemesis") = *yamlnode.Field(whole, "nemesis")
	doc.Content[0] = pruned.Content[0]
	if same() {
		return true
	}
	doc.Content[0] = whole
	return false
}

// prune removes every field without which the document still means the same.
func prune(n *yaml.Node, same func() bool) {
	if n.Kind != yaml.MappingNode {
		return
	}
	for i := len(n.Content) - 2; i >= 0; i -= 2 {
		all := slices.Clone(n.Content)
		n.Content = slices.Delete(n.Content, i, i+2)
		if !same() {
			n.Content = all
			prune(all[i+1], same)
		}
	}
}

// Layout writes YAML as people do: what has only a few values stands on one line.
func Layout(doc *yaml.Node) ([]byte, error) {
	inLine(doc, 0)
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	err := e.Encode(doc)
	return b.Bytes(), err
}

// inLine puts mappings on one line if they are short, and returns their length.
func inLine(n *yaml.Node, depth int) int {
	const most = 90
	length := len(n.Value)
	for _, child := range n.Content {
		length += len(", ") + inLine(child, depth+1)
	}
	if depth > 1 && length <= most && len(n.Content) > 0 {
		n.Style = yaml.FlowStyle
	}
	return length
}
