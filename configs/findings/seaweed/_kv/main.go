// Command kv is a small key-value store on the Raft library of SeaweedFS. Reads go through the log,
// as writes do, so all that it promises depends on the library.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"

	"github.com/seaweedfs/raft"
)

type store struct {
	sync.Mutex
	values map[string]string
}

func (s *store) Save() ([]byte, error) {
	s.Lock()
	defer s.Unlock()
	return json.Marshal(s.values)
}

func (s *store) Recovery(snapshot []byte) error {
	s.Lock()
	defer s.Unlock()
	clear(s.values)
	return json.Unmarshal(snapshot, &s.values)
}

// command returns the value of a key. If it has a value itself, it writes that first.
type command struct{ Key, Value string }

func (*command) CommandName() string { return "kv" }

func (c *command) Apply(ctx raft.Context) (any, error) {
	s := ctx.Server().StateMachine().(*store)
	s.Lock()
	defer s.Unlock()
	if c.Value != "" {
		s.values[c.Key] = c.Value
	}
	return s.values[c.Key], nil
}

func main() {
	dir := flag.String("dir", ".", "the folder for the data")
	client := flag.String("client", "", "the address for clients")
	self := flag.String("peer", "", "the address for other nodes")
	nodes := flag.String("nodes", "", "that address of each node, with commas")
	flag.Parse()

	raft.RegisterCommand(&command{})
	transporter, peers := raft.NewHTTPTransporter("/raft", raft.DefaultElectionTimeout), http.NewServeMux()
	server, err := raft.NewServer(*self, *dir, transporter, &store{values: map[string]string{}}, nil, "http://"+*self)
	must(err)
	transporter.Install(server, peers)
	if err := server.LoadSnapshot(); !os.IsNotExist(err) {
		must(err)
	}
	must(server.Init())
	all := strings.Split(*nodes, ",")
	for _, node := range all {
		must(server.AddPeer(node, "http://"+node))
	}
	must(server.Start())
	go func() { must(http.ListenAndServe(*self, peers)) }()
	if *self == all[0] && server.IsLogEmpty() && server.Term() == 0 {
		go server.Do(&raft.DefaultJoinCommand{Name: *self, ConnectionString: "http://" + *self})
	}

	must(http.ListenAndServe(*client, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
		} else if value, err := server.Do(&command{r.URL.Path, string(body)}); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		} else if value == "" {
			http.NotFound(w, r)
		} else {
			fmt.Fprint(w, value)
		}
	})))
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
