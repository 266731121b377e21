package cli

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"schism/internal/lazy"
)

// commandGuess is how a binary probably starts as a node, judging by its help.
type commandGuess struct {
	Subcommand []string
	Arguments  []guessedArgument
	Peer       bool // it has a port for the other nodes beside that for clients
	Addressed  bool // a flag sets the port for clients
	Clustered  bool // a flag names other nodes
	Joins      bool // the other nodes join the first one

	Gossip bool // it has a third port, at which the nodes find each other

	Protocol string // the field of its requests, such as resp
	Sure     bool   // the flag for clients names the protocol

	flags []helpFlag
	id    string // the placeholder of list for the value of the flag that names a node
}

// guessedArgument is a template for one flag, and what it is taken for.
type guessedArgument struct{ Flag, Text, Meaning string }

// guessCommand reads a help text.
func guessCommand(help string) *commandGuess {
	g := &commandGuess{flags: flagsIn(help), id: "{name}"}
	g.name()
	folder := g.folder()
	g.addresses()
	if !g.Sure {
		g.Protocol = cmp.Or(protocolIn(help), "http")
	}
	if !g.members() {
		g.join()
	}
	if f, ok := g.find(`(`+forGossip+`)-(members|peers|nodes)`, false); ok && g.Gossip {
		g.add(f, f.with(`{{list .Peers "{gossip}"}}`), "where the node finds the others")
	}
	if f, ok := g.find(`(raft-|cluster-)?(bootstrap|init|new)(-?cluster)?`, true); ok {
		g.add(f, "{{if .Bootstraps}}"+f.name+"{{end}}", "only for the first start of n1")
	}
	if m := folderInUsage().FindStringSubmatch(help); m != nil && !folder {
		g.add(helpFlag{name: m[1]}, "{{.Data}}", "the folder for the node's data")
	}
	return g
}

// protocolNames has the words by which a help names a protocol. The URL of any may begin with http.
var protocolNames = []struct{ field, pattern string }{
	{"resp", `redis|resp[23]?\b`}, {"grpc", `grpc`}, {"json", `json-?rpc`}, {"http", `http(?:[^:]|$)|rest\b`},
}

// protocolIn returns the first of protocolNames that a text has, or "".
func protocolIn(text string) string {
	for _, p := range protocolNames {
		if regexp.MustCompile(`(?i)\b(` + p.pattern + `)`).MatchString(text) {
			return p.field
		}
	}
	return ""
}

// folderInUsage matches a last argument such as <data-dir>.
var folderInUsage = lazy.Regexp(`(?im)^usage:.* (<[\w-]*(dir|data|folder)[\w-]*>)\s*$`)

func (g *commandGuess) add(f helpFlag, text, meaning string) {
	g.Arguments = append(g.Arguments, guessedArgument{f.name, text, meaning})
}

// find returns the first flag whose name matches, among the switches or among the others.
func (g *commandGuess) find(pattern string, isSwitch bool) (helpFlag, bool) {
	i := slices.IndexFunc(g.flags, func(f helpFlag) bool { return f.is(pattern) && (f.value == "") == isSwitch })
	if i < 0 {
		return helpFlag{}, false
	}
	return g.flags[i], true
}

func (g *commandGuess) name() {
	f, ok := g.find(`(raft-)?(node|server|raft|replica|member|my|self|local)?-?(id|name|index)|node|me`, false)
	switch {
	case !ok || f.says(`address`) && f.is(`node|me`):
	case f.is(`.*index|me`) || f.says(`\bindex\b|(0|zero)-(based|indexed)|(from|at) (0|zero)\b`):
		g.id = "{index}"
		g.add(f, f.with("{{.Index}}"), "the node's number, from 0")
	case f.says(`^<?(u?int|[ui](32|64))|\bnumber\b|\bnumeric\b|default:? "?\d+\b`):
		g.id = "{number}"
		g.add(f, f.with("{{.Number}}"), "the node's number, from 1")
	default:
		g.add(f, f.with("{{.Node}}"), "the node's name: n1, n2 or n3")
	}
}

func (g *commandGuess) folder() (found bool) {
	const kind = `(data|raft|db|store|storage|state|work|base)`
	f, ok := g.find(`(raft-)?`+kind+`?-?(dir|directory|folder|root)|`+kind+`-?path|data|storage`, false)
	if ok {
		g.add(f, f.with("{{.Data}}"), "the folder for the node's data")
	}
	for _, other := range g.flags { // the nodes would share these, and no fault of the disk would reach them
		if other.name != f.name && other.is(`.*(dir|directory|folder)`) && other.says(`default\W+(/|~|\$HOME)`) &&
			!other.says(`\b(config|plugin|cert)`) {
			g.add(other, other.with("{{.Data}}/"+other.words()), "another folder of the node")
			ok = true
		}
	}
	return ok
}

// The words in the name of a flag that sets an address.
const (
	forClients = `h|http|api|client|kv|rest|web|service|public|redis|resp`
	forPeers   = `r|raft|peer|cluster|internal|replication|transport`
	forEither  = `rpc|grpc` // for clients, unless another flag is
	forGossip  = `gossip|discovery|memberlist|serf`
	ofAddress  = `addr|address|port|urls?|endpoint|listen|bind`
	advertised = `adv|advertised?`
)

