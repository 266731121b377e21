// Package idle examines a connection between two requests.
package idle

import (
	"bufio"
	"errors"
	"net"
	"syscall"
)

// Quiet reports whether the server has neither closed a TCP connection nor sent anything since its
// last answer. in is the reader of the connection.
func Quiet(conn net.Conn, in *bufio.Reader) bool {
	raw, err := conn.(*net.TCPConn).SyscallConn()
	if err != nil || in.Buffered() > 0 {
		return false
	}
	var readErr error
	err = raw.Read(func(fd uintptr) bool {
		_, readErr = syscall.Read(int(fd), make([]byte, 1))
		return true
	})
	return err == nil && errors.Is(readErr, syscall.EAGAIN)
}
