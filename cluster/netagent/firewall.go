package netagent

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/internal/lazy"
)

// chain is the only chain that the agent changes. Docker has its own rules in the same namespace
// (its DNS server is reached through NAT), so the agent never flushes another chain.
const chain = "SCHISM-IN"

// commandTime limits one iptables command. It takes about 5 ms, but the machine may be busy.
const commandTime = 10 * time.Second

// iptables is the firewall of the network namespace in which the agent runs.
type iptables struct {
	run func(stdin, name string, args ...string) (stdout string, err error)
	// past has the counts of earlier rules, because replacing the rules of a chain resets their
	// counters.
	past   map[netip.Addr]uint64
	active bool // the chain has rules
	// hold delays or damages the packets in these queues, and releases those in others.
	hold func(map[uint16]lane) error

	blocked  []netip.Addr
	impaired map[netip.Addr]Impairment
}

// openFirewall creates the chain, and makes it the first rule of INPUT.
func openFirewall(
	run func(stdin, name string, args ...string) (string, error), hold func(map[uint16]lane) error,
) (*iptables, error) {
	f := &iptables{run: run, hold: hold, past: make(map[netip.Addr]uint64)}
	saved, err := f.run("", "iptables-save", "-t", "filter")
	if err != nil {
		return nil, err
	}
	jump := "-I INPUT 1 -j " + chain
	if strings.Contains(saved, "-A INPUT -j "+chain+"\n") {
		jump = ""
	}
	return f, f.restore(jump)
}

// closeIPv6 drops whatever arrives over IPv6, because cuts only know the IPv4 addresses of nodes.
// The networks have no IPv6, but containers can still reach each other at link-local addresses.
func closeIPv6(run func(stdin, name string, args ...string) (string, error), addresses []net.Addr) error {
	_, err := run("*filter\n-I INPUT 1 ! -i lo -j DROP\nCOMMIT\n", "ip6tables-restore", "--noflush", "-w")
	if err != nil && slices.ContainsFunc(addresses, reachedByIPv6) {
		return fmt.Errorf("nodes reach each other over IPv6, which cannot be blocked: %w", err)
	}
	return nil // without such an address, the kernel may have no IPv6 at all
}

func reachedByIPv6(address net.Addr) bool {
	ip, ok := address.(*net.IPNet)
	return ok && ip.IP.To4() == nil && !ip.IP.IsLoopback()
}

func (f *iptables) block(sources []netip.Addr) error {
	f.blocked = sources
	return f.write()
}

func (f *iptables) impair(sources map[netip.Addr]Impairment) error {
	f.impaired = sources
	return f.write()
}

// write replaces the rules in the chain by those for the blocked and impaired addresses.
func (f *iptables) write() error {
	rules, err := f.rules()
	if err != nil {
		return err
	}
	if f.active {
		counted, err := f.dropped()
		if err != nil {
			return err
		}
		f.past = counted
	}
	f.active = true
	if err := f.hold(queuesOf(f.impaired)); err != nil {
		return err
	}
	if err := f.restore(rules...); err != nil {
		return err
	}
	f.active = len(rules) > 0
	return nil
}

