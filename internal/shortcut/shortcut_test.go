package shortcut

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"testing"
)

func TestDial(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	short, _ := net.Pipe()
	var failure error
	remove := Add(netip.MustParseAddr("127.0.0.1"), func(context.Context, netip.AddrPort) (net.Conn, error) {
		return short, failure
	})
	for _, c := range []struct {
		name   string
		change func()
		short  bool
	}{
		{"with a shortcut", func() {}, true},
		{"if that fails", func() { failure = errors.New("refused") }, false},
		{"after its removal", func() { failure = nil; remove() }, false},
	} {
		c.change()
		conn, err := Dial(t.Context(), "tcp", l.Addr().String())
		if err != nil || (conn == short) != c.short {
			t.Fatalf("%s, the connection is %T; error: %v", c.name, conn, err)
		}
		conn.Close()
	}
}
