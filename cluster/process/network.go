package process

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"schism/cluster"
)

// network is all links of a cluster. Each link has a gate, and a proxy for each peer port.
type network struct {
	gates   map[cluster.Link]*gate
	proxies map[endpoint]*proxy
	port    string // the peer port that probes use
	probes  *prober
	conns   int // maximum for each proxy
	began   time.Time

	cuts    sync.Mutex      // held during setCuts
	life    context.Context // ended by end
	end     context.CancelFunc
	closing sync.Once
	serving sync.WaitGroup
}

// endpoint is what a node dials: a port of another node.
type endpoint struct {
	link cluster.Link
	port string
}

// newNetwork opens the proxies. target returns the real address of a node's port.
func newNetwork(nodes []string, ports []cluster.Port, target func(node, port string) string) (*network, error) {
	peerPorts := slices.DeleteFunc(slices.Clone(ports), func(p cluster.Port) bool { return !p.Peer })
	links := cluster.AllLinks(nodes)
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return nil, os.NewSyscallError("getrlimit", err)
	}
	probes, err := newProber()
	if err != nil {
		return nil, err
	}
	n := &network{
		conns:   connsPerProxy(len(links)*len(peerPorts), uint64(files.Cur)),
		gates:   map[cluster.Link]*gate{},
		proxies: map[endpoint]*proxy{},
		probes:  probes,
		began:   time.Now(),
	}
	n.life, n.end = context.WithCancel(context.Background())
	for _, l := range links {
		n.gates[l] = newGate()
	}
	for link := range n.gates {
		for _, p := range peerPorts {
			n.port = p.Name
			if err := n.listen(endpoint{link, p.Name}, target(link.To, p.Name)); err != nil {
				return nil, errors.Join(err, n.close())
			}
		}
	}
	return n, nil
}

func (n *network) listen(at endpoint, target string) error {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return fmt.Errorf("proxy for %v: %w", at.link, err)
	}
	p := &proxy{
		listener: l,
		target:   target,
		forth:    n.gates[at.link],
		back:     n.gates[cluster.Link{From: at.link.To, To: at.link.From}],
		probes:   n.probes,
		life:     n.life,
		slots:    make(chan struct{}, n.conns),
	}
	n.proxies[at] = p
	n.serving.Go(p.serve)
	return nil
}

// address returns the address at which link.From dials a port of link.To.
func (n *network) address(link cluster.Link, port string) string {
	return n.proxies[endpoint{link, port}].listener.Addr().String()
}

// setCuts first shuts gates and then opens others. So when one partition replaces another, a link
// that is cut in both never opens.
func (n *network) setCuts(cut []cluster.Link) error {
	shut := map[cluster.Link]bool{}
	for _, l := range cut {
		if n.gates[l] == nil {
			return fmt.Errorf("cannot cut %v: no such link in this cluster", l)
		}
		shut[l] = true
	}
	n.cuts.Lock()
	defer n.cuts.Unlock()
	for l := range shut {
		n.gates[l].close()
	}
	for l, g := range n.gates {
		if !shut[l] {
			g.open()
		}
	}
	return nil
}

// probe sends a message over each link, all at the same time.
func (n *network) probe(ctx context.Context, links []cluster.Link, wait time.Duration) (map[cluster.Link]bool, error) {
	if err := n.exist(links); err != nil {
		return nil, fmt.Errorf("cannot probe %w", err)
	}
	if n.port == "" && len(links) > 0 {
		return nil, fmt.Errorf("cannot probe %v: the program has no peer port", links[0])
	}
	arrived := overEach(links, func(l cluster.Link) bool { return n.probes.send(ctx, n.address(l, n.port), wait) })
	return arrived, ctx.Err()
}

// overEach calls send for all links at the same time, and returns what arrived over each.
func overEach[T any](links []cluster.Link, send func(cluster.Link) T) map[cluster.Link]T {
	var mu sync.Mutex
	var all sync.WaitGroup
	arrived := map[cluster.Link]T{}
	for _, l := range links {
		all.Go(func() {
			came := send(l)
			mu.Lock()
			defer mu.Unlock()
			arrived[l] = came
		})
	}
	all.Wait()
	return arrived
}

// close ends every connection, and returns when none is left. It may be called again.
func (n *network) close() error {
	var errs []error
	n.closing.Do(func() {
		n.end()
		for _, p := range n.proxies {
			errs = append(errs, p.listener.Close())
		}
		errs = append(errs, n.probes.close())
	})
	n.serving.Wait()
	return errors.Join(errs...)
}