func (f *iptables) rules() ([]string, error) {
	var rules []string
	drop := func(source netip.Addr, match string) {
		rules = append(rules, fmt.Sprintf("-A %s -s %s%s -j DROP", chain, source, match))
	}
	impaired := slices.SortedFunc(maps.Keys(f.impaired), netip.Addr.Compare)
	for _, source := range slices.Concat(f.blocked, impaired) {
		if !source.Is4() {
			return nil, fmt.Errorf("cannot drop packets from %q: only IPv4 is supported", source)
		}
	}
	for _, source := range f.blocked {
		drop(source, "")
	}
	if len(queuesOf(f.impaired)) > 0 { // the queue has released these packets
		rules = append(rules, fmt.Sprintf("-A %s -m mark --mark %#x -j RETURN", chain, released))
	}
	for n, source := range impaired {
		i := f.impaired[source]
		if i.Loss > 0 {
			drop(source, fmt.Sprintf(" -m statistic --mode random --probability %.4f", i.Loss))
		}
		if i.Rate > 0 {
			drop(source, fmt.Sprintf(" -m hashlimit --hashlimit-above %db/s --hashlimit-burst %db --hashlimit-name schism-%x",
				i.Rate, max(i.Rate, leastBurst), source.As4()))
		}
		if i.queued() {
			// If the agent dies, nothing reads the queue. With --queue-bypass, the packets then pass.
			rules = append(rules, fmt.Sprintf("-A %s -s %s -j NFQUEUE --queue-num %d --queue-bypass", chain, source,
				firstQueue+n))
		}
	}
	return rules, nil
}

// queued reports whether packets have to pass a queue, because iptables alone cannot do this.
func (i Impairment) queued() bool { return i.Delay > 0 || i.Corrupt > 0 || i.Hold > 0 }

// released marks packets that a queue has returned.
const released = 0x5c

// firstQueue is the queue of the first impaired address, in order. Another program in this
// namespace hardly uses such a number.
const firstQueue = 0x5c00

// lane is what happens in the queue for one source. Its number changes with the other sources.
type lane struct {
	Impairment
	source netip.Addr
}

// queuesOf returns what happens in the queue of each address whose packets must pass one.
func queuesOf(impaired map[netip.Addr]Impairment) map[uint16]lane {
	all := make(map[uint16]lane)
	for n, source := range slices.SortedFunc(maps.Keys(impaired), netip.Addr.Compare) {
		if i := impaired[source]; i.queued() {
			all[uint16(firstQueue+n)] = lane{i, source}
		}
	}
	return all
}

// leastBurst is the burst size of the slowest links in bytes: two full packets. For faster links,
// the burst is the traffic of one second. The kernel accepts no smaller value, and in practice lets
// twice as much through.
const leastBurst = 3000

// restore replaces the rules in the chain in a single transaction, so no packet meets a half-filled
// chain. With --noflush, iptables-restore empties only the chains that are declared in its input.
func (f *iptables) restore(rules ...string) error {
	var in strings.Builder
	fmt.Fprintf(&in, "*filter\n:%s - [0:0]\n", chain)
	for _, rule := range rules {
		fmt.Fprintln(&in, rule)
	}
	fmt.Fprintln(&in, "COMMIT")
	_, err := f.run(in.String(), "iptables-restore", "--noflush", "-w")
	return err
}

// countedRule matches a line of iptables-save -c, such as [12:720] -A SCHISM-IN -s 172.18.0.3/32 -j
// DROP with an optional match before -j.
var countedRule = lazy.Regexp(`(?m)^\[(\d+):\d+\] -A ` + chain + ` -s ([0-9.]+)/32 (?:-m .*)?-j DROP$`)

func (f *iptables) dropped() (map[netip.Addr]uint64, error) {
	saved, err := f.run("", "iptables-save", "-c", "-t", "filter")
	if err != nil {
		return nil, err
	}
	sum := maps.Clone(f.past)
	for _, match := range countedRule().FindAllStringSubmatch(saved, -1) {
		packets, err := strconv.ParseUint(match[1], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("iptables-save: counter %q: %w", match[1], err)
		}
		source, err := netip.ParseAddr(match[2])
		if err != nil {
			return nil, fmt.Errorf("iptables-save: source %q: %w", match[2], err)
		}
		sum[source] += packets
	}
	return sum, nil
}

// runCommand runs a command to its end. If it fails, the error contains its standard error.
func runCommand(stdin, name string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandTime)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin = strings.NewReader(stdin)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s: %w: %s", name, err, strings.TrimSpace(stderr.String()))
	}
	return stdout.String(), nil
}
