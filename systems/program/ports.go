package program

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gopkg.in/yaml.v3"

	"schism/cluster"
	"schism/configs/strictyaml"
)

// Ports are the ports of a program in the order of the file: {client: 4222, peer: 6222}, or for a
// program that takes its port numbers from templates [client, peer]. /udp may follow a number, or a
// name in a list.
type Ports []Port

// Port is one of them. Its number is 0 if the runtime chooses.
type Port struct {
	Name   string
	Number int
	UDP    bool
}

// cutProtocol returns a name or a number without the /udp or /tcp after it.
func cutProtocol(text string) (rest string, udp bool) {
	rest, protocol, _ := strings.Cut(text, "/")
	if udp = strings.EqualFold(protocol, "udp"); !udp && !strings.EqualFold(protocol, "tcp") {
		return text, false
	}
	return rest, udp
}

// withProtocol is the reverse of cutProtocol.
func (p Port) withProtocol(text string) string {
	if p.UDP {
		return text + "/udp"
	}
	return text
}

// DecodeYAML reads a list of names, or names with numbers.
func (p *Ports) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	if n.Kind == yaml.SequenceNode {
		var names []string
		d.Value(n, &names)
		for _, name := range names {
			name, udp := cutProtocol(name)
			*p = append(*p, Port{Name: name, UDP: udp})
		}
		return
	}
	for _, f := range d.Fields(n) {
		port, number := Port{Name: f.Key.Value}, *f.Value
		if number.Value, port.UDP = cutProtocol(number.Value); number.Value != f.Value.Value {
			number.Tag, number.Style = "!!int", 0
		}
		before := d.Failures()
		if d.Value(&number, &port.Number); d.Failures() == before && (port.Number < 1 || port.Number > 65535) {
			d.Fail(f.Value, "1 to 65535; to let schism choose, write a list: ports: [client, peer]", "invalid port %d",
				port.Number)
		}
		*p = append(*p, port)
	}
}

// MarshalYAML writes what DecodeYAML reads.
func (p Ports) MarshalYAML() (any, error) {
	n := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
	for _, port := range p {
		name := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: port.Name}
		if n.Content = append(n.Content, name); port.Number == 0 {
			name.Value = port.withProtocol(port.Name)
			continue
		}
		n.Kind = yaml.MappingNode
		n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: port.withProtocol(strconv.Itoa(port.Number))})
	}
	return n, nil
}

func (p *Ports) check(d *strictyaml.Document) {
	names, numbers := make(map[string]bool), make(map[string]string)
	for _, port := range *p {
		if port.Name == "" || names[port.Name] {
			d.Errorf("", []any{p}, "two ports are named %q, or one has no name", port.Name)
		}
		number := port.withProtocol(strconv.Itoa(port.Number))
		if other := numbers[number]; port.Number != 0 && other != "" {
			d.Errorf("name it once", []any{p}, "%s and %s are the same port", other, port.Name)
		}
		names[port.Name], numbers[number] = true, port.Name
	}
}

// find returns the ports of the program, with the one to which the readiness check goes:
// ":8222/path" or "client/path". http names it as cluster.Readiness does. All ports but that one
// are open to faults: a system may use its client port between its nodes as well.
func (p Ports) find(check string) (ports []cluster.Port, http string, err error) {
	for _, port := range p {
		ports = append(ports, cluster.Port{Name: port.Name, Number: port.Number, Peer: true, UDP: port.UDP})
	}
	if check == "" {
		return ports, "", nil
	}
	port, path, _ := strings.Cut(check, "/")
	number, numbered := strings.CutPrefix(port, ":")
	i := slices.IndexFunc(p, func(known Port) bool {
		return !known.UDP && (numbered && strconv.Itoa(known.Number) == number || !numbered && known.Name == port)
	})
	if i >= 0 {
		return ports, p[i].Name + "/" + path, nil
	}
	n, err := strconv.Atoi(number)
	if !numbered || err != nil || n < 1 || n > 65535 {
		return ports, "", fmt.Errorf("there is no port %q", port)
	}
	return append(ports, cluster.Port{Name: number, Number: n}), number + "/" + path, nil
}
