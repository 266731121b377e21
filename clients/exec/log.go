package exec

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"schism/history"
	"schism/internal/secrets"
)

// maxLog bounds what is kept of the standard error of all programs at one node, in bytes.
const maxLog = 1 << 20

// log has a file for each node: dir/n1.log. A file exists only if a program wrote something. An
// empty dir keeps nothing.
type log struct {
	dir  string
	copy io.Writer // takes all lines, too; nil: not

	mu    sync.Mutex
	nodes map[string]*nodeLog
}

func (l *log) of(node string) *nodeLog {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.nodes == nil {
		l.nodes = make(map[string]*nodeLog)
	}
	if l.nodes[node] == nil {
		n := &nodeLog{left: maxLog, copy: l.copy}
		if l.dir != "" {
			n.path = filepath.Join(l.dir, node+".log")
		}
		l.nodes[node] = n
	}
	return l.nodes[node]
}

func (l *log) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, n := range l.nodes {
		n.close()
	}
}

// nodeLog is the log of the programs at one node.
type nodeLog struct {
	path string
	copy io.Writer

	following sync.WaitGroup
	mu        sync.Mutex
	file      *os.File
	spool     *history.Spool // writes to file, so that no program waits for the disk
	left      int
}

// output is the standard error of one program.
type output struct {
	done chan struct{}

	mu   sync.Mutex
	last []byte // the beginning of the last line that is not empty
}

// follow copies the standard error of a process, line by line. It reads to the end even if no more
// is kept: a program that cannot write would wait forever.
func (n *nodeLog) follow(stderr *os.File, pid int) *output {
	o := &output{done: make(chan struct{})}
	n.following.Go(func() {
		defer close(o.done)
		defer stderr.Close()
		lines := bufio.NewReaderSize(stderr, 64<<10)
		for {
			line, err := lines.ReadSlice('\n') // a longer line is kept in parts
			if line = bytes.TrimSpace(line); len(line) > 0 {
				line = []byte(secrets.Mask(string(line)))
				o.set(line)
				n.write(pid, line)
			}
			if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
				return
			}
		}
	})
	return o
}

func (o *output) set(line []byte) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last = append(o.last[:0], line[:min(len(line), 300)]...)
}

// lastLine waits a moment for the rest of what a dead program wrote.
func (o *output) lastLine() string {
	select {
	case <-o.done:
	case <-time.After(100 * time.Millisecond):
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	return string(o.last)
}

// write never fails: a full disk must not cost the run its clients, and the history has the errors.
func (n *nodeLog) write(pid int, line []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.copy != nil {
		fmt.Fprintf(n.copy, "%s\n", line)
	}
	if n.left <= 0 || !n.open() {
		return
	}
	if n.left -= len(line); n.left > 0 {
		fmt.Fprintf(n.spool, "[%d] %s\n", pid, line)
	} else {
		fmt.Fprintf(n.spool, "schism keeps only the first %d bytes\n", maxLog)
	}
}

// open makes the file when the first line comes.
func (n *nodeLog) open() bool {
	if n.file != nil || n.path == "" {
		return n.file != nil
	}
	err := os.MkdirAll(filepath.Dir(n.path), 0o755)
	if err == nil {
		n.file, err = os.OpenFile(n.path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	}
	if err != nil {
		n.left = 0
		return false
	}
	n.spool = history.NewSpool(n.file)
	return true
}

func (n *nodeLog) close() {
	n.following.Wait()
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.file != nil {
		_ = n.spool.Close()
		n.file.Close()
		n.file, n.left = nil, 0
	}
}
