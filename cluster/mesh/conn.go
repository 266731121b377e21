package mesh

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"schism/cluster/netagent"
	"schism/internal/wait"
)

// readyTime limits the set-up of the agent, which takes about 20 ms on an idle machine. On a busy
// one, all containers have stood still for most of a minute.
const readyTime = 2 * time.Minute

// writeTime limits the time for writing one line to the agent. A line is shorter than the buffer of
// any pipe, so only an engine that hangs takes longer.
const writeTime = 5 * time.Second

// Input is what a net agent reads.
type Input interface {
	io.WriteCloser
	SetWriteDeadline(time.Time) error
}

// Conn is schism's end of the connection to the net agent of one node.
type Conn struct {
	*stream
	mesh *Mesh
	node *Node
}

// stream is the connection itself. It can serve several clusters in turn: see Inherit.
type stream struct {
	input Input
	owner atomic.Pointer[Conn]

	writing sync.Mutex // held while a line is written

	mu      sync.Mutex
	lastID  int
	waiting map[int]chan netagent.Message

	ready chan netagent.Message // receives the first message
	gone  chan struct{}         // closed when no more messages can come
	cause error                 // why gone was closed; set before that
}

// Attach talks to an agent. The function output copies what the agent writes, until its end.
func (m *Mesh) Attach(n *Node, input Input, output func(stdout, stderr io.Writer) error) {
	a := &stream{
		input:   input,
		waiting: make(map[int]chan netagent.Message),
		ready:   make(chan netagent.Message, 1),
		gone:    make(chan struct{}),
	}
	m.own(n, a)
	lines, split := io.Pipe()
	var complaints Tail
	go func() { split.CloseWithError(output(split, &complaints)) }()
	go func() {
		err := a.read(lines)
		if said := complaints.String(); said != "" {
			err = fmt.Errorf("%w; it said: %s", err, said)
		}
		a.cause = err
		close(a.gone)
	}()
	go a.beat()
}

// Inherit takes over the agents and the addresses of a mesh with the same nodes. The agents then
// report only to m, and take no more orders from the old mesh.
func (m *Mesh) Inherit(old *Mesh) {
	for i, n := range m.nodes {
		*n = *old.nodes[i]
		m.own(n, n.Agent.stream)
	}
}

func (m *Mesh) own(n *Node, s *stream) {
	n.Agent = &Conn{s, m, n}
	s.owner.Store(n.Agent)
}

// read distributes messages until the stream ends.
func (a *stream) read(from io.Reader) error {
	lines := bufio.NewScanner(from)
	for lines.Scan() {
		var m netagent.Message
		if err := json.Unmarshal(lines.Bytes(), &m); err != nil {
			return fmt.Errorf("the net agent sent %.80q: %w", lines.Text(), err)
		}
		switch {
		case m.Event == netagent.Ready:
			a.ready <- m
		case m.Event != "":
			owner := a.owner.Load()
			owner.mesh.heard(owner.node, m)
		default:
			a.mu.Lock()
			answer := a.waiting[m.ID]
			delete(a.waiting, m.ID)
			a.mu.Unlock()
			if answer != nil {
				answer <- m
			}
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("the connection to the net agent broke: %w", err)
	}
	return errors.New("the net agent exited")
}

// AwaitReady returns the port at which the agent listens for probes.
func (a *Conn) AwaitReady(ctx context.Context) (port uint16, err error) {
	ctx, cancel := context.WithTimeout(ctx, readyTime)
	defer cancel()
	select {
	case m := <-a.ready:
		if m.Error != "" {
			return 0, fmt.Errorf("the net agent could not set up its firewall: %s", m.Error)
		}
		return m.Port, nil
	case <-a.gone:
		return 0, a.cause
	case <-ctx.Done():
		return 0, fmt.Errorf("the net agent was not ready within %v: %w", readyTime, ctx.Err())
	}
}

// beat tells the agent that schism is alive. It has its own goroutine, because a busy process is
// not dead. But the agent cannot distinguish a process that is stopped for two seconds from a dead
// one.
func (a *stream) beat() {
	for {
		select {
		case <-time.After(wait.Beat(netagent.Beat)):
			if a.write(netagent.Request{Do: netagent.Alive}) != nil {
				return // the reader also notices a broken connection
			}
		case <-a.gone:
			return
		}
	}
}

func (a *stream) write(req netagent.Request) error {
	line, err := json.Marshal(req)
	if err != nil {
		return err
	}
	a.writing.Lock()
	defer a.writing.Unlock()
	if err := a.input.SetWriteDeadline(time.Now().Add(writeTime)); err != nil {
		return err
	}
	_, err = a.input.Write(append(line, '\n'))
	return err
}

// Ask sends a request and waits for its answer.
func (a *Conn) Ask(ctx context.Context, req netagent.Request) (netagent.Message, error) {
	if a.owner.Load() != a {
		return netagent.Message{}, errors.New("cannot reach the net agent: its cluster is closed")
	}
	answer := make(chan netagent.Message, 1)
	a.mu.Lock()
	a.lastID++
	req.ID = a.lastID
	a.waiting[req.ID] = answer
	a.mu.Unlock()
	if err := a.write(req); err != nil {
		return netagent.Message{}, fmt.Errorf("cannot reach the net agent: %w", err)
	}
	select {
	case m := <-answer:
		if m.Error != "" {
			return m, fmt.Errorf("net agent, request to %s: %s", req.Do, m.Error)
		}
		return m, nil
	case <-a.gone:
		return netagent.Message{}, a.cause
	case <-ctx.Done():
		return netagent.Message{}, fmt.Errorf("the net agent did not answer the request to %s: %w", req.Do, ctx.Err())
	}
}

// Close ends the agent's input: it undoes all faults. It leaves alone an agent that another mesh
// has inherited.
func (a *Conn) Close() error {
	if a.owner.Load() != a {
		return nil
	}
	return a.input.Close()
}

// Tail keeps the end of what is written to it.
type Tail struct {
	mu  sync.Mutex
	end []byte
}

func (t *Tail) Write(p []byte) (int, error) {
	const keep = 2048
	t.mu.Lock()
	defer t.mu.Unlock()
	t.end = append(t.end, p...)
	t.end = t.end[max(0, len(t.end)-keep):]
	return len(p), nil
}

func (t *Tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.end)
}
