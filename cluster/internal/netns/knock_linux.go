package netns

import (
	"net/netip"

	"golang.org/x/sys/unix"
)

// knocker finds out cheaply that nothing listens at an address. A socket that was refused can
// connect again, so a node that is down costs no new socket, and no switch to the thread of its
// namespace.
type knocker struct {
	space *space
	fd    int // 0: it has no socket
}

// refused reports whether the address has certainly refused a connection.
func (k *knocker) refused(at netip.AddrPort) bool {
	if k.fd == 0 {
		fd, err := k.space.socket()
		if err != nil {
			return false
		}
		k.fd = fd
	}
	err := connect(k.fd, at)
	if err == unix.EINPROGRESS { // on loopback, the answer is mostly there already
		err = connect(k.fd, at)
	}
	if err != unix.ECONNREFUSED {
		k.close()
	}
	return err == unix.ECONNREFUSED
}

func (k *knocker) close() {
	if k.fd != 0 {
		unix.Close(k.fd)
		k.fd = 0
	}
}
