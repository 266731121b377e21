package netns

import (
	"io"
	"net"
	"unsafe"

	"golang.org/x/sys/unix"
)

// rawConn reads and writes small messages without notifying Go's scheduler. That is safe, because
// the socket never blocks. An ordinary system call in an idle process wakes the runtime's monitor
// thread, which costs as much as relaying the message.
type rawConn struct{ conn *net.TCPConn }

func (c rawConn) Read(b []byte) (n int, err error) {
	socket, err := c.conn.SyscallConn()
	if err != nil {
		return 0, err
	}
	var errno unix.Errno
	err = socket.Read(func(fd uintptr) (done bool) {
		n, errno = rawCall(unix.SYS_READ, fd, b)
		return errno != unix.EAGAIN
	})
	switch {
	case err != nil:
		return 0, err
	case errno != 0:
		return 0, errno
	case n == 0:
		return 0, io.EOF
	}
	return n, nil
}

// Write leaves errors and full buffers to the ordinary call. So it does with large data: only the
// monitor keeps a long stream from starving other goroutines.
func (c rawConn) Write(b []byte) (n int, err error) {
	const small = 4 << 10
	if socket, err := c.conn.SyscallConn(); err == nil && len(b) <= small {
		_ = socket.Control(func(fd uintptr) { n, _ = rawCall(unix.SYS_WRITE, fd, b) })
	}
	if n == len(b) {
		return n, nil
	}
	rest, err := c.conn.Write(b[n:])
	return n + rest, err
}

func rawCall(call, fd uintptr, b []byte) (int, unix.Errno) {
	n, _, errno := unix.RawSyscall(call, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
	if errno != 0 {
		return 0, errno
	}
	return int(n), 0
}
