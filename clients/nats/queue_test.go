package nats

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"schism/history"
	"schism/workload"
)

// serveLate speaks just enough of the protocol. It calls asked for a dequeue of y, which it does
// not answer. It answers each other dequeue with a message of y.
func serveLate(conn net.Conn, asked func()) {
	defer conn.Close()
	fmt.Fprint(conn, `INFO {"headers":true,"max_payload":1000,"proto":1}`+"\r\n")
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		switch line := lines.Text(); {
		case line == "PING":
			fmt.Fprint(conn, "PONG\r\n")
		case strings.Contains(line, "NEXT.schism.y"):
			asked()
		case strings.Contains(line, "NEXT"):
			fmt.Fprint(conn, "MSG schism.y 1 ack 1\r\n7\r\n")
		case strings.HasPrefix(line, "PUB ack "):
			fmt.Fprintf(conn, "MSG %s 1 0\r\n\r\n", strings.Fields(line)[2])
		}
	}
}

// A late message of one queue is not the answer to a dequeue of another one.
func TestDequeue_LateMessage(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	first, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var connections atomic.Int32
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			connections.Add(1)
			go serveLate(conn, giveUp)
		}
	}()
	c := &client{address: l.Addr().String(), consumes: map[string]bool{"x": true, "y": true}}
	defer c.Close()
	if a := c.Do(first, workload.Op{F: history.Dequeue, Key: "y"}); a.Kind != history.Fail {
		t.Errorf("without an answer: %+v", a)
	}
	a := c.Do(ctx, workload.Op{F: history.Dequeue, Key: "x"})
	if !strings.Contains(a.Error, "late message") || connections.Load() != 2 {
		t.Errorf("%s %s %s, after %d connections; want a failure on a new one", a.Kind, a.Value, a.Error,
			connections.Load())
	}
}
