package main

import (
	"context"
	"encoding/gob"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// send drops the message if the peer's queue is full. The library repeats what is lost, and also a
// snapshot once it is reported as sent.
func (s *server) send(m message) {
	select {
	case s.peers[m.To] <- check(m.Marshal()):
	default:
	}
	if m.Type == msgSnap {
		s.node.ReportSnapshot(m.To, snapshotFinish)
	}
}

// dialer gives up a connection whose data gets no acknowledgement for five seconds.
var dialer = net.Dialer{Timeout: time.Second, Control: func(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		must(unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, 5000))
	})
}}

// connect returns the queue of messages for a peer.
func connect(addr string) chan<- []byte {
	queue := make(chan []byte, 1024)
	go func() {
		for data := range queue {
			if conn, err := dialer.Dial("tcp", addr); err == nil {
				for stream := gob.NewEncoder(conn); stream.Encode(data) == nil; {
					data = <-queue
				}
				conn.Close()
			}
			for len(queue) > 0 {
				<-queue
			}
		}
	}()
	return queue
}

func (s *server) listen(addr string) {
	for listener := check(net.Listen("tcp", addr)); ; {
		go s.receive(check(listener.Accept()))
	}
}

func (s *server) receive(conn net.Conn) {
	defer conn.Close()
	for stream := gob.NewDecoder(conn); ; {
		var data []byte
		var m message
		if stream.Decode(&data) != nil || m.Unmarshal(data) != nil {
			return
		}
		// Step holds a forwarded proposal while there is no leader, and must not hold up the votes.
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		if m.Type == msgProp {
			go func() { defer cancel(); s.node.Step(ctx, m) }()
		} else {
			s.node.Step(ctx, m)
			cancel()
		}
	}
}
