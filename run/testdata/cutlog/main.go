// Command cutlog is a store of one node, with a log and a snapshot. It cuts its log before its
// snapshot is in place, unless it runs with -safe. A crash between these two calls loses writes.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"sync"
)

const snapshotEvery = 50 // writes

type store struct {
	mu     sync.Mutex
	values map[string]string
	wal    *os.File
	writes int
	safe   bool
}

func main() {
	s := &store{values: make(map[string]string)}
	address := flag.String("listen", "", "the address for clients")
	flag.BoolVar(&s.safe, "safe", false, "cut the log after the snapshot")
	flag.Parse()
	s.load("snapshot")
	whole := s.load("wal")
	var err error
	s.wal, err = os.OpenFile("wal", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(err, s.wal.Truncate(whole), s.wal.Sync())
	log.Printf("recovered %d keys", len(s.values))
	listener, err := net.Listen("tcp", *address)
	check(err)
	for {
		conn, err := listener.Accept()
		check(err)
		go s.serve(conn)
	}
}

func check(errs ...error) {
	for _, err := range errs {
		if err != nil {
			log.Fatal(err)
		}
	}
}

// load reads the complete lines of a file, and returns their size.
func (s *store) load(file string) (size int64) {
	text, _ := os.ReadFile(file)
	for line := range strings.Lines(string(text)) {
		if entry, whole := strings.CutSuffix(line, "\n"); whole {
			key, value, _ := strings.Cut(entry, " ")
			s.values[key], size = value, size+int64(len(line))
		}
	}
	return size
}

func (s *store) serve(conn net.Conn) {
	defer conn.Close()
	lines := bufio.NewScanner(conn)
	for lines.Buffer(nil, 8<<20); lines.Scan(); {
		op, rest, _ := strings.Cut(lines.Text(), " ")
		fmt.Fprintln(conn, s.do(op, rest))
	}
}

func (s *store) do(op, rest string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	key, value, _ := strings.Cut(rest, " ")
	if op == "GET" {
		if value, ok := s.values[key]; ok {
			return "VALUE " + value
		}
		return "NONE"
	}
	_, err := fmt.Fprintln(s.wal, rest)
	check(err, s.wal.Sync())
	s.values[key] = value
	if s.writes++; s.writes%snapshotEvery == 0 {
		s.snapshot()
	}
	return "OK"
}

func (s *store) snapshot() {
	log.Printf("taking a snapshot after %d writes", s.writes)
	var text strings.Builder
	for key, value := range s.values {
		fmt.Fprintln(&text, key, value)
	}
	f, err := os.Create("snapshot.new")
	check(err)
	_, err = f.WriteString(text.String())
	check(err, f.Sync(), f.Close())
	if !s.safe {
		check(s.wal.Truncate(0))
	}
	check(os.Rename("snapshot.new", "snapshot"), s.wal.Sync()) // on ext4 and XFS, this saves the name too
	if s.safe {
		check(s.wal.Truncate(0))
	}
}
