package process

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"sync/atomic"
	"syscall"
)

// lowestPort is the first port that is tried for nodes. Well-known services use lower ones.
const lowestPort = 10000

// reservation holds a port of 127.0.0.1 for a node that is not listening on it, so that no other
// run takes the port. The port is bound but does not listen, so connections to it are refused, as
// with any dead node.
type reservation struct {
	port  int
	fd    int   // -1: released
	asked usage // its address, by anything that may connect to it
}

// blockSize is how many ports a run takes at a time. It holds the first one of them as long as it
// lasts, and no node uses that. So no other run takes a port of the block while a node starts, when
// nothing holds it.
const blockSize = 64

// Blocks are tried in turn, so a cluster that starts again gets other ports. The first one is
// random. The scenario's seed must not decide, because two runs of the same scenario would
// collide.
var (
	firstBlock  = rand.Uint32()
	blocksTried atomic.Uint32
)

// reservePorts finds n free ports, and holds the guards of their blocks. The ports are below the
// range that the system uses for outgoing connections. Otherwise, such a connection could take the
// port of a node that is down.
func reservePorts(n int) (found, guards []*reservation, err error) {
	limit := firstEphemeral()
	if limit < lowestPort+1000 {
		return nil, nil, fmt.Errorf("no ports left for the nodes: the system uses ports from %d on for outgoing "+
			"connections (net.ipv4.ip_local_port_range), but %d to %d must stay free for the nodes", limit, lowestPort,
			lowestPort+1000)
	}
	blocks := (limit - lowestPort) / blockSize
	for i := 0; i < blocks && len(found) < n; i++ {
		block := (firstBlock + blocksTried.Add(1)) % uint32(blocks)
		guard := &reservation{port: lowestPort + int(block)*blockSize, fd: -1}
		if guard.hold(false) != nil {
			continue
		}
		guards = append(guards, guard)
		for port := guard.port + 1; port < guard.port+blockSize && len(found) < n; port++ {
			r := &reservation{port: port, fd: -1}
			if r.hold(false) == nil {
				found = append(found, r)
			}
		}
	}
	if len(found) < n {
		releaseAll(found)
		releaseAll(guards)
		return nil, nil, fmt.Errorf("only %d of %d ports are free between %d and %d on 127.0.0.1", len(found), n, lowestPort,
			limit)
	}
	return found, guards, nil
}

// firstEphemeral returns the first port that the system uses for outgoing connections.
func firstEphemeral() int {
	var first int
	text, _ := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if _, err := fmt.Sscan(string(text), &first); err != nil {
		return 32768 // not Linux: other systems begin there or above
	}
	return first
}

// hold binds the port. With again, old connections of the node that just ended may still use the
// port. The reservation then keeps away other runs, which only take completely unused ports, but
// not every program.
func (r *reservation) hold(again bool) error {
	if r.fd >= 0 {
		return nil
	}
	// No fork may happen between the creation of the socket and CloseOnExec: the child would keep the
	// port.
	syscall.ForkLock.RLock()
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(fd)
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return os.NewSyscallError("socket", err)
	}
	if again {
		err = syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1)
	}
	if err == nil {
		err = syscall.Bind(fd, &syscall.SockaddrInet4{Port: r.port, Addr: [4]byte{127, 0, 0, 1}})
	}
	if err != nil {
		return errors.Join(os.NewSyscallError("bind", err), syscall.Close(fd))
	}
	r.fd = fd
	return nil
}

func (r *reservation) release() {
	if r.fd >= 0 {
		_ = syscall.Close(r.fd) // there is nothing to flush
		r.fd = -1
	}
}

func releaseAll(rs []*reservation) {
	for _, r := range rs {
		r.release()
	}
}

func (r *reservation) address() string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(r.port))
}
