package inline

import (
	"cmp"
	"slices"

	"gopkg.in/yaml.v3"

	"schism/clients"
	"schism/clients/internal/protos"
	"schism/cluster"
	"schism/configs/strictyaml"
)

// Link has the settings of the connections to one port of the nodes.
type Link struct {
	Port  string       `yaml:"port,omitempty"` // a name or a number; empty: that for clients
	TLS   *clients.TLS `yaml:"tls,omitempty"`
	Hello []Command    `yaml:"hello,omitempty,flow"` // of RESP: they begin each connection
	Proto Files        `yaml:"proto,omitempty,flow"` // of gRPC; empty: the server's reflection

	client  *Link // of a question: the settings of the client, or nil
	methods protos.Cache
}

// Files are absolute paths. In YAML they are a list or a single one, and may be relative.
type Files []string

// DecodeYAML makes the paths absolute.
func (f *Files) DecodeYAML(n *yaml.Node, d *strictyaml.Document) {
	for _, n := range oneOrMore(n) {
		var path string
		d.Value(n, &path)
		*f = append(*f, d.Path(path))
	}
}

// oneOrMore returns the elements of a list, or the node itself.
func oneOrMore(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode {
		return n.Content
	}
	return []*yaml.Node{n}
}

// sharesPort reports whether a question goes to the port of the client, and so has its settings.
func (l *Link) sharesPort() bool {
	return l.client != nil && cmp.Or(l.Port, cluster.ClientPort) == cmp.Or(l.client.Port, cluster.ClientPort)
}

func (l *Link) tls() *clients.TLS {
	if l.TLS == nil && l.sharesPort() {
		return l.client.TLS
	}
	return l.TLS
}

func (l *Link) hello() []Command {
	if l.Hello == nil && l.sharesPort() {
		return l.client.Hello
	}
	return l.Hello
}

// protoOwner returns the link whose files describe the methods.
func (l *Link) protoOwner() *Link {
	if l.Proto == nil && l.client != nil && l.client.Proto != nil {
		return l.client
	}
	return l
}

// checkLink reports settings that none of the requests uses, and files that cannot be read.
func (c *compiler) checkLink(l *Link, requests ...*Request) {
	uses := func(name string) bool {
		return slices.ContainsFunc(requests, func(r *Request) bool { return slices.Contains(r.fields(), name) })
	}
	if l.Hello != nil && !uses("resp") {
		c.errorf(&l.Hello, "remove it", "hello is for requests with resp")
	}
	for i := range l.Hello {
		c.sample = data{}
		c.command(&l.Hello[i])
	}
	if _, err := l.TLS.Config(); err != nil {
		c.errorf(l.TLS, "", "%v", err)
	}
}

// Files returns the files of this machine that the link reads.
func (l *Link) Files() []string {
	files := protos.Needed(l.Proto)
	if l.TLS != nil {
		files = append(files, l.TLS.CA, l.TLS.Cert, l.TLS.Key)
	}
	return slices.DeleteFunc(files, func(path string) bool { return path == "" })
}
