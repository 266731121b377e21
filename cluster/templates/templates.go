// Package templates reads the texts of a scenario that differ from node to node: command lines,
// environment variables, files. They are Go templates:
//
//	--name={{.Node}} --data={{.Data}} --routes={{list .Peers "nats://{peer}"}}
//
// They can also have environment variables of schism: ${PASSWORD}.
package templates

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"text/template"

	"schism/cluster"
	"schism/configs/strictyaml"
	"schism/internal/lazy"
)

// Text is a template.
type Text string

// Render executes the template for the node that has this view, and inserts environment variables.
func (t Text) Render(v cluster.View) (string, error) {
	text, err := t.execute(v)
	return strictyaml.Expand(text), err
}

// MayUseRestart is false if the template cannot depend on whether the node has run before.
func (t Text) MayUseRestart() bool { return restartField().MatchString(string(t)) }

// restartField matches the fields of Node that depend on cluster.View.Restart.
var restartField = lazy.Regexp(`\.(Restart|Bootstraps|Joins)`)

// parsed has the templates by their texts. A hunt executes the same few thousands of times.
var parsed sync.Map

func (t Text) parse() (*template.Template, error) {
	if known, ok := parsed.Load(t); ok {
		return known.(*template.Template), nil
	}
	one, err := template.New("text").Funcs(template.FuncMap{"list": list}).Parse(string(t))
	if err == nil {
		parsed.Store(t, one)
	}
	return one, err
}

func (t Text) execute(v cluster.View) (string, error) {
	if !strings.Contains(string(t), "{{") {
		return string(t), nil
	}
	one, err := t.parse()
	var out strings.Builder
	if err == nil {
		err = one.Execute(&out, newNode(v))
	}
	if err != nil {
		return "", &Error{err}
	}
	return out.String(), nil
}

// Error is the error of a template. It names the line if the text has several.
type Error struct{ err error }

var (
	prefix = lazy.Regexp(`^template: text:(\d+)(?::\d+)?: (?:executing "text" at <.*?>: )?(?:error calling ` +
		`\w+: )?`)
	unknown = lazy.Regexp(`can't evaluate field (\w+) in type .*`)
)

func (e *Error) Error() string {
	text := e.err.Error()
	if m := prefix().FindStringSubmatch(text); m != nil {
		text = text[len(m[0]):]
		if m[1] != "1" {
			text = "line " + m[1] + ": " + text
		}
	}
	return unknown().ReplaceAllString(text, "there is no .$1")
}

// Hint returns what templates can use if err comes from a template, else "".
func Hint(err error) string {
	if template := (*Error)(nil); !errors.As(err, &template) {
		return ""
	}
	return `known: .Node, .Number, .Index, .Data, .Host, .Addr "client", .Port "client", .Bootstraps, .Joins, ` +
		`.Restart, .Added, .Answer, list .Peers "{name}={client}"; .Self, .First, .Member and each of .Peers and ` +
		`.Nodes have .Name, .Number, .Index, .Added, .Host, .Addr and .Port`
}

// Node is the data of a template: the node that the text is for.
type Node struct {
	Node string // its name
	Data string // the folder in which it keeps its data
	Peer
	Nodes []Peer // all members, in order, this one too
	Peers []Peer // all others
	Self  Peer   // this one, with the addresses at which the others reach it
	First Peer   // the first of Nodes; for a node that was added, of Peers

	Restart    bool // the node has run before
	Bootstraps bool // this is the first start of the first node
	Joins      bool // this is the first start of another node, or of one that was added

	Answer string // of the system, when it accepted this node as a new member
	Member *Peer  // the node that a command adds or removes
}

// Peer is a node with its addresses, as another node sees them.
type Peer struct {
	Name      string
	Number    int               // its place among the nodes, from 1
	Index     int               // the same, from 0
	Added     int               // how often it was added to the running cluster
	addresses map[string]string // port name → host:port
}

// PeerOf returns a node as the node with the view sees it.
func PeerOf(v cluster.View, name string) Peer {
	i := slices.Index(v.Nodes, name)
	return Peer{Name: name, Number: i + 1, Index: i, Added: v.Added(name), addresses: v.Dial[name]}
}

func newNode(v cluster.View) Node {
	n := Node{Node: v.Node, Data: v.Data, Peer: PeerOf(v, v.Node), Restart: v.Restart}
	n.Self, n.addresses = n.Peer, v.Listen
	for _, name := range v.Members() {
		peer := PeerOf(v, name)
		if n.First.Name == "" && (n.Added == 0 || name != v.Node) {
			n.First = peer
		}
		n.Nodes = append(n.Nodes, peer)
		if name != v.Node {
			n.Peers = append(n.Peers, peer)
		}
	}
	n.Bootstraps, n.Joins = n.First.Name == v.Node && !v.Restart, n.First.Name != v.Node && !v.Restart
	if c := v.Changes; c != nil {
		if n.Answer = c.Answer; c.Member != "" {
			member := PeerOf(v, c.Member)
			n.Member = &member
		}
	}
	return n
}

// String returns the host, so that {{.}} can stand before a port number.
func (p Peer) String() string { return p.Host() }

// Host returns the node's IP address.
func (p Peer) Host() string {
	for _, address := range p.addresses { // all have the same host
		host, _, _ := net.SplitHostPort(address) // a runtime made it
		return host
	}
	return ""
}

// Addr returns the address of a port: "172.18.0.2:4222".
func (p Peer) Addr(port string) (string, error) {
	address, ok := p.addresses[port]
	if !ok {
		return "", fmt.Errorf("there is no port named %s, only %s", port,
			strings.Join(slices.Sorted(maps.Keys(p.addresses)), ", "))
	}
	return address, nil
}

// Port returns the number of a port.
func (p Peer) Port(port string) (string, error) {
	address, err := p.Addr(port)
	if err != nil {
		return "", err
	}
	_, number, err := net.SplitHostPort(address)
	return number, err
}
