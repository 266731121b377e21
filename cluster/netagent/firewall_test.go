package netagent

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"
)

// recorded answers iptables-save with saved, and keeps the input of iptables-restore.
type recorded struct {
	saved    string
	restored []string
	held     map[uint16]lane
}

func (r *recorded) hold(how map[uint16]lane) error {
	r.held = how
	return nil
}

func (r *recorded) run(stdin, name string, args ...string) (string, error) {
	switch name {
	case "iptables-save":
		return r.saved, nil
	case "iptables-restore":
		if strings.Join(args, " ") != "--noflush -w" {
			return "", fmt.Errorf("iptables-restore %v would flush the rules of others", args)
		}
		r.restored = append(r.restored, stdin)
		return "", nil
	}
	return "", fmt.Errorf("unexpected command %s", name)
}

func TestFirewall_OwnChain(t *testing.T) {
	r := &recorded{}
	f, err := openFirewall(r.run, r.hold)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.block([]netip.Addr{netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.3")}); err != nil {
		t.Fatal(err)
	}
	if err := f.block(nil); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"*filter\n:SCHISM-IN - [0:0]\n-I INPUT 1 -j SCHISM-IN\nCOMMIT\n",
		"*filter\n:SCHISM-IN - [0:0]\n-A SCHISM-IN -s 10.0.0.2 -j DROP\n-A SCHISM-IN -s 10.0.0.3 -j DROP\nCOMMIT\n",
		"*filter\n:SCHISM-IN - [0:0]\nCOMMIT\n",
	}
	if !reflect.DeepEqual(r.restored, want) {
		t.Errorf("got  %q\nwant %q", r.restored, want)
	}
	if err := f.block([]netip.Addr{netip.MustParseAddr("fe80::1")}); err == nil {
		t.Error("an IPv6 address is blocked by an IPv4 rule")
	}
}

func TestFirewall_OneJump(t *testing.T) {
	r := &recorded{saved: "*filter\n:INPUT ACCEPT [0:0]\n:SCHISM-IN - [0:0]\n-A INPUT -j SCHISM-IN\nCOMMIT\n"}
	if _, err := openFirewall(r.run, r.hold); err != nil {
		t.Fatal(err)
	}
	if got := r.restored[0]; strings.Contains(got, "INPUT") {
		t.Errorf("a second jump is inserted: %q", got)
	}
}

