package strictyaml

import (
	"gopkg.in/yaml.v3"

	"schism/internal/yamlnode"
)

// Paths returns the paths of the values that stand in a file, such as workload.rate, in its order.
// A list counts as one value.
func Paths(file string, data []byte) ([]string, error) {
	d := &Document{file: file, places: make(map[any]*yaml.Node), sources: make(map[*yaml.Node]string)}
	d.parse(AsUTF8(data))
	if d.root == nil {
		return nil, d.Err()
	}
	return paths(d.root, ""), d.Err()
}

func paths(n *yaml.Node, above string) (all []string) {
	if n.Kind != yaml.MappingNode {
		return []string{above}
	}
	for key, value := range yamlnode.Fields(n) {
		path := key.Value
		if above != "" {
			path = above + "." + path
		}
		all = append(all, paths(value, path)...)
	}
	return all
}
