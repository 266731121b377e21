package exec

import (
	"maps"
	"slices"
	"strings"

	"schism/cluster"
	"schism/cluster/templates"
	"schism/configs/strictyaml"
	"schism/internal/noproxy"
)

// own are the variables in which schism gives a program the address of its node.
var own = []string{"SCHISM_ADDR", "SCHISM_NODE", "SCHISM_NODES"}

// CheckEnv reports variables that no program of these nodes can get.
func (d *Driver) CheckEnv(nodes []string, doc *strictyaml.Document) {
	views := cluster.Program{Ports: []cluster.Port{{Name: d.port()}}}.Sketch(nodes)
	for _, name := range slices.Sorted(maps.Keys(d.Env)) {
		at := []any{strictyaml.Entry(&d.Env, name), &d.Env, d}
		switch {
		case slices.Contains(own, name):
			doc.Errorf("choose another name", at, "schism sets the variable %s itself", name)
			continue
		case name == "" || strings.ContainsAny(name, "=\x00"):
			doc.Errorf("write env: {NAME: value}", at, "%q cannot be the name of an environment variable", name)
			continue
		}
		for _, v := range views {
			if _, err := d.Env[name].Render(v); err != nil {
				doc.Errorf(templates.Hint(err), at, "%v", err)
				break
			}
		}
	}
}

// environment is schism's own, with the variables of the scenario and those that say where the node
// is.
func (d *Driver) environment(n cluster.Node) ([]string, error) {
	port, nodes := d.port(), n.Cluster.Nodes()
	v := cluster.View{Node: n.Name, Nodes: nodes, Dial: make(map[string]map[string]string)}
	var addresses []string
	for _, name := range nodes {
		address := d.reachable(n.Cluster.Address(name, port))
		v.Dial[name] = map[string]string{port: address}
		addresses = append(addresses, name+"="+address)
	}
	v.Listen = v.Dial[n.Name]
	all := noproxy.Environ(v.Dial)
	for _, name := range slices.Sorted(maps.Keys(d.Env)) {
		value, err := d.Env[name].Render(v)
		if err != nil {
			return nil, err
		}
		all = append(all, name+"="+value)
	}
	return append(all, own[0]+"="+d.reachable(n.Address(port)), own[1]+"="+n.Name,
		own[2]+"="+strings.Join(addresses, ",")), nil
}
