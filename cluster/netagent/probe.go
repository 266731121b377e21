package netagent

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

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
const maxTallies = 64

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
	if err := stampArrivals(socket); err != nil {
		return nil, errors.Join(fmt.Errorf("cannot have the kernel note when probes arrive: %w", err), socket.Close())
	}
	p := &udpProber{socket: socket, in: make(chan arrival), tallies: make(map[string]map[string]cluster.Arrivals)}
	go p.receive()
	return p, nil
}

// stampArrivals makes the kernel note when a datagram reaches the network interface. That is before
// the firewall, where a delay holds it. So one clock measures the delay. The sender's clock would
// not do: on another machine, it has another zero and another rate.
func stampArrivals(socket *net.UDPConn) error {
	return control(socket, func(fd int) error { return unix.SetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TIMESTAMP, 1) })
}

// control calls do with the file descriptor of a socket.
func control(socket *net.UDPConn, do func(fd int) error) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) { failed = do(int(fd)) })
	return errors.Join(err, failed)
}

// sinceStamp returns how long ago the kernel stamped a datagram; 0: it has no stamp.
func sinceStamp(control []byte) time.Duration {
	messages, err := unix.ParseSocketControlMessage(control)
	if err != nil || len(messages) == 0 {
		return 0
	}
	var stamp unix.Timeval
	if _, err := binary.Decode(messages[0].Data, binary.NativeEndian, &stamp); err != nil {
		return 0
	}
	return max(0, time.Since(time.Unix(stamp.Unix())))
}

func (p *udpProber) port() uint16 {
	return p.socket.LocalAddr().(*net.UDPAddr).AddrPort().Port()
}

func (p *udpProber) arrivals() <-chan arrival { return p.in }

// receive handles datagrams that look like probes, until the socket is closed.
func (p *udpProber) receive() {
	buf, control := make([]byte, 2048), make([]byte, 64)
	for {
		n, stamp, _, _, err := p.socket.ReadMsgUDPAddrPort(buf, control)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		var got arrival
		if err != nil || json.Unmarshal(buf[:n], &got) != nil || got.Nonce == "" {
			continue
		}
		if got.Tally {
			p.count(got, sinceStamp(control[:stamp]))
		} else {
			p.in <- got
		}
	}
}

// count counts a datagram, unless it was damaged.
func (p *udpProber) count(a arrival, took time.Duration) {
	if strings.Trim(a.Fill, filling) != "" {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.tallies[a.Nonce] == nil {
		p.tallies[a.Nonce] = make(map[string]cluster.Arrivals)
		p.order = append(p.order, a.Nonce)
		if len(p.order) > maxTallies {
			delete(p.tallies, p.order[0])
			p.order = p.order[1:]
		}
	}
	came := p.tallies[a.Nonce][a.From]
	if came.Messages == 0 || a.Left < came.Late {
		came.Late = a.Left
	}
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
	around, err := onEachInterface(probe.Around)
	if err != nil {
		return err
	}
	if err := p.round(probe, 0, around); err != nil {
		return err
	}
	go func() {
		for i := range probe.Rounds - 1 {
			// Count from the beginning, because a sleep often lasts longer than requested, but never
			// shorter.
			time.Sleep(time.Duration(i+1)*probe.Every - time.Since(began))
			// Later rounds only repeat the first one. An error now has the same effect as a lost datagram.
			if p.round(probe, i+1, around) != nil {
				return
			}
		}
	}()
	return nil
}

// filling is the character that makes a datagram as long as requested.
const filling = "x"

func (p Probe) datagram(round int) ([]byte, error) {
	a := arrival{Nonce: p.Nonce, From: p.From, Tally: p.Tally}
	if p.Tally {
		a.Left = p.Rounds - 1 - round
	}
	b, err := json.Marshal(a)
	if missing := p.Size - len(b) - len(`,"fill":""`); err == nil && missing > 0 {
		a.Fill = strings.Repeat(filling, missing)
		return json.Marshal(a)
	}
	return b, err
}

// onEachInterface returns the addresses with each zone, and each only once. Only those of IPv6 have
// a zone.
func onEachInterface(addresses []netip.AddrPort) (map[netip.AddrPort]bool, error) {
	if len(addresses) == 0 {
		return nil, nil
	}
	interfaces, err := net.Interfaces()
	all := make(map[netip.AddrPort]bool)
	for _, to := range addresses {
		for _, i := range interfaces {
			all[netip.AddrPortFrom(to.Addr().WithZone(i.Name), to.Port())] = true
		}
	}
	return all, err
}

func (p *udpProber) round(probe Probe, round int, around map[netip.AddrPort]bool) error {
	datagram, err := probe.datagram(round)
	if err != nil {
		return err
	}
	for _, to := range probe.To {
		if _, err := p.socket.WriteToUDPAddrPort(datagram, to); err != nil {
			return fmt.Errorf("cannot send a probe to %v: %w", to, err)
		}
	}
	for to := range around {
		p.socket.WriteToUDPAddrPort(datagram, to) // a failure means that there is no such way
	}
	return nil
}
