// Command kv is a small key-value store on HashiCorp's Raft library. Only its leader answers.
// The environment has its settings:
//
//	READS=verify  reads use VerifyLeader. Otherwise they go through the log, as writes do
//	VOTERS=3      only the first three nodes vote
//	CACHE=512     the last 512 entries stay in memory
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const timeout = 5 * time.Second

// command reads a key with GET, writes it with PUT, and appends to it with POST.
type command struct{ Method, Key, Value string }

type store struct {
	sync.Mutex
	values map[string]string
}

func (s *store) do(c command) string {
	s.Lock()
	defer s.Unlock()
	switch c.Method {
	case "PUT":
		s.values[c.Key] = c.Value
	case "POST":
		s.values[c.Key] += " " + c.Value
	default:
		return s.values[c.Key]
	}
	return "done"
}

func (s *store) Apply(entry *raft.Log) any {
	var c command
	must(json.Unmarshal(entry.Data, &c))
	return s.do(c)
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.Lock()
	defer s.Unlock()
	data, err := json.Marshal(s.values)
	return snapshot(data), err
}

func (s *store) Restore(from io.ReadCloser) error {
	s.Lock()
	defer s.Unlock()
	clear(s.values)
	return json.NewDecoder(from).Decode(&s.values)
}

type snapshot []byte

func (snapshot) Release() {}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

type server struct {
	*raft.Raft
	store   *store
	current atomic.Value // the last term in which this node led and had applied all earlier entries
}

func (s *server) execute(c command) (string, error) {
	if c.Method == "GET" && os.Getenv("READS") == "verify" {
		return s.read(c)
	}
	data, _ := json.Marshal(c)
	applied := s.Apply(data, timeout)
	if err := applied.Error(); err != nil {
		return "", err
	}
	return applied.Response().(string), nil
}

func (s *server) read(c command) (string, error) {
	term := s.Stats()["term"]
	if s.current.Load() != term {
		if err := s.Barrier(timeout).Error(); err != nil {
			return "", err
		}
		s.current.Store(term)
	}
	value := s.store.do(c)
	if err := s.VerifyLeader().Error(); err != nil {
		return "", err
	}
	if s.Stats()["term"] != term {
		return "", raft.ErrNotLeader
	}
	return value, nil
}

func (s *server) members() (string, error) {
	config := s.GetConfiguration()
	err := config.Error()
	var voters []string
	for _, member := range config.Configuration().Servers {
		if member.Suffrage == raft.Voter {
			voters = append(voters, string(member.ID))
		}
	}
	return strings.Join(voters, "\n"), err
}

// start opens the node's files. A node without members waits until a leader adds it.
func start(id, dir, peer string, members []string) *server {
	config := raft.DefaultConfig()
	config.LocalID, config.LogLevel = raft.ServerID(id), "INFO"
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 2*time.Second, 300, 100
	disk, err := open(dir)
	must(err)
	var logs raft.LogStore = disk
	if size, _ := strconv.Atoi(os.Getenv("CACHE")); size > 0 {
		logs, err = raft.NewLogCache(size, disk)
		must(err)
	}
	snapshots, err := raft.NewFileSnapshotStore(dir, 2, os.Stderr)
	must(err)
	transport, err := raft.NewTCPTransport(peer, nil, 3, timeout, os.Stderr)
	must(err)

	var first raft.Configuration
	voters, _ := strconv.Atoi(os.Getenv("VOTERS"))
	for i, member := range members {
		name, addr, _ := strings.Cut(member, "=")
		node := raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(addr)}
		if voters > 0 && i >= voters {
			node.Suffrage = raft.Nonvoter
		}
		first.Servers = append(first.Servers, node)
	}
	if len(members) > 0 {
		err := raft.BootstrapCluster(config, logs, disk, snapshots, transport, first)
		if err != raft.ErrCantBootstrap {
			must(err)
		}
	}
	s := &server{store: &store{values: map[string]string{}}}
	s.Raft, err = raft.NewRaft(config, s.store, logs, disk, snapshots, transport)
	must(err)
	return s
}

func main() {
	id := flag.String("id", "", "the name of this node")
	dir := flag.String("dir", ".", "the folder for the data")
	client := flag.String("client", "", "the address for clients")
	peer := flag.String("peer", "", "the address for other nodes")
	nodes := flag.String("nodes", "", "NAME=ADDRESS of each first member, with commas")
	flag.Parse()
	s := start(*id, *dir, *peer, strings.Fields(strings.ReplaceAll(*nodes, ",", " ")))

	handle("/kv/{key}", func(r *http.Request) (string, error) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			return "", err
		}
		return s.execute(command{r.Method, r.PathValue("key"), string(body)})
	})
	handle("GET /leader", func(*http.Request) (string, error) { return string(s.Leader()), nil })
	handle("GET /members", func(*http.Request) (string, error) { return s.members() })
	handle("PUT /members/{id}/{addr}", func(r *http.Request) (string, error) {
		return "done", s.AddVoter(serverID(r), address(r), 0, timeout).Error()
	})
	handle("DELETE /members/{id}", func(r *http.Request) (string, error) {
		return "done", s.RemoveServer(serverID(r), 0, timeout).Error()
	})
	handle("POST /transfer/{id}/{addr}", func(r *http.Request) (string, error) {
		return "done", s.LeadershipTransferToServer(serverID(r), address(r)).Error()
	})
	handle("POST /snapshot", func(*http.Request) (string, error) { return "done", s.Snapshot().Error() })
	must(http.ListenAndServe(*client, nil))
}

func serverID(r *http.Request) raft.ServerID     { return raft.ServerID(r.PathValue("id")) }
func address(r *http.Request) raft.ServerAddress { return raft.ServerAddress(r.PathValue("addr")) }

func handle(pattern string, answer func(*http.Request) (string, error)) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		if text, err := answer(r); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
		} else {
			fmt.Fprint(w, text)
		}
	})
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
