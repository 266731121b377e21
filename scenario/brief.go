package scenario

import (
	"bytes"
	"slices"

	"gopkg.in/yaml.v3"
)

// elsewhere is a file in a folder that no scenario names. A path whose default is the scenario's
// folder then stays, even if it is the working directory.
const elsewhere = "/schism/elsewhere/scenario.yaml"

// Brief returns the shortest YAML that reads as this scenario: without everything that has its
// usual value. Paths in it are absolute, so the file can stand anywhere.
func (s *Scenario) Brief() ([]byte, error) {
	c := *s
	c.Choice, c.combinations = nil, nil
	want, err := c.Encode()
	if err != nil {
		return nil, err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(want, &doc); err != nil {
		return nil, err
	}
	prune(doc.Content[0], func() bool {
		text, err := yaml.Marshal(&doc)
		if err != nil {
			return false
		}
		shorter, err := Parse(elsewhere, text)
		if err != nil {
			return false
		}
		got, err := shorter.Encode()
		return err == nil && bytes.Equal(got, want)
	})
	return Layout(&doc)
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
