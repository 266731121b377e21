package mesh

import (
	"net/netip"
	"slices"
	"testing"
)

// TestAround: probes of a cut also try the addresses that a node has on other networks.
func TestAround(t *testing.T) {
	at := func(ip string) netip.Addr { return netip.MustParseAddr(ip) }
	n1 := &Node{Addresses: map[string]netip.Addr{"back": at("10.9.0.1")}}
	n2 := &Node{Addresses: map[string]netip.Addr{"back": at("10.9.0.2"), "front": at("10.8.0.2")},
		LinkLocal: []netip.Addr{at("169.254.77.2")}, ProbePort: 9}
	if got := n2.sources(); len(got) != 3 || got[0] != n2.LinkLocal[0] {
		t.Errorf("cuts drop packets from %v, want all three addresses", got)
	}
	if got, want := n1.ways(n2), []netip.AddrPort{netip.MustParseAddrPort("10.9.0.2:9")}; !slices.Equal(got, want) {
		t.Errorf("the ways are %v, want %v", got, want)
	}
	want := []netip.AddrPort{netip.MustParseAddrPort("[ff02::1]:9"), netip.MustParseAddrPort("10.8.0.2:9")}
	if got := n1.around(n2); !slices.Equal(got, want) {
		t.Errorf("the ways around a cut are %v, want %v", got, want)
	}
}
