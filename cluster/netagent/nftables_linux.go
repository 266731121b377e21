package netagent

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/google/nftables"
	"github.com/google/nftables/binaryutil"
	"github.com/google/nftables/expr"
	"github.com/google/nftables/xt"
	"golang.org/x/sys/unix"
)

// Lease is how long faults last when their agent does not renew them. So they end even if the agent
// was killed, or gets no processor time.
const Lease = 2 * Silence

// nfTables is the firewall of a network namespace that others own too. All of it is in a table of
// its own. The rules apply only while the set lease has elements, and the kernel removes these when
// their time is up.
type nfTables struct {
	conn   *nftables.Conn
	table  *nftables.Table
	faults *nftables.Chain
	lease  *nftables.Set
	term   time.Duration // of the lease; 0: it never ends
	// hold delays or damages the packets in these queues, and releases those in others.
	hold func(map[uint16]lane) error

	signers  []netip.Addr // of all nodes: see sign
	blocked  []netip.Addr
	impaired map[netip.Addr]Impairment
	droppers []netip.Addr          // the source of each rule that counts, in their order
	past     map[netip.Addr]uint64 // counts of earlier rules
	renewed  time.Time             // zero: there are no rules
}

// ownTable is the name of the table. Another one of this name is the rest of an agent that was
// killed.
func ownTable() *nftables.Table {
	return &nftables.Table{Family: nftables.TableFamilyINet, Name: "schism"}
}

func openTables(hold func(map[uint16]lane) error) (*nfTables, error) {
	conn, err := nftables.New()
	if err != nil {
		return nil, err
	}
	if err := removeTable(conn); err != nil {
		return nil, err
	}
	f := &nfTables{conn: conn, term: Lease, hold: hold, past: make(map[netip.Addr]uint64)}
	f.table = conn.AddTable(ownTable())
	f.lease = &nftables.Set{Table: f.table, Name: "lease", KeyType: nftables.TypeNFProto, HasTimeout: true}
	if err := conn.AddSet(f.lease, nil); err != nil {
		return nil, err
	}
	f.faults = conn.AddChain(&nftables.Chain{Name: "faults", Table: f.table})
	input := conn.AddChain(&nftables.Chain{Name: "input", Table: f.table, Type: nftables.ChainTypeFilter,
		Hooknum: nftables.ChainHookInput, Priority: nftables.ChainPriorityFilter})
	conn.AddRule(&nftables.Rule{Table: f.table, Chain: input, Exprs: []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Lookup{SourceRegister: 1, SetName: f.lease.Name, SetID: f.lease.ID},
		&expr.Verdict{Kind: expr.VerdictJump, Chain: f.faults.Name},
	}})
	if err := conn.Flush(); err != nil {
		return nil, fmt.Errorf("the kernel of this machine takes no nftables rules: %w", err)
	}
	return f, nil
}

// removeTable removes the table with all its rules, if there is one.
func removeTable(conn *nftables.Conn) error {
	conn.DelTable(ownTable())
	if err := conn.Flush(); err != nil && !errors.Is(err, unix.ENOENT) {
		return fmt.Errorf("cannot remove the nftables rules of an earlier agent: %w", err)
	}
	return nil
}

func (f *nfTables) block(sources []netip.Addr) error {
	f.blocked = sources
	return f.write()
}

func (f *nfTables) impair(sources map[netip.Addr]Impairment) error {
	f.impaired = sources
	return f.write()
}

// write replaces all rules in a single transaction.
func (f *nfTables) write() error {
	counted, err := f.dropped()
	if err != nil {
		return err
	}
	f.past, f.droppers = counted, nil
	queues := queuesOf(f.impaired)
	if err := f.hold(queues); err != nil {
		return err
	}
	f.conn.FlushChain(f.faults)
	add := func(source netip.Addr, how ...expr.Any) {
		for _, match := range f.sentBy(source) {
			f.conn.AddRule(&nftables.Rule{Table: f.table, Chain: f.faults, Exprs: append(match, how...)})
		}
	}
	drop := func(source netip.Addr, which ...expr.Any) {
		for range f.sentBy(source) {
			f.droppers = append(f.droppers, source)
		}
		add(source, append(which, &expr.Counter{}, &expr.Verdict{Kind: expr.VerdictDrop})...)
	}
	for _, source := range f.blocked {
		drop(source)
	}
	if len(f.blocked) > 0 {
		f.conn.AddRule(&nftables.Rule{Table: f.table, Chain: f.faults, Exprs: dropLinkLocal()})
	}
	if len(queues) > 0 { // the queue has released these packets
		f.conn.AddRule(&nftables.Rule{Table: f.table, Chain: f.faults, Exprs: []expr.Any{
			&expr.Meta{Key: expr.MetaKeyMARK, Register: 1},
			&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: binaryutil.NativeEndian.PutUint32(released)},
			&expr.Verdict{Kind: expr.VerdictReturn},
		}})
	}
	for n, source := range slices.SortedFunc(maps.Keys(f.impaired), netip.Addr.Compare) {
		i := f.impaired[source]
		if i.Loss > 0 {
			drop(source, oneIn(i.Loss)...)
		}
		if i.Rate > 0 {
			drop(source, &expr.Limit{Type: expr.LimitTypePktBytes, Rate: uint64(i.Rate), Over: true,
				Unit: expr.LimitTimeSecond, Burst: uint32(max(i.Rate, leastBurst))})
		}
		if i.queued() {
			add(source, toQueue(uint16(firstQueue+n)))
		}
	}
	f.renewed = time.Time{}
	if len(f.blocked)+len(f.impaired) > 0 {
		f.renewed = time.Now()
	}
	return f.renewLease()
}

