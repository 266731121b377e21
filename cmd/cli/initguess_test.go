package cli

import (
	"strings"
	"testing"
)

func TestGuessCommand(t *testing.T) {
	for name, c := range map[string]struct{ help, want string }{
		"Go's flag, join, a folder at the end": {`Usage: store [options] <raft-data-path>
  -haddr string
    	Set the HTTP bind address (default "localhost:11000")
  -id string
    	Node ID
  -inmem
    	Keep the log in memory
  -join string
    	Set join address, if any
  -raddr string
    	Set Raft bind address (default "localhost:12000")
`, `-id {{.Node}} -haddr {{.Addr "client"}} -raddr {{.Addr "peer"}} ` +
			`{{if .Joins}}-join {{.First.Addr "client"}}{{end}} {{.Data}}`},
		"pflag, CRLF": {"Flags:\r\n  -a, --api string     address of the API\r\n" +
			"  -d, --db string      address for internal replication\r\n  -D, --dir string     data directory\r\n" +
			"  -j, --join strings   database addresses of existing nodes\r\n      --bootstrap   form a cluster\r\n",
			`--dir {{.Data}} --api {{.Addr "client"}} --db {{.Addr "peer"}} ` +
				`{{if .Joins}}--join {{.First.Addr "peer"}}{{end}} {{if .Bootstraps}}--bootstrap{{end}}`},
		"URLs with names": {`  --name 'default'
    Name of this member.
  --wal-dir ''
  --data-dir 'x'
  --listen-metrics-urls ''
  --client-cert-auth 'false'
  --listen-peer-urls 'http://localhost:2380'
  --listen-client-urls 'http://localhost:2379'
  --initial-advertise-peer-urls 'http://localhost:2380'
  --initial-cluster 'default=http://localhost:2380'
  --initial-cluster-state 'new'
`, `--name {{.Node}} --data-dir {{.Data}} --listen-peer-urls http://{{.Addr "peer"}} ` +
			`--listen-client-urls http://{{.Addr "client"}} --initial-advertise-peer-urls http://{{.Addr "peer"}} ` +
			`--initial-cluster {{list .Nodes "{name}=http://{peer}"}}`},
		"the own address is in the list": {`  -cluster string
    	comma separated cluster peers (default "http://127.0.0.1:9021")
  -id int
    	node ID (default 1)
  -join
    	join an existing cluster
  -port int
    	key-value server port (default 9121)
`, `-id {{.Number}} -port {{.Port "client"}} -cluster {{list .Nodes "http://{peer}"}}`},
		"the only address is for clients": {"  -listen string\n    \taddress for clients\n" +
			"  -peers string\n    \traft addresses of all nodes\n",
			`-listen {{.Addr "client"}} -peers {{list .Nodes "{peer}"}}`},
		"argparse, one port": {`options:
  -h, --help            show this help message and exit
  -i ID, --id ID        index of this node
  --address ADDRESS
  --peers PEERS         the other nodes, as id@host:port
`, `--id {{.Index}} --address {{.Addr "client"}} --peers {{list .Peers "{index}@{client}"}}`},
		"clap, colours": {"  \x1b[1m--node-id\x1b[0m <U64>\n  --raftPort=<PORT>\n  --http-addr <ADDR>  [default: x]\n",
			`--node-id {{.Number}} --raftPort={{.Port "peer"}} --http-addr {{.Addr "client"}}`},
		"flags of one letter": {`  -v       : display version
  -a addr  : bind to address  (default: 127.0.0.1:11001)
  -n id    : node ID  (default: 1)
  -d dir   : data directory  (default: data)
  -j addr  : address of a node to join
  -m addr  : address for metrics
`, `-n {{.Number}} -d {{.Data}} -a {{.Addr "client"}} {{if .Joins}}-j {{.First.Addr "client"}}{{end}}`},
		"a letter is short for a name": {"  -p int\n    \tport\n  -port int\n    \tport\n", `-port {{.Port "client"}}`},
		"camel case": {"  -nodeID string\n  -dataDir string\n  -HTTPAddr string\n  -gRPCAddr string\n",
			`-nodeID {{.Node}} -dataDir {{.Data}} -HTTPAddr {{.Addr "client"}} -gRPCAddr {{.Addr "peer"}}`},
		"gRPC for clients": {"  --grpc-addr string\n  --raft-addr string\n",
			`--grpc-addr {{.Addr "client"}} --raft-addr {{.Addr "peer"}}`},
		"a host beside ports, gossip": {"  -bind-addr string\n  -gossip-port int\n  -port int\n  -join string\n",
			`-bind-addr {{.Host}} -gossip-port {{.Port "gossip"}} -port {{.Port "client"}} ` +
				`{{if .Joins}}-join {{.First.Addr "gossip"}}{{end}}`},
		"other folders": {"  --log.dir string  (default \"/var/lib/db\")\n  --wal-dir string  (default \"wal\")\n",
			`--log.dir {{.Data}}/log-dir`},
		"no help": {"listening on :8080\n", ""},
	} {
		var got []string
		for _, a := range guessCommand(c.help).Arguments {
			got = append(got, a.Text)
		}
		if got := strings.Join(got, " "); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

func TestGuessCommand_Protocol(t *testing.T) {
	for help, want := range map[string]string{
		"  -redisAddr string\n  -raftAddr string\n    \tfor gRPC\n":           "resp",
		"  -addr string\n    \tthe address of the gRPC API\n":                 "grpc",
		"Serves JSON-RPC.\n  -addr string\n":                                  "json",
		"Serves gRPC.\n  -addr string\n    \t(default http://0.0.0.0:8443)\n": "grpc",
		"  -http string\n  -grpc string\n  -response-time int\n":              "http",
	} {
		if got := guessCommand(help).Protocol; got != want {
			t.Errorf("got %s, want %s for\n%s", got, want, help)
		}
	}
}

func TestServerCommand(t *testing.T) {
	for help, want := range map[string]string{
		"Available Commands:\n  coordinator Start one\n  server      Start a server\n":          "server",
		"COMMANDS:\n   help, h  Shows a list\n   boot, b  Runs the store\n":                     "boot",
		"Commands:\n  follower    Start in follower mode\n  leader      Start in leader mode\n": "leader",
		"Commands:\n  get  Read a key\n":                                                        "",
		"Flags:\n  -mode string\n    server  serve clients\n":                                   "",
	} {
		if got := serverCommand(help); got != want {
			t.Errorf("got %q, want %q for\n%s", got, want, help)
		}
	}
}
