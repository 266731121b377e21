package netns

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"schism/internal/tcprelay"
)

// connectTime limits the wait for a node that is cut off, or whose queue of connections is full.
const connectTime = 30 * time.Second

// place is an address in a namespace.
type place struct {
	space   *space
	address netip.AddrPort
}

// forward relays the TCP connections at one address to another.
type forward struct{ from, to place }

// listen listens in the namespace of the calling thread.
func listen(at netip.AddrPort) (*net.TCPListener, error) {
	return net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at))
}

// keepOpen opens forwards, and returns when they are closed again: because ctx has ended, because a
// connection was refused behind them, or because one did not open.
func keepOpen(ctx context.Context, forwards []forward) {
	ctx, refused := context.WithCancel(ctx)
	defer refused()
	for _, f := range forwards {
		var l *net.TCPListener
		if f.from.space.do(func() (err error) { l, err = listen(f.from.address); return err }) != nil {
			return
		}
		defer l.Close()
		go f.accept(l, refused)
	}
	<-ctx.Done()
}

// accept returns when l is closed. The connections go on.
func (f forward) accept(l *net.TCPListener, refused func()) {
	for {
		near, err := l.AcceptTCP()
		if errors.Is(err, net.ErrClosed) {
			return
		} else if err != nil {
			time.Sleep(10 * time.Millisecond) // out of file descriptors: others will be closed soon
			continue
		}
		go func() {
			defer near.Close()
			far, err := f.to.dial(context.Background())
			if err != nil {
				if errors.Is(err, unix.ECONNREFUSED) {
					refused()
				}
				tcprelay.Reset(near)
				return
			}
			defer far.Close()
			var both sync.WaitGroup
			both.Go(func() { carry(near, far) })
			carry(far, near)
			both.Wait()
		}()
	}
}

// carry passes on one direction of a connection, and also how it ends.
func carry(from, to *net.TCPConn) {
	end := tcprelay.Copy(to, rawConn{from}, make([]byte, 16<<10), func(b []byte) bool {
		_, err := rawConn{to}.Write(b)
		return err == nil // after an error, the other direction may still have an answer
	})
	if end != nil {
		end()
	}
}

func (p place) listens(ctx context.Context) bool {
	conn, err := p.dial(ctx)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

func (p place) dial(ctx context.Context) (*net.TCPConn, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	var conn net.Conn
	var err error
	if p.space == machine {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", p.address.String())
	} else {
		conn, err = p.dialInside(ctx)
	}
	if err != nil {
		return nil, err
	}
	return conn.(*net.TCPConn), nil
}

// dialInside uses the thread of the namespace only to create the socket. net.Dial would hold it
// while the connection waits.
func (p place) dialInside(ctx context.Context) (net.Conn, error) {
	fd, err := p.space.socket()
	if err != nil {
		return nil, err
	}
	return connectSocket(ctx, fd, p.address)
}

// connectSocket takes over a socket, and connects it.
func connectSocket(ctx context.Context, fd int, to netip.AddrPort) (net.Conn, error) {
	socket := os.NewFile(uintptr(fd), "socket")
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil, err
	}
	var failed error
	err = raw.Write(func(fd uintptr) (done bool) {
		failed = connect(int(fd), to)
		return failed != unix.EINPROGRESS && failed != unix.EALREADY
	})
	if err := errors.Join(err, failed); err != nil {
		return nil, err
	}
	conn, err := net.FileConn(socket)
	if err == nil && conn.LocalAddr().String() == to.String() { // nothing listens, and it got that port
		tcprelay.Reset(conn.(*net.TCPConn))
		conn.Close()
		return nil, unix.ECONNREFUSED
	}
	return conn, err
}

// socket returns a TCP socket of the namespace that does not block.
func (s *space) socket() (fd int, err error) {
	err = s.do(func() (err error) {
		fd, err = newSocket()
		return err
	})
	return fd, err
}

func newSocket() (int, error) {
	return unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
}

func connect(fd int, to netip.AddrPort) error {
	return unix.Connect(fd, &unix.SockaddrInet4{Addr: to.Addr().As4(), Port: int(to.Port())})
}
