package netagent

import (
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"testing"
	"time"

	"schism/internal/testenv"
)

// TestSign connects a standby to a primary through a Service. All are addresses of the loopback
// interface, so one firewall serves both nodes.
func TestSign(t *testing.T) {
	ownNetwork(t)
	primary, standby := netip.MustParseAddr("127.0.0.2"), netip.MustParseAddr("127.0.0.3")
	third := netip.MustParseAddr("127.0.0.4")
	const service, client = "127.0.0.9", "127.0.0.5"
	translate := exec.Command("iptables", "-t", "nat", "-A", "OUTPUT", "-d", service, "-j", "DNAT", "--to",
		primary.String())
	if out, err := translate.CombinedOutput(); err != nil {
		testenv.Need(t, "tools", fmt.Errorf("iptables with NAT: %w: %s", err, out))
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	f, err := openTables(func(map[uint16]lane) error { return nil })
	must(err)
	must(f.sign([]netip.Addr{primary, standby, third}))
	server, err := net.Listen("tcp", primary.String()+":7001")
	must(err)
	defer server.Close()
	want := func(when, from string, answer bool) {
		t.Helper()
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}, Timeout: time.Second}
		if answer {
			dialer.Timeout = time.Minute
		}
		conn, err := dialer.Dial("tcp", service+":7001")
		if err == nil {
			conn.Close()
		}
		if answer != (err == nil) {
			t.Errorf("%s, %s connects with the error %v", when, from, err)
		}
	}
	want("without rules", standby.String(), true)
	must(f.block([]netip.Addr{third}))
	want("while another node is blocked", standby.String(), true)
	must(f.block([]netip.Addr{primary}))
	want("while the primary is blocked", client, true) // packets to others have no signature
	want("while the primary is blocked", standby.String(), false)
	if counted, err := f.dropped(); err != nil || counted[primary] == 0 || counted[third] != 0 {
		t.Errorf("dropped %v, %v", counted, err)
	}
	must(f.block(nil))
	want("after the block", standby.String(), true)
	must(f.impair(map[netip.Addr]Impairment{primary: {Loss: 1}}))
	want("while all packets of the primary get lost", standby.String(), false)
}
