package netagent

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"schism/cluster"
)

// udpProber sends and receives probes through one socket.
type udpProber struct {
	socket *net.UDPConn
	in     chan arrival

	mu      sync.Mutex
	tallies map[string]map[string]cluster.Arrivals // datagrams by nonce and sender
	order   []string                               // the nonces, oldest first
}

// maxTallies limits how many tallies are kept. A datagram may arrive late, when no request for its
// tally will follow.
const maxTallies = 16

// ProbePort is the UDP port for probes. It is fixed, so that a network policy can allow it, and
// above the ports that Linux hands out.
const ProbePort = 61793

// listenProbes uses any free port if the node has taken ProbePort.
func listenProbes() (*udpProber, error) {
	socket, err := net.ListenUDP("udp", &net.UDPAddr{Port: ProbePort}) // IPv4, and IPv6 if there is any
	if err != nil {
		socket, err = net.ListenUDP("udp", &net.UDPAddr{})
	}
	if err != nil {
		return nil, fmt.Errorf("cannot listen for probes: %w", err)
	}
	p := &udpProber{socket: socket, in: make(chan arrival), tallies: make(map[string]map[string]cluster.Arrivals)}
	go p.receive()
	return p, nil
}

func (p *udpProber) port() uint16 {
	return p.socket.LocalAddr().(*net.UDPAddr).AddrPort().Port()
}

func (p *udpProber) arrivals() <-chan arrival { return p.in }

// receive handles datagrams that look like probes, until the socket is closed.
func (p *udpProber) receive() {
	buf := make([]byte, 2048)
	for {
		n, err := p.socket.Read(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		var got arrival
		if err != nil || json.Unmarshal(buf[:n], &got) != nil || got.Nonce == "" {
			continue
		}
		if got.Tally {
			p.count(got)
		} else {
			p.in <- got
		}
	}
}

// count counts a datagram, unless it was damaged.
func (p *udpProber) count(a arrival) {
	took := monotonic() - a.Sent
	if strings.Trim(a.Fill, filling) != "" || took < 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.tallies[a.Nonce] == nil {
		p.tallies[a.Nonce] = make(map[string]cluster.Arrivals)
		if p.order = append(p.order, a.Nonce); len(p.order) > maxTallies {
			delete(p.tallies, p.order[0])
			p.order = p.order[1:]
		}
	}
	came := p.tallies[a.Nonce][a.From]
	came.Add(took)
	p.tallies[a.Nonce][a.From] = came
}

func (p *udpProber) tally(nonce string) map[string]cluster.Arrivals {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.tallies[nonce])
}

// send returns when the first datagram to each address is sent. The others follow in the
// background.
func (p *udpProber) send(probe Probe) error {
	began := time.Now()
	if err := p.round(probe); err != nil {
		return err
	}
	go func() {
		for i := range probe.Rounds - 1 {
			// Count from the beginning, because a sleep often lasts longer than requested, but never
			// shorter.
			time.Sleep(time.Duration(i+1)*probe.Every - time.Since(began))
			// Later rounds only repeat the first one. An error now has the same effect as a lost datagram.
			if p.round(probe) != nil {
				return
			}
		}
	}()
	return nil
}

// filling is the character that makes a datagram as long as requested.
const filling = "x"

func (p Probe) datagram() ([]byte, error) {
	a := arrival{Nonce: p.Nonce, From: p.From, Tally: p.Tally}
	if p.Tally {
		a.Sent = monotonic()
	}
	b, err := json.Marshal(a)
	if missing := p.Size - len(b) - len(`,"fill":""`); err == nil && missing > 0 {
		a.Fill = strings.Repeat(filling, missing)
		return json.Marshal(a)
	}
	return b, err
}

func (p *udpProber) round(probe Probe) error {
	datagram, err := probe.datagram()
	if err != nil {
		return err
	}
	for _, to := range probe.To {
		if _, err := p.socket.WriteToUDPAddrPort(datagram, to); err != nil {
			return fmt.Errorf("cannot send a probe to %v: %w", to, err)
		}
	}
	for _, to := range probe.Around {
		interfaces, err := net.Interfaces()
		if err != nil {
			return err
		}
		for _, i := range interfaces {
			// A failure here means that there is no such way. Only IPv6 addresses have a zone.
			p.socket.WriteToUDPAddrPort(datagram, netip.AddrPortFrom(to.Addr().WithZone(i.Name), to.Port()))
		}
	}
	return nil
}
