package netns

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"slices"
	"syscall"
	"testing"
	"time"

	"schism/internal/tcprelay"
)

func rawPair(t *testing.T) (near, far rawConn) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: localhost.AsSlice()})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if near.conn, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)); err != nil {
		t.Fatal(err)
	}
	if far.conn, err = l.AcceptTCP(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []rawConn{near, far} {
		c.conn.SetDeadline(time.Now().Add(time.Minute))
		t.Cleanup(func() { c.conn.Close() })
	}
	return near, far
}

// The messages are far more than the buffer takes, so some writes are short or must wait.
func TestRawConn_KeepsData(t *testing.T) {
	near, far := rawPair(t)
	near.conn.SetWriteBuffer(1)
	sent := make([]byte, 1<<20)
	rand.Read(sent)
	go func() {
		for message := range slices.Chunk(sent, 3001) {
			near.Write(message)
		}
		near.conn.CloseWrite()
	}()
	if got, err := io.ReadAll(far); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d bytes came for %d, or other ones: %v", len(got), len(sent), err)
	}
}

func TestRawConn_Errors(t *testing.T) {
	near, far := rawPair(t)
	tcprelay.Reset(near.conn)
	b := make([]byte, 1)
	if _, err := near.Read(b); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a read after a close: %v", err)
	}
	if _, err := far.Read(b); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("a read after a reset: %v", err)
	}
	if _, err := far.Write(b); !errors.Is(err, syscall.EPIPE) {
		t.Errorf("a write after a reset: %v", err)
	}
}