// renewLease also sends everything that f.conn has collected to the kernel.
func (f *nfTables) renewLease() error {
	f.conn.FlushSet(f.lease)
	if !f.renewed.IsZero() {
		err := f.conn.SetAddElements(f.lease, []nftables.SetElement{
			{Key: []byte{unix.NFPROTO_IPV4}, Timeout: f.term}, {Key: []byte{unix.NFPROTO_IPV6}, Timeout: f.term}})
		if err != nil {
			return err
		}
	}
	return f.conn.Flush()
}

// renew is called at every tick. It reports whether the kernel has ended the faults in the
// meantime.
func (f *nfTables) renew() (lapsed bool, err error) {
	since := time.Since(f.renewed)
	if f.renewed.IsZero() || since < Lease/8 {
		return false, nil
	}
	f.renewed = time.Now()
	return since >= Lease, f.renewLease()
}

func (f *nfTables) dropped() (map[netip.Addr]uint64, error) {
	sum := maps.Clone(f.past)
	if len(f.droppers) == 0 {
		return sum, nil
	}
	rules, err := f.conn.GetRules(f.table, f.faults)
	if err != nil {
		return nil, err
	}
	next := 0
	for _, rule := range rules {
		for _, e := range rule.Exprs {
			if counter, is := e.(*expr.Counter); is && next < len(f.droppers) {
				sum[f.droppers[next]] += counter.Packets
				next++
			}
		}
	}
	return sum, nil
}

// comesFrom matches the packets from an address, or with CmpOpNeq those from others of its family.
func comesFrom(source netip.Addr, op expr.CmpOp) []expr.Any { return hasAddress(0, op, source) }

func goesTo(destination netip.Addr) []expr.Any { return hasAddress(1, expr.CmpOpEq, destination) }

// hasAddress compares the source (0) or the destination (1), which follows it in the header.
func hasAddress(nth uint32, op expr.CmpOp, ip netip.Addr) []expr.Any {
	family, first := byte(unix.NFPROTO_IPV4), uint32(12)
	if ip.Is6() {
		family, first = unix.NFPROTO_IPV6, 8
	}
	size := uint32(ip.BitLen() / 8)
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{family}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: first + nth*size, Len: size},
		&expr.Cmp{Op: op, Register: 1, Data: ip.AsSlice()},
	}
}

// dropLinkLocal closes a way around a cut: pods on one machine also reach each other at link-local
// addresses of IPv6. The messages pass by which machines find each other.
func dropLinkLocal() []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{unix.NFPROTO_IPV6}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: 8, Len: 2},
		&expr.Bitwise{SourceRegister: 1, DestRegister: 1, Len: 2, Mask: []byte{0xff, 0xc0}, Xor: []byte{0, 0}},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{0xfe, 0x80}},
		&expr.Meta{Key: expr.MetaKeyL4PROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpNeq, Register: 1, Data: []byte{unix.IPPROTO_ICMPV6}},
		&expr.Verdict{Kind: expr.VerdictDrop},
	}
}

// oneIn matches a random share of the packets.
func oneIn(share float64) []expr.Any {
	const most = 1 << 30
	return []expr.Any{
		&expr.Numgen{Register: 1, Modulus: most, Type: unix.NFT_NG_RANDOM},
		&expr.Byteorder{SourceRegister: 1, DestRegister: 1, Op: expr.ByteorderHton, Len: 4, Size: 4},
		&expr.Cmp{Op: expr.CmpOpLt, Register: 1, Data: binary.BigEndian.AppendUint32(nil, uint32(share*most))},
	}
}

// toQueue sends packets to an NFQUEUE. If the agent dies, nothing reads it, and the packets pass.
// It is the target of iptables, because kernels without the queue of nftables are common.
func toQueue(number uint16) expr.Any {
	const bypass = 1
	info := binary.NativeEndian.AppendUint16(nil, number)
	info = binary.NativeEndian.AppendUint16(info, 1) // number of queues
	info = binary.NativeEndian.AppendUint16(info, bypass)
	unknown := xt.Unknown(append(info, 0, 0)) // the kernel aligns it to 8 bytes
	return &expr.Target{Name: "NFQUEUE", Rev: 3, Info: &unknown}
}
