package netns

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// connectTime limits the wait for a node that is cut off, or whose queue of connections is full.
const connectTime = 30 * time.Second

// place is an address in a namespace.
type place struct {
	space   *space
	address netip.AddrPort
}

// door relays TCP connections.
type door struct{ from, to place }

// listen listens in the namespace of the calling thread.
func listen(at netip.AddrPort) (*net.TCPListener, error) {
	return net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at))
}

// keepOpen opens doors, and returns when they are closed again: because ctx has ended, because a
// connection was refused behind them, or because one did not open.
func keepOpen(ctx context.Context, doors []door) {
	ctx, refused := context.WithCancel(ctx)
	defer refused()
	for _, d := range doors {
		var l *net.TCPListener
		if d.from.space.do(func() (err error) { l, err = listen(d.from.address); return err }) != nil {
			return
		}
		defer l.Close()
		go d.accept(l, refused)
	}
	<-ctx.Done()
}

// accept returns when l is closed. The connections go on.
func (d door) accept(l *net.TCPListener, refused func()) {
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
			far, err := d.to.dial(context.Background())
			if err != nil {
				if errors.Is(err, unix.ECONNREFUSED) {
					refused()
				}
				reset(near)
				return
			}
			defer far.Close()
			var both sync.WaitGroup
			both.Go(func() { pour(near, far) })
			pour(far, near)
			both.Wait()
		}()
	}
}

// pour carries one direction of a connection, and also how it ends.
func pour(from, to *net.TCPConn) {
	buf := make([]byte, 16<<10)
	for {
		n, err := from.Read(buf)
		if errors.Is(err, io.EOF) {
			_ = to.CloseWrite() // the other direction notices an error
			return
		} else if err != nil {
			reset(to)
			return
		}
		if _, err := to.Write(buf[:n]); err != nil {
			return // the other direction may still have an answer
		}
	}
}

func reset(conn *net.TCPConn) {
	_ = conn.SetLinger(0) // fails only if the connection is already closed
	conn.Close()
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
	var fd int
	err := p.space.do(func() (err error) {
		fd, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
		return err
	})
	if err != nil {
		return nil, err
	}
	socket := os.NewFile(uintptr(fd), "socket")
	defer socket.Close()
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	raw, err := socket.SyscallConn()
	if err != nil {
		return nil, err
	}
	var failed error
	err = raw.Write(func(fd uintptr) (done bool) {
		failed = unix.Connect(int(fd), &unix.SockaddrInet4{Addr: p.address.Addr().As4(), Port: int(p.address.Port())})
		return failed != unix.EINPROGRESS && failed != unix.EALREADY
	})
	if err := errors.Join(err, failed); err != nil {
		return nil, err
	}
	return net.FileConn(socket)
}