// addresses takes one flag for the address of each port, and one more that advertises it.
func (g *commandGuess) addresses() {
	all := slices.DeleteFunc(slices.Clone(g.flags), func(f helpFlag) bool {
		known := f.is(`((` + strings.Join([]string{forClients, forPeers, forEither, forGossip, ofAddress, advertised}, "|") +
			`|initial|node|server|self|my|local|db)-?)+`)
		address := f.is(`.*(`+ofAddress+`).*|http|api|raft|g?rpc`) || f.says(`\b(address|port)\b`)
		return !known || !address || f.value == "" || f.is(members)
	})
	served := slices.ContainsFunc(all, func(f helpFlag) bool { return f.names(forClients) })
	apart := slices.ContainsFunc(all, func(f helpFlag) bool { return f.is(`(listen-|bind-)?port`) })
	taken := make(map[string]bool)
	for _, f := range all {
		port, meaning := "client", "where the node serves clients"
		switch {
		case apart && f.is(`((listen|bind)-?)?(addr|address|listen|bind)`) && !f.says(`:\d|:port`):
			port, meaning = "", "the node's IP address"
		case f.names(forGossip):
			port, meaning = "gossip", "where the nodes find each other"
		case f.names(forPeers), served && f.names(forEither),
			!f.names(forClients) && f.says(`\b(raft|peers?|internal|replication|inter-node)\b`):
			port, meaning = "peer", "where the node listens to other nodes"
		}
		if f.is(`(.*-)?(` + advertised + `)(-.*)?`) {
			meaning = "the " + port + " address that the node announces"
		}
		if taken[meaning] {
			continue
		}
		value := scheme(f) + `{{.Addr "` + port + `"}}`
		if port == "" {
			value = "{{.Host}}"
		} else if f.is(`.*port`) && !f.is(`.*transport`) {
			value = `{{.Port "` + port + `"}}`
		}
		if port == "client" && !g.Addressed {
			g.Protocol = protocolIn(f.words() + " " + f.about)
			g.Sure = g.Protocol != ""
		}
		taken[meaning], g.Addressed = true, g.Addressed || port == "client"
		g.Peer, g.Gossip = g.Peer || port == "peer", g.Gossip || port == "gossip"
		g.add(f, f.with(value), meaning)
	}
	if f, ok := g.find(`((listen|bind)-)?(host|ip)`, false); ok {
		g.add(f, f.with("{{.Host}}"), "the node's IP address")
	}
}

// names reports whether one of these words is in the name of a flag that sets an address.
func (f helpFlag) names(words string) bool {
	return f.is(`(.*-)?(` + words + `)(` + ofAddress + `)?(-.*)?`)
}

// scheme returns what stands before an address in the value of a flag.
func scheme(f helpFlag) string {
	if f.is(`.*urls?`) || f.says(`http://`) {
		return "http://"
	}
	if f.says(`tcp://`) {
		return "tcp://"
	}
	return ""
}

// members matches the name of a flag that lists nodes.
const members = `((raft|cluster)-)?(initial-)?(cluster|peers|members|nodes|servers|replicas|routes)|` +
	`(peer|member|node|cluster)-?(list|addrs|addresses)`

func (g *commandGuess) members() (found bool) {
	f, ok := g.find(members, false)
	if !ok {
		return false
	}
	own := slices.ContainsFunc(g.Arguments, func(a guessedArgument) bool { return strings.Contains(a.Text, ".Addr") })
	onlyClients := slices.ContainsFunc(g.flags, func(f helpFlag) bool {
		return f.is(ofAddress) && f.says(`\bclients?\b`) && !f.says(`\b(raft|peers?|nodes)\b`)
	})
	// A node with no address for other nodes finds it in the list.
	g.Peer = g.Peer || (!own || onlyClients) && f.says(`\b(raft|peers?)\b`)
	format := scheme(f) + "{" + g.peerPort() + "}"
	if m := named().FindStringSubmatch(f.value + " " + f.about); m != nil {
		format = g.id + m[1] + m[2] + format
	}
	nodes, meaning := ".Nodes", "all nodes; write .Peers for only the others"
	if f.says(`\b(other|excluding|except|without)\b`) {
		nodes, meaning = ".Peers", "the other nodes; write .Nodes to include the node itself"
	}
	g.Clustered = true
	g.add(f, f.with(fmt.Sprintf("{{list %s %q}}", nodes, format)), meaning)
	return true
}

// named matches an example in which nodes have names: id=host:port, 1@127.0.0.1:7000, id:host:port.
var named = lazy.Regexp(`(?i)[\w>]([=@])[\w<]|\b(?:id|name)>?(:)<?(?:host|addr|ip)`)

func (g *commandGuess) peerPort() string {
	if g.Peer {
		return "peer"
	}
	return "client"
}

func (g *commandGuess) join() {
	f, ok := g.find(`((raft|cluster|`+forGossip+`)-)?(retry-)?(join|seeds?|leader)(-?(addrs?|address(es)?|url))?`, false)
	if !ok {
		return
	}
	port, other := g.peerPort(), "client"
	// Raft libraries have no request to join, so a store takes that at the port for its clients.
	if !f.says(`\b(raft|peer|database|internal)\b`) || f.says(`\b(http|api)\b`) {
		port, other = "client", "peer"
	}
	if g.Gossip && !f.says(`\b(http|api|raft)\b`) {
		port, other = "gossip", port
	}
	meaning := "where a new node joins n1"
	if g.Peer {
		meaning += fmt.Sprintf("; the port may be %q instead", other)
	}
	g.Clustered, g.Joins = true, true
	g.add(f, "{{if .Joins}}"+f.with(scheme(f)+`{{.First.Addr "`+port+`"}}`)+"{{end}}", meaning)
}
