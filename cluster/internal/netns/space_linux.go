package netns

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"schism/cluster/disk"
)

// space is a network namespace, with a thread that stays in it. An ordinary user could not lead a
// thread back to the machine's namespace.
type space struct {
	fd   int
	jobs chan func()
}

// machine is the namespace of all other threads.
var machine *space

// newSpace creates a namespace that lasts as long as this process, and calls prepare in it.
func newSpace(prepare func(*space) error) (*space, error) {
	s, created := &space{jobs: make(chan func())}, make(chan error, 1)
	go func() {
		created <- disk.OnSpareThread(unix.CLONE_NEWNET, func() (err error) {
			if s.fd, err = unix.Open("/proc/thread-self/ns/net", unix.O_RDONLY|unix.O_CLOEXEC, 0); err != nil {
				return err
			}
			for created <- prepare(s); ; {
				(<-s.jobs)()
			}
		})
	}()
	if err := <-created; err != nil {
		return nil, fmt.Errorf("cannot create a network namespace: %w", err)
	}
	return s, nil
}

// do calls f in the namespace. Sockets that f creates stay in there. f must not wait for long.
func (s *space) do(f func() error) error {
	if s == machine {
		return f()
	}
	done := make(chan error, 1)
	s.jobs <- func() { done <- f() }
	return <-done
}

// occupy calls f in the namespace, on a thread of its own.
func (s *space) occupy(f func() error) error {
	return disk.OnSpareThread(0, func() error {
		if err := unix.Setns(s.fd, unix.CLONE_NEWNET); err != nil {
			return os.NewSyscallError("setns", err)
		}
		return f()
	})
}

// newBridge returns a namespace with nothing but the bridge.
func newBridge() (*space, error) {
	return newSpace(func(*space) error {
		return errors.Join(withoutIPv6(),
			netlink.LinkAdd(&netlink.Bridge{Name: "bridge", Flags: net.FlagUp, TxQLen: -1}))
	})
}

// plugIn returns a namespace for a node, whose eth0 is connected to the bridge.
func plugIn(bridge *space, m member, all []member) (*space, error) {
	return newSpace(func(s *space) error {
		if err := withoutIPv6(); err != nil {
			return err
		}
		err := bridge.do(func() error {
			master, err := netlink.LinkByName("bridge")
			if err != nil {
				return err
			}
			cable := netlink.NewVeth(netlink.NewLinkAttrs())
			cable.Name, cable.Flags, cable.MasterIndex = m.IP.String(), net.FlagUp, master.Attrs().Index
			cable.PeerName, cable.PeerHardwareAddr, cable.PeerNamespace = "eth0", mac(m.IP), netlink.NsFd(s.fd)
			return netlink.LinkAdd(cable)
		})
		if err != nil {
			return fmt.Errorf("veth: %w", err)
		}
		return configure(m, all)
	})
}

// configure sets up the interfaces of a node.
func configure(m member, all []member) error {
	lo, errLo := netlink.LinkByName("lo")
	eth, errEth := netlink.LinkByName("eth0")
	if err := errors.Join(errLo, errEth); err != nil {
		return err
	}
	var ports []string
	for _, p := range m.Ports {
		ports = append(ports, strconv.Itoa(int(p.Number)))
	}
	errs := []error{
		setKernel("ipv4/ip_local_reserved_ports", strings.Join(ports, ",")), // no outgoing connection takes them
		setKernel("ipv4/conf/eth0/route_localnet", "1"),                     // packets for 127.0.0.0/8 may leave
		setKernel("ipv4/ip_unprivileged_port_start", "0"),
		netlink.LinkSetUp(lo),
		netlink.AddrDel(lo, prefix(localhost, 8)),
		netlink.AddrAdd(lo, prefix(localhost, 16)),
		netlink.AddrAdd(eth, prefix(m.IP, 24)),
		netlink.LinkSetUp(eth),
	}
	// Without ARP: all namespaces share one table for what it learns, and 33 nodes would fill it.
	for _, other := range all {
		errs = append(errs, netlink.NeighAdd(&netlink.Neigh{LinkIndex: eth.Attrs().Index, State: netlink.NUD_PERMANENT,
			IP: other.IP.AsSlice(), HardwareAddr: mac(other.IP)}))
	}
	_ = pretendRoute(eth) // a kernel may lack rules, and few programs need this
	return errors.Join(errs...)
}

// pretendRoute lets a UDP socket connect to any address, although its datagrams arrive nowhere.
// Many programs learn their own address so, and exit if that fails. DNS must still fail at once.
func pretendRoute(eth netlink.Link) error {
	const table, dns = 100, 53
	errs := []error{netlink.RouteAdd(&netlink.Route{LinkIndex: eth.Attrs().Index, Table: table,
		Dst: &net.IPNet{IP: net.IPv4zero, Mask: net.CIDRMask(0, 32)}, Scope: netlink.SCOPE_LINK})}
	for _, ports := range []netlink.RulePortRange{{Start: 1, End: dns - 1}, {Start: dns + 1, End: 65534}} {
		rule := netlink.NewRule()
		rule.Priority, rule.Table, rule.IPProto, rule.Dport = 40000, table, unix.IPPROTO_UDP, &ports // after the main table
		errs = append(errs, netlink.RuleAdd(rule))
	}
	return errors.Join(errs...)
}

// withoutIPv6 keeps IPv6 from new interfaces. Their link-local addresses would be a way around
// faults.
func withoutIPv6() error {
	if err := setKernel("ipv6/conf/default/disable_ipv6", "1"); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// setKernel changes a setting of the calling thread's namespace.
func setKernel(name, value string) error {
	return os.WriteFile("/proc/sys/net/"+name, []byte(value), 0)
}

func mac(ip netip.Addr) net.HardwareAddr { return append(net.HardwareAddr{2, 0}, ip.AsSlice()...) }

func prefix(ip netip.Addr, bits int) *netlink.Addr {
	a := &netlink.Addr{IPNet: &net.IPNet{IP: ip.AsSlice(), Mask: net.CIDRMask(bits, 32)}}
	if ip == localhost {
		a.Scope = unix.RT_SCOPE_HOST
	}
	return a
}
