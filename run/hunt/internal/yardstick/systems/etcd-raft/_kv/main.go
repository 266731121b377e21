// Command kv is a small key-value store on etcd's Raft library. Each node serves clients, and reads
// use ReadIndex. The members never change. The environment has two settings: PREVOTE=true, and
// READ_ID=same, with which a read keeps its identifier when it asks again.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// command writes a key with PUT, and appends to it with POST.
type command struct{ ID, Method, Key, Value string }

type server struct {
	node    node
	disk    *disk
	peers   map[uint64]chan<- []byte
	waiting sync.Map // a channel for each identifier of a command or a read
	applied uint64
	reads   []readState // these wait until their index is applied

	sync.Mutex
	values map[string]string
}

// run does what the library asks for. As in etcd, committed entries do not wait for the disk.
func (s *server) run() {
	for rd := range s.node.Ready() {
		if rd.Snapshot.Metadata.Index > 0 {
			s.restore(rd.Snapshot)
		}
		for _, e := range rd.CommittedEntries {
			s.apply(e)
		}
		s.reads = slices.DeleteFunc(append(s.reads, rd.ReadStates...), func(r readState) bool {
			if r.Index <= s.applied {
				s.answer(string(r.RequestCtx))
			}
			return r.Index <= s.applied
		})
		s.disk.save(rd.HardState, rd.Snapshot, rd.Entries)
		for _, m := range rd.Messages {
			s.send(m)
		}
		if s.applied >= s.disk.snapshot().Metadata.Index+300 {
			s.disk.compact(s.applied, check(json.Marshal(s.values)))
		}
		s.node.Advance()
	}
}

func (s *server) restore(snap snapshot) {
	s.Lock()
	defer s.Unlock()
	s.values, s.applied = map[string]string{}, snap.Metadata.Index
	must(json.Unmarshal(snap.Data, &s.values))
}

func (s *server) apply(e entry) {
	s.Lock()
	defer s.Unlock()
	s.applied = e.Index
	if len(e.Data) == 0 {
		return
	}
	var c command
	must(json.Unmarshal(e.Data, &c))
	if c.Method == "POST" {
		c.Value = s.values[c.Key] + " " + c.Value
	}
	s.values[c.Key] = c.Value
	s.answer(c.ID)
}

func (s *server) answer(id string) {
	if done, ok := s.waiting.LoadAndDelete(id); ok {
		close(done.(chan struct{}))
	}
}

// await sends a request to the library, and waits until it is answered.
func (s *server) await(ctx context.Context, id string, request func(context.Context) error) error {
	done := make(chan struct{})
	s.waiting.Store(id, done)
	defer s.waiting.Delete(id)
	if err := request(ctx); err != nil {
		return err
	}
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *server) write(ctx context.Context, c command) (string, error) {
	data := check(json.Marshal(c))
	return "done", s.await(ctx, c.ID, func(ctx context.Context) error { return s.node.Propose(ctx, data) })
}

// read asks twice a second, because the library may drop the request.
func (s *server) read(ctx context.Context, key string) (string, error) {
	for id := rand.Text(); ctx.Err() == nil; {
		attempt, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
		err := s.await(attempt, id, func(ctx context.Context) error { return s.node.ReadIndex(ctx, []byte(id)) })
		cancel()
		if err == nil {
			s.Lock()
			defer s.Unlock()
			return s.values[key], nil
		}
		if os.Getenv("READ_ID") != "same" {
			id = rand.Text()
		}
	}
	return "", ctx.Err()
}

func (s *server) serve(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	body, err := io.ReadAll(r.Body)
	if err != nil || s.node.Status().Lead == 0 {
		http.Error(w, "refused", http.StatusServiceUnavailable)
		return
	}
	var text string
	if r.Method == "GET" {
		text, err = s.read(ctx, r.PathValue("key"))
	} else {
		text, err = s.write(ctx, command{rand.Text(), r.Method, r.PathValue("key"), string(body)})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
		return
	}
	fmt.Fprint(w, text)
}

func main() {
	id := flag.Uint64("id", 0, "the number of this node, from 1")
	dir := flag.String("dir", ".", "the folder for the data")
	client := flag.String("client", "", "the address for clients")
	peer := flag.String("peer", "", "the address for other nodes")
	nodes := flag.String("nodes", "", "that address of each node, with commas")
	flag.Parse()

	s := &server{peers: map[uint64]chan<- []byte{}}
	var members []uint64
	for i, addr := range strings.Split(*nodes, ",") {
		members = append(members, uint64(i+1))
		s.peers[uint64(i+1)] = connect(addr)
	}
	s.disk = open(*dir, members)
	s.restore(s.disk.snapshot())
	s.node = restartNode(&config{
		ID: *id, Storage: s.disk.memory, Applied: s.applied, ElectionTick: 10, HeartbeatTick: 1,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, PreVote: os.Getenv("PREVOTE") == "true",
	})
	go s.run()
	go s.listen(*peer)
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			s.node.Tick()
		}
	}()

	http.HandleFunc("/kv/{key}", s.serve)
	http.HandleFunc("GET /leader", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, s.node.Status().Lead)
	})
	http.HandleFunc("POST /transfer/{id}", func(_ http.ResponseWriter, r *http.Request) {
		to, _ := strconv.ParseUint(r.PathValue("id"), 10, 64)
		s.node.TransferLeadership(r.Context(), *id, to)
	})
	must(http.ListenAndServe(*client, nil))
}

func check[T any](value T, err error) T {
	must(err)
	return value
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
