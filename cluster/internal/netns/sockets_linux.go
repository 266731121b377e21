package netns

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"schism/internal/shortcut"
)

// A socket stays in the namespace in which it was made. So the helper makes sockets, and schism
// connects them itself. Its clients then need no relay.

// socketsAtOnce is how many sockets one order brings.
const socketsAtOnce = 8

// socketPair returns the two ends of the connection that carries the sockets.
func socketPair() (ours, theirs *os.File, err error) {
	fds, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	return os.NewFile(uintptr(fds[0]), "sockets"), os.NewFile(uintptr(fds[1]), "sockets"), nil
}

// sendSockets is the helper's part.
func (n *node) sendSockets(to int) error {
	return n.space.do(func() error {
		var fds []int
		for range socketsAtOnce {
			fd, err := newSocket()
			if err != nil {
				return err
			}
			defer unix.Close(fd)
			fds = append(fds, fd)
		}
		return unix.Sendmsg(to, []byte{0}, unix.UnixRights(fds...), nil, 0)
	})
}

// offerShortcuts lets schism's clients reach the nodes directly, until ctx ends.
func (n *Network) offerShortcuts(ctx context.Context) {
	for i, m := range n.built.Members {
		sockets := make(chan int)
		remove := shortcut.Add(m.IP, func(ctx context.Context, to netip.AddrPort) (net.Conn, error) {
			if !n.up[i].Load() {
				return nil, unix.ECONNREFUSED
			}
			select {
			case fd, ok := <-sockets:
				if ok {
					return connectSocket(ctx, fd, to)
				}
			case <-ctx.Done():
			}
			return nil, errors.New("no socket came")
		})
		n.supplying.Go(func() {
			defer close(sockets)
			defer remove()
			for fds := n.fetchSockets(i); len(fds) > 0; fds = n.fetchSockets(i) {
				for _, fd := range fds {
					select {
					case sockets <- fd:
					case <-ctx.Done():
						unix.Close(fd)
					}
				}
			}
		})
	}
}

// fetchSockets returns none if the helper has ended, or either side lacks file descriptors.
func (n *Network) fetchSockets(node int) (fds []int) {
	n.fetching.Lock()
	defer n.fetching.Unlock()
	var sent bool
	if err := n.ask(order{node, doSend}, &sent); err != nil || !sent {
		return nil
	}
	control := make([]byte, unix.CmsgSpace(4*socketsAtOnce))
	_, size, _, _, err := unix.Recvmsg(int(n.sockets.Fd()), make([]byte, 1), control, unix.MSG_CMSG_CLOEXEC)
	if err != nil {
		return nil
	}
	if messages, _ := unix.ParseSocketControlMessage(control[:size]); len(messages) > 0 {
		fds, _ = unix.ParseUnixRights(&messages[0]) // the helper sends nothing else
	}
	return fds
}
