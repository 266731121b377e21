package inline

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"time"

	"schism/clients/internal/idle"
	"schism/internal/shortcut"
)

// stream is a connection over TCP on which each request is followed by its answer.
type stream struct {
	address string
	tcp     net.Conn // nil: it is closed
	conn    net.Conn // tcp, or TLS over it
	limit   io.LimitedReader
	in      *bufio.Reader
}

func dialStream(ctx context.Context, address string, l *Link) (connection, error) {
	config, err := l.tls().Config()
	if err != nil {
		return nil, mistake(err)
	}
	tcp, err := shortcut.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	s := &stream{address: address, tcp: tcp, conn: tcp}
	if config != nil {
		secure := tls.Client(tcp, config)
		if err := secure.HandshakeContext(ctx); err != nil {
			tcp.Close()
			return nil, err
		}
		s.conn = secure
	}
	s.limit.R = s.conn
	s.in = bufio.NewReader(&s.limit)
	return s, nil
}

// past is a deadline that ends a wait at once.
var past = time.Unix(1, 0)

// roundTrip writes a request, and lets read find its answer.
func (s *stream) roundTrip(ctx context.Context, request []byte, read func() (*answer, error)) (a *answer, err error) {
	conn := s.conn
	stop := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(past) }) // it fails only if closed
	s.limit.N = mostBytes
	if _, err = conn.Write(request); err == nil {
		a, err = read()
	}
	if s.limit.N == 0 {
		err = errTooLong
	}
	if !stop() || err != nil {
		s.close()
	}
	return a, err
}

func (s *stream) isOpen() bool { return s.tcp != nil }

func (s *stream) isQuiet() bool {
	if s.isOpen() && s.conn != s.tcp { // TLS has a buffer of its own
		_ = s.conn.SetReadDeadline(past) // if these fail, so does a read
		_, err := s.in.Peek(1)
		_ = s.conn.SetReadDeadline(time.Time{})
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return false
		}
	}
	return s.isOpen() && idle.Quiet(s.tcp, s.in)
}

// close does not take leave in TLS, which could wait for a node that does not read.
func (s *stream) close() {
	if s.tcp != nil {
		s.tcp.Close()
		s.tcp = nil
	}
}
