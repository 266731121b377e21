package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"schism/internal/pending"
)

// Readiness is the readiness check of a node. All TCP ports must accept connections, whatever else
// is checked. The zero value checks only that, and waits for a minute at most.
type Readiness struct {
	// Setup comes before the rest: without it, the node may never be ready. It returns nil when
	// nothing is left to do on this node.
	Setup func(ctx context.Context, n Node) error
	// Command runs on the node and ends with status 0 when the node is ready.
	Command []string
	// Check is any other check. It returns nil if the node is ready.
	Check func(ctx context.Context, n Node) error
	// HTTP is the name of a port and a path there, such as "client/health". The node is ready when
	// it answers with a status of 2xx.
	HTTP string
	// Within limits the wait; 0: a minute.
	Within time.Duration
}

// Healther is an optional ability of a Cluster: its nodes may have health checks of their own.
type Healther interface {
	// Healthy runs the check once. It returns nil for a node without one.
	Healthy(ctx context.Context, node string) error
}

// attemptTime bounds one connection or request: a node may accept it too early and never answer.
const attemptTime = 5 * time.Second

// longestPoll returns the longest pause between two attempts after some time of waiting. A command
// that fails for minutes would otherwise keep a processor busy.
func longestPoll(waited time.Duration) time.Duration { return max(100*time.Millisecond, waited/30) }

// AwaitReady is for runtimes. It returns when a node of c meets the readiness check, or ended is
// closed. The error says what was missing when the time was up.
func (p Program) AwaitReady(ctx context.Context, c Cluster, node string, ended <-chan struct{}) error {
	within := cmp.Or(p.Ready.Within, time.Minute)
	ctx, done := pending.ForNode(ctx, node, "to become ready")
	defer done()
	limited, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	missing, began := errors.New("no attempt was completed"), time.Now()
	for pause := 2 * time.Millisecond; ; pause = min(2*pause, longestPoll(time.Since(began))) {
		pending.Seen(ctx, attempt{time.Now(), missing})
		err := p.setUp(limited, c, node)
		if err == nil {
			err = p.CheckReady(limited, c, node)
		}
		if err == nil {
			return nil
		}
		if errors.Is(err, ErrNoProgram) {
			return fmt.Errorf("not ready: %w", err)
		}
		// A dialer notices the deadline before limited has ended.
		if end, _ := limited.Deadline(); limited.Err() == nil && time.Now().Before(end) {
			missing = err // and not that the time was up
		}
		select {
		case <-ended:
			return nil
		case <-time.After(pause):
		case <-limited.Done():
			if ctx.Err() != nil {
				return fmt.Errorf("not ready yet: %w: %w", missing, ctx.Err())
			}
			return fmt.Errorf("not ready within %v: %w", within, missing)
		}
	}
}

// setUp is no part of CheckReady, which changes nothing.
func (p Program) setUp(ctx context.Context, c Cluster, node string) error {
	if p.Ready.Setup == nil {
		return nil
	}
	return p.Ready.Setup(ctx, Node{Name: node, Cluster: c})
}

// attempt prints as the state of a readiness check. The last answer alone would mislead if the
// check hangs now.
type attempt struct {
	began  time.Time
	before error
}

func (a attempt) String() string {
	if took := time.Since(a.began).Truncate(time.Second); took > time.Second {
		return fmt.Sprintf("its setup or readiness check has run for %v; before that: %v", took, a.before)
	}
	return a.before.Error()
}

// CheckReady asks once whether a node of c meets the readiness check.
func (p Program) CheckReady(ctx context.Context, c Cluster, node string) error {
	n := Node{Name: node, Cluster: c}
	if err := p.accepts(ctx, c, node); err != nil {
		return err
	}
	if len(p.Ready.Command) > 0 {
		_, err := n.Exec(ctx, p.Ready.Command)
		return err
	}
	if p.Ready.Check != nil {
		return p.Ready.Check(ctx, n)
	}
	if name, _, _ := strings.Cut(p.Ready.HTTP, "/"); slices.ContainsFunc(p.portsAt(node), func(port Port) bool {
		return port.Name == name
	}) {
		return answers(ctx, c, node, p.Ready.HTTP)
	}
	return nil
}

// portsAt returns the ports at which a node must accept connections.
func (p Program) portsAt(node string) []Port {
	return slices.DeleteFunc(slices.Clone(p.Ports), func(port Port) bool {
		return port.UDP || len(port.At) > 0 && !slices.Contains(port.At, node)
	})
}

// accepts connects to every port of a node.
func (p Program) accepts(ctx context.Context, c Cluster, node string) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	for _, port := range p.portsAt(node) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", c.Address(node, port.Name))
		if err == nil {
			if f, ok := c.(Forwarder); ok && f.Forwarded() {
				err = staysOpen(conn)
			}
			conn.Close()
		}
		if err != nil {
			return fmt.Errorf("port %s accepts no connection: %w", port.Name, err)
		}
	}
	return nil
}

// Forwarder is an optional interface of a Cluster.
type Forwarder interface {
	// Forwarded reports whether something stands between clients and nodes that accepts connections
	// for a node, and closes them if the node does not accept them.
	Forwarded() bool
}

// forwardTime is how long a forwarder may take to notice that a node accepts no connection.
const forwardTime = 200 * time.Millisecond

func staysOpen(conn net.Conn) error {
	if err := conn.SetReadDeadline(time.Now().Add(forwardTime)); err != nil {
		return err
	}
	if _, err := conn.Read(make([]byte, 1)); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("it was closed at once: %w", err)
	}
	return nil
}

func answers(ctx context.Context, c Cluster, node, check string) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTime)
	defer cancel()
	port, path, _ := strings.Cut(check, "/")
	url := "http://" + c.Address(node, port) + "/" + path
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	// No proxy of the environment, and no connection that is kept.
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode/100 != 2 {
		return fmt.Errorf("%s answers %s", url, response.Status)
	}
	return nil
}
