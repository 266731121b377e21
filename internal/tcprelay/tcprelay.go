// Package tcprelay passes on a TCP connection, and also how it ends.
package tcprelay

import (
	"errors"
	"io"
	"net"
)

// Copy reads from src into buf, and calls write with the data until write returns false or src
// ends. It returns the function that ends dst as src has ended: with a half-close or with a reset.
// That is nil if write gave up, or if we have closed src ourselves.
func Copy(dst *net.TCPConn, src io.Reader, buf []byte, write func([]byte) bool) (end func()) {
	for {
		n, err := src.Read(buf) // an error of TCP comes without data
		switch {
		case errors.Is(err, io.EOF):
			return func() { _ = dst.CloseWrite() } // the other direction notices an error
		case errors.Is(err, net.ErrClosed):
			return nil
		case err != nil:
			return func() { Reset(dst) }
		case !write(buf[:n]):
			return nil
		}
	}
}

// Reset closes a TCP connection so that the other end sees an error instead of a normal close.
func Reset(conn net.Conn) {
	_ = conn.(*net.TCPConn).SetLinger(0) // fails only if the connection is already closed
	conn.Close()
}