func TestFirewall_Dropped(t *testing.T) {
	r := &recorded{}
	f, err := openFirewall(r.run, r.hold)
	if err != nil {
		t.Fatal(err)
	}
	second, third := netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.3")
	if err := f.block([]netip.Addr{second}); err != nil {
		t.Fatal(err)
	}
	r.saved = "# a comment\n*filter\n:SCHISM-IN - [0:0]\n[3:9] -A INPUT -j SCHISM-IN\n[3:180] -A SCHISM-IN -s " +
		"10.0.0.2/32 -j DROP\n[1:1] -A OTHER -s 10.0.0.9/32 -j DROP\nCOMMIT\n"
	if err := f.block([]netip.Addr{second, third}); err != nil {
		t.Fatal(err)
	}
	r.saved = "[2:120] -A SCHISM-IN -s 10.0.0.2/32 -j DROP\n[5:300] -A SCHISM-IN -s 10.0.0.3/32 -j DROP\n"
	got, err := f.dropped()
	if err != nil {
		t.Fatal(err)
	}
	if want := map[netip.Addr]uint64{second: 5, third: 5}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFirewall_ImpairedAndBlocked(t *testing.T) {
	r := &recorded{}
	f, err := openFirewall(r.run, r.hold)
	if err != nil {
		t.Fatal(err)
	}
	second, third := netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.3")
	for _, err := range []error{
		f.impair(map[netip.Addr]Impairment{third: {Rate: 65536}, second: {Loss: 0.3, Rate: 1000}}),
		f.block([]netip.Addr{second}),
		f.impair(nil),
		f.block(nil),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	impaired := "-A SCHISM-IN -s 10.0.0.2 -m statistic --mode random --probability 0.3000 -j DROP\n" +
		"-A SCHISM-IN -s 10.0.0.2 -m hashlimit --hashlimit-above 1000b/s --hashlimit-burst 3000b --hashlimit-name " +
		"schism-0a000002 -j DROP\n" +
		"-A SCHISM-IN -s 10.0.0.3 -m hashlimit --hashlimit-above 65536b/s --hashlimit-burst 65536b --hashlimit-name " +
		"schism-0a000003 -j DROP\n"
	const blocked, head, end = "-A SCHISM-IN -s 10.0.0.2 -j DROP\n", "*filter\n:SCHISM-IN - [0:0]\n", "COMMIT\n"
	want := []string{head + impaired + end, head + blocked + impaired + end, head + blocked + end, head + end}
	if got := r.restored[1:]; !reflect.DeepEqual(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	r.saved = "[7:420] -A SCHISM-IN -s 10.0.0.2/32 -m statistic --mode random --probability 0.30000000000 -j DROP\n"
	if got, err := f.dropped(); err != nil || got[second] != 7 {
		t.Errorf("dropped %v, %v; want 7 of %v", got, err, second)
	}
}

func TestCloseIPv6(t *testing.T) {
	var did []string
	record := func(stdin, name string, args ...string) (string, error) {
		did = append(did, name, strings.Join(args, " "), stdin)
		return "", nil
	}
	want := []string{"ip6tables-restore", "--noflush -w", "*filter\n-I INPUT 1 ! -i lo -j DROP\nCOMMIT\n"}
	if err := closeIPv6(record, nil); err != nil || !reflect.DeepEqual(did, want) {
		t.Errorf("%v, %q; want %q", err, did, want)
	}
}

// A kernel without IPv6 has no firewall for it. That only matters to a node that has an address.
func TestCloseIPv6_NoFirewall(t *testing.T) {
	missing := func(string, string, ...string) (string, error) { return "", errors.New("no such table") }
	address := func(ip string) net.Addr { return &net.IPNet{IP: net.ParseIP(ip)} }
	if err := closeIPv6(missing, []net.Addr{address("127.0.0.1"), address("::1"), address("10.0.0.2")}); err != nil {
		t.Error(err)
	}
	if closeIPv6(missing, []net.Addr{address("10.0.0.2"), address("fe80::1")}) == nil {
		t.Error("a node that others reach over IPv6 can be cut off")
	}
}

// A cut comes before the queue, so that a packet that was held meets it.
func TestFirewall_Queues(t *testing.T) {
	r := &recorded{}
	f, err := openFirewall(r.run, r.hold)
	if err != nil {
		t.Fatal(err)
	}
	second, third := netip.MustParseAddr("10.0.0.2"), netip.MustParseAddr("10.0.0.3")
	late := Impairment{Delay: time.Second}
	if err := errors.Join(f.block([]netip.Addr{second}),
		f.impair(map[netip.Addr]Impairment{second: {Loss: 0.3}, third: late})); err != nil {
		t.Fatal(err)
	}
	want := "*filter\n:SCHISM-IN - [0:0]\n-A SCHISM-IN -s 10.0.0.2 -j DROP\n" +
		"-A SCHISM-IN -m mark --mark 0x5c -j RETURN\n" +
		"-A SCHISM-IN -s 10.0.0.2 -m statistic --mode random --probability 0.3000 -j DROP\n" +
		"-A SCHISM-IN -s 10.0.0.3 -j NFQUEUE --queue-num 23553 --queue-bypass\nCOMMIT\n"
	if got := r.restored[len(r.restored)-1]; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if want := map[uint16]lane{23553: {late, third}}; !reflect.DeepEqual(r.held, want) {
		t.Errorf("held %v, want %v", r.held, want)
	}
}
