package exec

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"

	"schism/clients"
	"schism/cluster"
	"schism/cluster/watchdog"
	"schism/workload"
)

// session has all programs of a run.
type session struct {
	driver *Driver
	run    clients.Run
	log    *log
	words  words

	id, network string // of containers, if the driver has an image

	mu       sync.Mutex
	closed   bool
	program  string // the first word of the command, from the first program on
	running  map[*program]bool
	forkers  map[string]*forker // by their environment; nil: it has none
	watchdog *watchdog.Watchdog // from the first program on
}

func newSession(d *Driver, r clients.Run) *session {
	s := &session{driver: d, run: r, log: &log{dir: r.Dir, copy: r.Stderr}, running: make(map[*program]bool),
		forkers: make(map[string]*forker)}
	if d.Image != "" {
		s.id, s.network = strconv.FormatUint(rand.Uint64(), 36), sharedNetwork()
	}
	return s
}

// Dial makes a client of a node. Its program starts with Open or with the first operation.
func (s *session) Dial(n cluster.Node) workload.Client { return &client{session: s, node: n} }

var errOver = errors.New("the run is over")

// start runs the program for a client of a node.
func (s *session) start(ctx context.Context, n cluster.Node) (*program, error) {
	launch, f, err := s.launcher(n)
	if err != nil {
		return nil, err
	}
	if f != nil {
		select {
		case <-f.ready:
		case <-ctx.Done():
			return nil, fmt.Errorf("its libraries still load: %w", ctx.Err())
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errOver
	}
	p, err := start(launch, s.log.of(n.Name))
	if err != nil {
		return nil, err
	}
	s.running[p] = true
	go s.await(p)
	if err := s.watchdog.Add(p.pid); err != nil {
		p.end()
		return nil, err
	}
	return p, nil
}

// launcher returns that for the programs of a node, and the forker that it uses, if any.
func (s *session) launcher(n cluster.Node) (_ launcher, f *forker, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, nil, errOver
	}
	if s.watchdog == nil {
		if s.watchdog, err = watchdog.New(); err != nil {
			return nil, nil, err
		}
	}
	environment, err := s.driver.environment(n)
	if err != nil {
		return nil, nil, err
	}
	command := s.driver.Exec.expanded()
	if s.driver.Image != "" {
		command = s.contained(command)
	}
	if s.program == "" {
		s.program = s.driver.interpreter(command[0], environment)
	}
	if command[0] = s.program; s.forkers == nil || forkerOf(command) == nil {
		return spawn(command, s.driver.Dir, environment), nil, nil
	}
	key := strings.Join(environment, "\x00") // a library may read any variable when it loads
	if f = s.forkers[key]; f == nil {
		if f, err = newForker(command, s.driver.Dir, environment); err != nil {
			return nil, nil, err
		}
		s.forkers[key] = f
	}
	return f.launch, f, nil
}

// await forgets a program when it is gone.
func (s *session) await(p *program) {
	<-p.gone
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.running[p] {
		delete(s.running, p)
		_ = s.watchdog.Remove(p.pid) // the next start reports a dead watchdog
	}
}

// Setup sends setup to one client. If its node definitely refuses, the next node is asked.
func (s *session) Setup(ctx context.Context, nodes []cluster.Node) error {
	return clients.SetUp(ctx, nodes, func(ctx context.Context, n cluster.Node) (again bool, err error) {
		err = s.setup(ctx, n)
		return errors.As(err, new(refusal)), err
	})
}

func (s *session) setup(ctx context.Context, node cluster.Node) error {
	c := &client{session: s, node: node}
	defer c.Close()
	if err := c.connect(ctx); err != nil {
		return fmt.Errorf("the client program did not connect: %w", err)
	}
	if err := c.command(ctx, "setup"); err != nil {
		return fmt.Errorf("the set-up by the client program failed: %w", err)
	}
	return nil
}

// Close ends every program, and returns when none is left.
func (s *session) Close() {
	s.mu.Lock()
	s.closed = true
	all := slices.Collect(maps.Keys(s.running))
	s.mu.Unlock()
	for _, p := range all {
		p.end()
	}
	for _, p := range all {
		s.await(p)
	}
	for _, f := range s.forkers {
		f.close()
	}
	if s.driver.Image != "" {
		s.removeContainers()
	}
	s.log.close()
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.watchdog.Close() // nothing is under watch any more
	s.watchdog = nil
}
